// Works out from what all sites say what has failed, and which sites only feel the effects. Pure. A site is only called
// offline if nobody has a connection to it, and no other failure explains that. Every site does this, so "the manager"
// below may manage no site but itself.

import { having } from './conditions.ts';
import {
  earliest,
  isAbsent,
  latest,
  sightingOf,
  timesOf,
  toleranceMs,
  type PoolFacts,
  type Testimony,
} from './pool-facts.ts';
import type { SiteKind } from './site-kinds.ts';
import { compareNames } from '../text/compare-names.ts';

/** The worst first. */
const causeKinds = [
  /** The manager reaches no site, and nothing points to one of those that it connects to, the `others`. */
  'cut-off',
  /** The manager reaches no site. The only one that it connects to refuses that, or does not answer. */
  'refused',
  'unreachable',
  'offline',
  /** Its port is open, but TLS fails: with the manager, or with `others`. */
  'handshake',
  /** Its reports arrive, but the manager's requests do not reach it. */
  'requests',
  /** The site runs, but has no connection with `others`, which run too. */
  'link',
  'registry',
  'stopped',
  /** It has paused `others`, or else all sites. */
  'paused',
] as const;

export interface Cause {
  readonly kind: (typeof causeKinds)[number];
  /** Where it has to be mended. Empty for `cut-off`. */
  readonly site: string;
  readonly others: readonly string[];
  /** The sites that it affects, whether they report or not. */
  readonly affected: readonly string[];
  /** Those of them that reach the pool through the site. */
  readonly isolated: readonly string[];
  readonly sinceMs: number | undefined;
  /** Whether a site that was stopped has said when it will be back. */
  readonly isAnnounced?: boolean;
}

/** Returns the causes, the worst first, and among equals the one that isolates most sites. */
export function findCauses(pool: PoolFacts): readonly Cause[] {
  const causes = [...findAbsences(pool), ...findBrokenLinks(pool), ...findLocalCauses(pool)];
  return causes.sort(
    (a, b) =>
      Number(b.isolated.length > 0) - Number(a.isolated.length > 0) ||
      causeKinds.indexOf(a.kind) - causeKinds.indexOf(b.kind) ||
      compareNames(a.site, b.site),
  );
}

