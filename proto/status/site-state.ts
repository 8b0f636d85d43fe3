// The state of each other site and of both directions, as this site observes them: the worst of the stream, the registry
// and the removals, in words. People see it through status.ts, which adds the causes.

import type {
  Condition,
  Identity,
  Link,
  Member,
  Peer,
  State,
  Text,
} from '../gen/syncer/control/v1/control.ts';
import { compareNames } from '../text/compare-names.ts';
import { having, isRetirement, preventsSync, factsOf } from './conditions.ts';
import type { Failure } from './failures.ts';
import { siteTones, type SiteKind, type SiteTone } from './site-kinds.ts';
import { oldDelay, type OldDelay } from './delay.ts';
import { isPausedReason, textOf, type TextValue } from './health.ts';

export interface Syncer {
  readonly name: string;
  /** Only among several syncers, and only if it is known. */
  readonly leads: boolean;
  readonly answers: boolean;
}

/** One direction of the stream with a site. */
export interface Direction {
  /** Whether changes arrive at its end. */
  readonly flows: boolean;
  readonly isPaused: boolean;
  /** The median delay of the last minutes. `undefined` if nothing flows, or nothing was measured. */
  readonly delayMs: number | undefined;
  /** In its place on a quiet stream: the delay of the last change, and when that was. */
  readonly lastDelay?: OldDelay;
}

export interface SiteState {
  readonly name: string;
  readonly kind: SiteKind;
  readonly tone: SiteTone;
  /** For a chip: "Silent". */
  readonly word: Text;
  /** With its figure or time: "Silent for 4 min 12 s". */
  readonly text: Text;
  /** The failure elsewhere that cuts it off, if that is all that is wrong with it. */
  readonly cause?: Failure;
  /** When the state began, if that is known. */
  readonly sinceMs: number | undefined;
  /** `undefined` for Go syncers in a closed pool, with which nothing is synchronised. */
  readonly peer: Peer | undefined;
  /** Empty if the pool does not list them. */
  readonly syncers: readonly Syncer[];
  /** The site through which it is followed. A relay is never behind another relay. */
  readonly relay: string | undefined;
  /** "dials out, through hub". `undefined` for a site that is simply dialled. */
  readonly route: Text | undefined;
  /** How many sites are followed through it. */
  readonly relayFor: number;
  /** From that site to this one. */
  readonly inward: Direction;
  readonly outward: Direction;
}

