// One syncer: starts its parts in order, and stops them in reverse.

import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { asSyncerError, SyncerError } from '../../proto/errors.ts';
import type { GossipAddress } from '../../proto/gen/syncer/replication/v1/replication.ts';
import type { Config } from '../config/schema.ts';
import { holdDataDir } from '../config/data-dir.ts';
import { keptIdentity, rememberName } from '../config/site-name.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { serveOverrides } from '../ha/standalone-overrides.ts';
import { shareRules } from '../ha/site-rules.ts';
import { answerLookup, lookupQuery } from '../api/control/lookup.ts';
import type { ControlBackend, LogSource } from '../api/control/ports.ts';
import type { ConfigAccess, RuleLoss } from '../config/live/types.ts';
import { startControlServer } from '../api/control/server.ts';
import { createGossipPool } from '../mesh/gossip/worker/worker-pool.ts';
import { Claim } from '../mesh/membership/claim.ts';
import { openClaimFile } from '../mesh/membership/claim-file.ts';
import { createMembership } from '../mesh/membership/membership.ts';
import { hostPort, isWildcard } from '../support/address.ts';
import { createSyncerHosts } from '../mesh/membership/syncer-hosts.ts';
import { registryIdentity, writeTags, type SyncerTags } from '../mesh/membership/tags.ts';
import { createPeople } from '../api/auth/auth.ts';
import { createDriver } from '../registry/catalog/drivers.ts';
import { requireSameRegistry } from '../registry/same-registry.ts';
import { createReplication } from '../mesh/replication/replication.ts';
import { forgetEtcd } from '../store/etcd/store.ts';
import { openSqliteStore } from '../store/sqlite/store.ts';
import { heapLimitBytes } from '../support/heap.ts';
import { knock } from '../support/tcp-probe.ts';
import { systemClock } from '../support/clock.ts';
import type { ImportSink } from '../model/records.ts';
import type { GuardLimits, Rules } from '../model/rules.ts';
import type { Logger } from '../support/logger.ts';
import { systemRandom } from '../support/random.ts';
import { mayTry } from '../sync/rules/address-scope.ts';
import { capacityOf } from '../sync/peers/capacity.ts';
import { RelayedExports } from '../sync/export/relayed-exports.ts';
import { createSyncEngine } from '../sync/engine.ts';
import { accept } from './accept.ts';
import { followRetireEvents } from '../ha/replica-retire-events.ts';
import { controlBackend } from './control-backend.ts';
import { gossipAddressClient, ownGossipAddress } from '../mesh/gossip-address.ts';
import type { Notifier } from '../monitor/notify/notifier.ts';
import type { WebServer } from '../api/web/web-server.ts';
import { lookupSource } from '../api/control/peer-lookup.ts';
import { watchOtherSites } from '../monitor/diagnostics/other-sites.ts';
import { notifyPeople } from './notifications.ts';
import { servePage, servePrometheus } from './listeners.ts';
import { openDesk } from '../mesh/pool-admin.ts';
import { guardConnector } from '../mesh/pool-guard.ts';
import { findPlace } from '../mesh/security-mode.ts';
import { watchStorage } from '../api/control/durability-check.ts';
import { etcdAccess, registryAccess } from '../config/registry-access.ts';
import { isMassLoss, knowsLosses, lossesUnder } from '../api/control/rules-change.ts';
import type { RulesInForce } from '../config/live/active-rules.ts';

/** What a syncer needs in addition to its configuration. */
export interface SyncerParts {
  readonly version: string;
  readonly logger: Logger;
  readonly logs: LogSource;
  readonly configAccess: ConfigAccess;
  /** A replica shares them with the others. */
  readonly rules?: RulesInForce;
}

export interface Syncer {
  /**
   * Starts everything. Rejects with a `SyncerError`, after having stopped what had been started; a
   * registry or a peer that is absent is no error.
   */
  start(): Promise<SyncerAddresses>;
  /** Stops gracefully: drains the write queue, leaves the pool, removes nothing from the registry. */
  stop(): Promise<void>;
  /** Applies new rules at once. */
  setRules(rules: Rules, limits: GuardLimits): void;
  /** Copies that other rules would remove. Empty before the start. */
  lossesUnder(rules: Rules): readonly RuleLoss[];
  /** Whether enough is known to tell. */
  knowsLosses(): boolean;
  /** Whether these are too many to go without a person's word. */
  isMassLoss(losses: readonly RuleLoss[], limits: GuardLimits): boolean;
  /** Resolves with the reason when the syncer is to end by itself (`shutdown`, `restart`, `leave`, `evicted`). */
  readonly asked: Promise<string>;
}

