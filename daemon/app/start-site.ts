// The first steps of a start: who this syncer is, where it keeps its state, and its engine.

import { hostname } from 'node:os';
import { createAuth } from '../api/auth/auth.ts';
import { watchStorage } from '../api/control/durability-check.ts';
import { holdDataDir } from '../config/data-dir.ts';
import { takeOverGoSyncer } from '../config/go-syncer/record.ts';
import { isMigrated, migrate, reviewReasonOf } from '../config/migration.ts';
import { etcdAccess, registryAccess } from '../config/registry-access.ts';
import { rulesOf } from '../config/rule-values.ts';
import type { Config } from '../config/schema.ts';
import { keptIdentity, rememberName } from '../config/site-name.ts';
import { createSingleCoordinator } from '../ha/coordinator-single.ts';
import type { Coordinator } from '../ha/coordinator.ts';
import { because } from '../model/reason.ts';
import { storedAddresses, storedSuccessions } from '../mesh/directory/address-book.ts';
import { sitePlaces } from '../mesh/directory/site-places.ts';
import { Directory } from '../mesh/directory/directory.ts';
import { createSingleWithEtcd } from '../ha/single-syncer-etcd.ts';
import { awaitingReplicas } from '../ha/single-syncer-start.ts';
import { openClaimFile } from '../mesh/membership/claim-file.ts';
import { rememberOwnCa } from '../mesh/stay-closed.ts';
import { choosePoolSetup } from '../mesh/security-mode.ts';
import { formerNames, markNames } from '../mesh/trust/closed-marker.ts';
import { outsidePlaces } from '../store/data-dir/outside.ts';
import type { ClosedPool } from '../mesh/trust/closed-pool.ts';
import { withReplacedKeys } from '../mesh/trust/replacement.ts';
import { registryIdentity } from '../model/registry-identity.ts';
import { maxPredecessors, type SiteIdentities } from '../model/succession.ts';
import { createDriver } from '../registry/catalog/drivers.ts';
import { requireSameRegistry } from '../registry/same-registry.ts';
import { handleRestore } from '../store/data-dir/restore.ts';
import { overrideKeys } from '../store/overrides.ts';
import type { Store } from '../store/ports.ts';
import { openSqliteStore } from '../store/sqlite/store.ts';
import { isWildcard } from '../support/address.ts';
import { heapLimitBytes } from '../support/heap.ts';
import { tcpProbe } from '../support/tcp-probe.ts';
import { createSyncEngine } from '../sync/engine.ts';
import { capacityOf } from '../sync/peers/capacity.ts';
import { mayProbe } from '../sync/rules/address-scope.ts';
import { keysFile, pinnedKeys } from '../upgrade/installation.ts';
import { callAddressFinder } from './call-address.ts';
import { MachineScope } from './dial-scope.ts';
import { adoptGoSyncerCopies, endWithdrawalAfterGoSyncer } from './go-syncer-copies.ts';
import { watchRegistryOwner } from './registry-owner.ts';
import { reportRestore } from './restore-report.ts';
import type { StartContext } from './start-context.ts';
import { createGateway } from './start-gateway.ts';
import { Suspension } from './suspension.ts';
import { isWorkstation, noRegistry } from '../../proto/status/workstation.ts';
import { auditOnly } from '../store/audit-only.ts';

export type Site = Awaited<ReturnType<typeof openSite>>;
export type Stores = Awaited<ReturnType<typeof openStores>>;
export type Sync = ReturnType<typeof createSync>;

