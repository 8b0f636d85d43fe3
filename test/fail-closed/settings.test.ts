// No setting and no damaged file opens a closed site, or renames it.

import { randomBytes } from 'node:crypto';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { Tokens } from '../../daemon/api/auth/tokens.ts';
import { configOf, loadChecked } from '../../daemon/app/load-checked.ts';
import { configKeys, type ConfigKey } from '../../daemon/config/keys.ts';
import { createConfigAccess } from '../../daemon/config/live/access.ts';
import { editedText } from '../../daemon/config/live/edit.ts';
import { readConfigText } from '../../proto/system/read-config-text.ts';
import { thisMachine } from '../../daemon/config/machine.ts';
import { migrate } from '../../daemon/config/migration.ts';
import { keptIdentity, rememberName } from '../../daemon/config/site-name.ts';
import { rememberOwnCa } from '../../daemon/mesh/stay-closed.ts';
import { choosePoolSetup } from '../../daemon/mesh/security-mode.ts';
import { createPool } from '../../daemon/mesh/trust/enrolment.ts';
import { systemClock as clock } from '../../daemon/support/clock.ts';
import { silentLogger as logger } from '../../daemon/support/logger.ts';
import { testAuthority } from '../support/certificates.ts';
import { damage, empty, lose, newDataDir } from './disk.ts';
import { outcomeOf } from './machine.ts';

type Settings = Record<string, unknown>;

/** A machine with a configuration file, and the default data directory. */
function newMachine() {
  const home = dirname(newDataDir());
  const file = join(home, 'syncer.yaml');
  const machine = { ...thisMachine({}), stateRoot: join(home, 'state') };
  const load = (settings: Settings, flags = {}, environment = {}) => {
    const all = Object.entries({ 'gossip.bind': '127.0.0.1:1', ...settings });
    writeFileSync(
      file,
      editedText(
        '',
        all.map(([key, value]) => ({ key, value })),
      ),
    );
    const input = {
      flags: { config: file, ...flags },
      environment,
      readFile: readConfigText,
      machine,
    };
    const loaded = loadChecked(input);
    const access = createConfigAccess({
      load: loadChecked,
      input,
      loaded,
      onApplied: () => undefined,
    });
    return { loaded, access };
  };
  const start = async (...given: Parameters<typeof load>) => {
    const { loaded, access } = load(...given);
    const config = configOf(loaded);
    const { dataDir, clusterName: name, registry } = config;
    mkdirSync(dataDir, { recursive: true });
    rememberOwnCa(config);
    migrate(config, {});
    const tokens = new Tokens(dataDir, clock, logger);
    const { mode } = await choosePoolSetup(config, access, { clock, logger, tokens });
    rememberName(dataDir, name);
    keptIdentity(dataDir, registry.addresses, 'registry');
    return { mode, name, dataDir };
  };
  const {
    caFile: ca,
    certFile: cert,
    keyFile: key,
  } = testAuthority(home).issue('own', ['IP:127.0.0.1']);
  return { home, load, start, ca, cert, key, tls: { 'tls.cert': cert, 'tls.key': key } };
}

async function newMember() {
  const machine = newMachine();
  const { dataDir } = await machine.start({ clusterName: 'beijing' });
  createPool(
    { dataDir, site: 'beijing', node: 'one' },
    { isClosed: true, neighbours: [] },
    Date.now(),
  );
  await machine.start({});
  return { ...machine, dataDir };
}

/** Each key is tried with all of these that it accepts, so a new key fails until one fits. */
const scalars = [
  ...[
    true,
    false,
    1,
    5_000,
    0.5,
    'other',
    'cluster',
    '0.1.0',
    'wan',
    'none',
    '1.3',
    'zh-CN',
    'debug',
  ],
  ...[
    'json',
    'slack',
    'mark',
    'grace 1h',
    '127.0.0.1:4000',
    'https://127.0.0.1:4001',
    '10.0.0.0/8',
  ],
  ...[
    '22000-22100',
    'a/b',
    'example.com',
    '2027-01-01T00:00:00Z',
    randomBytes(32).toString('base64'),
  ],
  { cluster: 'other', address: '127.0.0.1:4000' },
  { match: { service: 'orders' }, action: 'exclude' },
  { url: 'https://127.0.0.1:4001' },
  { '*': '99% within 10s over 30d' },
];

function changesOf(
  { path, schema, defaultValue }: ConfigKey,
  machine: ReturnType<typeof newMachine>,
) {
  if (path === 'dataDir') return [{ dataDir: join(machine.home, 'elsewhere') }];
  const [, group] = /^(.*tls)\.(?:ca|cert|key|verify)$/i.exec(path) ?? [];
  const pair =
    group === undefined ? {} : { [`${group}.cert`]: machine.cert, [`${group}.key`]: machine.key };
  if (path in pair) return [pair];
  if (path.endsWith('.ca')) return [{ ...pair, [path]: machine.ca }];
  return [...scalars, ...scalars.map((one) => [one])]
    .filter((value) => value !== defaultValue && schema.safeParse(value).success)
    .slice(0, 3)
    .map((value) => ({ ...pair, [path]: value }));
}

