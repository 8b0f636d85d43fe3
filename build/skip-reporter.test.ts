import { spawnSync } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { missingProgram } from '../test/support/missing.ts';
import { requiredButMissing } from './skip-reporter.ts';

const reasons = [
  missingProgram('electron', 'set ELECTRON_OVERRIDE_DIST_PATH'),
  `${missingProgram('consul', 'set CONSUL_BIN')}; ${missingProgram('dbus-daemon', 'install it')}`,
  'two servers are started at night',
];

it('requires every program in CI', () => {
  expect(requiredButMissing(reasons, { CI: '1' })).toEqual(['electron', 'consul', 'dbus-daemon']);
});

it('accepts the absence of those that the run has declared', () => {
  const environment = { CI: 'true', TEST_MAY_LACK: 'consul, dbus-daemon' };
  expect(requiredButMissing(reasons, environment)).toEqual(['electron']);
});

it('requires nothing outside of CI', () => {
  expect(requiredButMissing(reasons, {})).toEqual([]);
});

it('reports the failed hook of a group as a failure, and as the reason for its skipped tests', async () => {
  const cwd = await mkdtemp(path.join(tmpdir(), 'syncer-reporter-'));
  onTestFinished(() => rm(cwd, { recursive: true, force: true, maxRetries: 5 }));
  const reporter = JSON.stringify(path.join(import.meta.dirname, 'skip-reporter.ts'));
  await writeFile(
    path.join(cwd, 'reporter.ts'),
    `export { SkipReporter as default } from ${reporter};`,
  );
  await writeFile(
    path.join(cwd, 'site.test.ts'),
    `describe('a site', () => {
      beforeAll(() => { throw new Error('no daemon'); });
      describe('of three', () => it('leads', () => {}));
    });`,
  );
  const vitest = path.join(import.meta.dirname, '../node_modules/vitest/vitest.mjs');
  const words = [vitest, 'run', '--globals', '--reporter', './reporter.ts'];
  const { stdout } = spawnSync(process.execPath, words, { cwd, encoding: 'utf8' });
  expect(stdout).toContain('skipped, because a hook has failed:\n  - a site > of three > leads');
  expect(stdout).toMatch(/site.test.ts: a site\n.*no daemon/);
  expect(stdout).toContain('0 passed, 1 failed, 1 skipped');
});
