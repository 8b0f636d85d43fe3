// What all sites say about each other, and so which of them run. "The manager" is the site that has this evidence.

import type {
  Condition,
  ManagedSite,
  Members,
  Peer,
  ReportedPeer,
} from '../gen/syncer/control/v1/control.ts';
import { isAbsence } from './conditions.ts';
import { siteTones, type SiteKind } from './site-kinds.ts';

export interface Evidence {
  /** All sites, managed or not. */
  readonly names: readonly string[];
  readonly managed: ReadonlyMap<string, ManagedSite>;
  /** The name of the manager, unless it is a workstation. */
  readonly own: string | undefined;
  /** The streams to the manager. Their heartbeats also tell which sites the other end hears. */
  readonly peers: ReadonlyMap<string, Peer>;
  /** The pool as the manager itself sees it. */
  readonly members: Members | undefined;
  /** Whether a site has been able to connect to the manager. An edge then tries that when it loses its relay. */
  readonly isDialable: boolean;
  readonly nowMs: number;
}

type Sighting = 'running' | 'stopped' | 'missing' | 'ended';

/** The states of a peer that say nothing about whether it runs. */
const inconclusive: ReadonlySet<string> = new Set<SiteKind>([
  'unknown',
  'connecting',
  'held',
  'foreign',
]);

export function sightingOf({ state }: ReportedPeer): Sighting | undefined {
  if (!Object.hasOwn(siteTones, state) || inconclusive.has(state)) return undefined;
  if (state === 'retired' || state === 'expelled') return 'ended';
  const tone = siteTones[state as SiteKind];
  if (tone === 'silent') return 'missing';
  return tone === 'off' || state === 'stopped' ? 'stopped' : 'running';
}

export const isAbsent = (peer: ReportedPeer): boolean =>
  sightingOf(peer) === 'missing' || sightingOf(peer) === 'stopped';

const isRunning = (peer: ReportedPeer): boolean => sightingOf(peer) === 'running';

export const timesOf = (some: readonly ReportedPeer[]) =>
  some.flatMap(({ sinceMs }) => sinceMs ?? []);

/** Two witnesses of one failure may date it this far apart. */
export const toleranceMs = 2_000;
/** For this long after a site was last heard, a witness may not have noticed its loss, or not have told of it. */
const noticeMs = 10_000;

/** What `by` says about a site. */
export interface Testimony extends ReportedPeer {
  readonly by: string;
  readonly isHandshake: boolean;
  readonly isPresent: boolean;
  /** When it was last said. A site that reports tells of each change at once. */
  readonly atMs: number;
}

/** A site with one of these conditions about another has had an answer from it, although no stream. */
const refusals: ReadonlySet<string> = new Set(['clocks-apart', 'peer-not-admitting']);

/** The evidence, indexed by site. */
export class PoolFacts {
  readonly evidence: Evidence;
  /** By the site that they are about, from present and from old reports. */
  readonly #testimonies = new Map<string, Testimony[]>();
  readonly #members: ReadonlyMap<string, Members['members']>;
  readonly #relays = new Map<string, readonly string[]>();
  readonly #states: ReadonlyMap<string, Sighting | undefined>;
  /** For edges that miss each other: the sites that they could dial, and that are down. */
  readonly lostRelays: ReadonlyMap<string, readonly string[]>;