/** Returns a cause for each site that is not running, unless the loss of its relays explains its silence. */
function findAbsences(pool: PoolFacts): readonly Cause[] {
  const { managed, own, peers, isDialable } = pool.evidence;
  /** A site that has just started has not tried the others for long enough to miss them. */
  const isAwaited = (site: string): boolean => peers.has(site) && pool.stateOf(site) === undefined;
  const names = pool.evidence.names.filter(
    (name) => name !== own && pool.stateOf(name) !== 'ended' && !isAwaited(name),
  );
  const isUp = (site: string): boolean => pool.stateOf(site) === 'running';
  const hasNoRelay = (site: string): boolean => {
    const relays = pool.relaysOf(site);
    return relays.length > 0 && !relays.some(isUp);
  };
  /** What other sites said of its absence before they stopped reporting, unless the manager has seen it since. */
  const lostEarlier = (site: string): readonly Testimony[] => {
    const seenMs = managed.get(site)?.seenMs ?? 0;
    return pool
      .about(site, 'old')
      .filter((one) => isAbsent(one) && (one.sinceMs ?? 0) + toleranceMs > seenMs);
  };
  const absent = names.filter((site) => !isUp(site));
  const isCutOff = absent.length === names.length;
  // If one edge still reports without its relay, the others could too.
  const needsRelay = isCutOff || !names.some((site) => pool.reports(site) && hasNoRelay(site));
  const hidden = new Set(absent.filter((site) => needsRelay && hasNoRelay(site)));
  const isolatedBy = (relay: string): readonly string[] =>
    pool.evidence.names.filter(
      (site) =>
        pool.relaysOf(site).includes(relay) &&
        hasNoRelay(site) &&
        (isUp(site) ||
          (hidden.has(site) && pool.stateOf(site) !== 'stopped' && lostEarlier(site).length === 0)),
    );
  const causeAt = (site: string, kind: Cause['kind'], sinceMs: number | undefined): Cause => {
    const isolated = isolatedBy(site);
    const missing = pool.about(site).flatMap((one) => (isAbsent(one) ? one.by : []));
    const affected = [...new Set([...isolated, ...missing])];
    return { kind, site, others: [], affected, isolated, sinceMs };
  };
  const absenceOf = (site: string, testimonies: readonly Testimony[]): Cause => {
    const stops = testimonies.filter((one) => sightingOf(one) === 'stopped');
    if (stops.length > 0 || pool.stateOf(site) === 'stopped') {
      const isAnnounced = stops.some(({ state }) => state === 'away');
      const sinceMs = earliest(timesOf(stops)) ?? pool.lostMs(site);
      return { ...causeAt(site, 'stopped', sinceMs), isAnnounced };
    }
    // The other states begin with the start of the site that reports them.
    const lastHeardMs = latest(timesOf(testimonies.filter(({ state }) => state === 'silent')));
    const isOpen =
      pool.dialFailureAt(site) === 'handshake' || testimonies.some((one) => one.isHandshake);
    return causeAt(
      site,
      isOpen ? 'handshake' : 'offline',
      lastHeardMs ?? earliest(timesOf(testimonies)) ?? pool.lostMs(site),
    );
  };

  const known = absent.flatMap((site) => {
    const state = pool.stateOf(site);
    const isVisible = !isCutOff && !hidden.has(site);
    if (isVisible && state !== undefined) return absenceOf(site, pool.about(site));
    const earlier = isVisible ? [] : lostEarlier(site);
    const isKnown =
      state === 'stopped' || earlier.length > 0 || pool.dialFailureAt(site) === 'handshake';
    return isKnown ? absenceOf(site, [...pool.about(site), ...earlier]) : [];
  });
  const unexplained = absent.filter((site) => !known.some((cause) => cause.site === site));
  if (!isCutOff || unexplained.length === 0) return known;

  const reportedMs = latest(unexplained.flatMap((site) => managed.get(site)?.seenMs ?? []));
  const lost = unexplained.flatMap((site) => pool.about(site));
  const sinceMs = reportedMs ?? latest(lost.flatMap((one) => one.sinceMs ?? []));
  const gateways = unexplained.filter((site) => !hidden.has(site));
  const relaysLostMs = latest(
    known.flatMap((one) => (one.isolated.length > 0 ? (one.sinceMs ?? []) : [])),
  );
  const hasOutlived = (reportedMs ?? 0) > (relaysLostMs ?? Infinity) + toleranceMs;
  const [gateway] = gateways;
  if (gateway === undefined && !hasOutlived) return known;
  const failure = pool.dialFailureAt(gateway ?? '');
  const pointsThere =
    failure === undefined ? !isDialable || hidden.size === 0 : failure !== 'no-route';
  if (gateway !== undefined && gateways.length === 1 && pointsThere) {
    if (failure !== 'refused') return [...known, causeAt(gateway, 'unreachable', sinceMs)];
    // A crash closes the connection at once, which may be long after the last report.
    const closedMs = latest([sinceMs, pool.lostMs(gateway)].filter((ms) => ms !== undefined));
    return [...known, causeAt(gateway, 'refused', closedMs)];
  }
  const affected = [...unexplained, ...(own === undefined ? [] : [own])];
  return [
    ...known,
    { kind: 'cut-off', site: '', others: gateways, affected, isolated: unexplained, sinceMs },
  ];
}

