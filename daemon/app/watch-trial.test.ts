import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { SyncerError } from '../../proto/errors.ts';
import { renderText } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { holdDataDir } from '../config/data-dir.ts';
import { applyEdits, editedText } from '../config/live/edit.ts';
import { editsOf, managedMachine, manager } from '../config/live/remote.fixture.ts';
import { takeUndo } from '../config/live/trial-report.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { examinedSite, type SiteFacts } from '../upgrade/health.fixture.ts';
import { watchTrial } from './watch-trial.ts';

const former = '# ours\nnotify:\n  secret: hunter22\n';
const change = { 'gossip.profile': 'wan' };

interface Before extends Partial<SiteFacts> {
  readonly via?: string;
  /** The sites that run. */
  readonly sites?: string[];
}

/** A managed syncer that has restarted after a change. Like the daemon, it restarts when its trial asks for that. */
async function restarted(values: object = change, { via, sites = [], ...before }: Before = {}) {
  // Until its first start, a site is named after its registry.
  const environment = 'registry.addresses' in values ? { SYNCER_CLUSTER_NAME: 'own' } : undefined;
  const machine = managedMachine(former, environment);
  machine.trials.runningSites = () => sites;
  expect(await machine.set(values, via)).toEqual([]);
  const { facts, examined } = examinedSite(before);
  const reached = { sites: [] as string[] };
  const reach = {
    running: () => sites,
    missing: async (all: readonly string[]) => all.filter((one) => !reached.sites.includes(one)),
  };
  let watch: ReturnType<typeof watchTrial> | undefined;
  const daemon = {
    ...machine,
    reached,
    facts,
    undos: 0,
    /** A new process, which is also what follows `kill -9`. */
    restart() {
      watch?.stop();
      daemon.watch(Object.assign(daemon, machine.start()).trials.change);
    },
    watch(trial: typeof machine.trials.change) {
      watch = watchTrial(trial, () => ({ examined, reach }), machine.clock);
      void watch.failed.then(() => ++daemon.undos && daemon.restart());
    },
    wait: (seconds: number) => machine.clock.advanceAsync(seconds * 1_000),
    edit: (edits: object) =>
      writeFileSync(machine.file, editedText(machine.text(), editsOf(edits))),
    warning(locale: 'en' | 'zh-CN' = 'en') {
      const { undone } = daemon.access.status();
      return undone && renderText(undone, createTranslator(locale), 0);
    },
  };
  daemon.watch(machine.trials.change);
  await watch?.noteHealth();
  daemon.restart();
  return daemon;
}
type Daemon = Awaited<ReturnType<typeof restarted>>;

/** Makes writes of a file fail for five minutes. */
async function block(daemon: Daemon, file: string): Promise<void> {
  renameSync(file, `${file}.aside`);
  mkdirSync(file);
  await daemon.wait(300);
  rmSync(file, { recursive: true });
  renameSync(`${file}.aside`, file);
}

const fromAfar = (values: object) => async (daemon: Daemon) =>
  expect(await daemon.set(values)).toEqual([]);

/** Each operation, and what it leaves in the settings even if the change is undone. */
const operations: Record<string, [(daemon: Daemon) => unknown, object?]> = {
  'no operation': [() => undefined],
  'another address from afar': [fromAfar({ 'rpc.bind': '0.0.0.0:31191' })],
  'a password from afar': [fromAfar({ 'registry.credentials.token': 'hunter23' })],
  'rules from afar': [fromAfar({ 'guard.count': 7 }), { guard: { count: 7 } }],
  'config apply': [fromAfar({})],
  'a dismissal': [({ access }) => access.dismissTrial()],
  'a restart': [(daemon) => daemon.restart()],
  'a rename': [
    ({ access }) => applyEdits(access, editsOf({ clusterName: 'new' })),
    { clusterName: 'new' },
  ],
  'the end of a move': [
    ({ edit }) => edit({ clusterName: 'new', 'registry.addresses': ['http://new.test'] }),
    { clusterName: 'new', registry: { addresses: ['http://new.test'] } },
  ],
  'a switch to cluster mode': [
    ({ access }) => applyEdits(access, editsOf({ mode: 'cluster' })),
    { mode: 'cluster' },
  ],
  'rules at the machine': [({ edit }) => edit({ 'guard.count': 7 }), { guard: { count: 7 } }],
};

/** In each of them a neighbour answers, and the manager does not. */
const faults: Record<string, (daemon: Daemon) => unknown> = {
  'no fault': () => undefined,
  'kill -9': (daemon) => daemon.restart(),
  async 'a full disk'(daemon) {
    await block(daemon, dataPath(daemon.dataDir, 'trial.json'));
    expect(daemon.undos).toBe(0);
  },
  async 'a damaged file'(daemon) {
    const text = daemon.text();
    writeFileSync(daemon.file, 'rules: [');
    await daemon.wait(300);
    writeFileSync(daemon.file, text);
    expect(daemon.undos).toBe(0);
  },
  'a second daemon'({ dataDir, start }) {
    const held = holdDataDir(dataDir, 0);
    for (let starts = 0; starts < 5; starts++) start();
    held.release();
  },
};

