// Keeps the stored addresses of the other members up to date.

import type { Neighbour } from '../trust/pool-file.ts';

export interface Sighting {
  /** The members that can be dialled, at their present addresses. */
  readonly neighbours: readonly Neighbour[];
  /** Sites that dial out. */
  readonly edges: readonly string[];
  readonly expelled: readonly string[];
  readonly own: Neighbour | undefined;
}

/** Returns the list to store. A site that is away keeps its addresses, and every site the one that has worked. */
export function updatedNeighbours(
  stored: readonly Neighbour[],
  { neighbours, edges, expelled, own }: Sighting,
): readonly Neighbour[] {
  const seen = new Set([...neighbours.map(({ site }) => site), ...edges]);
  const kept = stored.filter(
    ({ site, rpc, isReached }) =>
      !expelled.includes(site) && rpc !== own?.rpc && (isReached === true || !seen.has(site)),
  );
  return [...neighbours, ...kept];
}

/** Returns the list with an address that has worked, in place of the last such address of its site. */
export function withReached(
  stored: readonly Neighbour[],
  reached: Neighbour,
): readonly Neighbour[] {
  const isSame = ({ site, rpc }: Neighbour): boolean =>
    site === reached.site && rpc === reached.rpc;
  const others = stored.filter(
    (one) => !isSame(one) && !(one.site === reached.site && one.isReached === true),
  );
  // The gossip address from an invitation is better than the announced one.
  return [...others, { ...(stored.find(isSame) ?? reached), isReached: true }];
}
