// Returns what has to be written so that one store holds the mapping of another. After an interruption it returns what
// is still missing, so nothing has to be remembered.

import { factsKey, mappingCodec } from './mapping.ts';
import type { MappingChange } from '../sqlite/operations.ts';
import type { Mapping } from '../ports.ts';

export interface MappingDifference {
  /** Deletions first: two mappings may share one of the original's keys, and the one that is put must stay. */
  readonly changes: readonly MappingChange[];
  readonly puts: number;
  readonly deletes: number;
  /** Number of mappings that are already equal. */
  readonly equal: number;
}

/** Returns the changes that make `to` equal to `from`, in the order of `from`. */
export function mappingDifference(
  from: readonly Mapping[],
  to: readonly Mapping[],
): MappingDifference {
  const there = new Map(to.map((mapping) => [factsKey(mapping), mapping]));
  const puts: MappingChange[] = [];
  let equal = 0;
  for (const mapping of from) {
    const key = factsKey(mapping);
    const before = there.get(key);
    there.delete(key);
    if (before !== undefined && mappingCodec.equals(before, mapping)) equal += 1;
    else puts.push({ put: mapping });
  }
  const deletes = [...there.values()].map((mapping) => ({ delete: mapping }));
  return { changes: [...deletes, ...puts], puts: puts.length, deletes: deletes.length, equal };
}
