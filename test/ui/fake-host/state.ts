// The state of a scenario as the control API would push it, with the sentence and the conditions
// that the daemon would derive from such figures.

import type {
  Condition,
  Lag,
  Link,
  Member,
  Peer,
  Pool,
  State,
  Text,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { originCause } from '../../../daemon/monitor/health/peer-conditions.ts';
import { privateCopiesConditions } from '../../../daemon/monitor/health/route-conditions.ts';
import { textOf } from '../../../proto/health.ts';
import type { InstanceRow } from '../../../daemon/sync/types.ts';
import { servicesDown } from './instances.ts';
import type { Scenario } from './scenario.ts';
import { nativeCount, ownCluster, privateCopiesOf, sitesOf, type Site } from './sites.ts';

export interface Paused {
  readonly sinceMs: number;
  readonly untilMs: number | undefined;
}

export interface Changing {
  /** By cluster; the empty name stands for all. */
  readonly paused: ReadonlyMap<string, Paused>;
  /** Held removals that still wait, by cluster. */
  readonly held: ReadonlyMap<string, number>;
  /** Keys of the configuration that wait for a restart. */
  readonly restartKeys: readonly string[];
  /** Whether the syncer waits for applications to register again. */
  readonly isWaiting: boolean;
  readonly pool: Pool;
  readonly services: number;
  readonly servicesDown: number;
}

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
      kind: 'servicecenter',
      address: 'http://127.0.0.1:30100',
      version: '2.3.0',
      findings: {},
      state: 'answering',
      reason: '',
      detail: '',
      sinceMs: startMs - 7_318_000,
      roundMs: 12,
      intervalMs: 50,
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

/** Returns what differs while the syncer waits for the applications of a registry that has lost its data. */
function waitSince(startMs: number) {
  const sinceMs = startMs - 25_000;
  const values = {
    known: 'counted',
    instances: 12,
    services: 1,
    since: { elapsedSinceMs: sinceMs },
    ends: 'then',
    left: { remainingUntilMs: startMs + 95_000 },
  };
  const condition: Condition = {
    code: 'registry-waiting-for-owners',
    severity: 'warning',
    subject: '',
    sinceMs,
    text: textOf('errors.registry.waiting-for-owners.text', values),
    remedy: textOf('errors.registry.waiting-for-owners.remedy'),
    incident: [],
  };
  const sentence = [
    textOf('health.sentence.doubtful'),
    textOf('health.clause.registry-waiting', values),
  ];
  return {
    summary: { overall: 'unknown', sentence, conditions: [condition], ready: false },
    registry: { state: 'unknown', reason: 'waiting-for-owners', sinceMs },
  };
}

function peerOf(site: Site, startMs: number, nowMs: number, changing: Changing): Peer {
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

function lagOf(medianMs: number | undefined, nowMs: number): Lag {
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

function linksOf(scenario: Scenario, startMs: number, changing: Changing): Link[] {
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

function membersOf(sites: readonly Site[], own: number, startMs: number): Member[] {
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

function joinStateOf(sites: readonly Site[]): string {
  return sites.length === 0 ? 'alone' : 'joined';
}

function failuresOf(scenario: Scenario): { address: string; reason: string; detail: string }[] {
  return scenario === 'loaded'
    ? [{ address: '10.9.0.4:30191', reason: 'rpc-port', detail: 'it answers with HTTP/2' }]
    : [];
}

function conditionsOf(peers: readonly Peer[], changing: Changing): Condition[] {
  const found: Condition[] = [];
  const say = (
    code: string,
    severity: string,
    subject: string,
    sinceMs: number | undefined,
    text: Text,
    remedy: Text,
  ): number => found.push({ code, severity, subject, sinceMs, text, remedy, incident: [] });
  for (const peer of peers) {
    const { cluster: subject } = peer;
    if (peer.link === 'silent') {
      const values = {
        subject,
        since: { elapsedSinceMs: peer.sinceMs },
        fate: 'until',
        count: peer.copies,
        left: { remainingUntilMs: peer.expiresAtMs ?? 0 },
        detail: 'none',
      };
      say(
        ...(['peer-silent', 'warning', subject, peer.sinceMs] as const),
        textOf('health.text.peer-silent', values),
        textOf('health.remedy.peer-silent', { subject }),
      );
    }
    if (peer.link === 'connecting') {
      const values = {
        subject,
        since: { elapsedSinceMs: peer.sinceMs },
        detail: peer.linkReason || 'none',
      };
      const code = peer.unheard === true ? 'peer-unheard' : 'peer-connecting';
      say(
        ...([code, 'warning', subject, peer.sinceMs] as const),
        textOf(`health.text.${code}`, values),
        textOf(`health.remedy.${code}`, { subject }),
      );
    }
    if (peer.originReason !== '') {
      const values = { subject, ...originCause(peer.originReason), count: peer.copies };
      say(
        ...(['peer-origin-unknown', 'warning', subject, undefined] as const),
        textOf('health.text.peer-origin-unknown', values),
        textOf('health.remedy.peer-origin-unknown', { subject }),
      );
    }
    if (peer.held > 0) {
      say(
        ...(['held-removals', 'warning', subject, undefined] as const),
        textOf('health.text.held-removals', { count: peer.held, clusters: subject }),
        textOf('health.remedy.held-removals'),
      );
    }
  }
  for (const [subject, pause] of changing.paused) {
    const code = subject === '' ? 'paused-all' : 'peer-paused';
    const values = {
      subject,
      begun: 'known',
      begin: { atMs: pause.sinceMs },
      ends: pause.untilMs === undefined ? 'never' : 'then',
      end: { atMs: pause.untilMs ?? 0 },
    };
    say(
      ...([code, 'info', subject, pause.sinceMs] as const),
      textOf(`health.text.${code}`, values),
      textOf(`health.remedy.${code}`, { subject }),
    );
  }
  if (changing.restartKeys.length > 0) {
    say(
      ...(['config-restart', 'info', '', undefined] as const),
      textOf('health.text.config-restart', { keys: changing.restartKeys.join(', ') }),
      textOf('health.remedy.config-restart'),
    );
  }
  return found;
}

function summaryOf(
  peers: readonly Peer[],
  conditions: readonly Condition[],
  changing: Changing,
  medianMs: number,
): { readonly overall: string; readonly sentence: Text[] } {
  if (peers.length === 0) {
    return { overall: 'alone', sentence: [textOf('health.sentence.alone')] };
  }
  const copies = peers.reduce((sum, peer) => sum + peer.copies, 0);
  if (changing.paused.has('')) {
    return {
      overall: 'paused',
      sentence: [textOf('health.sentence.paused', { count: copies })],
    };
  }
  const good = peers.filter(
    ({ link, paused, held, pending }) =>
      link === 'connected' && !paused && held === 0 && pending === 0,
  ).length;
  if (changing.paused.size === 0 && conditions.every(({ severity }) => severity === 'info')) {
    return {
      overall: 'in-sync',
      sentence: [
        textOf('health.sentence.in-sync', { count: good }),
        textOf('health.sentence.delay', {
          median: { durationMs: medianMs },
          worst: { durationMs: medianMs * 3.7 },
        }),
      ],
    };
  }
  const silent = peers.find(({ link }) => link === 'silent');
  const clauses = [textOf('health.sentence.partly', { good, total: peers.length })];
  if (silent !== undefined) {
    clauses.push(
      textOf('health.clause.peer-silent', {
        subject: silent.cluster,
        since: { elapsedSinceMs: silent.sinceMs },
        fate: 'until',
        count: silent.copies,
        left: { remainingUntilMs: silent.expiresAtMs ?? 0 },
      }),
    );
  }
  const word = changing.paused.size > 0 ? 'paused' : 'holding';
  return { overall: silent === undefined ? word : 'degraded', sentence: clauses };
}