/** Locks the data directory, and reads from it the names of this syncer and its security mode. */
export async function openSite(context: StartContext) {
  const { config, configAccess, clock, loggerOf, onStop } = context;
  const { dataDir, clusterName: site } = config;
  const lock = holdDataDir(dataDir, clock.nowMs());
  onStop('data directory', () => lock.release());
  const restoredMs = handleRestore(dataDir, clock.nowMs());
  rememberOwnCa(config);
  const hasUpgraded = !isMigrated(dataDir);
  const migration = migrate(config, context.retired ?? {});
  context.rules?.save();
  if (context.rules?.isRebuilt === true) {
    loggerOf('store').warn(
      {},
      'rules-in-force.json is missing or damaged: the rules of the settings apply',
    );
  }
  const goSyncer = isWorkstation(config) ? undefined : takeOverGoSyncer(config);
  const auth = createAuth(dataDir, clock, loggerOf('people'));
  const suspension = new Suspension(dataDir, auth.tokens, () => pinnedKeys(keysFile(process.env)));
  const security = await choosePoolSetup(config, configAccess, {
    clock,
    logger: loggerOf('pool'),
    tokens: auth.tokens,
    isRestored: () => suspension.isRestored,
  });
  suspension.checkKeys((security.markers ?? []).length > 0);
  const restored = restoredMs === undefined ? undefined : reportRestore(restoredMs, auth.tokens);
  const claimStore = openClaimFile(dataDir, {
    cluster: site,
    node: security.pool?.nodeName(config.node) ?? config.node,
    hostname: hostname(),
  });
  rememberName(dataDir, site);
  const { addresses } = config.registry;
  const registry = isWorkstation(config)
    ? noRegistry
    : keptIdentity(dataDir, addresses, registryIdentity(addresses, ownHost(config)));
  const { succeeds = [] } = config.move;
  const { firstName = site, renamedFrom = [] } = security.pool?.roster.identities.get(site) ?? {};
  const isMirror = [site, ...renamedFrom, ...succeeds].some((name) =>
    config.peers.through.includes(name),
  );
  const node = claimStore.nodeName;
  const directory = new Directory({
    site,
    node,
    closedPool: security.pool,
    named: config.peers.static,
    successions: storedSuccessions(dataDir),
    clock,
    logger: loggerOf('membership'),
  });
  // In a new pool, what the rules of other sites refuse to a former name must still hold.
  const markers = outsidePlaces(dataDir, configAccess.view().file);
  const former = [...new Set([...renamedFrom, ...formerNames(markers, site)])];
  markNames(markers, [site, ...former]);
  const unproven = former.filter((name) => security.pool?.roster.has(name) === false);
  const reportPredecessors = (moved: readonly string[] = []): void => {
    const names = new Set([...renamedFrom, ...moved, ...unproven]);
    directory.successors.report(site, [...names].slice(0, maxPredecessors));
  };
  reportPredecessors(succeeds);
  context.rules?.onChange(() => reportPredecessors(context.rules?.config.move.succeeds));
  return {
    cluster: site,
    /** Consul and Kubernetes mark what a site has written with its name, so the driver keeps the first one. */
    firstName,
    node,
    registry,
    directory,
    isMirror,
    auth,
    security,
    claimStore,
    goSyncer,
    restored,
    suspension,
    hasUpgraded,
    reviewReason: () => reviewReasonOf(migration, context.rules?.values ?? {}),
    gateway: isWorkstation(config) ? undefined : await createGateway(context, security.pool),
  };
}

/** The name of this machine, for a registry that is addressed by loopback. */
function ownHost(config: Config): string {
  const { host } = config.gossip.advertise ?? config.gossip.bind;
  return isWildcard(host) ? hostname() : host;
}

export async function openStores(context: StartContext, site: Site) {
  const { config, clock, random, loggerOf, onStop } = context;
  const sqlite = await openSqliteStore(
    { directory: config.dataDir },
    { clock, random, logger: loggerOf('store') },
  );
  // The second copy of earlier versions lacks quarantines and the keys that rules mean.
  if (site.hasUpgraded && sqlite.origin.kind === 'rebuilt')
    sqlite.putState(overrideKeys.unconfirmed, 'damaged');
  site.suspension.mark(sqlite);
  const coordinator = await createCoordinator(context, site, sqlite);
  onStop('store', () => coordinator.store.close());
  const { pool, markers } = site.security;
  const storage = watchStorage({
    store: sqlite,
    sharedOrders: { flush: () => coordinator.flushOverrides() },
    markers,
    mapping: () => {
      const location = coordinator.mappingLocation?.();
      return location && { ...location, addresses: config.cluster.etcd };
    },
    isReplica: context.config.mode === 'cluster',
    restored: site.restored,
    suspended: () => site.suspension.view(),
    clock,
    files: [...(pool === undefined ? [] : [pool]), site.auth.tokens, site.suspension],
  });
  onStop('storage', () => storage.stop());
  return { coordinator, storage, localStore: sqlite };
}

