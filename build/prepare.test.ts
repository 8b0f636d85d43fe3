import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';

it('says how to install globally from a git URL, where npm leaves the clone without packages', () => {
  const script = path.join(import.meta.dirname, 'prepare.mjs');
  const options = { cwd: import.meta.dirname, encoding: 'utf8' } as const;
  const { status, stderr } = spawnSync(process.execPath, [script], options);
  expect([status, stderr]).toEqual([1, expect.stringContaining('Run "npm pack URL"')]);
});
