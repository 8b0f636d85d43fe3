// The election as a pure function from (state, event) to (state, effects).
// `leadership.ts` performs the effects and returns their results as events.

/** The leader that etcd's key names. */
export interface LeaderEntry {
  readonly node: string;
  readonly epoch: number;
  readonly lease: string;
  /** Revision at which the key was created. Writes are guarded by it. */
  readonly createdRevision: number;
  /** How long it may write after a renewal of its lease. Without it, a successor assumes `longValidityMs`. */
  readonly validityMs?: number;
}

/** The newest term as etcd stores it. */
export interface Term extends Pick<LeaderEntry, 'node' | 'epoch' | 'lease' | 'validityMs'> {
  /** No leader before this term can write any more, so only this one matters to the next. */
  readonly clear: boolean;
}

/**
 * Returns whether the last leader before `node` has stopped writing. `over` is the lease of the last
 * term that was given back or whose leader is dead. The last term of `node` itself ended with its
 * process, or `node` gave it up.
 */
export function hasStopped(last: Term, over: string, node: string): boolean {
  return last.node === node || last.lease === over;
}

/** The same for all earlier leaders. */
export function isOver(last: Term | undefined, over: string, node: string): boolean {
  return last === undefined || (last.clear && hasStopped(last, over, node));
}

export interface ElectionState {
  readonly node: string;
  readonly phase: 'following' | 'campaigning' | 'leading' | 'resigned';
  readonly leader: LeaderEntry | undefined;
  /** Leading: an earlier leader may write until then (monotonic). */
  readonly writesFromMs: number;
  /** Leading: etcd has recorded that no earlier leader can write any more. */
  readonly cleared: boolean;
  /** Leading: no other replica can write before this time (monotonic). */
  readonly validUntilMs: number;
  /** Leading: etcd has not answered since the last renewal. */
  readonly etcdAway: boolean;
  /** The revision of etcd that `leader` was read at. Older events are ignored. */
  readonly seenRevision: number;
  /** The lease of the leader that is being probed, so that it is probed only once. */
  readonly suspectedLease: string | undefined;
}

export type ElectionEvent =
  /** The leader's key at `revision`, read or watched. The two may arrive in any order. */
  | {
      readonly type: 'seen';
      readonly leader: LeaderEntry | undefined;
      readonly revision: number;
    }
  /** Whether this replica could lead, because it has read its registry. Repeated from time to time. */
  | { readonly type: 'able'; readonly able: boolean }
  | {
      readonly type: 'won';
      readonly leader: LeaderEntry;
      /** When the lease was requested. The right to write counts from then. */
      readonly sentMs: number;
      /** Until when an earlier leader may begin a request to the registry (monotonic). */
      readonly earlierUntilMs: number;
      readonly ttlMs: number;
      /** All earlier leaders have stopped writing: they gave their terms back or are dead. */
      readonly isOver: boolean;
    }
  | { readonly type: 'not-won' }
  | {
      readonly type: 'kept';
      readonly lease: string;
      readonly sentMs: number;
      readonly ttlMs: number;
    }
  | { readonly type: 'keep-failed' }
  /** etcd has stored how long this leader may write after each renewal. */
  | { readonly type: 'valid-for'; readonly lease: string; readonly validityMs: number }
  /** etcd has stored that no earlier leader can write. */
  | { readonly type: 'cleared'; readonly lease: string }
  | { readonly type: 'lease-gone'; readonly lease: string }
  /** A suspicion that the leader is lost. It only starts a probe. */
  | { readonly type: 'suspect'; readonly node: string }
  /** An independent check has confirmed the suspicion. */
  | { readonly type: 'suspicion-confirmed'; readonly lease: string }
  | { readonly type: 'suspicion-refuted'; readonly lease: string }
  /** Hands the lead to another replica and keeps running. */
  | { readonly type: 'yield' }
  /** Gives the lead up for good, because this replica stops. */
  | { readonly type: 'resign' };

export type ElectionEffect =
  | { readonly type: 'campaign' }
  | { readonly type: 'lead'; readonly leader: LeaderEntry }
  /** Records in etcd that no earlier leader can write any more. */
  | { readonly type: 'clear'; readonly leader: LeaderEntry }
  | { readonly type: 'follow'; readonly reason: string }
  | { readonly type: 'probe'; readonly leader: LeaderEntry }
  /** Removes the key of a leader that is dead or silent. */
  | { readonly type: 'evict'; readonly leader: LeaderEntry }
  | { readonly type: 'revoke'; readonly lease: string };

/**
 * How long a leader may write after its last renewal. No other replica writes before that. A higher
 * value tolerates a slower etcd. Together with `inFlightMs` it is one second, the silence after
 * which a leader is replaced, so the next leader usually need not wait.
 */
export const writeValidityMs = 750;
/** The same for versions that do not store it, and for a leader whose etcd is slow. The next leader waits longer. */
export const longValidityMs = 1_500;

/** How long a request to the registry may still be under way after its leader may no longer write. */
const inFlightMs = 250;

export function following(node: string): ElectionState {
  return {
    node,
    phase: 'following',
    leader: undefined,
    writesFromMs: 0,
    cleared: false,
    validUntilMs: 0,
    etcdAway: false,
    seenRevision: 0,
    suspectedLease: undefined,
  };
}

/** Returns whether the registry may be written to at this moment. */
export function mayWrite(state: ElectionState, nowMs: number): boolean {
  return state.phase === 'leading' && nowMs >= state.writesFromMs && nowMs < state.validUntilMs;
}

/**
 * Returns whether the leases of copies may be renewed. This is allowed while etcd is away, because
 * it adds and removes nothing. A process that wakes from a pause must ask etcd first.
 */