it.each(configKeys)('a change of $path is refused, or leaves the site closed', async (key) => {
  const member = await newMember();
  const changes = changesOf(key, member);
  expect(changes).not.toEqual([]);
  for (const settings of changes) {
    if (member.load(settings).loaded.problems.length > 0) continue;
    const started = await member.start(settings);
    const isSameData = started.dataDir === member.dataDir;
    expect(started).toMatchObject(
      isSameData ? { mode: 'closed', name: 'beijing' } : { mode: 'waiting' },
    );
  }
});

it('a member with tls.cert stays in its pool, and waits if it loses its data', async () => {
  const { start, tls, ca, dataDir } = await newMember();
  const variants = [tls, { ...tls, 'tls.ca': ca }];
  for (const settings of variants) expect((await start(settings)).mode).toBe('closed');
  lose(dataDir);
  for (const settings of variants) expect((await start(settings)).mode).toBe('waiting');
});

it('pool.closed accepts a CA of the operator only if every caller is verified', async () => {
  const { start, tls, ca } = newMachine();
  const closed = { ...tls, 'pool.closed': true };
  expect((await start(closed)).mode).toBe('waiting');
  expect((await start({ ...closed, 'tls.ca': ca, 'tls.verify': 'server' })).mode).toBe('waiting');
  expect((await start({ ...closed, 'tls.ca': ca })).mode).toBe('own');
});

it('another site on the machine of a member need not wait', async () => {
  const { start } = await newMember();
  expect((await start({ node: 'two', clusterName: 'lab' })).mode).toBe('open');
  const other = { node: 'three', 'registry.addresses': ['http://127.0.0.1:1'] };
  expect((await start(other)).mode).toBe('open');
});

it('a member keeps its name whatever a flag or a variable says, and an edit is refused', async () => {
  const { start, load } = await newMember();
  expect((await start({}, { clusterName: 'staging' })).name).toBe('beijing');
  expect((await start({}, {}, { SYNCER_CLUSTER_NAME: 'staging' })).name).toBe('beijing');
  const { notices } = load({ clusterName: 'staging' }).loaded;
  expect(notices.map(({ key }) => key)).toContain('notices.config.member-name');
  const problemsOf = (value?: string) =>
    load({}).access.validate([{ key: 'clusterName', value }]).problems;
  expect(problemsOf('staging')).toMatchObject([{ code: 'config.member-name' }]);
  expect([...problemsOf('beijing'), ...problemsOf()]).toEqual([]);
});

it.each([empty, damage])('no file renames or opens a member: $name', async (accident) => {
  const { start, dataDir, home } = await newMember();
  writeFileSync(join(dataDir, 'state.db'), 'state');
  cpSync(dataDir, join(home, 'intact'), { recursive: true });
  for (const name of readdirSync(dataDir)) {
    cpSync(join(home, 'intact'), dataDir, { recursive: true });
    accident(join(dataDir, name));
    if (name.startsWith('pool.')) expect(await outcomeOf(() => start({}))).toBe('pool.damaged');
    else expect(await start({})).toMatchObject({ mode: 'closed', name: 'beijing' });
  }
});

it('a name in pool.json that the key has not signed counts as damage', async () => {
  const { start, dataDir } = await newMember();
  const file = join(dataDir, 'pool.json');
  writeFileSync(file, readFileSync(file, 'utf8').replace('"beijing"', '"staging"'));
  expect(await outcomeOf(() => start({}))).toBe('pool.damaged');
});

it('a site of an open pool keeps its default name if site.json is damaged', async () => {
  const { start } = newMachine();
  const { name, dataDir } = await start({});
  writeFileSync(join(dataDir, 'state.db'), 'state');
  empty(join(dataDir, 'site.json'));
  expect((await start({})).name).toBe(name);
});

it('keeps the own CA that a member has had since before 0.4.0, until it starts without it', async () => {
  const { start, dataDir, ca, tls } = await newMember();
  const own = { ...tls, 'tls.ca': ca, clusterName: 'east' };
  const modeWith = async (settings: Settings) => (await start(settings)).mode;
  // As 0.3.0 leaves it.
  writeFileSync(join(dataDir, 'state.db'), '');
  rmSync(join(dataDir, 'migration.json'));
  expect(await start(own)).toMatchObject({ mode: 'own', name: 'east' });
  expect(await modeWith(own)).toBe('own');
  expect(await modeWith({})).toBe('closed');
  expect(await modeWith(own)).toBe('closed');
});