async function createCoordinator(
  { config, clock, random, loggerOf, requestExit, trials }: StartContext,
  { cluster, node, registry, security, goSyncer }: Site,
  sqlite: Store,
): Promise<Coordinator> {
  if (isWorkstation(config)) return createSingleCoordinator(auditOnly(sqlite));
  if (config.mode === 'single') {
    await endWithdrawalAfterGoSyncer(sqlite, goSyncer);
    const parts = { clock, random, logger: loggerOf('cluster') };
    if (config.cluster.etcd.length === 0)
      return awaitingReplicas(createSingleCoordinator(sqlite), parts);
    const { renamedFrom = [] } = security.pool?.roster.identities.get(cluster) ?? {};
    const single = createSingleWithEtcd(sqlite, {
      ...parts,
      site: cluster,
      node,
      registry,
      formerNames: [...renamedFrom, ...(config.move.succeeds ?? [])],
      async connect() {
        const { createEtcdEndpoints } = await import('../ha/etcd-member/endpoints.ts');
        return createEtcdEndpoints(etcdAccess(config.cluster) ?? { endpoints: [] });
      },
    });
    return awaitingReplicas(single, parts);
  }
  // Loaded on demand, here as above: the client for etcd is large.
  const { createReplica } = await import('../ha/replica.ts');
  return createReplica(sqlite, {
    cluster,
    node,
    registry,
    dataDir: config.dataDir,
    clusterPort: config.cluster.port,
    etcd: etcdAccess(config.cluster),
    etcdBinary: config.cluster.etcdBinary,
    listenHost: config.gossip.bind.host,
    closedPool: security.pool,
    goRevision: goSyncer?.revision,
    refused(detail) {
      const cause = because('trial-no-replica', { reason: 'etcd', detail });
      requestExit(trials.modeSwitch.fail(cause) ? 'restart' : 'refused');
    },
    clock,
    random,
    logger: loggerOf('cluster'),
  });
}

/** Returns the driver and the engine, not started. */
export function createSync(context: StartContext, site: Site, coordinator: Coordinator) {
  const { config, clock, random, logger, loggerOf } = context;
  const { cluster, firstName, security, directory, gateway, isMirror } = site;
  const { auth, restored, goSyncer, reviewReason } = site;
  const { registry, dataDir } = config;
  const settings = { registry: registryAccess(registry, firstName), options: registry.options };
  const parts = { dataDir, clock, logger: loggerOf('registry') };
  const created = createDriver(registry.kind, settings, { clock, random, logger });
  const sameRegistry = requireSameRegistry(
    adoptGoSyncerCopies(created, goSyncer, parts),
    registry,
    parts,
  );
  const driver = coordinator.fence(sameRegistry.driver);
  const dialScope = new MachineScope(clock);
  const { hostsOf, placeOf } = sitePlaces(directory, storedAddresses(dataDir));
  const engine = createSyncEngine({
    cluster,
    driver,
    unfencedDriver: sameRegistry.driver,
    coordinator,
    rules: rulesOf(config),
    limits: config.guard,
    dialScope,
    reviewReason,
    capacity: capacityOf(heapLimitBytes(), isMirror),
    objectives: config.objectives,
    isWorkstation: (name) => directory.workstations().has(name),
    canaryMs: isWorkstation(config) ? 0 : config.canary.everySeconds * 1_000,
    gateway,
    callPorts: {
      range: config.calls.ports,
      from: config.calls.from,
      findAddress: callAddressFinder(config.calls, registry, config.mode !== 'single'),
      lostMs: coordinator.store.origin.kind === 'rebuilt' ? clock.nowMs() : restored?.().atMs,
      isProbingOff: config.reach.try.includes('off'),
    },
    connect: tcpProbe,
    mayProbe: (peer, host) => mayProbe(host, config.reach.try, hostsOf(peer)),
    placeOf,
    clock,
    random,
    logger: loggerOf('sync'),
  });
  const { successors } = directory;
  const update = (): void => {
    engine.setSuccessions(successors.all, security.pool && identitiesFor(security.pool, auth));
    engine.setEnded(directory.endedSites);
  };
  update();
  successors.onChange(update);
  directory.onAdmissions(update);
  const registryOwner = watchRegistryOwner(context, { ...site, engine, sameRegistry });
  return { engine, dialScope, registryKind: driver.kind, sameRegistry, registryOwner };
}

/** Whoever could run `syncer accept` here can also accept a new machine in advance, by ordering the replacement. */
function identitiesFor({ roster, site }: ClosedPool, { tokens }: Site['auth']): SiteIdentities {
  const admins = tokens.grants.filter((one) => one.role === 'administrator' && tokens.counts(one));
  return withReplacedKeys(
    roster,
    (root) =>
      roster.siteOf(root) === site || admins.some(({ key }) => roster.lineageOf(root).has(key)),
  );
}
