// Keeps the memory of a daemon near what it needs. By default, V8 sizes its heap by the memory of the machine, as if it
// had that for itself. The settings are made here, because a daemon is started in many ways, some without flags for Node.

import { Buffer } from 'node:buffer';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';

/** How much garbage may pile up, in percent of what is in use. V8 allows 300. A lower value costs more collections. */
const garbagePercent = 40;
/** Small buffers are cut from blocks of this size, and each TLS connection keeps one block alive. Node 24 takes 64 KB. */
const bufferPoolBytes = 8 * 1024;
/** The part of V8's limit that it keeps for new objects. It is smaller on a small machine. */
const maxYoungMb = { bytes: 192 * 2 ** 20, share: 0.25 };

/**
 * Returns the most bytes that lasting objects may take before V8 ends the process. Without a flag, that depends on the
 * memory of the machine or container.
 */
export function heapLimitBytes(
  flags = `${process.env.NODE_OPTIONS ?? ''} ${process.execArgv.join(' ')}`,
  limit = getHeapStatistics().heap_size_limit,
): number {
  const [, megabytes] = /.*--max[-_]old[-_]space[-_]size=([1-9]\d*)/s.exec(flags) ?? [];
  if (megabytes !== undefined) return Number(megabytes) * 2 ** 20;
  return limit - Math.min(maxYoungMb.bytes, limit * maxYoungMb.share);
}

/** The flags apply to all threads of this process. Call it once, before the first HTTP request. */
export function keepHeapSmall(): void {
  Buffer.poolSize = bufferPoolBytes;
  setFlagsFromString(`--heap-growing-percent=${garbagePercent}`);
  // Optimising the HTTP parser takes 11 MB that are never given back, and saves next to nothing.
  // `--liftoff-only` stands for these two flags only on the command line.
  setFlagsFromString('--no-wasm-tier-up --no-wasm-dynamic-tiering');
}
