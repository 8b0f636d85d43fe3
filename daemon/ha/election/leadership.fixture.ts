// Three replicas with an in-memory etcd on a virtual clock.

import { expect } from 'vitest';
import { ModelEtcd } from '../../support/etcd/model.fixture.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { LivenessVerdict } from '../failure-detector/confirmation.ts';
import type { LeaderEntry } from './election.ts';
import { Leadership } from './leadership.ts';
import type { WritePermit } from './permits.ts';

interface Replica {
  readonly node: string;
  readonly leadership: Leadership;
  /** Its watches deliver nothing more. */
  watchHangs: boolean;
  /** It reaches no etcd. */
  cut: boolean;
  /** Its commits reach etcd this much later. */
  commitsLateMs: number;
  /** etcd refuses its commits until then, as during an election of etcd's members. */
  refusedUntilMs: number;
  /** etcd makes its next commit, but the answer is lost. */
  isUnsaid: boolean;
  readonly epochs: number[];
}

export function cluster(probe: LivenessVerdict = 'dead', later: readonly string[] = []) {
  const clock = new VirtualClock();
  const memory = new ModelEtcd(clock);
  const verdicts = new Map<string, LivenessVerdict>();
  const replicas = ['one', 'two', 'three'].map((node): Replica => {
    const epochs: number[] = [];
    const client = memory.directClient(() => replica.watchHangs || replica.cut);
    const reach =
      <A extends unknown[], T>(call: (...args: A) => Promise<T>) =>
      (...args: A): Promise<T> =>
        replica.cut ? Promise.reject(new Error('no route')) : call(...args);
    const leadership = new Leadership({
      node,
      etcd: {
        ...client,
        get: reach(client.get.bind(client)),
        commit: reach(async (...args: Parameters<typeof client.commit>) => {
          await new Promise<void>((resolve) => void clock.after(replica.commitsLateMs, resolve));
          if (clock.monotonicMs() < replica.refusedUntilMs) throw new Error('leader changed');
          const answer = await client.commit(...args);
          if (!replica.isUnsaid) return answer;
          replica.isUnsaid = false;
          throw new Error('leader changed');
        }),
        grant: reach(client.grant),
        keepAlive: reach(client.keepAlive),
        revoke: reach(client.revoke),
        unheardMs: reach(client.unheardMs),
      },
      isEligible: () => true,
      newestEpoch: () => 0,
      probe: (asked) => Promise.resolve(verdicts.get(asked) ?? probe),
      flushed: () => Promise.resolve(),
      suspects: () => false,
      changed: (leader: LeaderEntry | undefined, leads) => {
        if (leads && leader !== undefined) epochs.push(leader.epoch);
      },
      clock,
      logger: silentLogger,
    });
    const replica: Replica = {
      node,
      leadership,
      watchHangs: false,
      cut: false,
      commitsLateMs: 0,
      refusedUntilMs: 0,
      isUnsaid: false,
      epochs,
    };
    return replica;
  });
  const leaders = (): Replica[] => replicas.filter(({ leadership }) => leadership.leads);
  /** Waits until there is exactly one leader other than `than`, and returns it. */
  const leader = async (than?: Replica, limitMs = 30_000): Promise<Replica> => {
    const others = (): Replica[] => leaders().filter((one) => one !== than);
    expect(await clock.runUntil(() => others().length === 1, limitMs)).toBe(true);
    return others()[0] ?? expect.unreachable();
  };
  const mayWrite = async ({ leadership }: Replica, limitMs: number): Promise<number> => {
    const fromMs = clock.monotonicMs();
    let permit: WritePermit | undefined;
    void leadership.begin(new AbortController().signal).then((given) => (permit = given));
    expect(await clock.runUntil(() => permit !== undefined, limitMs)).toBe(true);
    permit?.end();
    return clock.monotonicMs() - fromMs;
  };
  for (const { leadership, node } of replicas) if (!later.includes(node)) leadership.start();
  return { clock, memory, replicas, verdicts, leaders, leader, mayWrite };
}
