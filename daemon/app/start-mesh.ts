// The steps of a start that connect this syncer to others: replication, gossip, membership, and the other replicas.

import type { GossipAddress } from '../../proto/gen/syncer/replication/v1/replication.ts';
import { answerLookup, lookupQuery } from '../api/control/lookup.ts';
import { createMoveFacts } from '../move/report/facts.ts';
import { lookupSource } from '../api/control/peer-lookup.ts';
import { consumerNames } from '../api/control/services/service-use.ts';
import type { Coordinator } from '../ha/coordinator.ts';
import { startReplicaGuide } from '../ha/guide/guide.ts';
import type { GuideParts } from '../ha/guide/parts.ts';
import { admittedGossip } from '../mesh/admission/admitted-gossip.ts';
import { AddressBook } from '../mesh/directory/address-book.ts';
import { gossipAddressClient, ownGossipAddress } from '../mesh/gossip-address.ts';
import { servePull } from '../mesh/go-syncer/rpc.ts';
import { Links, type LinksOptions } from '../mesh/links/links.ts';
import { createMemberCalls, type IncomingQuery } from '../mesh/member-calls.ts';
import { Claim } from '../mesh/membership/claim.ts';
import { KeyProofs } from '../mesh/membership/key-proofs.ts';
import { createMembership } from '../mesh/membership/membership.ts';
import { createOwnMember } from '../mesh/own-member.ts';
import { createPoolAdmin } from '../mesh/pool-admin.ts';
import { createReplicaQueries } from '../mesh/replica-queries.ts';
import { createReplication, type Replication } from '../mesh/replication/replication.ts';
import { createTransport, pinnedRelays } from '../mesh/security-mode.ts';
import type { Person } from '../model/person.ts';
import type { ImportSink } from '../model/records.ts';
import { hostPort } from '../support/address.ts';
import { MirroredExports } from '../sync/export/mirrored-exports.ts';
import { configuredName } from './member-settings.ts';
import { ownSettings } from './own-settings.ts';
import { startAdmission } from './start-admission.ts';
import type { ExitReason, StartContext } from './start-context.ts';
import { createGoAdapter, withGoSites } from './start-go-syncer.ts';
import type { Site, Sync } from './start-site.ts';
import { isWorkstation } from '../../proto/status/workstation.ts';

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
  const { cluster, node, registry, security, directory } = site;
  const hosts = await startAdmission(context, parts);
  const transport = createTransport(security, {
    directory,
    hosts,
    tokens: site.auth.tokens,
    clock,
    random,
    logger: loggerOf('replication'),
  });
  const keyProofs = new KeyProofs({ directory, roster: security.pool?.roster, transport, clock });
  const claim = new Claim({
    own: { cluster, registry, clusterPort: parts.coordinator.tags.clusterPort },
    store: site.claimStore,
    registrySample: () => engine.registrySample,
    hasKey: keyProofs.hasKey,
    verdictChanged: () => context.requestExit('restart'),
    clock,
    logger: loggerOf('membership'),
  });
  const mayExport = (): boolean => claim.mayExport() && parts.registryOwner.mayExport();
  const mirrored = site.isMirror ? new MirroredExports(clock) : undefined;
  const sinkFor = (peer: string): ImportSink => {
    if (peer === cluster) return engine.followerLog;
    const sink = engine.peer(peer);
    return mirrored?.keep(sink) ?? sink;
  };
  const gossipAddress = Promise.withResolvers<GossipAddress>();
  const moveFacts = createMoveFacts({
    engine,
    reportOf: (peer) =>
      streams.streams().find((each) => each.cluster === peer && each.report !== undefined)?.report,
    consumersOf: parts.sameRegistry.driver.builtIn?.consumersOf,
    otherContent: parts.sameRegistry.driver.builtIn?.otherContent,
    clock,
  });
  const streams: Replication = createReplication({
    mayExport,
    leads: () => engine.leads,
    cluster,
    node,
    registry,
    registryKind: parts.registryKind,
    source: engine.exportSource,
    sinkFor,
    mirrored: mirrored?.of,
    through: () => (site.isMirror ? [] : directory.resolve(config.peers.through)),
    successors: directory.successors,
    isTooOld: (peer) => directory.isTooOld(peer),
    lookup: lookupSource(engine, cluster),
    moveFacts: (request, caller) => moveFacts(request, 'peer', caller),
    consumerNames: (request) => consumerNames(engine, cluster, request),
    gossipAddress: gossipAddress.promise,
    transport,
    listen: security.listen(config.rpc.bind),
    onImport: (peer, status) => directory.reportImport(peer, status),
    clock,
    random,
    logger: loggerOf('replication'),
  });
  const goSites = createGoAdapter(context, { ...parts, transport }, { mayExport }, streams);
  transport.serve({ members: (server) => servePull(server, goSites.reply) });
  const replication = withGoSites(streams, goSites);
  const rpc = await replication.start();
  context.onStop('news for peers', engine.onChange(streams.review));
  context.onStop('versions of peers', directory.onEvent(streams.review));
  let stopped: Promise<void> | undefined;
  /** Only the first call counts. */
  const stopReplication = (isLast: boolean, awayForMs?: number): Promise<void> =>
    (stopped ??= replication.stop(isLast, awayForMs));
  context.onStop('replication', () => stopReplication(true));
  return {
    ...parts,
    hosts,
    claim,
    mayExport,
    keyProofs,
    moveFacts,
    transport,
    replication,
    goSites,
    rpc,
    stopReplication,
    gossipListens: gossipAddress.resolve,
  };
}