/** Returns all other sites by name. `isOutdated`: the daemon does not answer, so every state is unknown. */
export function siteStates(state: State, isOutdated = false): readonly SiteState[] {
  const conditions = state.summary?.conditions ?? [];
  const about = Map.groupBy(conditions, ({ subject }) => subject);
  const streams = state.links?.links ?? [];
  const outward = new Map(streams.map((stream) => [stream.to, stream]));
  const members = Map.groupBy(state.members?.members ?? [], ({ cluster }) => cluster);
  const peers = new Map(state.peers?.peers.map((peer) => [peer.cluster, peer]));
  const foreign = conditions
    .filter(having('siteState', 'foreign'))
    .filter(({ subject }) => subject !== state.identity?.cluster);
  const names = new Set([...peers.keys(), ...foreign.map(({ subject }) => subject)]);
  const relayOf = (name: string): string | undefined => {
    const relay = peers.get(peers.get(name)?.relay ?? '');
    return relay?.relay === undefined ? relay?.cluster : undefined;
  };
  const behind = Map.groupBy(names, relayOf);
  const isWritten = !conditions.some(preventsSync);
  // A registry that waits for its applications is read and written all the same.
  const isWaiting = conditions.some(having('effect', 'doubts'));
  const isCrossing = !conditions.some(having('effect', 'stops'));
  const isAllPaused = state.figures?.pausedAll === true;

  return [...names].sort(compareNames).map((name) => {
    const peer = peers.get(name);
    const out = outwardLink(state, peer, outward.get(name));
    const concerning = [name, ''].flatMap((subject) => about.get(subject) ?? []);
    const facts = { out, conditions: concerning, isAllPaused };
    const found: Finding = isOutdated
      ? { kind: 'unknown' }
      : peer === undefined
        ? { kind: 'foreign' }
        : findWorst(peer, facts, isWritten);
    const { kind, sinceMs, values } = found;
    const isConnected = !isOutdated && peer?.link === 'connected';
    const isPaused = isConnected && (peer.paused || isAllPaused || hasPausedExport(peer));
    const isStale = facts.conditions.some(having('siteState', 'unknown'));
    const isOpen =
      isConnected &&
      kind !== 'foreign' &&
      (kind !== 'unknown' || (isWaiting && isCrossing && !isStale)) &&
      !peer.originReason.startsWith('unreachable');
    const arrives = isOpen && isCrossing && !isPaused && kind !== 'refused';
    const leaves = isOpen && (isWaiting || state.registry?.state === 'answering');
    const gossiped = members.get(name) ?? [];
    // Gossip may have lost a site with its relay, while the stream from its syncer goes on.
    const listed = gossiped.map((one) =>
      isConnected && (gossiped.length === 1 || one.name === peer.leader)
        ? { ...one, status: 'alive' }
        : one,
    );
    return {
      name,
      kind,
      tone: siteTones[kind],
      word: textOf(`health.site.word.${kind}`),
      text: values === undefined ? textOf(`health.site.word.${kind}`) : detailed(kind, values),
      sinceMs,
      peer,
      syncers: syncersOf(listed, isConnected ? peer.leader : undefined),
      relay: relayOf(name),
      route: routeText({
        dialsOut: peer?.dialsOut,
        relays: peer?.route?.relays ?? (peer?.relay === undefined ? [] : [peer.relay]),
      }),
      relayFor: behind.get(name)?.length ?? 0,
      inward: directionOf(arrives, isPaused, peer?.lag, state.nowMs),
      outward: directionOf(
        leaves && facts.out?.state === 'connected',
        isConnected && facts.out?.state === 'paused',
        facts.out?.lag,
        state.nowMs,
      ),
    };
  });
}

export interface SiteWay {
  readonly dialsOut: boolean | undefined;
  /** The nearest first. */
  readonly relays: readonly string[];
}

/** Returns how another site is reached, unless it is simply dialled. */
export function routeText({ dialsOut = false, relays }: SiteWay): Text | undefined {
  if (relays.length === 0) return dialsOut ? textOf('health.site.dials-out') : undefined;
  return textOf('health.site.route', { dialsOut: String(dialsOut), relays: relays.join(' → ') });
}

/** Returns how this site reaches the others, if it dials out or uses a proxy. */
export function ownRouteText({
  dialsOut = false,
  uplink,
}: Pick<Identity, 'dialsOut' | 'uplink'> = {}): Text | undefined {
  if (!dialsOut && uplink?.proxy === undefined) return undefined;
  if (uplink === undefined) return textOf('health.site.dials-out');
  const { site, address, proxy = '' } = uplink;
  return textOf('health.site.uplink', { site, address, proxy, hasProxy: String(proxy !== '') });
}

/** Returns the syncers of our own site by name. */
export function ownSyncers({ identity, members }: State): readonly Syncer[] {
  if (identity === undefined) return [];
  const own = members?.members.filter(({ cluster }) => cluster === identity.cluster) ?? [];
  const listed = own.length > 0 ? own : [{ name: identity.node, status: 'alive' }];
  return syncersOf(listed, identity.leader);
}

/** Returns the status of a member of the pool. That gossip has lost it with its relay does not mean that it has failed. */
export function memberState(
  { name, cluster, status }: Member,
  sites: readonly SiteState[],
): string {
  if (status !== 'failed') return status;
  const site = sites.find((one) => one.name === cluster);
  if (site?.syncers.some((one) => one.name === name && one.answers) === true) return 'alive';
  return site?.cause === undefined ? status : 'unknown';
}

