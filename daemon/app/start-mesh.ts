// The steps of a start that connect this syncer to others: replication, gossip, membership, and the other replicas.

import { randomBytes } from 'node:crypto';
import type { GossipAddress } from '../../proto/gen/syncer/replication/v1/replication.ts';
import { answerLookup, lookupQuery } from '../api/control/lookup.ts';
import { createMoveFacts } from '../api/control/move/facts.ts';
import { lookupSource } from '../api/control/peer-lookup.ts';
import type { Coordinator } from '../ha/coordinator.ts';
import { startReplicaGuide } from '../ha/guide/guide.ts';
import type { GuideParts } from '../ha/guide/parts.ts';
import { gossipAddressClient, ownGossipAddress } from '../mesh/gossip-address.ts';
import type { GoAdapter } from '../mesh/go-syncer/adapter.ts';
import { servePull } from '../mesh/go-syncer/rpc.ts';
import type { BlockingPool, IncomingQuery } from '../mesh/gossip/pool.ts';
import { createGossipPool } from '../mesh/gossip/worker/worker-pool.ts';
import { Links } from '../mesh/links/links.ts';
import { Claim } from '../mesh/membership/claim.ts';
import { createMembership } from '../mesh/membership/membership.ts';
import { writeTags, type SyncerTags } from '../mesh/membership/tags.ts';
import { createPoolAdmin } from '../mesh/pool-admin.ts';
import { guardConnector } from '../mesh/pool-guard.ts';
import { createReplication } from '../mesh/replication/replication.ts';
import { usesLinks } from '../mesh/security-mode.ts';
import type { Person } from '../model/person.ts';
import type { ImportSink } from '../model/records.ts';
import { watchOtherSites } from '../monitor/diagnostics/other-sites.ts';
import { hostPort } from '../support/address.ts';
import { addressOrderAt } from '../support/host-addresses.ts';
import { RelayedExports } from '../sync/export/relayed-exports.ts';
import type { StartContext } from './start-context.ts';
import { createGoAdapter, withGoSites } from './start-go-syncer.ts';
import type { Site, Sync } from './start-site.ts';

/** The `syncer.replication` version that we announce in the pool (mesh/membership/tags.ts). */
const replicationApi = 1;

/** What has been started before the mesh. */
export interface LocalParts extends Sync {
  readonly site: Site;
  readonly coordinator: Coordinator;
}

type WithReplication = Awaited<ReturnType<typeof startReplication>>;
type WithGossip = Awaited<ReturnType<typeof startGossip>>;
export type MeshParts = ReturnType<typeof startMembership>;
export type AdminParts = ReturnType<typeof startPoolAdmin>;

export async function startReplication(context: StartContext, parts: LocalParts) {
  const { config, clock, random, loggerOf } = context;
  const { engine, site } = parts;
  const { cluster, node, registry, security } = site;
  const claim = new Claim({
    own: { cluster, registry, clusterPort: parts.coordinator.tags.clusterPort },
    store: site.claimStore,
    registrySample: () => engine.registrySample,
    verdictChanged: () => context.requestExit('restart'),
    clock,
    logger: loggerOf('membership'),
  });
  const relayed = site.isRelay ? new RelayedExports(clock) : undefined;
  const sinkFor = (peer: string): ImportSink => {
    if (peer === cluster) return engine.followerLog;
    const sink = engine.peer(peer);
    return relayed?.keep(sink) ?? sink;
  };
  const gossipAddress = Promise.withResolvers<GossipAddress>();
  const moveFacts = createMoveFacts({
    engine,
    consumersOf: parts.sameRegistry.driver.builtIn?.consumersOf,
    clock,
  });
  const streams = createReplication({
    mayExport: () => claim.mayExport(),
    leads: () => engine.leads,
    cluster,
    node,
    registry,
    registryKind: parts.registryKind,
    source: engine.exportSource,
    sinkFor,
    relayed: relayed?.of,
    through: site.isRelay ? [] : config.peers.through,
    lookup: lookupSource(engine, cluster),
    moveFacts: (request) => moveFacts(request, 'peer'),
    gossipAddress: gossipAddress.promise,
    extend: (server) => servePull(server, goSites.reply),
    listen: security.listen(config.rpc.bind),
    tls: security.tls,
    certificates: security.certificates,
    clock,
    random,
    logger: loggerOf('replication'),
  });
  const goSites: GoAdapter = createGoAdapter(context, parts, claim, streams);
  const replication = withGoSites(streams, goSites);
  const rpc = await replication.start();
  context.onStop('news for peers', engine.onChange(streams.review));
  let stopped: Promise<void> | undefined;
  /** Only the first call counts. */
  const stopReplication = (isLast: boolean, awayForMs?: number): Promise<void> =>
    (stopped ??= replication.stop(isLast, awayForMs));
  context.onStop('replication', () => stopReplication(true));
  return {
    ...parts,
    claim,
    moveFacts,
    replication,
    goSites,
    rpc,
    stopReplication,
    gossipListens: gossipAddress.resolve,
  };
}

