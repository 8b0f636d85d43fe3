// Gives the control API access to the parts of this daemon.

import { exportStatuses } from '../api/control/export-statuses.ts';
import { lookupAtPeer } from '../api/control/peer-lookup.ts';
import type { ControlBackend } from '../api/control/ports.ts';
import { createSiteViews } from '../api/control/site-views.ts';
import type { JoinState } from '../mesh/membership/join-loop.ts';
import { pinnedRelays } from '../mesh/security-mode.ts';
import { previewInvitation } from '../mesh/trust/join.ts';
import { createCheckContext } from '../monitor/diagnostics/context.ts';
import { runningSites } from '../monitor/diagnostics/other-sites.ts';
import { Moment } from '../support/clock.ts';
import { isOwnAddress } from '../support/host-addresses.ts';
import { longestLeaseMsOf } from '../sync/apply/lease-keeper.ts';
import { mayProbe } from '../sync/rules/address-scope.ts';
import { accept } from './accept.ts';
import { certificateValidities } from './certificates.ts';
import type { ControlParts } from './control-parts.ts';
import { followKinds } from './last-kinds.ts';
import { startMoves } from '../move/moves.ts';
import { registryProblem } from './registry-owner.ts';
import { renameSite } from './rename.ts';
import type { StartContext } from './start-context.ts';
import { withHeardPeers } from '../api/control/heard-peers.ts';
import { trySites } from '../monitor/explain/calls.ts';
import { startsAtBoot } from '../upgrade/installation.ts';

/** A name may stand for several machines, and none of them answers. Readers expect one failure for it. */
export function onePerAddress({ failures, ...join }: JoinState): JoinState {
  const first = new Map(failures.toReversed().map((failure) => [failure.address, failure]));
  return {
    ...join,
    failures: failures.filter((failure) => first.get(failure.address) === failure),
  };
}

