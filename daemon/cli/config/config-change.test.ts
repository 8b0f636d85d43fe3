// `syncer config set` and `rollback` with a daemon that has real settings.

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import { instanceRow } from '../../api/control/samples.fixture.ts';
import { loadChecked } from '../../app/load-checked.ts';
import { createConfigAccess } from '../../config/live/access.ts';
import { openRules } from '../../config/live/active-rules.ts';
import { ConfigFile } from '../../config/live/file.ts';
import type { Config } from '../../config/schema.ts';
import { cliFixture } from '../run-cli.fixture.ts';

const { directory, backend, run } = cliFixture();
const file = join(directory, 'syncer.yaml');
const text = (): string => readFileSync(file, 'utf8');
const hide = 'rules.export=[{"match":{"service":"payroll"},"action":"exclude"}]';
const payroll = { ...instanceRow(1).key, name: 'payroll' };
let inForce: Config;

beforeEach(async () => {
  // The account is only valid with the password, which is a variable of the daemon.
  writeFileSync(file, `dataDir: ${directory}\nregistry: { credentials: { account: syncer } }\n`);
  rmSync(`${file}.previous`, { force: true });
  const input = {
    flags: { config: file, clusterName: 'kyoto' },
    environment: { SYNCER_REGISTRY_CREDENTIALS_PASSWORD: 'of-the-daemon' },
    readFile: (path: string) => readFileSync(path, 'utf8'),
    machine: { hostname: 'host', stateRoot: directory },
  };
  const loaded = loadChecked(input);
  inForce = loaded.config!;
  const access = createConfigAccess({
    load: loadChecked,
    input,
    loaded,
    rules: await openRules({ input, loaded, config: inForce }, vi.fn()),
    onApplied: (config) => (inForce = config),
    copiesAtStake: ({ rules }) => 12 * rules.export.length,
  });
  Object.assign(backend.config, access);
  backend.engine.planInSteps = function* (rules) {
    yield;
    return {
      items: [],
      unchanged: 0,
      leftOut: [],
      withdrawn: rules?.export.length ? [{ service: payroll, count: 12 }] : [],
    };
  };
});
afterEach(() => vi.restoreAllMocks());

/** Another person changes a setting just before the next request does. */
function changeMeanwhile(method: 'apply' | 'rollBack'): void {
  const { apply, view, [method]: original } = backend.config;
  vi.spyOn(backend.config, method).mockImplementationOnce(async (...given: unknown[]) => {
    await apply(view().version, [{ key: 'guard.share', value: 0.9 }]);
    return Reflect.apply(original, undefined, given);
  });
}

it.each<[string, string[], Record<string, string>]>([
  ['nothing else', [], {}],
  ['a variable that the daemon lacks', [], { SYNCER_LOG_LEVEL: 'info' }],
  ['a wrong variable', [], { SYNCER_LOG_LEVEL: 'loud' }],
  ['a variable for the same key', [], { SYNCER_RULES_EXPORT: '[]' }],
  ['a flag that the daemon lacks', ['--log-level', 'info'], {}],
  ['the name of the file alone', ['--config', file], { SYNCER_DATA_DIR: '' }],
])('shows the plan and hides a service at once, with %s', async (_what, flags, environment) => {
  const set = ['config', 'set', ...flags, hide];
  const unanswered = await run(set, { environment });
  expect(unanswered).toMatchObject({ code: 1, out: expect.stringContaining('12 instances') });
  expect(text()).not.toContain('payroll');
  expect(await run([...set, '--yes'], { environment })).toMatchObject({ code: 0, error: '' });
  expect(inForce.rules.export).toHaveLength(1);
  expect(backend.config.status().waiting).toBe(0);
});

it('keeps a value that only looks like a number', async () => {
  expect((await run(['config', 'set', 'guard.count=70', 'node=1.10'])).out).toContain(file);
  expect(text()).toContain('guard:\n  count: 70\nnode: "1.10"\n');
});

it('lets the daemon judge a damaged file', async () => {
  await run(['config', 'set', 'guard.count=70']);
  for (const one of [file, `${file}.previous`]) writeFileSync(one, 'guard: { count: many }\n');
  for (const words of [['check'], ['rollback'], ['set', 'guard.share=0.5']]) {
    const { code, error } = await run(['config', ...words]);
    expect([code, error]).toEqual([exitCodes.config, expect.stringContaining('guard.count')]);
  }
});

it('refuses a key that a flag of the daemon sets', async () => {
  const { code, error } = await run(['config', 'set', 'clusterName=osaka']);
  expect([code, error]).toEqual([exitCodes.config, expect.stringContaining('--cluster-name')]);
  expect(text()).not.toContain('osaka');
});

it('writes the file for a daemon that may not, which then has the change in force', async () => {
  const forbid = () =>
    vi.spyOn(ConfigFile.prototype, 'write').mockImplementationOnce(() => {
      throw new SyncerError('settings.unwritable', { file, reason: 'EACCES' });
    });
  const before = text();
  forbid();
  expect(await run(['config', 'set', '--yes', hide])).toMatchObject({ code: 0 });
  expect([inForce.rules.export.length, text().includes('payroll')]).toEqual([1, true]);
  forbid();
  expect(await run(['config', 'rollback'])).toMatchObject({ code: 0 });
  expect([inForce.rules.export, text()]).toEqual([[], before]);
});

it('plans again after a change by somebody else, and keeps both', async () => {
  changeMeanwhile('apply');
  const { code, out } = await run(['config', 'set', 'guard.count=70']);
  expect([code, out]).toEqual([0, expect.stringContaining('changed in the meantime')]);
  expect(inForce.guard).toMatchObject({ count: 70, share: 0.9 });
});

it('does not plan again with --expect', async () => {
  const { version } = backend.config.view();
  changeMeanwhile('apply');
  const { code } = await run(['config', 'set', '--expect', version, 'guard.count=70']);
  // The name of the directory is random, and may have these digits.
  const settings = text().replace(directory, '');
  expect([code, settings.includes('70')]).toEqual([exitCodes.temporary, false]);
});

it('never rolls back the change of somebody else in place of the planned one', async () => {
  await run(['config', 'set', 'guard.count=70']);
  changeMeanwhile('rollBack');
  expect(await run(['config', 'rollback', '--yes'])).toMatchObject({ code: exitCodes.temporary });
  expect(inForce.guard).toMatchObject({ count: 70, share: 0.9 });
});

it('shows what a rollback changes, and asks before it removes copies', async () => {
  await run(['config', 'set', '--yes', hide]);
  await run(['config', 'set', '--yes', 'rules.export=']);
  expect((await run(['config', 'rollback', '--dry-run'])).out).toMatch(/\+ rules\.export\[0]/);
  expect(await run(['config', 'rollback'])).toMatchObject({ code: 1 });
  expect(inForce.rules.export).toEqual([]);
  expect(await run(['config', 'rollback', '--yes'])).toMatchObject({ code: 0 });
  expect(inForce.rules.export).toHaveLength(1);
});
