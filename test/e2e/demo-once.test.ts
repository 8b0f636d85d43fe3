import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { syncerProgram } from '../support/syncer-program.ts';

it('sees every kind of change arrive with `syncer demo --once`', async () => {
  const argv = [syncerProgram, 'demo', '--once', '--json'];
  const { stdout } = await promisify(execFile)(process.execPath, argv, { env: cleanEnvironment() });
  const { crossed, steps } = JSON.parse(stdout);
  expect(crossed).toBe(steps.length);
  expect(steps).toContainEqual(expect.objectContaining({ kind: 'status' }));
});
