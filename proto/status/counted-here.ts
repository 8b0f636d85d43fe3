import type { State } from '../gen/syncer/control/v1/control.ts';

/** Returns a number of things in the registry, or `undefined` if it may be 0 only because nothing was read. */
export function countedAt(
  state: Pick<State, 'registry'> | undefined,
  count: number | undefined,
): number | undefined {
  return count === 0 && state?.registry?.state !== 'answering' ? undefined : count;
}
