import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { expect, it } from 'vitest';

// In a process of its own, because it asks the engine where functions are in the source, which `test:watch` transforms.
it('keeps the interface of the last release (npm run interface)', { timeout: 300_000 }, () => {
  const script = path.join(import.meta.dirname, 'run.ts');
  const { status, stdout, stderr } = spawnSync(process.execPath, [script], { encoding: 'utf8' });
  expect(status, stderr).toBe(0);
  expect(stdout).toMatch(/The interface of \S+ is kept/);
});