export async function startGossip(context: StartContext, parts: WithReplication) {
  const { config, clock, loggerOf } = context;
  const { site, coordinator, claim, engine, transport } = parts;
  const { security, directory, cluster, node, registry } = site;
  const rpcPort = parts.rpc.port;
  const { gossip: wholePool, tags } = createOwnMember(config, security, {
    node,
    tags: {
      ...coordinator.tags,
      cluster,
      registry,
      rpcPort,
      claim: claim.tag,
      version: context.version,
    },
    preferredHost: coordinator.preferredHost,
    alwaysRejoins: coordinator.alwaysRejoins,
    clock,
    logger: loggerOf('gossip'),
  });
  const gossip = admittedGossip(wholePool, parts.hosts, loggerOf('gossip'));
  const isPausedForAny = (): boolean => engine.exportSource.isPausedFor?.(undefined) === true;
  const answer = (query: IncomingQuery): Uint8Array | undefined =>
    parts.mayExport() ? answerLookup(engine, query, isPausedForAny()) : undefined;
  // Before the start: an acknowledgement without an answer would mean that this site has nothing.
  gossip.answer(lookupQuery, answer);
  const gossipAddress = await gossip.start();
  directory.follow(gossip);
  const links = startLinks(context, parts, wholePool);
  if (links !== undefined) site.gateway?.attach({ transport, hops: links.hops });
  const calls = createMemberCalls({
    gossip,
    directory,
    transport,
    closedPool: security.pool,
    links,
  });
  calls.answer(lookupQuery, answer);
  parts.registryOwner.join(calls);
  const replicaQueries = createReplicaQueries({
    gossip,
    directory,
    transport,
    roster: security.pool?.roster,
  });
  parts.gossipListens(ownGossipAddress(config.gossip, gossipAddress));
  const leavePool = (isAnnounced: boolean, awayForMs?: number): Promise<void> => {
    links?.stop(isAnnounced, awayForMs);
    return isAnnounced ? gossip.leave() : gossip.close();
  };
  // A duplicate does not announce its departure: it may have the node name of the original, and has to find the pool
  // again when it restarts after a verdict.
  context.onStop('gossip', () =>
    leavePool(!site.claimStore.isDuplicate && claim.tag !== 'duplicate'),
  );
  gossip.onEvent((event) => {
    if (event.type !== 'evicted') return;
    loggerOf('membership').error({}, event.detail);
    context.requestExit('evicted');
  });
  return { ...parts, tags, gossip, gossipAddress, links, calls, replicaQueries, leavePool };
}

/** In a closed pool, links reach the members that gossip cannot. */
function startLinks(
  { config, clock, random, loggerOf }: StartContext,
  { site, replication, transport }: WithReplication,
  gossip: LinksOptions['gossip'],
): Links | undefined {
  const closedPool = site.security.pool;
  if (closedPool === undefined) return undefined;
  return new Links({
    closedPool,
    gossip,
    directory: site.directory,
    transport,
    mayRelay: config.peers.relay && !isWorkstation(config),
    through: pinnedRelays(config),
    onRoute: (name) => replication.retryNow(name),
    clock,
    random,
    logger: loggerOf('links'),
  });
}

