// Behind the common address of a cluster, such as a load balancer, any server may answer. If they do not share their
// data, one answer without an instance proves nothing.

import type { Outcome } from './trouble.ts';

/** As many as a driver has connections for reads, because some load balancers choose a server for each connection. */
const atOnce = 6;
/** With three servers that are chosen at random, one search in 200,000 misses a given one. More turns cost more calls. */
const turns = 5;

/** Repeats a call until `isEnough` accepts the answers so far, or every server has most likely answered. Returns them. */
export async function askAllBehind<T>(
  ask: () => Promise<Outcome<T>>,
  isEnough: (answers: readonly T[]) => boolean,
): Promise<readonly T[]> {
  const answers: T[] = [];
  for (let turn = 1; turn <= turns && !isEnough(answers); turn += 1) {
    const outcomes = await Promise.all(Array.from({ length: atOnce }, () => ask()));
    for (const outcome of outcomes) if (outcome.ok) answers.push(outcome.value);
    // A server that hangs would take a whole time limit in each turn.
    if (outcomes.some((outcome) => !outcome.ok && outcome.trouble.kind === 'failed')) break;
  }
  return answers;
}
