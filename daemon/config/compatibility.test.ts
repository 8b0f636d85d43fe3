import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { changes, type Change } from '../../proto/compatibility.ts';
import { kinds } from '../registry/catalog/kinds.ts';
import type { ConfigInput } from './input.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { findKey } from './keys.ts';
import { openRules } from './live/active-rules.ts';
import { loadConfig } from './load.ts';
import { readConfigText } from './machine.ts';
import { levelOfData } from './rules-record.ts';
import { rememberName } from './site-name.ts';

let dataDir = '';
let variables: ConfigInput['environment'] = {};
beforeEach(() => {
  variables = {};
  dataDir = mkdtempSync(join(tmpdir(), 'syncer-level-'));
  onTestFinished(() => rmSync(dataDir, { recursive: true, force: true }));
});

function load(flags: ConfigInput['flags'] = {}, more: Partial<ConfigInput> = {}) {
  const machine = { hostname: 'a', stateRoot: dataDir, levelOfData };
  const input = {
    flags: { dataDir, ...flags },
    environment: variables,
    readFile: readConfigText,
    machine,
    ...more,
  };
  const loaded = loadConfig(input);
  return { input, loaded, config: loaded.config! };
}

/** What each release leaves in a data directory. */
const usedBy = {
  nobody: () => undefined,
  'the first build of 0.1.0': () => writeFileSync(join(dataDir, 'state.db'), ''),
  '0.1.0': () => {
    const entries = [{ key: 'guard.count', value: 50, source: { kind: 'default' } }];
    writeFileSync(dataPath(dataDir, 'rules-in-force.json'), JSON.stringify({ entries, copies: 0 }));
  },
  '0.2.0': (values: object = {}) => {
    const settings = { values: {}, file: '', modifiedMs: 0, outline: [] };
    writeFileSync(dataPath(dataDir, 'rules-in-force.json'), JSON.stringify({ values, settings }));
  },
};

/** Does what a start does to the data directory, and returns the rules in force. */
async function start(flags: ConfigInput['flags'] = {}, outcome: 'ready' | 'fails' = 'ready') {
  const rules = await openRules(load(flags), () => undefined);
  rules.keepLevel();
  rememberName(dataDir, 'beijing');
  writeFileSync(join(dataDir, 'state.db'), '');
  if (outcome === 'ready') rules.started();
  return rules;
}

async function expectSettledAt(level: string): Promise<void> {
  const rules = await start();
  expect([rules.config.compatibility, rules.isUnjudged]).toEqual([level, false]);
  expect(load().config.compatibility).toBe(level);
}

describe.each([
  ['nobody', '0.2.0'],
  ['the first build of 0.1.0', '0.1.0'],
  ['0.1.0', '0.1.0'],
  ['0.2.0', '0.2.0'],
] as const)('data that %s used last', (version, level) => {
  beforeEach(() => usedBy[version]());

  it(`has level ${level} at every start, also after one that failed`, async () => {
    for (const outcome of ['fails', 'ready', 'ready'] as const) {
      expect(load().config.compatibility).toBe(level);
      const rules = await start({}, outcome);
      expect([rules.config.compatibility, rules.isUnjudged]).toEqual([level, false]);
    }
  });

  it('gets the initial level only if it is new, and no later one', async () => {
    for (const initial of ['0.3.0', '0.4.0', undefined]) {
      variables = { SYNCER_INITIAL_COMPATIBILITY: initial };
      await expectSettledAt(version === 'nobody' ? '0.3.0' : level);
    }
  });

  it.each([
    [['rules-in-force.json']],
    [['rules-in-force.json', 'site.json']],
    [['level.json', 'site.json', 'state.db']],
  ] as const)('keeps its level without %s', async (names) => {
    await start();
    variables = { SYNCER_INITIAL_COMPATIBILITY: '0.4.0' };
    for (const lose of [(file: string) => writeFileSync(file, ''), rmSync]) {
      for (const name of names) lose(dataPath(dataDir, name));
      await expectSettledAt(level);
    }
  });

  it('gets the level of a setting only once it is known what that removes, unless it is new', async () => {
    const rules = await start({ compatibility: '0.3.0' });
    expect([rules.config.compatibility, rules.isUnjudged]).toEqual(
      version === 'nobody' ? ['0.3.0', false] : [level, true],
    );
  });
});