export function mayRenew(state: ElectionState, nowMs: number): boolean {
  return state.phase === 'leading' && (nowMs < state.validUntilMs || state.etcdAway);
}

export function step(
  state: ElectionState,
  event: ElectionEvent,
): { readonly state: ElectionState; readonly effects: readonly ElectionEffect[] } {
  const stay = { state, effects: [] };
  if (state.phase === 'resigned' && event.type !== 'won') return stay;
  switch (event.type) {
    case 'seen':
      if (event.revision < state.seenRevision) return stay;
      return seen({ ...state, seenRevision: event.revision }, event.leader);
    case 'able':
      if (!event.able || state.phase !== 'following' || state.leader !== undefined) return stay;
      // A replica that has not read the key may have a leader beside it. Its campaign would win as
      // soon as that leader gives way, with outdated knowledge of the terms before.
      if (state.seenRevision === 0) return stay;
      return { state: { ...state, phase: 'campaigning' }, effects: [{ type: 'campaign' }] };
    case 'won': {
      const { leader, sentMs, earlierUntilMs, ttlMs, isOver } = event;
      if (state.phase !== 'campaigning') {
        return { state, effects: [{ type: 'revoke', lease: leader.lease }] };
      }
      if (state.seenRevision > leader.createdRevision && state.leader?.lease !== leader.lease) {
        // Won, but lost again before the answer arrived.
        const lost = { ...state, phase: 'following' } as const;
        return { state: lost, effects: [{ type: 'revoke', lease: leader.lease }] };
      }
      const seenRevision = Math.max(state.seenRevision, leader.createdRevision);
      const won = { ...state, phase: 'leading', leader, etcdAway: false, seenRevision } as const;
      const writesFromMs = isOver ? sentMs : earlierUntilMs + inFlightMs;
      const begun = { writesFromMs, cleared: isOver, suspectedLease: undefined };
      return {
        state: { ...won, validUntilMs: validUntil(leader, sentMs, ttlMs), ...begun },
        effects: [{ type: 'lead', leader }],
      };
    }
    case 'not-won':
      return state.phase === 'campaigning'
        ? { ...stay, state: { ...state, phase: 'following' } }
        : stay;
    case 'kept':
      if (state.phase !== 'leading' || state.leader?.lease !== event.lease) return stay;
      return {
        state: {
          ...state,
          validUntilMs: validUntil(state.leader, event.sentMs, event.ttlMs),
          etcdAway: false,
        },
        effects:
          !state.cleared && event.sentMs >= state.writesFromMs
            ? [{ type: 'clear', leader: state.leader }]
            : [],
      };
    case 'cleared':
      return state.phase === 'leading' && state.leader?.lease === event.lease
        ? { ...stay, state: { ...state, cleared: true } }
        : stay;
    case 'valid-for': {
      const { leader } = state;
      if (leader?.lease !== event.lease) return stay;
      return { ...stay, state: { ...state, leader: { ...leader, validityMs: event.validityMs } } };
    }
    case 'keep-failed':
      return state.phase === 'leading' ? { ...stay, state: { ...state, etcdAway: true } } : stay;
    case 'lease-gone':
      if (state.phase !== 'leading' || state.leader?.lease !== event.lease) return stay;
      return stepDown(state, undefined, 'etcd has ended the lease');
    case 'suspect': {
      const { leader } = state;
      if (state.phase !== 'following' || leader?.node !== event.node) return stay;
      if (state.suspectedLease === leader.lease) return stay;
      return {
        state: { ...state, suspectedLease: leader.lease },
        effects: [{ type: 'probe', leader }],
      };
    }
    case 'suspicion-confirmed':
      if (state.leader?.lease !== event.lease || state.phase !== 'following') return stay;
      return { state, effects: [{ type: 'evict', leader: state.leader }] };
    case 'suspicion-refuted':
      return state.suspectedLease === event.lease
        ? { ...stay, state: { ...state, suspectedLease: undefined } }
        : stay;
    case 'yield': {
      const lease = state.phase === 'leading' ? state.leader?.lease : undefined;
      if (lease === undefined) return stay;
      const { state: down, effects } = stepDown(state, undefined, 'the lead is handed over');
      return { state: down, effects: [...effects, { type: 'revoke', lease }] };
    }
    case 'resign': {
      const lease = state.phase === 'leading' ? state.leader?.lease : undefined;
      const resigned = { ...state, phase: 'resigned', leader: undefined, validUntilMs: 0 } as const;
      if (lease === undefined) return { state: resigned, effects: [] };
      return {
        state: resigned,
        effects: [
          { type: 'follow', reason: 'this replica stops' },
          { type: 'revoke', lease },
        ],
      };
    }
  }
}

function seen(state: ElectionState, leader: LeaderEntry | undefined): ReturnType<typeof step> {
  if (state.phase === 'leading') {
    if (leader?.lease === state.leader?.lease) return { state, effects: [] };
    return stepDown(state, leader, `${leader?.node ?? 'nobody'} is the leader now`);
  }
  if (leader?.node === state.node && state.phase === 'following') {
    // Our own key from before a restart: revoked now, because waiting for its end takes longer.
    return { state: { ...state, leader }, effects: [{ type: 'revoke', lease: leader.lease }] };
  }
  return { state: { ...state, leader }, effects: [] };
}

function stepDown(
  state: ElectionState,
  leader: LeaderEntry | undefined,
  reason: string,
): ReturnType<typeof step> {
  return {
    state: { ...state, phase: 'following', leader, validUntilMs: 0 },
    effects: [{ type: 'follow', reason }],
  };
}

function validUntil({ validityMs }: LeaderEntry, sentMs: number, ttlMs: number): number {
  return sentMs + Math.min(ttlMs, validityMs ?? writeValidityMs);
}
