// How many services and instances a syncer has memory for. It refuses an export that does not fit before it reads any
// of it, because running out of memory would stop the synchronisation with all sites, again after each restart.

import type { ExportSize } from '../../model/records.ts';

/** The heap that a syncer needs beside its instances, with its compiled code and a portion of an import. */
const ownBytes = 48 * 2 ** 20;
/** The heap that an instance of usual size needs at most: after a restart, until its texts are shared again. */
const bytesEach = 2_400;
/** The payload of such an instance, at most. */
const usualPayloadBytes = 512;
/**
 * The heap for each further byte: once in the record, and twice each in the wanted and the registered copy, because a
 * text with one character beyond Latin-1 takes two bytes for all of them.
 */
const heapPerByte = 5;
/** Small sites share this part beyond the capacity, so that a large one cannot shut them out. */
const reserve = 0.1;

/** Returns how many records of usual size fit into a heap of this size. A mirror keeps each of them twice. */
export function capacityOf(heapBytes: number, isMirror: boolean): number {
  const records = Math.max(0, (heapBytes - ownBytes) / bytesEach);
  return Math.floor(records / (isMirror ? 2 : 1));
}

/** Returns how many records of usual size need as much memory as these. */
export function weightOf({ records, payloadBytes }: ExportSize): number {
  const furtherBytes = Math.max(0, payloadBytes - records * usualPayloadBytes);
  return records + Math.ceil((furtherBytes * heapPerByte) / bytesEach);
}

/** Returns the weight that `peer` may have, beside that of our own `exported` records and of the other `peers`. */
export function roomFor<Peer extends { readonly weight: number }>(
  peer: Peer,
  peers: ReadonlyMap<string, Peer>,
  exported: number,
  capacity: number,
): number {
  let room = capacity - exported;
  for (const other of peers.values()) if (other !== peer) room -= other.weight;
  return Math.max(room, Math.floor((capacity * reserve) / peers.size));
}
