// Behind the common address of a cluster, such as a load balancer, any server may answer. If they do not share their
// data, one answer without an instance proves nothing.

import type { Result } from '../result.ts';

/**
 * Connections for reads, per address. A search uses all of them, because some load balancers choose a server for each
 * connection. A higher value looks up many missing instances faster.
 */
export const readConnections = 6;
/** With three servers that are chosen at random, one search in 200,000 misses a given one. More turns cost more calls. */
const turns = 5;

/**
 * Repeats a call until `isEnough` accepts the answers so far, or every server has most likely answered. Returns the
 * answers, or the trouble of a turn without any.
 */
export async function askAllBehind<T>(
  ask: () => Promise<Result<T>>,
  isEnough: (answers: readonly T[]) => boolean,
): Promise<Result<readonly T[]>> {
  const answers: T[] = [];
  for (let turn = 1; turn <= turns && !isEnough(answers); turn += 1) {
    const outcomes = await Promise.all(Array.from({ length: readConnections }, () => ask()));
    const failures = outcomes.filter((outcome) => !outcome.ok);
    if (failures[0] !== undefined && failures.length === outcomes.length) return failures[0];
    for (const outcome of outcomes) if (outcome.ok) answers.push(outcome.value);
  }
  return { ok: true, value: answers };
}
