// Behind the common address of a cluster, such as a load balancer, any server may answer. If they do not share their
// data, one answer without an instance proves nothing.

import type { Result } from '../result.ts';

/**
 * Connections for reads, per address. A search uses all of them, because some load balancers choose a server for each
 * connection.
 */
export const readConnections = 6;
/** With three servers that are chosen at random, one search in 200,000 misses a given one. */
const turns = 5;

/**
 * Repeats a call until `isEnough` accepts the answers so far, or every server has most likely answered. Returns the
 * answers, or the error of a turn without any.
 */
export async function askAllBackends<T>(
  ask: () => Promise<Result<T>>,
  isEnough: (answers: readonly T[]) => boolean,
): Promise<Result<readonly T[]>> {
  const answers: T[] = [];
  for (let turn = 1; turn <= turns && !isEnough(answers); turn += 1) {
    const results = await Promise.all(Array.from({ length: readConnections }, () => ask()));
    const failures = results.filter((result) => !result.ok);
    if (failures[0] !== undefined && failures.length === results.length) return failures[0];
    for (const result of results) if (result.ok) answers.push(result.value);
  }
  return { ok: true, value: answers };
}