export async function startGossip(context: StartContext, parts: WithReplication) {
  const { config, clock, loggerOf } = context;
  const { site, coordinator, claim, engine } = parts;
  const { security } = site;
  const { advertise } = config.rpc;
  const tags: SyncerTags = {
    ...coordinator.tags,
    cluster: site.cluster,
    registry: site.registry,
    rpcPort: context.forwardedRpcPort ?? parts.rpc.port,
    tls: config.tls.cert !== undefined || security.pool?.roster.isClosed === true,
    claim: claim.tag,
    api: replicationApi,
    version: context.version,
    runId: randomBytes(6).toString('hex'),
    hasLinks: security.pool !== undefined && usesLinks(config),
    ...(advertise && { rpcAddress: hostPort(advertise.host, advertise.port) }),
  };
  const gossiping = createGossipPool(
    {
      node: site.node,
      bind: security.listen(config.gossip.bind),
      ...(config.gossip.advertise === undefined ? {} : { advertise: config.gossip.advertise }),
      joinAddresses: config.gossip.join,
      addressOrder: addressOrderAt(config.compatibility),
      preferredHost: coordinator.preferredHost,
      tags: writeTags(tags),
      profile: config.gossip.profile,
      ...security.gossip,
      rejoinAfterLeave: config.gossip.rejoinAfterLeave || coordinator.alwaysRejoins,
    },
    { clock, logger: loggerOf('gossip') },
  );
  const answer = (query: IncomingQuery): Uint8Array | undefined =>
    claim.mayExport() ? answerLookup(engine, query) : undefined;
  gossiping.answer(lookupQuery, answer);
  const gossip = await gossiping.start();
  const links = startLinks(context, parts, gossiping);
  links?.pool.answer(lookupQuery, answer);
  const pool = links?.pool ?? gossiping;
  parts.gossipListens(ownGossipAddress(config.gossip, gossip));
  // A duplicate does not announce its departure: it may have the node name of the original, and has to find the pool
  // again when it restarts after a verdict.
  context.onStop('gossip', () =>
    site.claimStore.isDuplicate || claim.tag === 'duplicate' ? pool.close() : pool.leave(),
  );
  pool.onEvent((event) => {
    if (event.type !== 'evicted') return;
    loggerOf('membership').error({}, event.detail);
    context.requestExit('evicted');
  });
  return { ...parts, tags, pool, gossip, links };
}

/** In a closed pool, links reach the members that gossip cannot. */
function startLinks(
  { config, clock, random, loggerOf }: StartContext,
  { site, replication, rpc }: WithReplication,
  gossip: BlockingPool,
): Links | undefined {
  const closedPool = site.security.pool;
  if (closedPool === undefined || !usesLinks(config)) return undefined;
  const links = new Links({
    closedPool,
    gossip,
    rpc,
    mayRelay: config.peers.relay,
    through: config.peers.through,
    onRoute: (name) => replication.hurry(name),
    clock,
    random,
    logger: loggerOf('links'),
  });
  replication.usePaths(links.paths);
  return links;
}

