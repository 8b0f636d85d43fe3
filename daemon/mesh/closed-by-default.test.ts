import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { loadChecked } from '../app/load-checked.ts';
import { createConfigAccess } from '../config/live/access.ts';
import { thisMachine } from '../config/machine.ts';
import { systemClock } from '../support/clock.ts';
import { silentLogger } from '../support/logger.ts';
import { tokens } from './security-mode.fixture.ts';
import { choosePoolSetup } from './security-mode.ts';

type Variables = Readonly<Record<string, string>>;

/** Returns the volume of a pod, and a function that starts the pod with further variables. */
function newPod() {
  const machine = mkdtempSync(join(tmpdir(), 'syncer-default-'));
  onTestFinished(() => rmSync(machine, { recursive: true }));
  const dataDir = join(machine, 'data');
  const start = (variables: Variables = {}) => {
    mkdirSync(dataDir, { recursive: true });
    const input = {
      flags: { 'sc-addr': 'http://192.0.2.10:30100', 'data-dir': dataDir },
      environment: {
        SYNCER_POOL_CLOSED_BY_DEFAULT: 'true',
        SYNCER_CLUSTER_NAME: 'a',
        ...variables,
      },
      readFile: () => '',
      machine: thisMachine({}),
    };
    const loaded = loadChecked(input);
    if (loaded.config === undefined) throw new Error(JSON.stringify(loaded.problems));
    const onApplied = () => undefined;
    const access = createConfigAccess({ load: loadChecked, input, loaded, onApplied });
    const parts = { clock: systemClock, logger: silentLogger, tokens };
    return choosePoolSetup(loaded.config, access, parts);
  };
  mkdirSync(dataDir);
  return { dataDir, start };
}

const advertised = { SYNCER_ADVERTISE_ADDR: '192.0.2.7:30190' };
const joining = { SYNCER_JOIN_ADDR: '192.0.2.11:30190' };
const open = { SYNCER_POOL_CLOSED: 'false' };
const replica = {
  SYNCER_MODE: 'cluster',
  SYNCER_ETCD_ADDR: 'http://192.0.2.12:2379',
  SYNCER_JOIN_ADDR: 'syncer:30190',
  SYNCER_POOL_OWN_SERVICE: 'syncer',
};

it.each<[string, Variables]>([
  ['closed', {}],
  ['closed', advertised],
  ['open', joining],
  ['open', open],
  ['open', { ...advertised, SYNCER_POOL_CLOSED_BY_DEFAULT: 'false' }],
  ['open', { ...replica, ...open }],
  ['waiting', { SYNCER_POOL_CLOSED: 'true' }],
  ['waiting', replica],
])('a new site is %s with %j', async (mode, variables) => {
  expect((await newPod().start(variables)).mode).toBe(mode);
});

it.each([advertised, replica])('a site stays in its open pool with %j', async (variables) => {
  const { dataDir, start } = newPod();
  writeFileSync(join(dataDir, 'gossip.snapshot'), '');
  expect((await start(variables)).mode).toBe('open');
});

it('keeps its pool at a restart, and waits if it knows that it has lost one', async () => {
  const { dataDir, start } = newPod();
  const { pool } = await start();
  expect(pool?.roster.isClosed).toBe(true);
  expect((await start()).pool?.root).toBe(pool?.root);
  rmSync(dataDir, { recursive: true });
  expect((await start()).mode).toBe('waiting');
});

it.each([joining, open])(
  'an unused pool gives way to %j, and a used one does not',
  async (later) => {
    const [unused, used] = [newPod(), newPod()];
    await unused.start();
    expect((await unused.start(later)).mode).toBe('open');
    (await used.start()).pool?.inviter.invite(['192.0.2.7:30191'], 60_000);
    expect((await used.start(later)).mode).toBe('closed');
  },
);

it('an unused pool takes another name, and a used one does not', async () => {
  const { start } = newPod();
  await start();
  const { pool } = await start({ SYNCER_CLUSTER_NAME: 'b' });
  expect(pool?.site).toBe('b');
  pool?.inviter.invite(['192.0.2.7:30191'], 60_000);
  expect((await start({ SYNCER_CLUSTER_NAME: 'c' })).pool?.site).toBe('b');
});