  constructor(evidence: Evidence) {
    this.evidence = evidence;
    for (const name of evidence.names) this.#testimonies.set(name, []);
    for (const { name: by, report, connected: isPresent, seenMs } of evidence.managed.values()) {
      const atMs = isPresent ? evidence.nowMs : seenMs;
      const absences = report?.conditions.filter(isAbsence) ?? [];
      const refused = report?.conditions.filter(({ code }) => refusals.has(code)) ?? [];
      for (const peer of report?.peers ?? []) {
        // Each site lists all others, and nearly all of these entries add nothing.
        if (peer.state === 'in-sync' && this.reports(peer.site)) continue;
        const isSubject = ({ subject }: Condition): boolean => subject === peer.site;
        const isHandshake =
          absences.find(isSubject)?.remedy?.key === 'health.route-remedy.handshake';
        const state = refused.some(isSubject) ? 'warning' : peer.state;
        this.#testimonies
          .get(peer.site)
          ?.push({ ...peer, state, by, isHandshake, isPresent, atMs });
      }
    }
    for (const { cluster: by, links, lastHeardMs, clockOffsetMs = 0 } of evidence.peers.values()) {
      if (!this.hears(by) || this.reports(by)) continue;
      // In whole seconds, so that a time does not change with each measurement.
      const aheadMs = Math.round(clockOffsetMs / 1_000) * 1_000;
      for (const { from: site, state, sinceMs } of links?.links ?? []) {
        if (site === evidence.own || (state === 'connected' && this.hears(site))) continue;
        this.#testimonies.get(site)?.push({
          site,
          by,
          relay: '',
          isHandshake: false,
          isPresent: true,
          atMs: lastHeardMs ?? evidence.nowMs,
          state: state === 'connected' ? 'in-sync' : state,
          // A heartbeat only tells when a silence was noticed. The manager knows when its own began.
          ...(this.hears(site) && { sinceMs: sinceMs - aheadMs }),
        });
      }
    }
    this.#members = Map.groupBy(evidence.members?.members ?? [], ({ cluster }) => cluster);
    this.#states = new Map(evidence.names.map((name) => [name, this.#judge(name)]));
    this.lostRelays = this.#findLostRelays();
  }

  reports(site: string): boolean {
    return this.evidence.managed.get(site)?.connected === true;
  }

  hears(site: string): boolean {
    return this.evidence.peers.get(site)?.link === 'connected';
  }

  /** `undefined` if nobody can tell. */
  stateOf(site: string): Sighting | undefined {
    return this.#states.get(site);
  }

  about(site: string, from: 'present' | 'old' = 'present'): readonly Testimony[] {
    const all = this.#testimonies.get(site) ?? [];
    return all.filter(({ isPresent }) => isPresent === (from === 'present'));
  }

  /** Whether the site is known to have run after somebody lost it at `lostMs`. */
  hasOutlived(site: string, lostMs: number): boolean {
    const { own, peers, nowMs } = this.evidence;
    const heardMs = peers.get(site)?.lastHeardMs ?? nowMs;
    if (site === own || (this.hears(site) && heardMs > lostMs + toleranceMs)) return true;
    const saidMs = latest(this.about(site).flatMap((one) => (isRunning(one) ? one.atMs : [])));
    return (this.reports(site) ? nowMs : (saidMs ?? nowMs)) > lostMs + noticeMs;
  }

  /** The latest time at which anybody is known to have heard the site. */
  lastHeardMs(site: string): number | undefined {
    const { managed, peers } = this.evidence;
    const all = this.#testimonies.get(site) ?? [];
    const times = [
      managed.get(site)?.seenMs,
      peers.get(site)?.lastHeardMs,
      ...timesOf(all.filter(({ state }) => state === 'silent' || state === 'connecting')),
      // A witness that has started since may date the stop later.
      earliest(timesOf(all.filter((one) => sightingOf(one) === 'stopped'))),
    ];
    return latest(times.flatMap((ms) => ms ?? []).filter((ms) => ms > 0));
  }

  /** Whether any site has a connection to it. */
  isHeardByAny(site: string): boolean {
    if (this.reports(site) || this.hears(site)) return true;
    const lostMs = this.lastHeardMs(site) ?? -Infinity;
    return this.about(site).some(isRunning) && this.hasOutlived(site, lostMs);
  }

  /** How the manager's own attempts to connect to it have failed. */
  dialFailureAt(site: string): string | undefined {
    return this.evidence.members?.dialFailures.find((one) => one.site === site)?.kind;
  }

  /** When the manager itself saw its last syncer leave or fail. */
  lostMs(site: string): number | undefined {
    return latest((this.#members.get(site) ?? []).map(({ sinceMs }) => sinceMs));
  }

  /** Returns the sites through which a site last reached the pool. None if others can connect to it. */
  relaysOf(site: string): readonly string[] {
    const relays = this.#relays.get(site) ?? this.#findRelays(site);
    this.#relays.set(site, relays);
    return relays;
  }

  #findRelays(site: string): readonly string[] {
    const { managed, names, own, peers } = this.evidence;
    const report = managed.get(site)?.report;
    if (report?.dialsOut === false) return [];
    const entries = report?.peers ?? this.#testimonies.get(site) ?? [];
    const relays = [...new Set(entries.map(({ relay }) => relay))].filter((relay) =>
      this.#testimonies.has(relay),
    );
    if (relays.length > 0) return relays;
    const lost = this.lostRelays.get(site);
    if (report === undefined && lost?.length === 1) return lost;
    if (report === undefined)
      return own !== undefined && peers.get(site)?.dialsOut === true ? [own] : [];
    // No entry names a relay in a pool of two, or after a start without a connection.
    return names.filter((name) => managed.get(name)?.report?.dialsOut !== true);
  }

  /** Heartbeats name no relay. If edges miss each other while sites that they could dial are down, it is among those. */
  #findLostRelays(): ReadonlyMap<string, readonly string[]> {
    const { names, peers } = this.evidence;
    const isEdge = (site: string): boolean => peers.get(site)?.dialsOut === true;
    const isDown = (site: string): boolean =>
      this.stateOf(site) === 'stopped' || this.stateOf(site) === 'missing';
    const down = names.filter((site) => isDown(site) && !isEdge(site));
    if (down.length === 0) return new Map();
    const edges = new Set(names.filter((site) => isEdge(site) && this.hears(site)));
    const apart = [...edges]
      .flatMap((site) => this.about(site))
      .filter((one) => edges.has(one.by) && sightingOf(one) === 'missing');
    return new Map(apart.flatMap(({ site, by }) => [site, by]).map((edge) => [edge, down]));
  }

  #judge(site: string): Sighting | undefined {
    if (this.reports(site) || this.hears(site)) return 'running';
    const seen = new Set(this.about(site).map(sightingOf));
    if (seen.has('running')) return 'running';
    const statuses = (this.#members.get(site) ?? []).map(({ status }) => status);
    // Gossip notices a failure later than a stream does.
    const { managed, names } = this.evidence;
    const missing = this.about(site).filter(isAbsent).length;
    const isLost = missing > (managed.has(site) ? 0 : Math.max(1, (names.length - 1) / 2));
    if (statuses.includes('alive') && !isLost) return 'running';
    if (seen.has('stopped')) return 'stopped';
    if (seen.has('ended') && !seen.has('missing')) return 'ended';
    if (statuses.length > 0 && statuses.every((one) => one === 'left')) return 'stopped';
    // A relay that has just started waits for its edges, which gossip has lost with it.
    const isAwaited = this.about(site).some(({ state }) => state === 'connecting');
    const hasFailed = statuses.includes('failed') && !isAwaited;
    return seen.has('missing') || hasFailed ? 'missing' : undefined;
  }
}

export function earliest(times: readonly number[]): number | undefined {
  return times.length === 0 ? undefined : Math.min(...times);
}

export function latest(times: readonly number[]): number | undefined {
  return times.length === 0 ? undefined : Math.max(...times);
}
