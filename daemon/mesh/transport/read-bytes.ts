import type { Readable } from 'node:stream';

/** Reads exactly this many bytes, and leaves the rest in the stream for another protocol. */
export async function readBytes(
  stream: Readable,
  count: number,
  signal: AbortSignal,
): Promise<Buffer> {
  const { promise, resolve, reject } = Promise.withResolvers<Buffer>();
  const check = (): void => {
    const bytes = stream.read(count) as Buffer | null;
    if (bytes?.length === count) resolve(bytes);
    else if (signal.aborted) reject(signal.reason);
    else if (stream.destroyed) reject(stream.errored ?? new Error('the connection was closed'));
  };
  stream.on('readable', check).on('close', check);
  signal.addEventListener('abort', check);
  try {
    check();
    return await promise;
  } finally {
    stream.off('readable', check).off('close', check);
    signal.removeEventListener('abort', check);
  }
}