export interface SyncerAddresses {
  readonly gossip: string;
  readonly rpc: string;
  readonly control: string;
  /** `undefined`: not served. */
  readonly metrics: string | undefined;
  readonly ui: string | undefined;
}

/** The `syncer.replication` version that we announce in the pool (mesh/membership/tags.ts). */
const replicationApi = 1;
/** How long a stop waits for pending writes. */
const drainMs = 5_000;

/** Returns a syncer, not started. */
export function createSyncer(config: Config, parts: SyncerParts): Syncer {
  const { logger } = parts;
  const clock = systemClock;
  const random = systemRandom;
  const surroundings = { clock, random, logger };
  const log = (part: string): Logger => logger.child({ part });
  /** Undone in reverse order. */
  const undo: { readonly name: string; readonly run: () => void | Promise<void> }[] = [];
  let setRules: Syncer['setRules'] = () => undefined;
  let losses: Syncer['lossesUnder'] = () => [];
  let knows: Syncer['knowsLosses'] = () => false;
  let isMass: Syncer['isMassLoss'] = () => false;
  const { promise: asked, resolve: ask } = Promise.withResolvers<string>();

  const start = async (): Promise<SyncerAddresses> => {
    const cluster = config.clusterName;
    const held = holdDataDir(config.dataDir, clock.nowMs());
    undo.push({ name: 'data directory', run: () => held.release() });
    const people = createPeople(config.dataDir, clock, log('people'));
    const { tokens } = people;
    const place = await findPlace(config, parts.configAccess, {
      clock,
      logger: log('pool'),
      tokens,
    });
    const usualNode = place.pool?.nodeName(config.node) ?? config.node;
    const claimStore = openClaimFile(config.dataDir, {
      cluster,
      node: usualNode,
      hostname: hostname(),
    });
    const node = claimStore.nodeName;
    rememberName(config.dataDir, cluster);
    const { addresses } = config.registry;
    const registry = keptIdentity(
      config.dataDir,
      addresses,
      registryIdentity(addresses, ownHost(config)),
    );

    const sqlite = await openSqliteStore(
      { directory: config.dataDir },
      { ...surroundings, logger: log('store') },
    );
    // Loaded only for a cluster: the client for etcd is large.
    const replica =
      config.mode === 'single'
        ? undefined
        : await (
            await import('../ha/replica.ts')
          ).createReplica(sqlite, {
            cluster,
            node,
            registry,
            dataDir: config.dataDir,
            etcd: etcdAccess(config.cluster),
            etcdBinary: config.cluster.etcdBinary,
            listenHost: config.gossip.bind.host,
            closedPool: place.pool,
            refused: () => ask('refused'),
            ...surroundings,
            logger: log('cluster'),
          });
    if (replica === undefined) forgetEtcd(sqlite);
    const store = replica?.store ?? sqlite;
    undo.push({ name: 'store', run: () => store.close() });
    const storage = watchStorage({
      store: sqlite,
      sharedOrders: replica?.orders,
      markers: place.markers,
      clock,
      files: place.pool === undefined ? [tokens] : [place.pool, tokens],
    });
    undo.push({ name: 'storage', run: () => storage.stop() });

    let syncersOf = (_peer: string): readonly string[] => [];
    const bare = createDriver(
      config.registry.kind,
      { registry: registryAccess(config.registry, cluster), options: config.registry.options },
      surroundings,
    );
    const sameRegistry = requireSameRegistry(bare, config.registry, {
      dataDir: config.dataDir,
      logger: log('registry'),
    });
    const driver = replica?.fence(sameRegistry.driver) ?? sameRegistry.driver;
    const { through } = config.peers;
    const isRelay = through.includes(cluster);
    const engine = createSyncEngine({
      cluster,
      driver,
      store,
      rules: config.rules,
      limits: config.guard,
      capacity: capacityOf(heapLimitBytes(), isRelay),
      objectives: config.objectives,
      canaryMs: config.canary.everySeconds * 1_000,
      connect: knock,
      mayProbe: (peer, host) => mayTry(host, config.reach.try, syncersOf(peer)),
      ...(replica === undefined
        ? {}
        : { role: replica.role, held: replica.held, orders: replica.orders }),
      ...surroundings,
      logger: log('sync'),
    });
    setRules = (rules, limits) => engine.setRules(rules, limits);
    losses = (rules) => lossesUnder(engine, rules);
    knows = () => knowsLosses(engine, clock.nowMs());
    isMass = (list, limits) => isMassLoss(engine, list, limits);
    await engine.start();
    undo.push({ name: 'sync', run: () => engine.stop(drainMs) });

    const relayed = isRelay ? new RelayedExports(clock) : undefined;
    const sinkOf = (peer: string): ImportSink => {
      const sink = engine.peer(peer);
      return relayed?.keep(sink) ?? sink;
    };
    const gossipAddress = Promise.withResolvers<GossipAddress>();
    const clusterPort = replica === undefined ? 0 : config.cluster.port;
    const claim = new Claim({
      own: { cluster, registry, clusterPort },
      store: claimStore,
      registrySample: () => engine.registrySample,
      verdictChanged: () => ask('restart'),
      clock,
      logger: log('membership'),
    });
    const replication = createReplication({
      mayExport: () => claim.mayExport(),
      cluster,
      node,
      registry,
      registryKind: driver.kind,
      source: engine.exportSource,
      sinkFor: (peer) => (peer === cluster ? engine.exportMirror : sinkOf(peer)),
      relayed: relayed?.of,
      through: relayed === undefined ? through : [],
      lookup: lookupSource(engine, cluster),
      gossipAddress: gossipAddress.promise,
      listen: place.listen(config.rpc.bind),
      tls: place.tls,
      certificates: place.certificates,
      ...surroundings,
      logger: log('replication'),
    });
    const rpc = await replication.start();
    let hasCompany = (): boolean => false;
    let awayForMs: number | undefined;
    let goodbye: Promise<void> | undefined;
    const sayGoodbye = (): Promise<void> =>
      (goodbye ??= replication.stop(!hasCompany(), awayForMs));
    undo.push({ name: 'replication', run: sayGoodbye });

    const tags: SyncerTags = {
      cluster,
      registry,
      rpcPort: rpc.port,
      tls: config.tls.cert !== undefined || place.pool?.roster.isClosed === true,
      // 0 says that this syncer is alone, and replicas of its cluster wait for it (ha/replica.ts).
      clusterPort,
      claim: claim.tag,
      api: replicationApi,
      ...(replica?.etcdVersion === undefined ? {} : { etcd: replica.etcdVersion }),
      etcdTls: replica?.etcdTls === true,
      version: parts.version,
      runId: randomBytes(6).toString('hex'),
    };
    const pool = createGossipPool(
      {
        node,
        bind: place.listen(config.gossip.bind),
        ...(config.gossip.advertise === undefined ? {} : { advertise: config.gossip.advertise }),
        joinAddresses: config.gossip.join,
        preferredHost: replica?.etcdHost,
        tags: writeTags(tags),
        profile: config.gossip.profile,
        ...place.gossip,
        // Without this, a replica that joins itself (the first one of the tutorial) would find nobody after a
        // restart.
        rejoinAfterLeave: config.gossip.rejoinAfterLeave || replica !== undefined,
      },
      { clock, logger: log('gossip') },
    );
    pool.answer(lookupQuery, (query) =>
      claim.mayExport() ? answerLookup(engine, query) : undefined,
    );
    const gossip = await pool.start();
    gossipAddress.resolve(ownGossipAddress(config.gossip, gossip));
    // A duplicate does not announce its departure: it may have the node name of the original, and has to find the pool
    // again when it restarts after a verdict.
    const isDuplicate = (): boolean => claimStore.isDuplicate || claim.tag === 'duplicate';
    undo.push({ name: 'gossip', run: () => (isDuplicate() ? pool.close() : pool.leave()) });
    syncersOf = createSyncerHosts(pool, config.peers.static);
    // Tell the peers before the pool announces that we left, because then nobody listens to us any more.
    undo.push({ name: 'replication', run: sayGoodbye });

    const membership = createMembership({
      pool,
      own: tags,
      claim,
      registrySample: () => engine.registrySample,
      joinAddresses: config.gossip.join,
      askGossipAddress: gossipAddressClient((host) => replication.credentials(host, tags.tls)),
      source: engine.exportSource,
      connector: guardConnector(replication, place.pool),
      isLeader: () => engine.status().role === 'leader',
      ...surroundings,
      logger: log('membership'),
    });
    // Another replica continues the export: the cluster has not left.
    hasCompany = () =>
      membership.view.replicas.some(({ name, status }) => status === 'alive' && name !== node);
    if (replica === undefined) {
      const isReplica = (name: string): boolean =>
        membership.view.replicas.some((member) => member.name === name);
      serveOverrides(pool, () => store.loadState(), isReplica);
    }
    membership.start();
    undo.push({ name: 'membership', run: () => membership.stop() });
    // Sites outside the pool: we dial them, and push our export where they cannot dial us.
    for (const { cluster: peer, address } of config.peers.static) {
      const addresses = [hostPort(address.host, address.port)];
      replication.connect({ cluster: peer, addresses, tls: config.tls.cert !== undefined });
    }
    // A leader that no other site talks to would stop the whole site.
    const isShutOut = claimStore.isDuplicate || place.standing === 'waiting';
    const replicas = isShutOut
      ? undefined
      : replica?.begin({ pool, membership, replication, engine });
    if (replica !== undefined && parts.rules !== undefined) {
      shareRules({
        node,
        overrides: replica.orders,
        rules: parts.rules,
        clock,
        logger: log('cluster'),
        replicas: () =>
          membership.view.replicas.flatMap(({ name, status }) => (status === 'alive' ? name : [])),
        single: () => replica.single(),
        withheld: () => engine.withheldRules(),
      });
    }
    undo.push({ name: 'cluster', run: () => replica?.stop() });
    pool.onEvent((event) => {
      if (event.type !== 'evicted') return;
      log('membership').error({}, event.detail);
      ask('evicted');
    });

    if (replica !== undefined) followRetireEvents({ cluster, node }, engine, pool);
    const closeSite: ControlBackend['closeSite'] = (site, isOpen, by) =>
      isOpen ? engine.reopen(site, by) : engine.close(site, by);
    const poolDesk = openDesk({
      config,
      place,
      gossip: pool,
      rpcPort: rpc.port,
      tokens,
      closeSite,
      ...surroundings,
      restart: () => ask('restart'),
      logger: log('pool'),
    });
    undo.push({ name: 'pool', run: () => poolDesk.stop() });
    const otherSites = watchOtherSites({
      config,
      pool,
      engine,
      clock,
      logger: log('membership'),
      credentials: replication.credentials,
      roster: () => poolDesk.view(),
    });
    undo.push({ name: 'other sites', run: () => otherSites.stop() });

    /** These start last. The backend asks them for links and failed deliveries. */
    const outlets: { web?: WebServer | undefined; notifier?: Notifier | undefined } = {};
    const backend = controlBackend({
      identity: {
        cluster,
        node,
        version: parts.version,
        startedMs: clock.nowMs(),
        dataDirectory: config.dataDir,
        poolSite: place.pool?.site,
      },
      config,
      engine,
      pool,
      membership,
      replication,
      store,
      replicas,
      poolDesk,
      otherSites,
      storage,
      logs: parts.logs,
      configAccess: parts.configAccess,
      clock,
      logger: log('control'),
      people,
      uiLink(person) {
        if (outlets.web === undefined) throw new SyncerError('ui.not-served');
        return outlets.web.link(person);
      },
      closeSite,
      failingWebhooks: () => outlets.notifier?.failures() ?? [],
      accept: (dryRun) => accept({ cluster, claim, claimStore, sameRegistry }, dryRun),
      shutdown: () => ask('shutdown'),
      restart: () => ask('restart'),
      async leave(forMs) {
        awayForMs = forMs;
        const isAway = forMs !== undefined && !hasCompany();
        const short = isAway ? await engine.outlast(forMs) : 0;
        membership.stop();
        await sayGoodbye();
        await pool.leave();
        ask('leave');
        return short;
      },
    });
    const control = await startControlServer(controlAddress(config.dataDir), backend);
    undo.push({ name: 'control', run: () => control.stop() });

    const web = await servePage(config, backend, control.address, log('web'));
    outlets.web = web;
    undo.push({ name: 'web', run: () => web?.stop() });
    const metrics = await servePrometheus(config, backend);
    undo.push({ name: 'metrics', run: () => metrics?.close() });
    outlets.notifier = notifyPeople(config, backend, { random, logger: log('notify') });
    undo.push({ name: 'notifications', run: () => outlets.notifier?.stop() });

    return {
      gossip: hostPort(gossip.host, gossip.port),
      rpc: hostPort(rpc.host, rpc.port),
      control: control.address.path,
      metrics: metrics === undefined ? undefined : hostPort(metrics.host, metrics.port),
      ui: web === undefined ? undefined : hostPort(web.host, web.port),
    };
  };

  const stop = async (): Promise<void> => {
    for (const { name, run } of undo.splice(0).reverse()) {
      try {
        await run();
      } catch (error) {
        logger.error({ error: String(error) }, `stopping: ${name} failed`);
      }
    }
  };

  return {
    asked,
    stop,
    setRules: (rules, limits) => setRules(rules, limits),
    lossesUnder: (rules) => losses(rules),
    knowsLosses: () => knows(),
    isMassLoss: (list, limits) => isMass(list, limits),
    async start() {
      try {
        return await start();
      } catch (error) {
        await stop();
        throw asSyncerError(error);
      }
    },
  };
}

/** The name of this machine, for a registry that is addressed by loopback. */
function ownHost(config: Config): string {
  const { host } = config.gossip.advertise ?? config.gossip.bind;
  return isWildcard(host) ? hostname() : host;
}