/** Whether a person should look at the site. Catching up ends by itself, and a short or announced stop was intended. */
export function hasProblem({ tone }: Pick<SiteState, 'tone'>): boolean {
  return tone !== 'good' && tone !== 'busy' && tone !== 'off';
}

/** Whether the site counts in "3 of 10 sites". One that has ended for good is only listed for its copies. */
export function isCounted({ kind }: Pick<SiteState, 'kind'>): boolean {
  return kind !== 'expelled' && kind !== 'retired';
}

const order = Object.keys(siteTones);

/** Orders sites for a list. Sites in the same state keep their order. */
export function worstFirst<Site extends Pick<SiteState, 'kind'>>(sites: readonly Site[]): Site[] {
  return sites.toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind));
}

interface Finding {
  readonly kind: SiteKind;
  readonly sinceMs?: number | undefined;
  /** For `health.site.text`. Without them, the word is the whole text. */
  readonly values?: Readonly<Record<string, TextValue>>;
}

type Outward = Pick<Link, 'state'> & Partial<Pick<Link, 'sinceMs' | 'lag'>>;

/**
 * Another site reads from only one of our replicas. The others know of that stream from the site's own report, which
 * names at least its broken streams.
 */
function outwardLink(
  { identity }: State,
  peer: Peer | undefined,
  own: Link | undefined,
): Outward | undefined {
  const isServedHere = own !== undefined && ['connected', 'paused', 'refused'].includes(own.state);
  if (isServedHere || identity?.leader === undefined || peer?.links === undefined) return own;
  const reported = peer.links.links.find(({ from }) => from === identity.cluster);
  return reported ?? { state: 'connected' };
}

interface OwnSiteFacts {
  readonly out: Outward | undefined;
  readonly conditions: readonly Condition[];
  readonly isAllPaused: boolean;
}

function findWorst(peer: Peer, facts: OwnSiteFacts, isWritten: boolean): Finding {
  const has = (kind: SiteKind) => facts.conditions.find(having('siteState', kind));
  if (has('refused') !== undefined) return { kind: 'refused', values: {} };
  if (has('foreign') !== undefined) return { kind: 'foreign' };
  // Whatever the stream last said, the clocks keep it from coming back.
  if (has('unreachable')?.code === 'clocks-apart') return { kind: 'unreachable' };
  const absence = absenceOf(peer, has);
  if (absence !== undefined && siteTones[absence.kind] === 'silent') return absence;
  if (peer.held > 0) return { kind: 'held', values: { count: peer.held } };
  if (absence !== undefined) return absence;
  if (has('error') !== undefined) return { kind: 'error' };
  if (has('unknown') !== undefined) return { kind: 'unknown' };
  if (peer.originHealth !== 'healthy' && !hasPausedExport(peer)) return originOf(peer.originReason);
  if (peer.paused || facts.isAllPaused) {
    const { pausedSinceMs: sinceMs, pausedUntilMs: atMs } = peer;
    return {
      kind: 'paused',
      sinceMs,
      ...(atMs === undefined ? {} : { values: { end: { atMs } } }),
    };
  }
  if (hasPausedExport(peer)) return { kind: 'paused-there', sinceMs: has('paused-there')?.sinceMs };
  if (!isWritten) return { kind: 'unknown' };
  const { state, sinceMs } = facts.out ?? {};
  if (state === 'refused') return { kind: 'refused-there', values: {} };
  if (state === 'silent' || has('one-way') !== undefined)
    return { kind: 'one-way', sinceMs, values: {} };
  if (state === 'paused') return { kind: 'paused-there', sinceMs, values: {} };
  if (has('differs') !== undefined || (peer.impaired ?? 0) + (peer.unexported ?? 0) > 0)
    return { kind: 'differs', values: {} };
  if (has('differs-there') !== undefined) return { kind: 'differs-there', values: {} };
  const declared = facts.conditions.flatMap((one) => factsOf(one).siteState ?? []);
  const [worst] = worstFirst(declared.filter((kind) => !isAbsent(kind)).map((kind) => ({ kind })));
  return worst ?? { kind: peer.catchingUp === true ? 'catching-up' : 'in-sync' };
}

