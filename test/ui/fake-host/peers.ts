// The other sites of a scenario as the state has them: peers, links and members.

import type { Lag, Link, Member, Peer } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Changing, Paused } from './changing.ts';
import type { Scenario } from './scenario.ts';
import { nativeCount, ownCluster, sitesOf, type Site } from './sites.ts';

export function peerOf(site: Site, startMs: number, nowMs: number, changing: Changing): Peer {
  const reached = site.link !== 'connecting';
  const paused = pauseOf(site, changing);
  return {
    cluster: site.name,
    registryKind: reached ? site.registryKind : '',
    link: site.link,
    linkReason: site.reason,
    sinceMs: startMs - site.forSeconds * 1_000,
    lastHeardMs:
      site.link === 'connected'
        ? nowMs - 400
        : reached
          ? startMs - site.forSeconds * 1_000
          : undefined,
    originHealth: reached && site.originReason === undefined ? 'healthy' : 'unknown',
    originReason: site.originReason ?? '',
    registryVersion: reached ? '2.3.0' : undefined,
    leader: site.link === 'connected' ? site.replicas[0]?.node : undefined,
    relay: site.relay,
    route:
      site.secondRelay === undefined ? undefined : { relays: [site.relay ?? '', site.secondRelay] },
    dialsOut: site.dialsOut,
    unheard: site.isUnheard,
    ...(reached ? { leftOut: 0, withheld: site.name === 'shanghai' ? 7 : 0 } : {}),
    catchingUp: site.pending > 0,
    provenEqualMs: site.link === 'connected' ? nowMs - 21_000 : undefined,
    clockOffsetMs: reached ? 3 : undefined,
    roundTripMs: site.link === 'connected' ? (site.medianMs ?? 0) / 4 : undefined,
    services: Math.ceil(site.instances / 12),
    instances: site.instances,
    copies: site.instances,
    pending: site.pending,
    held: changing.held.get(site.name) ?? 0,
    expiresAtMs: site.link === 'silent' ? startMs + 559_000 : undefined,
    paused: paused !== undefined,
    pausedSinceMs: paused?.sinceMs,
    pausedUntilMs: paused?.untilMs,
    lag: site.medianMs === undefined ? lagOf(undefined, nowMs) : lagOf(site.medianMs, nowMs),
  };
}

function pauseOf({ name }: Site, { paused }: Changing): Paused | undefined {
  return paused.get(name) ?? paused.get('');
}

export function lagOf(medianMs: number | undefined, nowMs: number): Lag {
  if (medianMs === undefined) {
    return {
      windowSeconds: 300,
      samples: 0,
      p50Ms: undefined,
      p99Ms: undefined,
      worstMs: undefined,
      lastSampleMs: undefined,
    };
  }
  return {
    windowSeconds: 300,
    samples: 418,
    p50Ms: medianMs,
    p99Ms: medianMs * 2.6,
    worstMs: medianMs * 3.7,
    p50ErrorMs: 4,
    p99ErrorMs: 9,
    worstErrorMs: 20,
    lastSampleMs: nowMs - 1_900,
  };
}

export function linksOf(scenario: Scenario, startMs: number, changing: Changing): Link[] {
  return sitesOf(scenario).flatMap((site) => {
    const reached = site.link === 'connected';
    const paused = pauseOf(site, changing);
    const state = paused === undefined ? site.link : 'paused';
    const sinceMs = paused?.sinceMs ?? startMs - site.forSeconds * 1_000;
    const common = { state, reason: site.reason, sinceMs };
    const transport = reached ? 'subscribe' : '';
    return [
      {
        ...common,
        from: site.name,
        to: ownCluster,
        instances: site.instances,
        lag: lagOf(site.medianMs, startMs),
        provenEqualMs: reached ? startMs - 21_000 : undefined,
        roundTripMs: (site.medianMs ?? 0) / 4,
        acknowledgedRevision: undefined,
        leftOut: reached ? 0 : undefined,
        transport,
      },
      {
        ...common,
        state: site.link,
        from: ownCluster,
        to: site.name,
        // What a peer tells of the copies that it has of ours.
        instances: reached ? nativeCount(scenario) : undefined,
        lag: reached ? lagOf(site.medianMs && site.medianMs * 1.1, startMs) : undefined,
        provenEqualMs: reached ? startMs - 19_000 : undefined,
        roundTripMs: reached ? (site.medianMs ?? 0) / 4 : undefined,
        ...(reached ? { leftOut: 0, withheld: 0 } : {}),
        acknowledgedRevision: site.link === 'connecting' ? undefined : 48_213,
        transport,
      },
    ];
  });
}

export function membersOf(sites: readonly Site[], own: number, startMs: number): Member[] {
  const member = (name: string, cluster: string, status: string, at: number): Member => ({
    name,
    address: `10.${20 + Math.floor(at / 200)}.0.${(at % 200) + 10}`,
    port: 30_190,
    status,
    tags: {
      'syncer-cluster-name': cluster,
      'syncer-rpc-port': '30191',
      'syncer-tls-enabled': 'true',
      'syncer-api': '1',
    },
    cluster,
    roundTripMs: at === 0 ? undefined : 4 + (at % 30),
    sinceMs: startMs - 7_300_000 + at * 1_000,
    self: at === 0,
  });
  const others = sites.flatMap((site) =>
    site.replicas.map(({ node, status }) => ({ node, status, cluster: site.name })),
  );
  return [
    ...Array.from({ length: own }, (_, at) =>
      member(`${ownCluster}-${at + 1}`, ownCluster, 'alive', at),
    ),
    ...others.map(({ node, status, cluster }, at) => member(node, cluster, status, at + own)),
  ];
}