export function controlBackend(
  context: StartContext,
  parts: ControlParts,
  listeners: Pick<
    ControlBackend,
    | 'uiLink'
    | 'failingWebhooks'
    | 'history'
    | 'fleet'
    | 'upgrades'
    | 'installers'
    | 'stopForUpgrade'
    | 'measureHealth'
  >,
): ControlBackend {
  const { config, clock, requestExit } = context;
  const { site, engine, calls, membership, replication, claim, sameRegistry } = parts;
  const { cluster, node, claimStore, directory } = site;
  const { advertise } = config.gossip;
  const hadAdvertised = advertise !== undefined && isOwnAddress(advertise.host);
  const sites = createSiteViews({
    engine,
    directory,
    clock,
    mayProbe: (peer, host) => mayProbe(host, config.reach.try, directory.hostsOf(peer)),
  });
  const servesCalls = (): boolean => config.peers.relayCalls || engine.allowsCalls();
  const { ports, maxConnections } = config.calls;
  const started = new Moment(clock);
  const callPorts = ports.to - ports.from + 1;
  return {
    ...listeners,
    identity: {
      cluster,
      node,
      version: context.version,
      get startedMs() {
        return started.dateMs;
      },
      dataDirectory: config.dataDir,
      poolSite: site.security.pool?.site,
      get startsAtBoot() {
        return startsAtBoot(process.env);
      },
    },
    engine,
    sites,
    gateway: site.gateway,
    servesCalls,
    callPorts,
    dialFacts: (names) => parts.dialScope.readOnce(names),
    heldSources: engine.heldSources,
    pool: { ...calls, node, members: directory.members },
    admission: {
      waiting: () => parts.hosts.waiting(),
      meantBy: (word) => parts.hosts.meantBy(word),
      admit: (syncers) => parts.hosts.admit(syncers),
      forget: (name) => parts.hosts.forget(name),
      hasStrangers: () => parts.gossip.hasStrangers(),
      waitingMembers: () => parts.gossip.hidden(),
    },
    poolAdmin: parts.poolAdmin,
    storage: parts.storage,
    audit: parts.coordinator.store.audit,
    logs: context.logs,
    config: context.configAccess,
    clock,
    replicas: parts.replicas,
    replicaCalls: parts.coordinator.replicaCalls,
    guide: parts.guide,
    demo: context.demo,
    logger: context.loggerOf('control'),
    joinState: () => onePerAddress(membership.join),
    poolView: () => ({ ...membership.view, goSites: parts.goSites.sites() }),
    lastKindOf: followKinds(replication, parts.coordinator.store),
    problems: () => membership.problems(),
    certificates: certificateValidities(config, clock),

    exportStatuses: () => exportStatuses(cluster, replication.streams(), engine.exportSource),
    importStatuses: () => replication.streams().filter(({ direction }) => direction === 'import'),
    consumersOf: sameRegistry.driver.builtIn?.consumersOf,
    previewInvitation: (code) => previewInvitation(code, clock.nowMs()),
    moves: startMoves(context, parts, () =>
      withHeardPeers(sites.status()).peers.map((peer) => peer.cluster),
    ),
    moveFacts: (name, request, timeoutMs) =>
      name === cluster
        ? parts.moveFacts(request, 'here')
        : replication.moveFacts(name, request, timeoutMs),
    checkContext: () => ({
      ...createCheckContext(config, clock, {
        node,
        securityMode: parts.poolAdmin.view().standing,
        hadAdvertised,
        sync: withHeardPeers(sites.status()),
        routes: sites.routes(),
        requestFailures: new Map(
          listeners.fleet?.sites
            .list()
            .flatMap(({ name, requestFailure }) =>
              requestFailure ? [[name, requestFailure.detail] as const] : [],
            ),
        ),
        through: directory.resolve(pinnedRelays(config)),
        members: directory.members(),
        pool: membership.view,
        etcd: parts.replicas?.view().etcd,
        replicas: parts.replicas?.view(),
      }),
      tryCalls: () => trySites(engine, site.gateway, config.clusterName),
      callFiles:
        servesCalls() || engine.importedCalls() !== undefined
          ? callPorts + maxConnections
          : undefined,
      others: runningSites(config, clock, {
        addresses: parts.addressBook.current(),
        peers: engine.status().peers,
        credentials: parts.transport.credentials,
        ping: calls.ping,
      }),
      closedMarkers:
        parts.poolAdmin.view().standing === 'waiting'
          ? (parts.storage.state().markers ?? [])
          : undefined,
    }),
    consumerNames: (peer, request, timeoutMs) =>
      replication.consumerNames(peer, request, timeoutMs),
    lookup: (peer, request, timeoutMs) => lookupAtPeer(replication, peer, request, timeoutMs),
    onChange(listener) {
      const stops = [
        membership.onChange(listener),
        replication.onChange(listener),
        parts.hosts.onChange(listener),
      ];
      return () => {
        for (const stop of stops) stop();
      };
    },
    auth: site.auth,
    shutdown: () => requestExit('shutdown'),
    restart: () => requestExit('restart'),
    hasUnsettledConfig: () =>
      [
        context.configAccess.status().restartKeys,
        context.trials.change.keys,
        context.trials.modeSwitch.keys,
      ].some((keys) => keys.length > 0),
    accept: (dryRun) =>
      accept({ cluster, claim, claimStore, sameRegistry, suspension: site.suspension }, dryRun),
    registryProblem: (after) => registryProblem(context, parts.registryOwner, after),
    rename: (name, dryRun) => renameSite(context, parts, name, dryRun),
    closeSite: parts.closeSite,
    copiesLastMs: () =>
      parts.isLast() && engine.status().foreignInstances > 0
        ? longestLeaseMsOf(sameRegistry.driver)
        : Infinity,
    leave: (forMs, beforeGoodbye) => parts.leave(forMs, 'leave', beforeGoodbye),
  };
}
