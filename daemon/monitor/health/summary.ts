// The overall state in one word and one sentence, and whether the daemon is alive and ready, for a
// supervisor.

import { oldDelay, withCopies } from '../../../proto/status/delay.ts';
import { hasPausedExport } from '../../../proto/status/site-state.ts';
import { isWaitForOwners } from '../../registry/informer/trust.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';
import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf, type Overall } from '../../../proto/status/health.ts';
import { concerns, factsOf, having, preventsSync } from '../../../proto/status/conditions.ts';
import type { Condition } from './condition.ts';
import { hasLeft, isRetired, isStale } from './peer-conditions.ts';
import { queueTimes } from './sync-conditions.ts';
import { isWorkstation } from '../../../proto/status/workstation.ts';

/** The number of conditions in the sentence. More would make it too long. */
const clauseLimit = 2;

/**
 * A site is catching up when a change has been due for this long. A lower value shows a site with steady changes so, a
 * higher one shows a backlog later. It counts as a difference only later (`differentAfterMs`).
 */
const catchingUpAfterMs = 1_000;

/** Returns the overall state. Good states require recent figures. */
export function assessOverall(
  sync: SyncStatus,
  conditions: readonly Condition[],
  nowMs: number,
): Overall {
  if (sync.condition.state === 'unknown' && sync.condition.reason === 'starting') return 'starting';
  if (sync.condition.state === 'unknown') return 'unknown';
  if (conditions.some(({ severity }) => severity === 'error')) return 'degraded';
  if (sync.pausedAll || sync.withdrawn === true) return 'paused';
  const present = sync.peers.filter(isPresent);
  if (conditions.some(isDegrading)) return 'degraded';
  if (present.some(isImpaired)) return 'degraded';
  if (conditions.some(having('effect', 'holds'))) return 'holding';
  if (conditions.some(({ code }) => code === 'workstation-connecting')) return 'starting';
  if (present.length === 0) return 'alone';
  if (present.some((peer) => peer.paused || hasPausedExport(peer))) return 'paused';
  const isDelayed = conditions.some(having('effect', 'delays'));
  if (isDelayed || !present.every((peer) => isInSync(peer, nowMs))) return 'catching-up';
  return 'in-sync';
}

function isDegrading(found: Condition): boolean {
  return factsOf(found).effect === 'degrades' || (found.severity !== 'info' && preventsSync(found));
}

/** Sites that were stopped on purpose do not count as missing. */
export function isPresent(peer: PeerStatus): boolean {
  return peer.link === 'connected' || (!hasLeft(peer) && peer.awayUntilMs === undefined);
}

/** While an export is still being read, none of its instances count as waiting. */
export function isCatchingUp(peer: PeerStatus): boolean {
  const { isWhole, pending, pendingForMs = Infinity, unchecked = 0 } = peer;
  return isWhole === false || unchecked > 0 || (pending > 0 && pendingForMs >= catchingUpAfterMs);
}

/** Whether consumers here cannot call something as consumers at that site do. */
function isImpaired({ impaired = 0, unexported, link }: PeerStatus): boolean {
  return impaired > 0 || (link === 'connected' && (unexported?.count ?? 0) > 0);
}

/** Whether a recent heartbeat reports a healthy registry, and nothing from the peer has been waiting here for long. */
function isInSync(peer: PeerStatus, nowMs: number): boolean {
  return (
    peer.link === 'connected' &&
    peer.lastHeardMs !== undefined &&
    !isStale(peer, nowMs) &&
    peer.originHealth === 'healthy' &&
    !isCatchingUp(peer) &&
    peer.held === 0 &&
    !isImpaired(peer) &&
    !peer.paused
  );
}

/**
 * Returns the clauses of the sentence, for `renderSentence`: the overall state first, then the
 * worst conditions.
 */
export function sentence(
  sync: SyncStatus,
  conditions: readonly Condition[],
  nowMs: number,
): readonly Text[] {
  // These warnings have clauses, but do not change how far the running sites are in sync.
  const ofSync = conditions.filter((one) => factsOf(one).needsPerson !== true);
  const overall = assessOverall(sync, ofSync, nowMs);
  const spoken = conditions
    // "Catching up" has the figures of the backlog itself.
    .filter(({ code }) => code !== 'queue-backlog' || overall !== 'catching-up')
    .flatMap(({ clause }) => (clause === undefined ? [] : [clause]));
  const rest = conditions.filter(
    ({ severity, clause }) => severity === 'error' && clause === undefined,
  ).length;
  const unsaid = Math.max(0, spoken.length - clauseLimit) + rest;
  return [
    isWorkstation(sync)
      ? textOf('health.sentence.workstation')
      : main(overall, sync, conditions, nowMs),
    ...(overall === 'in-sync' ? delay(sync, nowMs) : []),
    ...spoken.slice(0, clauseLimit),
    ...(unsaid > 0 ? [textOf('health.sentence.more', { count: unsaid })] : []),
  ];
}

