// Decides whether a copy may be removed: the rules of removal/README.md, as pure functions.

import { because, type Reason } from '../../model/reason.ts';
import type { AbsencePolicy, GuardLimits } from '../../model/rules.ts';
import type { RegistryCondition } from '../../registry/driver.ts';
import { isAway } from '../local/condition.ts';

/** Why a copy is unwanted, and how certain that is. */
export type RemovalCause =
  /** The origin saw the instance leave. */
  | { readonly kind: 'tombstone'; readonly reason: Reason }
  /** Decided here: by a rule, a person, a conflict, because the copy now belongs elsewhere, or to keep it from callers. */
  | { readonly kind: 'decision'; readonly reason: Reason; readonly isWithheld?: true }
  /** Missing from a complete snapshot of a healthy registry. */
  | { readonly kind: 'absence'; readonly reason: Reason }
  /** The peer is silent, and the time of its absence policy has run out. */
  | { readonly kind: 'expired'; readonly reason: Reason }
  /** There is no proof: the copy stays. `awaitedKey` is the service in which its replacement is awaited. */
  | { readonly kind: 'unproven'; readonly reason: Reason; readonly awaitedKey?: string };

/** Whether a copy only leaves the registry until it works again, or is needed. */
export function isWithheld(cause: RemovalCause): boolean {
  return cause.kind === 'decision' && cause.isWithheld === true;
}

/**
 * Whether the condition of the local registry allows a removal. Tombstones and decisions only need a registry that
 * responds. All other removals, and those of services (which have no cause), also need trusted content.
 */
export function mayRemove(condition: RegistryCondition, cause?: RemovalCause): boolean {
  if (condition.state === 'answering') return true;
  return !isAway(condition) && (cause?.kind === 'tombstone' || cause?.kind === 'decision');
}

export interface Replacement {
  readonly keyText: string;
  /** For people. */
  readonly where: string;
  readonly present: boolean;
}

/** What is known about an unwanted copy. */
export interface RemovalEvidence {
  readonly cluster: string;
  /** Why an exported instance gets no copy. */
  readonly leftOut: { readonly code: string; readonly reason: Reason } | undefined;
  /** Where the copy belongs now, if it moved to another service or id. */
  readonly replacement: Replacement | undefined;
  /** Its site is silent, and another one has taken the instance over (evidence.ts, `takenOverBy`). */
  readonly takenOver: { readonly cluster: string; readonly endpoint: string } | undefined;
  /** The peer exports the instance. */
  readonly live: boolean;
  readonly removal:
    | { readonly proof: 'tombstone' | 'absence'; readonly revision: number }
    | undefined;
  /** The peer is connected, and this removal is no older than anything that we may have missed (sync/peers/catch-up.ts). */
  readonly current: boolean;
  /** The peer's export is complete, and its registry is healthy. */
  readonly provesAbsence: boolean;
  readonly absence: 'present' | 'kept' | 'quarantined' | 'expired';
  readonly policy: AbsencePolicy['kind'];
  /** The peer has connected to this process or an earlier one. */
  readonly wasHeard: boolean;
}

/** Weighs the evidence. Anything short of proof is `unproven`, which keeps the copy. */
export function removalCause(evidence: RemovalEvidence): RemovalCause {
  const { cluster, leftOut, replacement, removal } = evidence;
  if (leftOut !== undefined) return leftOutCause(leftOut);
  if (replacement !== undefined) {
    return replacement.present
      ? { kind: 'decision', reason: because('place-now', { place: replacement.where }) }
      : awaiting(replacement);
  }
  if (evidence.live) return { kind: 'unproven', reason: because('service-unheard') };
  if (evidence.takenOver !== undefined) {
    return { kind: 'decision', reason: because('endpoint-of-cluster', evidence.takenOver) };
  }
  if (removal?.proof === 'tombstone' && evidence.current) {
    return { kind: 'tombstone', reason: because('tombstone', { revision: removal.revision }) };
  }
  if (evidence.absence === 'expired' && !evidence.wasHeard) {
    return { kind: 'unproven', reason: because('never-heard', { cluster }) };
  }
  if (evidence.absence === 'expired') {
    return {
      kind: 'expired',
      reason: because('policy-over', { cluster, policy: evidence.policy }),
    };
  }
  // The tombstone may be outdated: the instance may have registered again.
  if (removal?.proof === 'tombstone') {
    const reason = because('tombstone-unconfirmed', { revision: removal.revision, cluster });
    return { kind: 'unproven', reason };
  }
  if (evidence.provesAbsence && evidence.absence === 'present') {
    return { kind: 'absence', reason: because('absent', { cluster }) };
  }
  return { kind: 'unproven', reason: because('unproven', { cluster }) };
}

export function leftOutCause(leftOut: NonNullable<RemovalEvidence['leftOut']>): RemovalCause {
  switch (leftOut.code) {
    case 'expired':
      return { kind: 'expired', reason: leftOut.reason };
    case 'fallback':
      return { kind: 'decision', reason: leftOut.reason, isWithheld: true };
    case 'barred':
    case 'unreachable':
    case 'import-rule':
    case 'conflict':
    case 'twin':
    case 'other-tool':
    case 'echo':
      return { kind: 'decision', reason: leftOut.reason };
    default:
      return { kind: 'unproven', reason: leftOut.reason };
  }
}

/**
 * Whether callers can do without an instance that gets no copy under its new name, so that the copy under the former
 * name may go. If the registry or an access list only refuses the new name, they cannot.
 */
export function isDispensable(leftOut: NonNullable<RemovalEvidence['leftOut']>): boolean {
  const isRefused = leftOut.code === 'barred' || leftOut.reason.key === 'reason.restricted';
  return !isRefused && leftOutCause(leftOut).kind === 'decision';
}

/** Keeps a copy until its replacement is there. */
export function awaiting({ keyText, where: place }: Replacement): RemovalCause {
  return { kind: 'unproven', reason: because('place-later', { place }), awaitedKey: keyText };
}

export interface GuardInput {
  /** Copies without a replacement, missing now or removed within the window (sync/removal/mass-losses.ts). */
  readonly lost: number;
  /** Copies from this peer, present now or removed within the window. */
  readonly copies: number;
  readonly limits: GuardLimits;
}

/**
 * Returns why removals without a tombstone have to wait for a person: more copies are lost than the limits allow.
 * `undefined` if few are lost, and they may go.
 */
export function judgeAbsences({ lost, copies, limits }: GuardInput): Reason | undefined {
  const overCount = lost > limits.count;
  // A single instance is never a mass loss, whatever its share.
  const overShare = lost > 1 && copies > 0 && lost / copies > limits.share;
  if (!overCount && !overShare) return undefined;
  return because('mass-absence', {
    total: lost,
    base: copies,
    percent: copies === 0 ? 100 : Math.round((100 * lost) / copies),
    window: { durationMs: limits.windowSeconds * 1000 },
    share: Math.round(limits.share * 100),
    count: limits.count,
  });
}