describe.each(Object.entries(faults))(
  'with %s',
  (_fault, suffer) => {
    const met = async (operate: (daemon: Daemon) => unknown): Promise<Daemon> => {
      const daemon = await restarted();
      await daemon.wait(5);
      await operate(daemon);
      await suffer(daemon);
      return daemon;
    };

    it.each(Object.entries(operations))('%s ends no trial', async (_name, [operate, kept = {}]) => {
      const [lockedOut, reached] = [await met(operate), await met(operate)];
      await lockedOut.wait(125);
      expect([lockedOut.undos, lockedOut.config?.gossip.profile]).toEqual([1, 'lan']);
      expect(lockedOut.config).toMatchObject({ ...kept, notify: { secret: 'hunter22' } });
      expect(lockedOut.config?.registry.credentials.token).toBeUndefined();
      expect(lockedOut.warning()).toContain('No manager reached the syncer');

      reached.facts.hasManager = true;
      await reached.wait(125);
      reached.facts.hasManager = false;
      reached.restart();
      await reached.wait(125);
      expect(reached.config).toMatchObject({ ...kept, gossip: { profile: 'wan' } });
    });

    it('a rollback from afar comes into force without the manager', async () => {
      const daemon = await met(({ access }) => access.rollBack(access.view().version, manager));
      await daemon.wait(125);
      expect([daemon.config?.gossip.profile, daemon.text()]).toEqual(['lan', former]);
    });

    it('a person at the machine ends the trial', async () => {
      const daemon = await met(({ edit }) => edit({ 'log.file': true }));
      await daemon.wait(125);
      expect([daemon.undos, daemon.trials.change.record]).toEqual([0, undefined]);
      expect(daemon.start().config?.gossip.profile).toBe('wan');
    });
  },
  60_000,
);

it.each([
  [{ 'rpc.bind': '0.0.0.0:31191' }, 1],
  [{ 'rpc.advertise': '10.0.0.1:31191' }, 1],
  [{ 'gossip.advertise': '10.0.0.1:31190', node: 'host' }, 1],
  [{ 'gossip.join': 'hub.test' }, 1],
  [{ 'peers.relayThrough': ['hub'] }, 1],
  [{ 'registry.kind': 'none' }, 1],
  [{ 'notify.secret': 'hunter23' }, 0],
  [{ 'peers.relayCalls': true }, 0],
])('while the manager sleeps, %j is undone %i times', async (values, undos) => {
  const daemon = await restarted(values);
  await daemon.wait(300);
  expect(daemon.undos).toBe(undos);
});

it('undoes a change after two minutes, and reports its fields without secrets for a day', async () => {
  const daemon = await restarted({
    'peers.relayThrough': ['a', 'b'],
    'registry.credentials.token': 'hunter23',
  });
  await daemon.wait(119);
  expect(daemon.undos).toBe(0);
  await daemon.wait(1);
  expect(daemon.text()).toBe(former);
  expect(daemon.warning()).toBe(
    'the change of “Token”, “Relays” to a, b by alice@ops was undone. No manager reached the syncer within 120 s.',
  );
  expect(daemon.warning('zh-CN')).toMatch(/^alice@ops 对“[^.]+”、“[^.]+”（改为 a, b）的更改已还原/);
  expect(takeUndo(daemon.trials.change)).toBe(true);
  expect(takeUndo(daemon.start().trials.change)).toBe(false);
  expect(readFileSync(dataPath(daemon.dataDir, 'trial.json'), 'utf8')).not.toContain('hunter2');
  await daemon.wait(86_400);
  expect(daemon.warning()).toBeUndefined();
});

const address = { 'registry.addresses': 'http://other.test' };
const port = { 'rpc.bind': '0.0.0.0:31191' };
const inPool = { hasManager: true, connected: ['a'], members: { a: 'alive', ops: 'alive' } };
const [down, alone] = [{ registry: 'unreachable' }, { connected: [], members: {} }];

describe.each(['manager', 'local'])('a change by a person who is %s', (via) => {
  it.each<[object, Before, Before, string | undefined]>([
    [address, {}, down, 'still does not read its registry'],
    [address, {}, { writes: 'refused' }, 'still does not write to its registry'],
    [address, {}, { errors: ['same-registry'] }, 'still reports the error same-registry'],
    [address, {}, alone, undefined],
    [address, down, {}, undefined],
    [address, { writes: 'refused' }, {}, undefined],
    [port, {}, { connected: [] }, 'still is not connected with a'],
    [port, {}, { hasManager: false }, 'No manager reached the syncer'],
    [port, {}, { connected: [], members: { a: 'failed', ops: 'alive' } }, undefined],
    [port, {}, down, undefined],
    [{ 'log.file': false }, {}, { ...down, ...alone, hasManager: false }, undefined],
  ])('to %j, from %j to %j, is undone because: %s', async (values, before, after, why) => {
    const daemon = await restarted(values, { ...inPool, ...before, via });
    Object.assign(daemon.facts, after);
    await daemon.wait(300);
    expect(daemon.warning()).toEqual(why && expect.stringContaining(why));
    expect(daemon.text() === former).toBe(why !== undefined);
  });

  it('is undone if a new process cannot start with it', async () => {
    const { set, start, load, text } = managedMachine(former);
    await set({ 'log.file': false }, via);
    const { trials } = start();
    const noNetwork = new SyncerError('listen.not-ours', { address: '', key: '' });
    expect(trials.failStart(noNetwork, load())).toBe(false);
    const inUse = new SyncerError('listen.in-use', { address: '', key: '' });
    expect(trials.failStart(inUse, load())).toBe(true);
    trials.start(load());
    expect(text()).toBe(former);
  });
});

