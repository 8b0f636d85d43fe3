// Decides whether something that is missing is really gone, from what was seen and when. Pure. README.md explains the
// rules, and § refers to docs/protocols/servicecenter.md, where they were measured.

import type { RemovalProof } from '../../model/records.ts';
import type { UnknownReason } from '../driver.ts';

/** A time in which the registry did not answer, or its process may have been replaced. */
interface Gap {
  readonly endMs: number;
  readonly lengthMs: number;
  /** A connection was refused or cut, or another address answers now. */
  readonly interrupted: boolean;
}

/** How the registry has been answering, on a clock that only grows. */
export interface Continuity {
  readonly lastAnswerMs: number | undefined;
  /** Since the last answer a connection was refused or cut. */
  readonly interrupted: boolean;
  readonly gaps: readonly Gap[];
  /** When a person last ended the wait for owners. What was missing then counts as absent. */
  readonly waitEndedMs?: number;
}

export const unseen: Continuity = { lastAnswerMs: undefined, interrupted: false, gaps: [] };

/** Silence below this is no gap: polls, and pauses of our own process, take as long. */
export const shortestGapMs = 1_000;
/** After this long a gap has no bearing on any lease that is in use. */
const longestLeaseMs = 3_600_000;
/**
 * The most gaps to remember. If there are more, the two least important ones are merged, which can only delay removals.
 */
const maxGaps = 16;
/** After a gap, leases that ended in it are still answered for some milliseconds (§12: 11 ms seen). */
export const settleMs = 3_000;
/** A lease ends up to 0.5 s after its time (§5); and clocks of timers are not exact. */
export const leaseSlackMs = 2_000;
/**
 * How long a missing copy is waited for at most. Its lease may be a day, but its owner is this syncer, which has either
 * written it again by then, or no longer wants it.
 */
export const copyWaitMs = 30_000;
/** Losses below this are never "too much at once". */
const smallLoss = 5;

/**
 * Returns the longest pause between two reads that leaves removals provable: it explains no absence (a third of a lease
 * does), and the idle connection stays open (`http/pools.ts`), whose end is the only sign of a restart.
 */
export function maxPauseMs(shortestLeaseMs: number): number {
  return Math.max(0.9 * shortestGapMs, Math.min(12_000, shortestLeaseMs / 4));
}

/** The registry answered at `nowMs`. */
export function answered(continuity: Continuity, nowMs: number): Continuity {
  const { lastAnswerMs, interrupted } = continuity;
  if (lastAnswerMs === undefined) return { ...continuity, lastAnswerMs: nowMs, interrupted: false };
  const lengthMs = nowMs - lastAnswerMs;
  if (!interrupted && lengthMs < shortestGapMs) return { ...continuity, lastAnswerMs: nowMs };
  const gaps = continuity.gaps.filter(({ endMs }) => endMs > nowMs - longestLeaseMs);
  gaps.push({ endMs: nowMs, lengthMs, interrupted });
  return { ...continuity, lastAnswerMs: nowMs, interrupted: false, gaps: merged(gaps) };
}

/** A connection was refused or cut. */
export function interrupted(continuity: Continuity): Continuity {
  return continuity.interrupted ? continuity : { ...continuity, interrupted: true };
}

/**
 * Something from before the gaps since `sinceMs` still exists. So no process without its data has taken over, and
 * these gaps do not count as interruptions.
 */
export function kept(continuity: Continuity, sinceMs: number): Continuity {
  const isKept = (gap: Gap): boolean => gap.interrupted && gap.endMs > sinceMs;
  if (!continuity.gaps.some(isKept)) return continuity;
  const gaps = continuity.gaps.map((gap) => (isKept(gap) ? { ...gap, interrupted: false } : gap));
  return { ...continuity, gaps };
}

/** One service or instance that the registry no longer lists, and a confirmation read does not find. */
export interface Missing {
  /** Length of its lease. */
  readonly leaseMs: number;
  /** When the last read that listed it began. */
  readonly lastPresentMs: number;
  /** When it was first found missing. */
  readonly sinceMs: number;
  /** It left together with too many others. */
  readonly suspicious: boolean;
  /** The registry itself shows that it was deregistered: proof, whatever happens around it. */
  readonly deregistered?: boolean | undefined;
  /** It was registered less than one lease ago, so its lease cannot have ended. */
  readonly isYoung?: boolean | undefined;
}

/** What a verdict depends on, besides the missing entry. */
export interface Circumstances {
  readonly nowMs: number;
  readonly continuity: Continuity;
  /** Whether the registry lists nothing at all, neither native nor copied. */
  readonly empty: boolean;
  /** When the registry was last seen empty; `undefined`: never. */
  readonly lastEmptyMs: number | undefined;
  /** The registry's own totals agree with what we see. */
  readonly totalsAgree: boolean;
  /** The servers of this registry answer differently. */
  readonly serversDiffer: boolean;
}

export type RemovalVerdict =
  | { readonly kind: 'gone'; readonly proof: RemovalProof }
  | { readonly kind: 'hold'; readonly reason: UnknownReason; readonly untilMs: number };