export function startMembership(context: StartContext, parts: WithGossip) {
  const { config, clock, random, loggerOf } = context;
  const { site, engine, replication, goSites, gossip, tags } = parts;
  const { directory } = site;
  goSites.start(gossip);
  context.onStop('Go sites', () => goSites.stop());
  const membership = createMembership({
    directory,
    gossip,
    ping: parts.calls.ping,
    own: tags,
    claim: parts.claim,
    keyProofs: parts.keyProofs,
    registrySample: () => engine.registrySample,
    rules: site.security.pool &&
      context.rules && {
        mark: () => ownSettings(context).rulesMark,
        onChange: context.rules.onChange.bind(context.rules),
      },
    joinAddresses: config.gossip.join,
    otherAddresses: (): readonly string[] => addressBook.insteadOf(config.gossip.join),
    askGossipAddress: gossipAddressClient((host) => parts.transport.credentials(host, tags.tls)),
    connector: replication,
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
  const addressBook = new AddressBook({
    directory,
    closedPool: site.security.pool,
    dataDir: config.dataDir,
    followed: () => engine.status(),
    clock,
    logger: loggerOf('membership'),
  });
  context.onStop('addresses', () => addressBook.stop());
  // Sites outside the pool: we dial them, and push our export where they cannot dial us.
  for (const { cluster, address } of config.peers.static) {
    const addresses = [hostPort(address.host, address.port)];
    replication.connect({ cluster, addresses, tls: site.security.tls !== undefined });
  }

  /** `syncer leave`. Returns how many leases of copies end before the announced return. */
  const leave = async (
    forMs: number | undefined,
    reason: ExitReason = 'leave',
    beforeGoodbye?: (shortLeases: number) => Promise<void>,
  ): Promise<number> => {
    awayForMs = forMs;
    const ofSite = isLast() ? forMs : undefined;
    const tooShort = ofSite === undefined ? 0 : await engine.extendLeases(ofSite);
    await beforeGoodbye?.(tooShort);
    // The other replicas depose a leader that has left the pool, and it would be elected again each time.
    if (!isLast()) await parts.coordinator.resign?.();
    membership.stop();
    goSites.stop();
    await sayGoodbye();
    if (ofSite !== undefined) await membership.announceAbsence(ofSite);
    await parts.leavePool(true, ofSite);
    context.requestExit(reason);
    return tooShort;
  };
  /** A restart during which no absence policy counts. */
  const restartWithin = (forMs: number) => leave(forMs, 'restart');
  return { ...parts, membership, addressBook, leave, restartWithin, isLast };
}

/** Returns the operations of `syncer replicas …`, if there are any. */
export function startCoordinator({ rules, onStop }: StartContext, parts: MeshParts) {
  const { site, coordinator, gossip: pool, membership, replication, transport, engine } = parts;
  const isIsolated = site.claimStore.isDuplicate || site.security.mode === 'waiting';
  onStop('cluster', () => coordinator.stop());
  return coordinator.start({
    pool,
    queries: parts.replicaQueries,
    membership,
    replication,
    transport,
    engine,
    rules,
    isIsolated,
  });
}

export function startPoolAdmin(context: StartContext, parts: MeshParts) {
  const { config, clock, random, loggerOf, onStop } = context;
  const { site, engine, transport, gossip, calls } = parts;
  const closeSite = (siteName: string | undefined, isOpen: boolean, by?: Person): void =>
    isOpen ? engine.reopen(siteName, by) : engine.close(siteName, by);
  const poolAdmin = createPoolAdmin({
    config,
    nameToJoinWith: () => configuredName(context.configAccess) ?? site.cluster,
    place: site.security,
    directory: site.directory,
    transport,
    gossip,
    calls,
    queries: parts.replicaQueries,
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
  return { closeSite, poolAdmin };
}

/** Starts the guided way from one syncer to three. */
export function startGuide(
  context: StartContext,
  parts: MeshParts & Pick<GuideParts, 'poolAdmin' | 'cluster'>,
) {
  const guide = startReplicaGuide({
    ...context,
    ...parts,
    modeSwitch: context.trials.modeSwitch,
    registry: parts.site.registry,
    closedPool: parts.site.security.pool,
    directory: parts.site.directory,
    syncers: () => parts.membership.view.replicas,
    stop: () => context.requestExit('dismissed'),
    restart: () => context.requestExit('restart'),
    logger: context.loggerOf('cluster'),
  });
  context.onStop('guide', () => guide.stop());
  return guide;
}
