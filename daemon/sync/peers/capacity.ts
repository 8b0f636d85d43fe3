// How many services and instances a syncer has memory for. It refuses an export that does not fit before it reads any
// of it, because running out of memory would stop the synchronisation with all sites, again after each restart.

/** The heap that a syncer needs beside its instances, with its compiled code and a portion of an import. */
const ownBytes = 48 * 2 ** 20;
/** The heap that an instance of usual size needs at most: after a restart, until its texts are shared again. */
const bytesEach = 2_400;
/** Small sites share this part beyond the capacity, so that a large one cannot shut them out. */
const reserve = 0.1;

/** Returns how many records fit into a heap of this size. A mirror keeps each of them twice. */
export function capacityOf(heapBytes: number, isMirror: boolean): number {
  const records = Math.max(0, (heapBytes - ownBytes) / bytesEach);
  return Math.floor(records / (isMirror ? 2 : 1));
}

/** Returns how many records `peer` may have, beside our own `exported` ones and those of the other `peers`. */
export function roomFor<Peer extends { readonly size: number }>(
  peer: Peer,
  peers: ReadonlyMap<string, Peer>,
  exported: number,
  capacity: number,
): number {
  let room = capacity - exported;
  for (const other of peers.values()) if (other !== peer) room -= other.size;
  return Math.max(room, Math.floor((capacity * reserve) / peers.size));
}
