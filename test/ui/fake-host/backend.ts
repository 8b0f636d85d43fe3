// Fills the backend of the control API with the data of a scenario.

import { fixtureBackend } from '../../../daemon/api/control/backend.fixture.ts';
import type { ControlBackend } from '../../../daemon/api/control/ports.ts';
import { createSiteViews } from '../../../daemon/api/control/site-views.ts';
import { ChangeRecorder } from '../../../daemon/config/live/change-recorder.ts';
import { Incidents } from '../../../daemon/sync/history/incidents.ts';
import { directoryWith } from '../../../daemon/mesh/directory/directory.fixture.ts';
import type { JoinState } from '../../../daemon/mesh/membership/join-loop.ts';
import type { CheckContext } from '../../../daemon/monitor/diagnostics/check.ts';
import { createAuth } from '../../../daemon/api/auth/auth.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { callsOf } from './calls.ts';
import { openConfiguration } from './configuration.ts';
import { engineOf } from './engine.ts';
import { heldSourcesOf } from './held.ts';
import { moveOf } from './move.ts';
import { exportStatusesOf, importStatusesOf, linksOf, membersOf, version } from './peers.ts';
import { poolAdminOf } from './pool.ts';
import { auditOf, logsOf } from './record.ts';
import { replicasOf } from './replicas.ts';
import { ruleInventoryOf, rulesTextOf } from './rules.ts';
import { siteHistoryOf } from './site-history.ts';
import { ownSiteName } from './sites.ts';
import type { Situation } from './situation.ts';

export interface BackendOptions {
  /** Takes the files: configuration and tokens. */
  readonly folder: string;
  /** Who may take part in the pool. */
  readonly securityMode: 'open' | 'closed';
  /** Returns the port of the host's web server. */
  readonly webPort: () => number;
}

const node = `${ownSiteName}-1`;

export function backendOf(situation: Situation, options: BackendOptions): ControlBackend {
  const { scenario, clock, startMs } = situation;
  const { folder, securityMode } = options;
  const startedMs = startMs - 7_320_000;
  const configuration = openConfiguration(folder, rulesTextOf(scenario));
  const poolAdmin = poolAdminOf(situation, securityMode);
  const ownSyncers = replicasOf(situation, (request) => poolAdmin.join(request));
  const { siteServices, ...move } = moveOf(situation);
  const members = () => membersOf(situation, ownSyncers.replicas === undefined ? 1 : 3);
  const importStatuses = () => importStatusesOf(situation);
  const calls = scenario === 'calls' ? callsOf(situation, () => configuration.rules()) : undefined;
  const base = fixtureBackend(folder, {
    engine: {
      ...engineOf(situation, () => base.changed()),
      ...calls?.engine,
      siteServices,
      ruleInventory: () => ruleInventoryOf(situation, configuration.rules()),
    },
    pool: {
      node,
      members,
      // Without a gossip answer, the handler lists what the engine has from that site.
      async query() {
        const acks = members().flatMap(({ name, status }) => (status === 'alive' ? name : []));
        return { acks, responses: [], asked: members().length };
      },
    },
  });
  const { engine } = base;
  const audit = auditOf(situation);

  const backend: ControlBackend = {
    ...base,
    ...move,
    gateway: calls?.gateway,
    identity: {
      cluster: ownSiteName,
      node,
      version,
      get startedMs() {
        return startedMs + configuration.restarts();
      },
      dataDirectory: '/var/lib/syncer',
    },
    clock,
    auth: createAuth(folder, clock, base.logger),
    sites: createSiteViews({
      engine,
      clock,
      // A scenario changes without events, so each request gets a new one.
      get directory() {
        return directoryWith({
          site: ownSiteName,
          node,
          // It expects the sites of the pool from the time when it is made.
          clock: { ...clock, nowMs: () => startedMs },
          members,
          admitted: securityMode === 'closed' ? poolAdmin.view().sites : undefined,
          links: securityMode === 'closed' ? linksOf(situation) : undefined,
          imports: importStatuses(),
        }).directory;
      },
      mayProbe: () => false,
    }),
    heldSources: heldSourcesOf(situation, engine.incidents),
    poolAdmin,
    guide: ownSyncers.guide,
    get replicas() {
      return ownSyncers.replicas;
    },
    audit: {
      ...audit,
      // The handlers record every command that is not for the engine.
      append(entry) {
        audit.append(entry);
        base.changed();
      },
    },
    logs: logsOf(situation),
    config: configuration.access,
    restart: () => configuration.restart(),
    rename: async (_name, dryRun) => (dryRun ? undefined : configuration.restart()),
    closeSite(site, isOpen) {
      if (!isOpen)
        situation.rows = situation.rows.filter(({ originCluster }) => originCluster !== site);
    },
    history: {
      read: (site) => siteHistoryOf(engine.status(), site, clock.nowMs()),
      copiesDayAgo: () =>
        scenario === 'sites-5' ? engine.status().foreignInstances - 14 : undefined,
    },
    joinState: () => joinStateOf(situation),
    importStatuses,
    exportStatuses: () => exportStatusesOf(situation),
    async consumerNames(_site, { origins }) {
      const { key } =
        situation.rows.find(({ instance }) => instance.serviceId === origins[0]?.serviceIds[0]) ??
        {};
      return { names: key === undefined ? [] : [`${key.app}/${key.name}`] };
    },
    consumersOf: async ({ serviceId }) =>
      serviceId.length % 2 === 0 ? [{ name: 'checkout' }] : [],
    checkContext: () => ({
      ...base.checkContext(),
      ...addressesToCheck(situation, backend, options.webPort()),
    }),
  };
  configuration.observe(
    new ChangeRecorder({
      store: { putState: () => undefined },
      saved: new Map(),
      clock,
      inventory: () => engine.ruleInventory(),
      isKnown: () => true,
      record(entry) {
        const incidents = new Incidents(engine.incidents);
        incidents.take(entry);
        Object.assign(engine, { incidents: incidents.all });
        backend.audit.append(entry);
      },
    }),
  );
  return scenario === 'error' ? failing(backend) : backend;
}

