// The status in one sentence, and whether the daemon is alive and ready, for a supervisor.

import { oldDelay, withCopies } from '../../../proto/status/delay.ts';
import { isCounted } from '../../../proto/status/site-state.ts';
import type { Status } from '../../../proto/status/status.ts';
import { isWaitForOwners } from '../../registry/informer/trust.ts';
import type { PeerStatus, SyncStatus } from '../../sync/types.ts';
import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../../proto/status/health.ts';
import type { Condition } from './condition.ts';
import { hasLeft } from './peer-conditions.ts';
import { queueTimes } from './sync-conditions.ts';
import { isWorkstation } from '../../../proto/status/workstation.ts';

/** The number of conditions in the sentence. More would make it too long. */
const clauseLimit = 2;

/**
 * A site is catching up when a change has been due for this long. A lower value shows a site with steady changes so, a
 * higher one shows a backlog later. It counts as a difference only later (`differentAfterMs`).
 */
const catchingUpAfterMs = 1_000;

/** Sites that were stopped on purpose do not count as missing. */
export function isPresent(peer: PeerStatus): boolean {
  return peer.link === 'connected' || (!hasLeft(peer) && peer.awayUntilMs === undefined);
}

/** While an export is still being read, none of its instances count as waiting. */
export function isCatchingUp(peer: PeerStatus): boolean {
  const { isWhole, pending, pendingForMs = Infinity, unchecked = 0 } = peer;
  return isWhole === false || unchecked > 0 || (pending > 0 && pendingForMs >= catchingUpAfterMs);
}

/** Returns the clauses of the sentence, for `renderSentence`: the status first, then the worst conditions. */
export function sentence(
  status: Status,
  sync: SyncStatus,
  conditions: readonly Condition[],
  nowMs: number,
): Text[] {
  const errors = conditions.filter(({ severity }) => severity === 'error');
  const first = firstClause(status, sync, errors.length > 0);
  const spoken = conditions
    // "Catching up" has the figures of the backlog itself.
    .filter(({ code }) => code !== 'queue-backlog' || status.overall !== 'catching-up')
    .flatMap(({ clause }) => clause ?? []);
  const rest = errors.filter(({ clause }) => clause === undefined).length;
  const unsaid = Math.max(0, spoken.length - clauseLimit) + rest;
  return [
    first,
    ...(first.key === 'health.sentence.in-sync' ? delay(sync, nowMs) : []),
    ...spoken.slice(0, clauseLimit),
    ...(unsaid > 0 ? [textOf('health.sentence.more', { count: unsaid })] : []),
  ];
}

function firstClause({ overall, sites }: Status, sync: SyncStatus, hasError: boolean): Text {
  if (isWorkstation(sync)) return textOf('health.sentence.workstation');
  if (overall === 'starting') return textOf('health.sentence.starting');
  if (overall === 'unknown')
    return textOf(`health.sentence.${isInDoubt(sync) ? 'doubtful' : 'unknown'}`);
  if (sync.withdrawn === true && !hasError) return textOf('health.sentence.withdrawn');
  if (sync.pausedAll && !hasError) {
    const direction = sync.exportPaused === true ? 'both' : 'import';
    return textOf('health.sentence.paused', { direction, count: sync.foreignInstances });
  }
  if (overall === 'alone' && sites.length === 0) return textOf('health.sentence.alone');
  if (!sync.peers.some(isPresent)) return textOf('health.sentence.no-clusters');
  const total = sites.filter(isCounted).length;
  const good = sites.filter(({ kind }) => kind === 'in-sync').length;
  if (overall === 'catching-up') {
    const count = sync.queue.waiting + sync.queue.inFlight;
    const times = queueTimes(sync.queue, sync.refusedWrites);
    return textOf('health.sentence.catching-up', { good, total, count, ...times });
  }
  return good === total && !hasError
    ? textOf('health.sentence.in-sync', { count: good })
    : textOf('health.sentence.partly', { good, total });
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