/** Decides about one that is missing. Pure; asked again after each read while it is held. */
export function judge(missing: Missing, circumstances: Circumstances): RemovalVerdict {
  const verdict = verdictByTime(missing, circumstances);
  const isGivenUp = missing.sinceMs <= (circumstances.continuity.waitEndedMs ?? -Infinity);
  return verdict.kind === 'hold' && isWaitForOwners(verdict.reason) && isGivenUp
    ? { kind: 'gone', proof: 'absence' }
    : verdict;
}

/** Whether the registry answers, and is only unknown because applications may still register again. */
export function isWaitForOwners(reason: UnknownReason): boolean {
  return reason === 'waiting-for-owners' || reason === 'suspicious-loss';
}

function verdictByTime(missing: Missing, circumstances: Circumstances): RemovalVerdict {
  const { nowMs, continuity } = circumstances;
  if (missing.deregistered === true) return { kind: 'gone', proof: 'tombstone' };
  if (circumstances.serversDiffer)
    return { kind: 'hold', reason: 'differing-nodes', untilMs: Infinity };

  const gapEndMs = lastGapThatMatters(missing, continuity.gaps);
  // An empty registry after a gap has lost its data, and may stay empty for any time.
  if (circumstances.empty && gapEndMs !== undefined) {
    return { kind: 'hold', reason: 'suspicious-loss', untilMs: Infinity };
  }
  const waits: Wait[] = [];
  if (gapEndMs !== undefined) {
    waits.push({ fromMs: gapEndMs, reason: 'waiting-for-owners' });
    // This applies only after a gap. Without one, the applications have left, and the last one is no exception.
    if (circumstances.lastEmptyMs !== undefined && circumstances.lastEmptyMs >= missing.sinceMs) {
      waits.push({ fromMs: circumstances.lastEmptyMs, reason: 'waiting-for-owners' });
    }
  }
  if (missing.suspicious) {
    if (!circumstances.totalsAgree)
      return { kind: 'hold', reason: 'suspicious-loss', untilMs: Infinity };
    waits.push({ fromMs: missing.sinceMs, reason: 'suspicious-loss' });
  }
  if (waits.length === 0) return { kind: 'gone', proof: 'tombstone' };

  const latest = waits.reduce((left, right) => (right.fromMs > left.fromMs ? right : left));
  const untilMs = latest.fromMs + missing.leaseMs + leaseSlackMs;
  if (nowMs >= untilMs) return { kind: 'gone', proof: 'absence' };
  return { kind: 'hold', reason: latest.reason, untilMs };
}

interface Wait {
  readonly fromMs: number;
  readonly reason: UnknownReason;
}

/** Whether `lost` of the `knownBefore` are too many to be believed at once. */
export function isSuspiciousLoss(lost: number, knownBefore: number): boolean {
  return lost >= smallLoss && lost * 2 > knownBefore;
}

/**
 * Returns the end of the last gap that may explain the absence. A gap may explain it
 * - if it took at least a third of the lease, for one lease after it: the owner may have been unable to renew (owners
 *   renew at least twice in a lease). That does not apply to one that is younger than its lease;
 * - if the process may have been replaced, and no read since some seconds after the gap contained the missing one;
 * - if it came after the absence was noticed, because the owner could not come back meanwhile.
 */
function lastGapThatMatters(missing: Missing, gaps: readonly Gap[]): number | undefined {
  let lastMs: number | undefined;
  for (const { endMs, lengthMs, interrupted: cut } of gaps) {
    const long = lengthMs >= Math.max(shortestGapMs, missing.leaseMs / 3);
    if (!long && !cut) continue;
    const after = endMs > missing.sinceMs;
    const leaseMayHaveEnded =
      long && missing.isYoung !== true && missing.sinceMs <= endMs + missing.leaseMs + leaseSlackMs;
    const unseenSince = missing.lastPresentMs <= endMs + settleMs;
    if (after || leaseMayHaveEnded || unseenSince) lastMs = Math.max(lastMs ?? endMs, endMs);
  }
  return lastMs;
}

function merged(gaps: readonly Gap[]): readonly Gap[] {
  if (gaps.length <= maxGaps) return gaps;
  const pairs = gaps.slice(1).map((second, index) => joined(gaps[index] ?? second, second));
  // Merging moves the first gap to the end of the second. If that one explains as much, no wait gets longer.
  const least =
    pairs.find((pair, index) => explainsAsMuch(gaps[index + 1] ?? pair, pair)) ??
    pairs.reduce((left, right) => (weightOf(right) < weightOf(left) ? right : left));
  const at = pairs.indexOf(least);
  return [...gaps.slice(0, at), least, ...gaps.slice(at + 2)];
}

/** One gap for two: it explains what either does, until the end of the later one. */
function joined(first: Gap, second: Gap): Gap {
  return {
    endMs: second.endMs,
    lengthMs: Math.max(first.lengthMs, second.lengthMs),
    interrupted: first.interrupted || second.interrupted,
  };
}

function explainsAsMuch(gap: Gap, other: Gap): boolean {
  return (
    gap.interrupted === other.interrupted && Math.max(gap.lengthMs, shortestGapMs) >= other.lengthMs
  );
}

/** How many absences a gap may explain. An interruption explains all, a silence only those with a short lease. */
function weightOf({ lengthMs, interrupted: cut }: Gap): number {
  return cut ? Infinity : lengthMs;
}