function main(
  overall: Overall,
  sync: SyncStatus,
  conditions: readonly Condition[],
  nowMs: number,
): Text {
  const present = sync.peers.filter(isPresent);
  const faults = conditions.filter(
    (one) => one.severity !== 'info' && factsOf(one).siteState !== undefined,
  );
  const hasFault = ({ cluster }: PeerStatus): boolean =>
    faults.some((one) => concerns(one, cluster));
  const good = conditions.some(preventsSync)
    ? 0
    : present.filter((peer) => isInSync(peer, nowMs) && !hasFault(peer)).length;
  const hasEnded = (peer: PeerStatus): boolean =>
    isRetired(peer) ||
    conditions.some((one) => concerns(one, peer.cluster) && factsOf(one).siteState === 'expelled');
  const total = sync.peers.filter((peer) => isPresent(peer) || !hasEnded(peer)).length;
  switch (overall) {
    case 'in-sync':
      return good === total
        ? textOf('health.sentence.in-sync', { count: good })
        : textOf('health.sentence.partly', { good, total });
    case 'degraded':
    case 'holding':
      return present.length === 0
        ? textOf('health.sentence.no-clusters')
        : textOf('health.sentence.partly', { good, total });
    case 'catching-up':
      return textOf('health.sentence.catching-up', {
        good,
        total,
        count: sync.queue.waiting + sync.queue.inFlight,
        ...queueTimes(sync.queue, sync.refusedWrites),
      });
    case 'paused':
      if (sync.withdrawn === true) return textOf('health.sentence.withdrawn');
      if (!sync.pausedAll) {
        return textOf('health.sentence.partly', { good, total });
      }
      return textOf('health.sentence.paused', {
        direction: sync.exportPaused === true ? 'both' : 'import',
        count: sync.foreignInstances,
      });
    case 'alone':
      // A site that is away still is one of the pool.
      return textOf(`health.sentence.${sync.peers.length === 0 ? 'alone' : 'no-clusters'}`);
    case 'starting':
      return textOf('health.sentence.starting');
    case 'unknown':
      return textOf(`health.sentence.${isInDoubt(sync) ? 'doubtful' : 'unknown'}`);
  }
}

/** Whether the registry answers, and only its content is unconfirmed. */
function isInDoubt({ condition }: SyncStatus): boolean {
  if (condition.state === 'answering') return false;
  return isWaitForOwners(condition.reason) || condition.reason === 'differing-nodes';
}

/** Returns the median and the worst delay of all measured peers, or that the delay is unknown. */
function delay(sync: SyncStatus, nowMs: number): readonly Text[] {
  const peers = withCopies(sync.peers.filter(isPresent));
  const measured = peers.filter(({ lag }) => lag.samples > 0);
  const medians = measured.flatMap(({ lag }) => (lag.p50Ms === undefined ? [] : [lag.p50Ms]));
  const worsts = measured.flatMap(({ lag }) => (lag.worstMs === undefined ? [] : [lag.worstMs]));
  if (medians.length === 0 || worsts.length === 0) return [lastDelay(peers, nowMs)];
  // The slowest median counts: an average over several streams would hide it.
  const medianMs = Math.max(...medians);
  const old = oldDelay(measured.find(({ lag }) => lag.p50Ms === medianMs)?.lag, nowMs);
  // Without a margin of error, a figure is only a part of the delay.
  const isWhole = measured.every(({ lag }) => lag.p50ErrorMs !== undefined);
  return [
    textOf(isWhole ? 'health.sentence.delay' : 'health.sentence.delay-least', {
      median: { durationMs: medianMs },
      worst: { durationMs: Math.max(...worsts) },
    }),
    ...(old ? [textOf('health.sentence.delay-age', { since: { elapsedSinceMs: old.atMs } })] : []),
  ];
}

function lastDelay(peers: SyncStatus['peers'], nowMs: number): Text {
  const [last] = peers
    .flatMap(({ lag }) => oldDelay(lag, nowMs) ?? [])
    .sort((a, b) => b.atMs - a.atMs);
  if (last === undefined) return textOf('health.sentence.delay-unknown');
  const values = { delay: { durationMs: last.ms }, since: { elapsedSinceMs: last.atMs } };
  return textOf('health.sentence.delay-last', values);
}

/** What `/healthz` and `/readyz` answer. */
export interface Probes {
  /** The process works. A supervisor should restart it only if this is false. */
  readonly live: boolean;
  /** The syncer is working: the registry has been read, and the store accepts writes. */
  readonly ready: boolean;
}

/**
 * Derives the probes. `live` only means that this code runs. A restart would not help against a silent registry or
 * peer, or a full disk, and other sites would see one more failure.
 */
export function probes(sync: SyncStatus): Probes {
  return {
    live: true,
    ready: sync.condition.state === 'answering' && sync.storeProblem === undefined,
  };
}
