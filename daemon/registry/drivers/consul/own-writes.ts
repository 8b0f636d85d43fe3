// The writes of this process that the feed has not read yet. The mirror is outdated for these
// entries.

import { instanceKey } from '../../codec/instance-fields.ts';
import type { Entry, Mirror } from './mirror.ts';

/** Number of writes to keep before those that the feed has read are deleted. */
const remembered = 4_096;

export interface OwnWrites {
  /** The entry was written, and now has this index. */
  wrote(ref: Pick<Entry, 'serviceId' | 'instanceId'>, modifyIndex: number): void;
  /** The entry with this index was removed. */
  removed(ref: Pick<Entry, 'serviceId' | 'instanceId'>, modifyIndex: number): void;
  /** Returns true if the mirror contains the last write to this entry, or a newer one. */
  isShown(ref: Pick<Entry, 'serviceId' | 'instanceId'>): boolean;
}

interface Write {
  readonly ref: Pick<Entry, 'serviceId' | 'instanceId'>;
  readonly modifyIndex: number;
  readonly removed: boolean;
}

export function createOwnWrites(mirror: Mirror): OwnWrites {
  const writes = new Map<string, Write>();
  let sweepAt = remembered;
  const isShown = ({ ref, modifyIndex, removed }: Write): boolean => {
    const entry = mirror.entry(ref);
    if (entry === undefined) return removed;
    return removed ? entry.modifyIndex > modifyIndex : entry.modifyIndex >= modifyIndex;
  };
  const note = (write: Write): void => {
    writes.set(instanceKey(write.ref), write);
    if (writes.size <= sweepAt) return;
    for (const [key, each] of writes) if (isShown(each)) writes.delete(key);
    // Wait until the number has doubled. Otherwise a large import would search all writes at each
    // new one.
    sweepAt = Math.max(remembered, writes.size * 2);
  };
  return {
    wrote: (ref, modifyIndex) => note({ ref, modifyIndex, removed: false }),
    removed: (ref, modifyIndex) => note({ ref, modifyIndex, removed: true }),
    isShown(ref) {
      const write = writes.get(instanceKey(ref));
      if (write === undefined) return true;
      if (!isShown(write)) return false;
      writes.delete(instanceKey(ref));
      return true;
    },
  };
}