it('keeps a new key of the pool, which a person takes from machine to machine', async () => {
  const key = { 'gossip.keys': [Buffer.alloc(16).toString('base64')], ...port };
  const daemon = await restarted(key, { ...inPool, via: 'local' });
  Object.assign(daemon.facts, alone, { hasManager: false });
  await daemon.wait(300);
  expect(daemon.undos).toBe(0);
});

it('lets no failure of a manager undo what only the machine may change', async () => {
  const daemon = await restarted({ 'metrics.bind': '127.0.0.1:9464' }, { via: 'local' });
  await daemon.set(port);
  daemon.restart();
  await daemon.wait(125);
  expect([daemon.undos, daemon.config?.metrics.bind?.port]).toEqual([1, 9464]);
});

it('keeps the measure of the first change, and ends the warning when it is dismissed', async () => {
  const daemon = await restarted(address);
  Object.assign(daemon.facts, down);
  await daemon.set({ 'registry.addresses': 'http://third.test' });
  await daemon.wait(5);
  daemon.restart();
  await daemon.wait(120);
  expect([daemon.text(), daemon.warning()]).toEqual([former, expect.stringContaining('not read')]);
  daemon.access.dismissTrial();
  daemon.restart();
  expect(daemon.warning()).toBeUndefined();
});

it('names the sites that have not come back, until they have', async () => {
  const daemon = await restarted(change, { sites: ['lab-1', 'lab-2'], hasManager: true });
  daemon.reached.sites.push('lab-1');
  await daemon.wait(20);
  daemon.restart();
  expect(daemon.access.status().missing).toMatchObject({ by: 'alice@ops', sites: 'lab-2' });
  daemon.reached.sites.push('lab-2');
  await daemon.wait(5);
  expect([daemon.undos, daemon.access.status().missing]).toEqual([0, undefined]);
});

it('undoes a change with which the daemon keeps crashing', async () => {
  const { start } = await restarted();
  expect([1, 2, 3].map(() => start().config?.gossip.profile)).toEqual(['wan', 'wan', 'lan']);
});

it.each([
  [10, true],
  [130, false],
])(
  'a refusal %i s after the start undoes a change that has passed: %s',
  async (seconds, isUndone) => {
    const daemon = await restarted();
    daemon.facts.hasManager = true;
    await daemon.wait(seconds);
    expect(daemon.trials.change.failRefused()).toBe(isUndone);
  },
);

it('starts with the former settings even if it cannot write them', async () => {
  const daemon = await restarted();
  await block(daemon, `${daemon.file}.previous`);
  expect([daemon.config?.gossip.profile, daemon.text().includes('wan')]).toEqual(['lan', true]);
  daemon.access.dismissTrial();
  daemon.restart();
  expect([daemon.text(), daemon.warning()]).toEqual([former, undefined]);
});

it('runs with the tried settings while the former do not start, and then undoes them again', async () => {
  const daemon = await restarted();
  const { trials, load } = daemon;
  const tried = (trials.working = load());
  await daemon.wait(120);
  const restored = trials.start(load());
  expect(trials.failStart(new SyncerError('replicas.switched'), restored)).toBe(true);
  expect(trials.start(load())).toBe(tried);
  daemon.watch(trials.change);
  await daemon.wait(120);
  expect([daemon.undos, daemon.config?.gossip.profile]).toEqual([2, 'lan']);
});

it('goes on with a trial of version 0.4.0', () => {
  const { dataDir, start } = managedMachine('gossip: { profile: wan }\n');
  const texts = { former, tried: ['gossip: { profile: wan }\n'] };
  const record = { by: 'alice@ops', keys: ['gossip.profile'], starts: 2, texts };
  writeFileSync(dataPath(dataDir, 'trial.json'), JSON.stringify(record));
  expect([1, 2].map(() => start().config?.gossip.profile)).toEqual(['wan', 'lan']);
});

it('looks at an idle syncer every five seconds only, and notes its health as soon as a change is made', async () => {
  const machine = managedMachine(former);
  const site = { examined: examinedSite({}).examined, reach: undefined };
  const syncer = vi.fn(() => site);
  const trial = machine.trials.change;
  const watch = watchTrial(trial, syncer, machine.clock);
  await machine.clock.advanceAsync(61_000);
  expect(syncer).toHaveBeenCalledTimes(12);
  expect(await machine.set(change)).toEqual([]);
  await machine.clock.advanceAsync(500);
  expect(trial.record?.health).toMatchObject({ readsRegistry: true });
  watch.stop();
});
