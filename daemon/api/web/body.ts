// Reads request bodies up to a size limit.

import type { IncomingMessage } from 'node:http';
import { SyncerError } from '../../../proto/errors.ts';

/**
 * A body of up to this many times the limit is read to its end. If the connection closes while a client still sends, it
 * may get a reset in place of the refusal.
 */
const drainFactor = 4;

/** Returns the body as text. Rejects with `request.too-large`. */
export async function readBody(request: IncomingMessage, limit: number): Promise<string> {
  return (await readBytes(request, limit)).toString('utf8');
}

/** Returns the body as bytes. Rejects with `request.too-large`. */
export async function readBytes(request: IncomingMessage, limit: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    size += chunk.length;
    if (size <= limit) chunks.push(chunk);
    else if (size > drainFactor * limit) break;
  }
  if (size > limit) throw new SyncerError('request.too-large', { limit });
  return Buffer.concat(chunks);
}
