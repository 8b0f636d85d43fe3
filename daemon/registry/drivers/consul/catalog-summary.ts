// Finds out which services changed, from a summary of all instances. Each write in Consul has a
// higher index than all before. So a service is unchanged if it has the same number of instances,
// the same highest index, and the same nodes with the same addresses.

import { hash52 } from '../../../support/hash.ts';
import type { InstanceSummary } from './wire.ts';

/** Returns the summary of one service, or an empty string if it has no instances. */
export function summarise(instances: Iterable<Omit<InstanceSummary, 'name'>>): string {
  let count = 0;
  let newest = 0;
  let nodes = 0;
  for (const { node, nodeAddress, modifyIndex } of instances) {
    count += 1;
    newest = Math.max(newest, modifyIndex);
    // A sum does not depend on the order. That of two 52-bit numbers is exact.
    nodes = (nodes + hash52(`${node} ${nodeAddress}`)) % 2 ** 52;
  }
  return count === 0 ? '' : `${count} ${newest} ${nodes}`;
}

/** Returns the summary of each service. */
export function summariseCatalog(
  summaries: readonly InstanceSummary[],
): ReadonlyMap<string, string> {
  const groups = Map.groupBy(summaries, ({ name }) => name);
  return new Map([...groups].map(([name, group]) => [name, summarise(group)]));
}