it('keeps the level of a variable that an initial level replaces', async () => {
  variables = { SYNCER_COMPATIBILITY: '0.3.0' };
  await start();
  for (const initial of ['0.4.0', undefined]) {
    variables = { SYNCER_INITIAL_COMPATIBILITY: initial };
    await expectSettledAt('0.3.0');
  }
});

it('still judges a raise that had not come into force when the record was lost', async () => {
  await start();
  rmSync(dataPath(dataDir, 'rules-in-force.json'));
  const { config, isUnjudged, isRebuilt } = await start({ compatibility: '0.4.0' });
  expect([config.compatibility, isUnjudged, isRebuilt]).toEqual(['0.2.0', true, true]);
});

it.each([
  ['empty', ''],
  [
    'of a later version',
    '{"levelOfData":"9.0.0","values":{},"settings":{"values":{},"file":"","modifiedMs":0,"outline":[]}}',
  ],
])('asks for the level if its only record is %s', async (_what, text) => {
  writeFileSync(dataPath(dataDir, 'rules-in-force.json'), text);
  await expect(start()).rejects.toMatchObject({ code: 'data-dir.level-unknown' });
  expect((await start({ compatibility: '0.1.0' })).config.compatibility).toBe('0.1.0');
});

it('follows the version that used the data after a downgrade', async () => {
  usedBy['0.1.0']();
  await start();
  // 0.2.0 keeps the values that it does not know, and drops all other fields.
  const stored = readFileSync(dataPath(dataDir, 'rules-in-force.json'), 'utf8');
  usedBy['0.2.0']((JSON.parse(stored) as { values: object }).values);
  expect((await start()).config.compatibility).toBe('0.2.0');
  usedBy['0.1.0']();
  expect((await start()).config.compatibility).toBe('0.1.0');
});

it('has the defaults of the level in force, and shows them as defaults', () => {
  const defaultsOf = ({ config }: ReturnType<typeof load>) => [
    config.peers.relay,
    config.registry.options,
  ];
  const former = [false, { exportCopiesOf: ['polaris-sync', 'consul-k8s'], overlapTools: true }];
  const flags = { scPlugin: 'consul', compatibility: '0.1.0' };
  const old = load(flags);
  expect(defaultsOf(old)).toEqual(former);
  expect(
    old.loaded.entries.filter(({ key }) => /^(peers\.relay|registry\.options)$/.test(key)),
  ).toEqual([
    { key: 'registry.options', value: {}, source: { kind: 'default' } },
    { key: 'peers.relay', value: false, source: { kind: 'default' } },
  ]);
  expect(defaultsOf(load({ scPlugin: 'consul' }))).toEqual([true, {}]);
  expect(defaultsOf(load({ ...flags, compatibility: '0.3.0' }, { levelInForce: '0.1.0' }))).toEqual(
    former,
  );
  const environment = {
    SYNCER_PEERS_RELAY: 'true',
    SYNCER_REGISTRY_DEFAULTS: 'exportCopiesOf: []',
  };
  expect(defaultsOf(load(flags, { environment }))).toEqual([
    true,
    { exportCopiesOf: [], overlapTools: true },
  ]);
  // Its driver would refuse them.
  expect(load({ compatibility: '0.1.0' }).config.registry.options).toEqual({});
});

it('refuses a level that this version does not know, and names the closest', () => {
  expect(load({ compatibility: '0.3' }).loaded.problems).toMatchObject([
    { parameters: { key: 'compatibility', nearest: '0.3.0' } },
  ]);
});

it('has former defaults only for keys that exist', () => {
  const options = Object.values(kinds).flatMap((kind) => Object.keys(kind.options));
  const keys = Object.values<Change>(changes).flatMap((row) =>
    Object.keys(row.formerDefaults ?? {}),
  );
  const isOption = (key: string): boolean =>
    options.some((name) => key === `registry.options.${name}`);
  expect(keys.filter((key) => findKey(key) === undefined && !isOption(key))).toEqual([]);
});