function joinStateOf({ scenario, sites }: Situation): JoinState {
  if (sites.length === 0) return { addresses: [], state: 'alone', attempts: 0, failures: [] };
  const address = '10.9.0.4:30191';
  const failure = { address, reason: 'rpc-port', detail: 'it answers with HTTP/2' } as const;
  return {
    addresses: ['10.20.0.11:30190', address],
    state: 'joined',
    attempts: 1,
    failures: scenario === 'loaded' ? [failure] : [],
  };
}

/** The self-checks really connect, so every address that they try is that of the host's own web server. */
function addressesToCheck(
  { scenario, sites }: Situation,
  { engine, pool }: ControlBackend,
  port: number,
): Partial<CheckContext> {
  const own = { host: '127.0.0.1', port };
  const isUnhealthy = scenario === 'loaded';
  const sync = engine.status();
  const registry = { ...sync.registry, address: `http://${own.host}:${port}` };
  return {
    bind: own,
    rpc: own,
    advertise: isUnhealthy ? undefined : { host: '203.0.113.10', port: 30_190 },
    joinAddresses: isUnhealthy ? [`${own.host}:${port}`] : [],
    others: {
      sites: sites.map(({ name, link }) => ({
        cluster: name,
        syncers: [],
        ...(link === 'connected' && { stream: { clock: undefined } }),
      })),
      rpc: () => Promise.reject(new Error('no site has an address')),
    },
    running: { node, sync: { ...sync, registry }, members: pool?.members() ?? [], etcd: undefined },
  };
}

/** Every list fails, and so does every second reading of the state. */
function failing(backend: ControlBackend): ControlBackend {
  const fail = (): never => {
    throw new SyncerError('request.too-slow', { seconds: 5 });
  };
  const lists = [
    'services',
    'presence',
    'instances',
    'differences',
    'knownServices',
    'ruleInventory',
    'held',
  ] as const;
  for (const list of lists) backend.engine[list] = fail;
  let readings = 0;
  return {
    ...backend,
    heldSources: { ...backend.heldSources, removals: fail },
    audit: { ...backend.audit, read: fail },
    logs: { ...backend.logs, recent: fail },
    config: { ...backend.config, view: fail, validate: fail },
    moves: { ...backend.moves, secondDaemon: fail },
    history: { read: fail, copiesDayAgo: () => (++readings % 2 === 0 ? fail() : undefined) },
    checkContext: fail,
  };
}