/** Returns the fewest sites that explain why running sites miss each other. */
function findBrokenLinks(pool: PoolFacts): readonly Cause[] {
  const running = pool.evidence.names.filter((name) => pool.stateOf(name) === 'running');
  // Not `stopped`: a site that has restarted is still that for some of the others.
  const missedBy = new Map(
    running.map((site) => [site, pool.about(site).filter((one) => sightingOf(one) === 'missing')]),
  );
  const misses = (a: string, b: string): boolean =>
    missedBy.get(b)?.some(({ by }) => by === a) === true;
  const isUsable = (relay: string, site: string): boolean =>
    missedBy.has(relay) && !misses(site, relay) && !misses(relay, site);
  const detached = new Set(
    running.filter((site) => {
      const relays = pool.relaysOf(site);
      return relays.length > 0 && !relays.some((relay) => isUsable(relay, site));
    }),
  );
  const relaysFor = (relay: string, site: string): boolean => pool.relaysOf(site).includes(relay);
  const { own, managed } = pool.evidence;
  /** An edge that has lost its relays misses all other sites too, and a manager the site that its requests do not reach. */
  const isEffect = ({ site, by, relay }: Testimony): boolean =>
    (by === own && managed.get(site)?.requestFailure !== undefined) ||
    (detached.has(site) && !relaysFor(by, site)) ||
    (detached.has(by) && !relaysFor(site, by)) ||
    (relay === ''
      ? [site, by].every((edge) => pool.lostRelays.has(edge))
      : pool.stateOf(relay) !== 'running');

  /** A site that has just died is still running for those that have not noticed yet. */
  const isOfLink = ({ site, by, sinceMs }: Testimony): boolean =>
    misses(site, by) ||
    pool.hasOutlived(site, sinceMs ?? latest(timesOf(missedBy.get(site) ?? [])) ?? -Infinity);

  let broken = [...missedBy.values()].flat().filter((one) => !isEffect(one) && isOfLink(one));
  const causes: Cause[] = [];
  while (broken.length > 0) {
    const partners = new Map<string, Set<string>>();
    for (const { site, by } of broken) {
      partners.set(site, (partners.get(site) ?? new Set()).add(by));
      partners.set(by, (partners.get(by) ?? new Set()).add(site));
    }
    /** A relay that still serves some edge is not to blame for those that it has lost. */
    const weightOf = (site: string, others: ReadonlySet<string>): number => {
      const isRelay = [...others].some((other) => relaysFor(site, other));
      const edges = running.filter((other) => relaysFor(site, other));
      return isRelay && others.size < Math.max(2, edges.length) ? 0 : others.size;
    };
    const [{ site, others } = { site: '', others: [] }] = [...partners]
      .map(([name, set]) => ({ site: name, others: [...set], weight: weightOf(name, set) }))
      .sort(
        (a, b) =>
          b.weight - a.weight ||
          Number(pool.reports(a.site)) - Number(pool.reports(b.site)) ||
          compareNames(a.site, b.site),
      );
    const isOwn = (one: Testimony): boolean => one.site === site || one.by === site;
    causes.push({
      kind: broken.some((one) => isOwn(one) && one.isHandshake) ? 'handshake' : 'link',
      site,
      others: others.toSorted(compareNames),
      affected: [...new Set([...others, ...(missedBy.get(site) ?? []).map(({ by }) => by)])],
      isolated: others.filter((other) => relaysFor(site, other)),
      sinceMs: earliest(broken.filter(isOwn).flatMap(({ sinceMs }) => sinceMs ?? [])),
    });
    broken = broken.filter((one) => !isOwn(one));
  }
  return causes;
}

/** Returns the sites that requests do not reach, the registries that fail, and the pauses. */
function findLocalCauses(pool: PoolFacts): readonly Cause[] {
  return pool.evidence.names.flatMap((site) => {
    const report = pool.reports(site) ? pool.evidence.managed.get(site)?.report : undefined;
    const seenAs = (...states: readonly SiteKind[]): readonly string[] =>
      pool.about(site).flatMap(({ by, state }) => (states.includes(state as SiteKind) ? by : []));
    const causes: Cause[] = [];
    const base = { site, others: [], isolated: [] };
    const { own, managed } = pool.evidence;
    const { sinceMs: failingMs } = managed.get(site)?.requestFailure ?? {};
    if (failingMs !== undefined) {
      const missing = pool.about(site).filter((one) => one.by === own && isAbsent(one));
      causes.push({
        ...base,
        kind: 'requests',
        affected: missing.map(({ by }) => by),
        sinceMs: failingMs,
      });
    }
    const fault = report?.conditions.find(having('area', 'registry'));
    const affected = seenAs('registry-down', 'registry-incomplete', 'registry-unknown');
    // Only a stream from the site tells what else is wrong with a registry that answers.
    const isSeen = seenAs('registry-down').length > 0 || affected.includes(own ?? '');
    if (report === undefined ? isSeen : fault !== undefined) {
      causes.push({ ...base, kind: 'registry', affected, sinceMs: fault?.sinceMs });
    }
    const paused = report?.peers.filter(({ state }) => state === 'paused') ?? [];
    if (report?.paused === true || paused.length > 0) {
      causes.push({
        ...base,
        kind: 'paused',
        others: report?.paused === true ? [] : paused.map((peer) => peer.site),
        affected: seenAs('paused-there'),
        sinceMs: earliest(paused.flatMap(({ sinceMs }) => sinceMs ?? [])),
      });
    }
    return causes;
  });
}
