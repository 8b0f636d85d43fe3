// The replicas agree with Paxos on the etcd members that bootstrap the cluster. There is one decision for ever, and a
// majority is two of at most three. These functions are pure; `bootstrap.ts` exchanges the messages over gossip.

export interface InitialMember {
  readonly name: string;
  readonly peerUrl: string;
}

/** The initial cluster, in the same order for every replica. */
export type BootstrapPlan = readonly InitialMember[];

/** Ballots grow, and no two replicas use the same one. */
export interface Ballot {
  readonly round: number;
  readonly node: string;
}

/** The promises of a replica. They are on disk before its answer leaves. */
export interface AcceptorState {
  readonly promised: Ballot | undefined;
  readonly accepted: { readonly ballot: Ballot; readonly plan: BootstrapPlan } | undefined;
  readonly decided: BootstrapPlan | undefined;
}

export type PaxosRequest =
  | { readonly type: 'prepare'; readonly ballot: Ballot }
  | { readonly type: 'accept'; readonly ballot: Ballot; readonly plan: BootstrapPlan }
  | { readonly type: 'decided'; readonly plan: BootstrapPlan };

export type PaxosReply =
  | { readonly type: 'promise'; readonly accepted: AcceptorState['accepted'] }
  | { readonly type: 'accepted' }
  /** A higher ballot was promised. */
  | { readonly type: 'refused'; readonly promised: Ballot }
  | { readonly type: 'decided'; readonly plan: BootstrapPlan };

export const initialAcceptorState: AcceptorState = {
  promised: undefined,
  accepted: undefined,
  decided: undefined,
};

/** Two of three, so that any two majorities share a replica. */
export const bootstrapQuorum = 2;

/** Returns a replica's answer to a request, and the state to store before sending it. */
export function answerPaxos(
  state: AcceptorState,
  request: PaxosRequest,
): { readonly state: AcceptorState; readonly reply: PaxosReply } {
  if (state.decided !== undefined) {
    return { state, reply: { type: 'decided', plan: state.decided } };
  }
  if (request.type === 'decided') {
    const { plan } = request;
    return { state: { ...state, decided: plan }, reply: { type: 'decided', plan } };
  }
  const { ballot } = request;
  if (state.promised !== undefined && compareBallots(ballot, state.promised) < 0) {
    return { state, reply: { type: 'refused', promised: state.promised } };
  }
  switch (request.type) {
    case 'prepare':
      return {
        state: { ...state, promised: ballot },
        reply: { type: 'promise', accepted: state.accepted },
      };
    case 'accept':
      return {
        state: { ...state, promised: ballot, accepted: { ballot, plan: request.plan } },
        reply: { type: 'accepted' },
      };
  }
}

/** Returns the next step of a proposer after the answers to its `prepare`. */
export function afterPrepare(
  own: BootstrapPlan,
  replies: readonly PaxosReply[],
):
  | { readonly type: 'decided'; readonly plan: BootstrapPlan }
  | { readonly type: 'accept'; readonly plan: BootstrapPlan }
  | { readonly type: 'failed'; readonly highest: number } {
  const decided = replies.find((reply) => reply.type === 'decided');
  if (decided !== undefined) return decided;
  const promises = replies.filter((reply) => reply.type === 'promise');
  if (promises.length < bootstrapQuorum) return { type: 'failed', highest: highestRound(replies) };
  // A plan that may have been chosen before must be proposed again.
  const before = promises
    .flatMap(({ accepted }) => (accepted === undefined ? [] : [accepted]))
    .sort((left, right) => compareBallots(right.ballot, left.ballot))[0];
  return { type: 'accept', plan: before?.plan ?? own };
}

export interface FromReplica {
  readonly from: string;
  readonly reply: PaxosReply;
}

/**
 * Returns the result of an `accept` of `plan`. Only votes of its members count: only replicas that voted start as
 * initial members (bootstrap.ts), and these must be a majority of etcd's members, or nobody could admit the others.
 */
export function afterAccept(
  plan: BootstrapPlan,
  answers: readonly FromReplica[],
):
  | { readonly type: 'decided'; readonly plan: BootstrapPlan }
  | { readonly type: 'failed'; readonly highest: number } {
  const replies = answers.map(({ reply }) => reply);
  const decided = replies.find((reply) => reply.type === 'decided');
  if (decided !== undefined) return decided;
  const accepted = answers.filter(
    ({ from, reply }) => reply.type === 'accepted' && plan.some(({ name }) => name === from),
  ).length;
  return accepted >= bootstrapQuorum
    ? { type: 'decided', plan }
    : { type: 'failed', highest: highestRound(replies) };
}

function compareBallots(left: Ballot, right: Ballot): number {
  if (left.round !== right.round) return left.round - right.round;
  return left.node < right.node ? -1 : left.node > right.node ? 1 : 0;
}

function highestRound(replies: readonly PaxosReply[]): number {
  return Math.max(
    0,
    ...replies.map((reply) => (reply.type === 'refused' ? reply.promised.round : 0)),
  );
}
