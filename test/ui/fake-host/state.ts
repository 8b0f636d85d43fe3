// The state of a scenario as the control API would push it.

import { privateCopiesConditions } from '../../../daemon/monitor/health/route-conditions.ts';
import type { InstanceRow } from '../../../daemon/sync/types.ts';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Changing, Paused } from './changing.ts';
import { servicesDown } from './instances.ts';
import { lagOf, linksOf, membersOf, peerOf } from './peers.ts';
import type { Scenario } from './scenario.ts';
import {
  nativeCount,
  ownCluster,
  ownKindOf,
  privateCopiesOf,
  sitesOf,
  type Site,
} from './sites.ts';
import { conditionsOf, summaryOf, waitSince } from './summary.ts';

const counted = new WeakMap<readonly InstanceRow[], Pick<Changing, 'services' | 'servicesDown'>>();

/** Counts once per list of rows, because the state is asked for twice a second. */
export function serviceCounts(
  rows: readonly InstanceRow[],
): Pick<Changing, 'services' | 'servicesDown'> {
  const counts = counted.get(rows) ?? {
    services: new Set(rows.map(({ key }) => key.name)).size,
    servicesDown: servicesDown(rows),
  };
  counted.set(rows, counts);
  return counts;
}

export function pausesAtStart(scenario: Scenario, startMs: number): Map<string, Paused> {
  const pause = { sinceMs: startMs - 6_720_000, untilMs: startMs + 4_080_000 };
  const sites = sitesOf(scenario).filter(({ isPaused }) => isPaused === true);
  return new Map(sites.map(({ name }) => [name, pause]));
}

/** Three syncers run at our own site in the scenarios of larger pools. */
function ownSyncers(scenario: Scenario): number {
  return ['sites-5', 'sites-14', 'sites-180'].includes(scenario) ? 3 : 1;
}

/** Returns the whole state of a scenario at `nowMs`; it began at `startMs`. */
export function makeState(
  scenario: Scenario,
  startMs: number,
  nowMs: number,
  changing: Changing,
): State {
  const sites = sitesOf(scenario);
  const peers = sites.map((site) => peerOf(site, startMs, nowMs, changing));
  const conditions = [
    ...conditionsOf(peers, changing),
    ...privateCopiesConditions(privateCopiesOf(scenario)).map((one) => ({ ...one, incident: [] })),
  ];
  const wait = changing.isWaiting ? waitSince(startMs) : undefined;
  const held = peers.reduce((sum, peer) => sum + peer.held, 0);
  const copies = peers.reduce((sum, peer) => sum + peer.copies, 0);
  const median = Math.max(0, ...sites.flatMap(({ medianMs }) => medianMs ?? []));
  return {
    nowMs,
    identity: {
      cluster: ownCluster,
      node: `${ownCluster}-1`,
      version: '0.1.0',
      startedMs: startMs - 7_320_000,
      role: 'leader',
      ...(ownSyncers(scenario) > 1 ? { leader: `${ownCluster}-1`, oneMayFail: true } : {}),
      ...(scenario === 'edge' && {
        dialsOut: true,
        uplink: {
          site: 'shanghai',
          address: 'hub.example.com:443',
          proxy: 'proxy.example.com:3128',
          sinceMs: startMs - 7_260_000,
        },
      }),
    },
    summary: {
      ...summaryOf(peers, conditions, changing, median),
      conditions,
      live: true,
      ready: true,
      ...wait?.summary,
    },
    pool: changing.pool,
    registry: {
      kind: ownKindOf(scenario),
      address: 'http://127.0.0.1:30100',
      version: '2.3.0',
      findings: {},
      state: 'answering',
      reason: '',
      detail: '',
      sinceMs: startMs - 7_318_000,
      roundMs: 12,
      intervalMs: 50,
      readShare: 0.094,
      readDelayMs: 62,
      readCapped: false,
      ...wait?.registry,
    },
    figures: {
      pausedAll: changing.paused.has(''),
      pausedSinceMs: changing.paused.get('')?.sinceMs,
      pausedUntilMs: changing.paused.get('')?.untilMs,
      withdrawn: false,
      services: changing.services,
      servicesDown: changing.isWaiting ? undefined : changing.servicesDown,
      copiesDayAgo: scenario === 'sites-5' ? copies - 14 : undefined,
      nativeServices: Math.ceil(nativeCount(scenario) / 12),
      nativeInstances: nativeCount(scenario),
      foreignServices: Math.ceil(copies / 12),
      foreignInstances: copies,
      exportedServices: Math.ceil(nativeCount(scenario) / 12),
      exportedInstances: nativeCount(scenario),
      exportEpoch: '01JDFB3Z8W',
      exportRevision: 48_213,
      queueWaiting: peers.reduce((sum, peer) => sum + peer.pending, 0),
      queueInFlight: 0,
      writesPerSecond: 0,
      etaMs: undefined,
      leasesKept: copies,
      leasesInTimeShare: copies === 0 ? undefined : 1,
      leasesLastRoundMs: copies === 0 ? undefined : nowMs - 4_000,
      held,
      conflicts: 0,
      storeTrouble: undefined,
      lag: median === 0 ? undefined : lagOf(median, nowMs),
    },
    peers: { peers },
    links: { links: linksOf(scenario, startMs, changing) },
    members: {
      members: membersOf(sites, ownSyncers(scenario), startMs),
      joinState: joinStateOf(sites),
      joinFailures: failuresOf(scenario),
    },
  };
}

function joinStateOf(sites: readonly Site[]): string {
  return sites.length === 0 ? 'alone' : 'joined';
}

function failuresOf(scenario: Scenario): { address: string; reason: string; detail: string }[] {
  return scenario === 'loaded'
    ? [{ address: '10.9.0.4:30191', reason: 'rpc-port', detail: 'it answers with HTTP/2' }]
    : [];
}
