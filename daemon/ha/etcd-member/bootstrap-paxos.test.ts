import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  afterAccept,
  afterPrepare,
  answerPaxos,
  initialAcceptorState,
  type Ballot,
  type BootstrapPlan,
  type FromReplica,
  type PaxosRequest,
  type AcceptorState,
} from './bootstrap-paxos.ts';

const nodes = ['one', 'two', 'three'] as const;
const planOf = (names: readonly string[]): BootstrapPlan =>
  [...names].sort().map((name) => ({ name, peerUrl: `http://${name}:1` }));

const often = Array.from({ length: 12 }, () => 'deliver' as const);

/** A proposer between its steps. Each message to an acceptor is either delivered or lost. */
interface Proposer {
  readonly ballot: Ballot;
  phase: 'prepare' | 'accept' | 'over';
  plan: BootstrapPlan;
  replies: FromReplica[];
  decided?: BootstrapPlan;
}

describe('the bootstrap', () => {
  it('makes at most one decision, whatever is lost, repeated or started concurrently', () => {
    let decisions = 0;
    const step = fc.record({
      proposer: fc.nat(2),
      acceptor: fc.nat(2),
      what: fc.constantFrom(...often, 'lose-reply', 'advance', 'advance', 'begin'),
    });
    fc.assert(
      fc.property(fc.array(step, { minLength: 20, maxLength: 120 }), (steps) => {
        const states: AcceptorState[] = nodes.map(() => initialAcceptorState);
        const proposers: (Proposer | undefined)[] = nodes.map(() => undefined);
        const chosen = new Set<string>();
        let round = 0;
        for (const { proposer: p, acceptor: a, what } of steps) {
          const node = nodes[p]!;
          const current = proposers[p];
          if (what === 'begin' || current === undefined) {
            round += 1;
            const own = planOf(round % 3 === 0 ? nodes : [node, nodes[(p + 1) % 3]!]);
            const ballot = { round, node };
            proposers[p] = { ballot, phase: 'prepare', plan: own, replies: [] };
            continue;
          }
          if (current.phase === 'over') continue;
          if (what === 'advance') {
            const next =
              current.phase === 'prepare'
                ? afterPrepare(
                    current.plan,
                    current.replies.map(({ reply }) => reply),
                  )
                : afterAccept(current.plan, current.replies);
            current.replies = [];
            if (next.type === 'accept') {
              current.phase = 'accept';
              current.plan = next.plan;
            } else {
              current.phase = 'over';
              if (next.type === 'decided') {
                const plan = JSON.stringify(next.plan);
                chosen.add(plan);
                // Only replicas that voted start as initial members. They must be a majority of etcd's members.
                const initialMembers = states.filter(
                  ({ accepted }, index) =>
                    next.plan.some(({ name }) => name === nodes[index]) &&
                    JSON.stringify(accepted?.plan) === plan,
                );
                expect(initialMembers.length).toBeGreaterThan(next.plan.length / 2);
              }
            }
            continue;
          }
          const request: PaxosRequest =
            current.phase === 'prepare'
              ? { type: 'prepare', ballot: current.ballot }
              : { type: 'accept', ballot: current.ballot, plan: current.plan };
          const answer = answerPaxos(states[a]!, request);
          states[a] = answer.state;
          // An acceptor's repeated answer to a proposer counts once per phase.
          const others = current.replies.filter(({ from }) => from !== nodes[a]);
          const received = { from: nodes[a]!, reply: answer.reply };
          if (what === 'deliver') current.replies = [...others, received];
        }
        decisions += chosen.size;
        expect(chosen.size).toBeLessThanOrEqual(1);
      }),
      { numRuns: 3000 },
    );
    // Ensures that the random steps reach decisions often enough.
    expect(decisions).toBeGreaterThan(100);
  });

  it('answers later requests with the decision', () => {
    const plan = planOf(['one', 'two']);
    const decided = answerPaxos(initialAcceptorState, { type: 'decided', plan }).state;
    const late = answerPaxos(decided, { type: 'prepare', ballot: { round: 9, node: 'three' } });
    expect(late).toEqual({ state: decided, reply: { type: 'decided', plan } });
  });
});