export function startMembership(context: StartContext, parts: WithGossip) {
  const { config, clock, random, loggerOf } = context;
  const { site, engine, replication, goSites, pool, tags } = parts;
  goSites.start(pool);
  context.onStop('Go sites', () => goSites.stop());
  const membership = createMembership({
    pool,
    own: tags,
    claim: parts.claim,
    registrySample: () => engine.registrySample,
    joinAddresses: config.gossip.join,
    askGossipAddress: gossipAddressClient((host) => replication.credentials(host, tags.tls)),
    connector: guardConnector(replication, site.security.pool),
    followGoSites: (sites) => goSites.follow(sites),
    clock,
    random,
    logger: loggerOf('membership'),
  });
  // While another replica continues the export, the cluster has not left.
  const isLast = (): boolean =>
    !membership.view.replicas.some(({ name, status }) => status === 'alive' && name !== site.node);
  let awayForMs: number | undefined;
  // Peers are told before the pool announces that we left, because after that nobody listens to us.
  const sayGoodbye = (): Promise<void> => parts.stopReplication(isLast(), awayForMs);
  context.onStop('replication', sayGoodbye);
  membership.start();
  context.onStop('membership', () => membership.stop());
  // Sites outside the pool: we dial them, and push our export where they cannot dial us.
  for (const { cluster, address } of config.peers.static) {
    const addresses = [hostPort(address.host, address.port)];
    replication.connect({ cluster, addresses, tls: config.tls.cert !== undefined });
  }

  /** `syncer leave`. Returns how many leases of copies end before the announced return. */
  const leave = async (forMs: number | undefined): Promise<number> => {
    awayForMs = forMs;
    const tooShort = forMs !== undefined && isLast() ? await engine.extendLeases(forMs) : 0;
    membership.stop();
    goSites.stop();
    await sayGoodbye();
    await pool.leave();
    context.requestExit('leave');
    return tooShort;
  };
  return { ...parts, membership, leave };
}

/** Returns the operations of `syncer cluster …`, if there are any. */
export function startCoordinator({ rules, onStop }: StartContext, parts: MeshParts) {
  const { site, coordinator, pool, membership, replication, engine } = parts;
  const isIsolated = site.claimStore.isDuplicate || site.security.mode === 'waiting';
  onStop('cluster', () => coordinator.stop());
  return coordinator.start({ pool, membership, replication, engine, rules, isIsolated });
}

export function startPoolAdmin(context: StartContext, parts: MeshParts) {
  const { config, clock, random, loggerOf, onStop } = context;
  const { site, engine, pool } = parts;
  const closeSite = (cluster: string | undefined, isOpen: boolean, by?: Person): void =>
    isOpen ? engine.reopen(cluster, by) : engine.close(cluster, by);
  const poolAdmin = createPoolAdmin({
    config,
    place: site.security,
    gossip: pool,
    links: parts.links,
    rpcPort: parts.rpc.port,
    tokens: site.auth.tokens,
    closeSite,
    restart: () => context.requestExit('restart'),
    clock,
    random,
    logger: loggerOf('pool'),
  });
  onStop('pool', () => poolAdmin.stop());
  const otherSites = watchOtherSites({
    config,
    pool,
    engine,
    clock,
    logger: loggerOf('membership'),
    credentials: parts.replication.credentials,
    roster: () => poolAdmin.view(),
  });
  onStop('other sites', () => otherSites.stop());
  return { closeSite, poolAdmin, otherSites };
}

/** Starts the guided way from one syncer to three. */
export function startGuide(
  context: StartContext,
  parts: MeshParts & Pick<GuideParts, 'poolAdmin' | 'modeSwitch' | 'cluster'>,
) {
  const guide = startReplicaGuide({
    ...context,
    ...parts,
    registry: parts.site.registry,
    closedPool: parts.site.security.pool,
    gossip: parts.pool,
    syncers: () => parts.membership.view.replicas,
    restart: () => context.requestExit('restart'),
    logger: context.loggerOf('cluster'),
  });
  context.onStop('guide', () => guide.stop());
  return guide;
}
