// A daemon for tests of the control API and the command line. Tests set its answers, and every
// order is recorded.

import { MoveFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { noRoutes } from '../../mesh/directory/routes.ts';
import type { Member } from '../../mesh/directory/types.ts';
import { because } from '../../model/reason.ts';
import type { InstanceRow, SyncEngine, SyncStatus } from '../../sync/types.ts';
import { silentLogger } from '../../support/logger.ts';
import { systemClock } from '../../support/clock.ts';
import { createAuth } from '../auth/auth.ts';
import type { LogEntry } from '../../../proto/log/log-ring.ts';
import type { ConfigView } from '../../config/live/types.ts';
import { engineOf, never } from './engine.fixture.ts';
import type { ControlBackend, PoolAccess } from './ports.ts';
import { lag, poolMember, startedMs, syncStatus } from './samples.fixture.ts';
import { Installers } from '../../upgrade/installers.ts';
import { Upgrades } from '../../upgrade/upgrades.ts';

export interface FixtureBackend extends ControlBackend {
  /** The commands so far, such as `pause shanghai`. */
  readonly orders: string[];
  /** Entries that the API itself has recorded. */
  readonly record: string[];
  status: SyncStatus;
  rows: readonly InstanceRow[];
  members: readonly Member[];
  /** `undefined` at first, as for a single syncer. */
  replicas: ControlBackend['replicas'];
  /** Reports a change to the watchers. */
  changed(): void;
  /** Writes one line to the log. */
  log(entry: LogEntry): void;
}

/** Returns a backend. `more` replaces parts of its engine or pool. */
export function fixtureBackend(
  dataDirectory: string,
  more: { readonly engine?: Partial<SyncEngine>; readonly pool?: Partial<PoolAccess> } = {},
): FixtureBackend {
  const orders: string[] = [];
  const record: string[] = [];
  const changeListeners = new Set<() => void>();
  const logListeners = new Set<(entry: LogEntry) => void>();
  const kept: LogEntry[] = [];
  const order = (text: string): void => void orders.push(text);
  const listen = (listener: () => void): (() => void) => {
    changeListeners.add(listener);
    return () => changeListeners.delete(listener);
  };

  const backend: FixtureBackend = {
    orders,
    record,
    status: syncStatus(),
    rows: [],
    members: [poolMember('bj-1', 'beijing'), poolMember('sh-1', 'shanghai')],
    identity: { cluster: 'beijing', node: 'bj-1', version: '9.9.9', startedMs, dataDirectory },
    engine: engineOf(() => backend, order, listen, more.engine),
    heldSources: {
      removals: () => backend.engine.held(),
      servicesOf: () => [
        {
          service: { name: 'orders', app: 'shop', version: '1.0.0' },
          natives: new Map(),
          copies: new Map([
            ['3f1c', { instance: { endpoints: ['rest://10.1.0.7:8080'], status: 'UP' } }],
          ]),
        },
      ],
      copiesOf: () => 3,
      answerOf: () => 'open',
      incidents: () => backend.engine.incidents,
      elsewhere: () => new Map([['wuhan', { shanghai: 1 }]]),
    },
    sites: {
      status: () => backend.engine.status(),
      routes: () => noRoutes,
      admissions: () => new Map(),
      privateCopies: () => [],
    },
    pool: poolOf(() => backend, order, more.pool),
    storage: {
      state: () => ({}),
      confirmOverrides: async () => undefined,
      flush: async () => undefined,
    },
    guide: {
      setup: async () => {
        const phase = backend.replicas === undefined ? 'alone' : 'replica';
        return { phase, machines: [], openInvitations: [], checks: [], obstacle: '' };
      },
      invite: async () => ({
        codes: ['AB', 'CD'],
        ids: ['1', '2'],
        expiresMs: 1,
        addresses: [],
        restarts: false,
      }),
      join: (request) => backend.poolAdmin.join(request),
      switchMode: async () => order('switch'),
      cancel: async () => ({ dismissed: [], unreached: [], restarts: false }),
      dismiss: async (node) => order(`dismiss ${node}`),
      leaveSite: async () => order('leave site'),
    },
    poolAdmin: {
      view: () => ({ standing: 'open', sites: [], waiting: [], expelledBy: '', expelled: [] }),
      recovery: {
        create: () => ({ site: 'beijing', workstation: false, secret: '', announcement: '' }),
        announce: () => order('announce'),
        takeOver: () => Promise.reject(new Error('no pool')),
        nextUses: () => [],
      },
      invitations: { openAt: async () => [], revokeAt: async () => [] },
      invite: async () => ({ code: 'ABCDE', expiresMs: 1, addresses: [], restarts: false }),
      join: async ({ code }) => {
        order(`join ${code}`);
        return { site: 'shanghai', sites: ['shanghai', 'beijing'] };
      },
      signReplacement: ({ site }) => `replace ${site}`,
      expel: async ({ site, removeCopies }) => {
        order(`expel ${site}${removeCopies ? ' and its copies' : ''}`);
        return { invited: [], told: 1, present: 1 };
      },
      secure: async () => ({ pool: undefined, invitations: [], restarts: false }),
    },
    auth: createAuth(dataDirectory, systemClock, silentLogger),
    audit: {
      append: ({ action, by }) => void record.push(`${action} by ${by?.name ?? 'nobody'}`),
      read: async ({ cluster, limit }) =>
        [
          {
            timeMs: startedMs,
            action: 'removed',
            cluster: 'shanghai',
            service: 'payments',
            instance: 'i-7',
            reason: because('tombstone', { revision: 812 }),
          },
        ]
          .filter((entry) => cluster === undefined || entry.cluster === cluster)
          .slice(0, limit),
    },
    logs: {
      recent: () => kept,
      onLine: (listener) => {
        logListeners.add(listener);
        return () => logListeners.delete(listener);
      },
    },
    config: {
      status: () => ({ problems: [], restartKeys: [], waiting: 0 }),
      view: (): ConfigView => ({
        version: 'v1',
        file: '',
        previousVersion: undefined,
        secretsSealed: false,
        values: [{ key: 'node', value: 'bj-1', source: '--node', locked: true, live: false }],
      }),
      rulesText: () => 'rules:\n',
      withEdits: () => undefined,
      observe: () => undefined,
      dismissTrial: () => undefined,
      validate: () => ({ problems: [], restartKeys: [] }),
      prepare: async () => undefined,
      tryStart: async () => [],
      apply: async () => ({ version: 'v2', problems: [], restartKeys: ['node'] }),
      rollBack: async () => ({ version: 'v1', problems: [], restartKeys: [] }),
    },
    upgrades: new Upgrades({
      dataDir: '',
      site: 'beijing',
      node: 'node',
      version: '0.1.0',
      environment: {},
      revokedKeys: () => [],
      clock: systemClock,
      logger: silentLogger,
    }),
    installers: new Installers('', undefined, systemClock),
    measureHealth: () => Promise.reject(new Error('the fixture has no starter')),
    hasUnsettledConfig: () => false,
    stopForUpgrade: () => order('upgrade'),
    clock: systemClock,
    logger: silentLogger,
    replicas: undefined,
    joinState: () => ({
      addresses: ['10.0.0.11:30190'],
      state: 'joined',
      attempts: 1,
      failures: [],
    }),
    poolView: () => ({ peers: [], conflicts: [], replicas: [] }),
    problems: () => [],
    consumersOf: undefined,
    consumerNames: async () => ({ names: [] }),
    previewInvitation: () => Promise.resolve({}),
    moves: {
      pair: () => undefined,
      secondDaemon: () => undefined,
      health: () => undefined,
      finished: () => undefined,
      start: never,
      finish: never,
      cancel: never,
    },
    moveFacts: (site) =>
      site === 'beijing'
        ? Promise.resolve(MoveFacts.create({ answering: true, callers: 'told', content: {} }))
        : Promise.reject(new Error('an earlier version')),
    importStatuses: () => [{ cluster: 'shanghai', registryKind: 'eureka', via: 'pull' }],
    history: {
      read: () => ({ spans: [], samples: [], stepMs: 300_000 }),
      copiesDayAgo: () => undefined,
    },
    callPorts: 1_000,
    servesCalls: () => false,
    dialFacts: async () => ({
      policy: { denied: [{ from: 30_100, to: 30_100 }] },
      resolved: new Map(),
      isStopped: false,
    }),
    certificates: () => [],
    failingWebhooks: () => [],
    lastKindOf: () => '',
    exportStatuses: () => [
      {
        cluster: 'shanghai',
        state: 'connected',
        reason: '',
        sinceMs: startedMs,
        transport: 'subscribe',
        acknowledgedRevision: 812,
        provenEqualMs: startedMs,
        roundTripMs: 3,
        report: { copies: 12, paused: false, lag: { ...lag, p50Ms: 91 } },
      },
    ],
    checkContext: () => ({
      clock: systemClock,
      dataDirectory,
      storeFile: `${dataDirectory}/absent.db`,
      bind: { host: '127.0.0.1', port: 0 },
      rpc: { host: '127.0.0.1', port: 0 },
      guarded: { gossip: false, rpc: false },
      advertise: undefined,
      joinAddresses: [],
      registryKind: 'servicecenter',
      registryAddresses: [],
      askDriver: undefined,
      etcd: undefined,
      running: {
        node: 'bj-1',
        sync: backend.status,
        members: backend.members,
        etcd: undefined,
      },
    }),
    lookup: async () => ({ records: [], nextPageToken: '', total: 0, keptBack: false }),
    onChange: listen,
    uiLink: () => ({ url: 'http://127.0.0.1:30193/open/once', expiresMs: startedMs + 300_000 }),
    shutdown: (reason) => order(`shutdown ${reason}`),
    restart: () => order('restart'),
    rename: async (name, dryRun) => {
      if (!dryRun) order(`rename ${name}`);
    },
    admission: {
      waiting: () => [],
      meantBy: () => [],
      admit: () => undefined,
      forget: () => undefined,
      hasStrangers: () => false,
      waitingMembers: () => [],
    },
    registryProblem: () => Promise.resolve(undefined),
    accept: () => ({ site: '', registry: '', addresses: [] }),
    closeSite: (site, isOpen) => order(`${isOpen ? 'reopen' : 'close'} ${site ?? 'all'}`),
    copiesLastMs: () => Infinity,
    leave: async (forMs) => {
      order(forMs === undefined ? 'leave' : `leave ${forMs}`);
      return 0;
    },
    changed: () => changeListeners.forEach((listener) => listener()),
    log: (entry) => {
      kept.push(entry);
      logListeners.forEach((listener) => listener(entry));
    },
  };
  return backend;
}

function poolOf(
  backend: () => FixtureBackend,
  order: (text: string) => void,
  more: Partial<PoolAccess> = {},
): PoolAccess {
  return {
    node: 'bj-1',
    ping: never,
    answer: never,
    members: () => backend().members,
    forceLeave: async (node, prune) => order(`force-leave ${node}${prune ? ' prune' : ''}`),
    query: async () => ({ acks: [], responses: [], asked: 2 }),
    keys: async (operation, key) => {
      order(`keys ${operation} ${key ?? ''}`.trim());
      return { asked: 2, answered: 2, errors: {}, keys: { AAAA: 2 }, primaryKeys: { AAAA: 2 } };
    },
    ...more,
  };
}
