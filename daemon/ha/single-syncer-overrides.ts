// Replicas take over the pauses of the syncer in single mode that they will replace, and whether it has withdrawn all
// copies. They ask it as long as it runs, because one of them leads as soon as it stops.

import type { ReplicaQueries } from '../mesh/replica-queries.ts';
import { isOverride, overrideKeys } from '../store/overrides.ts';
import type { Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';

type Overrides = ReadonlyMap<string, string>;

/** The payload is the last override that the asker knows, and the answer contains the next ones. */
const query = 'syncer-single-orders';
const queryTimeoutMs = 1_500;
/** How late the replicas learn of an override. */
const pollIntervalMs = 5_000;
/** Gossip allows 1,024. */
const maxResponseBytes = 900;

/** Answers the replicas of our cluster; `state` returns what is stored. */
export function serveOverrides(
  queries: Pick<ReplicaQueries, 'answer'>,
  state: () => Promise<Overrides>,
  isReplica: (node: string) => boolean,
): void {
  queries.answer(query, async ({ from, payload }) => {
    if (!isReplica(from)) return undefined;
    const known = Buffer.from(payload).toString();
    const next = [...(await state())].filter(([key]) => isAdopted(key) && key > known).sort();
    while (Buffer.byteLength(JSON.stringify(next)) > maxResponseBytes) next.pop();
    return Buffer.from(JSON.stringify(next));
  });
}

/**
 * Asks the syncer in single mode until `signal` aborts, and calls `adopt` with each override, and when it has ended.
 * Returns a function that asks at once, and resolves with whether the syncer has answered.
 */
export function followSingleSyncerOverrides(
  options: {
    readonly queries: Pick<ReplicaQueries, 'query'>;
    /** Its name, while there is one. */
    readonly single: () => string | undefined;
    readonly adopt: (key: string, value: string | undefined) => void;
    readonly clock: Clock;
    readonly logger: Logger;
  },
  signal: AbortSignal,
): () => Promise<boolean> {
  const { queries, single, adopt, clock, logger } = options;
  let known: Overrides = new Map();

  /** Returns `undefined` without an answer: it is frozen, or its version is older. */
  const fetchOverrides = async (node: string): Promise<Overrides | undefined> => {
    const found = new Map<string, string>();
    for (let last = ''; ;) {
      const options = { timeoutMs: queryTimeoutMs, filterNodes: [node] };
      const { responses } = await queries.query(query, Buffer.from(last), options);
      const answer = responses.find(({ from }) => from === node);
      if (answer === undefined) return undefined;
      const next = JSON.parse(Buffer.from(answer.payload).toString()) as [string, string][];
      for (const [key, value] of next) if (isAdopted(key)) found.set(key, value);
      const newest = next.at(-1)?.[0] ?? '';
      if (newest <= last) return found;
      last = newest;
    }
  };

  const poll = async (): Promise<boolean> => {
    const node = single();
    const now = node === undefined ? undefined : await fetchOverrides(node);
    if (now === undefined || signal.aborted) return false;
    for (const [key, value] of now) adopt(key, value);
    for (const key of known.keys()) if (!now.has(key)) adopt(key, undefined);
    known = now;
    return true;
  };

  const tick = (): void => {
    if (signal.aborted) return;
    poll()
      .catch((error: unknown) => {
        logger.debug(
          { error: String(error) },
          'could not ask for the overrides of the single syncer',
        );
      })
      .finally(() => clock.after(pollIntervalMs, tick));
  };
  tick();
  return poll;
}

/** Closed sites are left out: their copies are gone, and the replicas have never heard of them. */
function isAdopted(key: string): boolean {
  // The names of moved services do not fit into gossip. The replica that has them writes them to etcd.
  const { retired, formerNames, hasMoved, probes } = overrideKeys;
  return (
    isOverride(key) && ![retired, formerNames, hasMoved, probes].some((one) => key.startsWith(one))
  );
}
