// What happens to the copies of a silent peer: the countdown of its absence policy. Pure.

import type { StreamState } from '../../model/records.ts';
import type { AbsencePolicy } from '../../model/rules.ts';

/** How long a peer has been silent, by a clock that does not jump; `PeerState` is one. */
export interface Silence {
  readonly streamState: StreamState;
  /**
   * Time since the last contact, the goodbye, or the announced return. Negative while an announced absence lasts:
   * the time until its end.
   */
  readonly silentForMs: number;
  /** How long this process has been listening. */
  readonly listeningForMs: number;
  /** False until it has connected to this process. */
  readonly heardHere?: boolean;
  /** A person has taken its copies out of service. The countdown stays that of the policy. */
  readonly isQuarantined?: boolean;
}

export type AbsencePhase =
  /** The peer is connected, so nothing counts down. */
  | { readonly phase: 'present' }
  /** Silent. Copies stay for `remainingMs`, or for ever if it is `undefined`. */
  | { readonly phase: 'kept'; readonly remainingMs: number | undefined }
  /** As `kept`, and marked out of service. */
  | { readonly phase: 'quarantined'; readonly remainingMs: number | undefined }
  /** The policy's time is over: the copies are removed. */
  | { readonly phase: 'expired' };

/**
 * After our own start, a peer has this long to connect, even if its grace ended while we were away. Our own absence
 * proves nothing about the peer.
 */
export const startGraceMs = 60_000;

/** A lost connection is no silence yet: it is usually back within this time (`silentAfterMs` in replication). */
export const reconnectMs = 5_000;

/** Applies `policy` to a silence (removal/README.md). */
export function absencePhase(policy: AbsencePolicy, silence: Silence): AbsencePhase {
  const found = phaseByPolicy(policy, silence);
  return found.phase === 'kept' && silence.isQuarantined === true
    ? { ...found, phase: 'quarantined' }
    : found;
}

function phaseByPolicy(policy: AbsencePolicy, silence: Silence): AbsencePhase {
  if (silence.streamState === 'connected') return { phase: 'present' };
  if (silence.silentForMs < 0) return awayAsAnnounced(policy, -silence.silentForMs);
  const hasLeft = silence.streamState === 'left';
  switch (policy.kind) {
    case 'keep':
      return { phase: 'kept', remainingMs: undefined };
    case 'drop':
      return hasLeft ? { phase: 'expired' } : connecting(reconnectMs, silence);
    case 'grace':
      return connecting(policy.seconds * 1000, silence);
    case 'quarantine': {
      const marked = isQuarantinedBy(policy, silence) ? 'quarantined' : 'kept';
      if (policy.seconds === 0) return { phase: marked, remainingMs: undefined };
      const rest = connecting(policy.seconds * 1000, silence);
      return rest.phase === 'kept' ? { phase: marked, remainingMs: rest.remainingMs } : rest;
    }
  }
}

/**
 * Whether `policy` takes the copies of a peer that is not connected out of service, also those that outlast its time.
 * @param isOut callers do not get the copy now, and our start is no reason to give it back to them
 */
export function isQuarantinedBy(policy: AbsencePolicy, silence: Silence, isOut = false): boolean {
  if (policy.kind !== 'quarantine' || silence.silentForMs < 0) return false;
  if (silence.streamState === 'left') return true;
  const mayBeConnecting = silence.heardHere === false && silence.listeningForMs < startGraceMs;
  return silence.silentForMs >= reconnectMs && (isOut || !mayBeConnecting);
}

/** Returns the first of these policies that still keeps the copies of a silent peer, if one does. */
export function longestOf(
  policies: readonly [AbsencePolicy, ...AbsencePolicy[]],
  silence: Silence,
): AbsencePolicy {
  const lasting = policies.find((policy) => absencePhase(policy, silence).phase !== 'expired');
  return lasting ?? policies[0];
}

/** Every policy starts counting at the announced return. */
function awayAsAnnounced(policy: AbsencePolicy, restMs: number): AbsencePhase {
  const isEndless =
    policy.kind === 'keep' || (policy.kind === 'quarantine' && policy.seconds === 0);
  const seconds = 'seconds' in policy ? policy.seconds : 0;
  return { phase: 'kept', remainingMs: isEndless ? undefined : restMs + seconds * 1000 };
}

function connecting(graceMs: number, silence: Silence): AbsencePhase {
  const remainingMs = Math.max(
    graceMs - silence.silentForMs,
    startGraceMs - silence.listeningForMs,
  );
  return remainingMs > 0 ? { phase: 'kept', remainingMs } : { phase: 'expired' };
}

/** Lease of copies that the policy keeps for ever: they outlive the syncer by a day. */
const endlessLeaseSeconds = 86_400;

/** Shorter leases would cost too many renewals. */
const minLeaseSeconds = 60;

/**
 * Returns the lease of copies under `policy`, in seconds. It equals the grace, so that a syncer that never comes back
 * leaves nothing behind, and nobody notices one that restarts.
 */
export function leaseSecondsFor(policy: AbsencePolicy): number {
  switch (policy.kind) {
    case 'keep':
      return endlessLeaseSeconds;
    case 'drop':
      return 2 * minLeaseSeconds;
    case 'grace':
      return Math.max(minLeaseSeconds, policy.seconds);
    case 'quarantine':
      return policy.seconds === 0 ? endlessLeaseSeconds : Math.max(minLeaseSeconds, policy.seconds);
  }
}
