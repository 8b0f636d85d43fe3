// A replica may lead while a single syncer of its site is stopped. So a single syncer that knows of replicas writes
// nothing after its start, until they have confirmed that they no longer do. It renews leases meanwhile.

import { once } from 'node:events';
import type { PoolMember } from '../mesh/gossip/pool.ts';
import type { ReplicaQueries } from '../mesh/replica-queries.ts';
import type { Store } from '../store/ports.ts';
import { sleep, type Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import type { Coordinator } from './coordinator.ts';
import { fenceDriver, type Fence } from './election/fence.ts';

/** In the state of the store while replicas of this site may be running. */
const replicasKey = 'has-replicas';
const query = 'syncer-single-starts';
const queryTimeoutMs = 500;
const retryMs = 100;
/** Replicas that are gone, cut off or older never answer. A higher value delays the first writes then. */
const maxWaitMs = 5_000;

/** Makes a replica answer a single syncer that starts. `giveWay` resolves with whether it has seen that syncer, and stopped writing. */
export function answerStartingSingle(
  queries: Pick<ReplicaQueries, 'answer'>,
  store: Pick<Store, 'putState'>,
  giveWay: (single: string) => Promise<boolean>,
): void {
  // This replica may be the single syncer of its next start.
  store.putState(replicasKey, 'true');
  queries.answer(query, async ({ from }) => ((await giveWay(from)) ? Uint8Array.of(1) : undefined));
}

/** Returns the coordinator of a single syncer, which first waits for the replicas that it knew when it last ran. */
export async function awaitingReplicas(
  single: Coordinator,
  { clock, logger }: { readonly clock: Clock; readonly logger: Logger },
): Promise<Coordinator> {
  const { store } = single;
  let hasReplicas = (await store.loadState()).has(replicasKey);
  const remember = (now: boolean): void => {
    if (now === hasReplicas) return;
    hasReplicas = now;
    if (now) store.putState(replicasKey, 'true');
    else store.deleteState(replicasKey);
  };
  const waits = hasReplicas;
  const waiting = new AbortController();
  const stopping = new AbortController();

  return {
    ...single,
    fence: (driver) => (waits ? fenceDriver(driver, fenceUntil(waiting.signal)) : driver),
    start(context) {
      const { pool, queries, membership } = context;
      const replicas = (): readonly PoolMember[] =>
        membership.view.replicas.filter(({ name }) => name !== pool.node);
      const update = (): void => {
        if (!stopping.signal.aborted) remember(replicas().some(({ status }) => status !== 'left'));
      };
      const wait = async (): Promise<void> => {
        if (waits && !(await askReplicas(queries, replicas, clock, stopping.signal))) {
          logger.warn({}, 'not every replica of this site has confirmed that it writes nothing');
        }
        waiting.abort();
        update();
        membership.onChange(update);
      };
      // Only rejects when this syncer stops.
      wait().catch(() => undefined);
      return single.start(context);
    },
    stop() {
      stopping.abort();
      return single.stop();
    },
  };
}

/** Returns whether all replicas that have not left have answered in time. At first, gossip knows none. */
async function askReplicas(
  queries: Pick<ReplicaQueries, 'query'>,
  replicas: () => readonly PoolMember[],
  clock: Clock,
  signal: AbortSignal,
): Promise<boolean> {
  const answered = new Set<string>();
  const missing = (): string[] =>
    replicas().flatMap(({ name, status }) => (status === 'left' || answered.has(name) ? [] : name));
  const endMs = clock.monotonicMs() + maxWaitMs;
  while (clock.monotonicMs() < endMs) {
    const filterNodes = missing();
    if (filterNodes.length > 0) {
      const options = { timeoutMs: queryTimeoutMs, filterNodes };
      const result = await queries.query(query, new Uint8Array(), options).catch(() => undefined);
      for (const { from } of result?.responses ?? []) answered.add(from);
    }
    if (replicas().length > 0 && missing().length === 0) return true;
    await sleep(clock, retryMs, signal);
  }
  return false;
}

/** Holds back writes until `opened` aborts. */
function fenceUntil(opened: AbortSignal): Fence {
  return {
    async begin(signal) {
      const isLate = !opened.aborted;
      if (isLate && !signal.aborted) await once(AbortSignal.any([opened, signal]), 'abort');
      return opened.aborted ? { epoch: 0, signal, isLate, end: () => undefined } : undefined;
    },
    mayRenew: () => true,
  };
}
