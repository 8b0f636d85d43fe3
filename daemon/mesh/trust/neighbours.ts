// Keeps the stored addresses of the other members up to date.

import type { Neighbour } from './pool-file.ts';

export interface Sighting {
  /** The members that can be dialled, at their present addresses. */
  readonly neighbours: readonly Neighbour[];
  /** Sites that nobody is to dial: they dial out, or were expelled. */
  readonly dropped: readonly string[];
  readonly own: Neighbour | undefined;
}

/** Returns the list to store. A site that is away keeps its addresses, and every site the one that has worked. */
export function updatedNeighbours(
  stored: readonly Neighbour[],
  { neighbours, dropped, own }: Sighting,
): readonly Neighbour[] {
  const seen = new Set(neighbours.map(({ site }) => site));
  const kept = stored.filter(({ site, rpc, isReached }) =>
    seen.has(site) ? isReached === true : !dropped.includes(site) && rpc !== own?.rpc,
  );
  return [...neighbours, ...kept];
}

/**
 * Marks an address that has worked although its site announces another one, as behind a load balancer. Returns the list
 * to store.
 */
export function withReached(
  stored: readonly Neighbour[],
  site: string,
  rpc: string,
): readonly Neighbour[] {
  return stored.map((one) =>
    one.site === site && one.rpc === rpc ? { ...one, isReached: true } : one,
  );
}