/** These states need a stream that is down. A follower may miss a site that its leader hears. */
function isAbsent(kind: SiteKind): boolean {
  return kind === 'stopped' || siteTones[kind] === 'silent' || siteTones[kind] === 'off';
}

/** The times are those of the conditions, so that one silence has one length everywhere. */
function absenceOf(
  peer: Peer,
  has: (kind: SiteKind) => Condition | undefined,
): Finding | undefined {
  if (peer.link === 'connected') return undefined;
  const lasting = (kind: SiteKind, sinceMs = peer.sinceMs): Finding => ({
    kind,
    sinceMs,
    values: { since: { elapsedSinceMs: sinceMs } },
  });
  const away = has('away');
  if (away !== undefined && peer.awayUntilMs !== undefined) {
    // The stream's state begins anew with each start here.
    const sinceMs = peer.lastHeardMs === undefined ? (away.sinceMs ?? peer.sinceMs) : peer.sinceMs;
    return { kind: 'away', sinceMs, values: { end: { atMs: peer.awayUntilMs } } };
  }
  const silence = has('silent');
  if (silence !== undefined || peer.link === 'silent') return lasting('silent', silence?.sinceMs);
  const stop = has('stopped');
  if (stop !== undefined) {
    const { sinceMs = peer.sinceMs } = stop;
    return { kind: 'stopped', sinceMs, values: { time: { atMs: sinceMs } } };
  }
  const expulsion = has('expelled');
  if (expulsion !== undefined) return { kind: 'expelled', sinceMs: expulsion.sinceMs };
  const departure = has('left');
  if (departure !== undefined || peer.link === 'left') {
    const kind = isRetirement(departure) ? 'retired' : 'left';
    return { kind, sinceMs: departure?.sinceMs };
  }
  const unheard = has('unheard');
  if (unheard !== undefined) return { kind: 'unheard', sinceMs: unheard.sinceMs };
  const attempt = has('unreachable');
  return attempt === undefined ? { kind: 'connecting' } : lasting('unreachable', attempt.sinceMs);
}

/** Whether a person at that site has paused its export to this one. */
export function hasPausedExport({
  link,
  originReason,
}: Pick<Peer, 'link' | 'originReason'>): boolean {
  return link === 'connected' && isPausedReason(originReason);
}

/** `reason` is `code: detail`. A registry that answers is never said not to. */
function originOf(reason: string): Finding {
  switch (reason.split(':')[0]) {
    case 'starting':
      return { kind: 'catching-up' };
    case 'unreachable':
      return { kind: 'registry-down', values: {} };
    case 'waiting-for-owners':
    case 'suspicious-loss':
    case 'differing-nodes':
      return { kind: 'registry-incomplete', values: {} };
    default:
      return { kind: 'registry-unknown', values: {} };
  }
}

function detailed(kind: SiteKind, values: Readonly<Record<string, TextValue>>): Text {
  // Message branches cannot contain hyphens.
  return textOf('health.site.text', { kind: kind.replaceAll('-', '_'), ...values });
}

function directionOf(
  flows: boolean,
  isPaused: boolean,
  lag: Peer['lag'],
  nowMs: number,
): Direction {
  const unmeasured = { flows, isPaused, delayMs: undefined };
  if (!flows) return unmeasured;
  const lastDelay = oldDelay(lag, nowMs);
  return lastDelay ? { ...unmeasured, lastDelay } : { ...unmeasured, delayMs: lag?.p50Ms };
}

/** A syncer that was stopped on purpose is left out, unless all were. */
export function syncersOf(
  members: readonly { readonly name: string; readonly status: string }[],
  leader: string | undefined,
): Syncer[] {
  const present = members.filter(({ status }) => status !== 'left');
  const listed = present.length > 0 ? present : members;
  return listed
    .map(({ name, status }) => ({
      name,
      leads: listed.length > 1 && name === leader,
      answers: status === 'alive' || status === 'leaving',
    }))
    .sort((a, b) => compareNames(a.name, b.name));
}
