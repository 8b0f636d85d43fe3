import { createHash, type BinaryToTextEncoding } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { pipeline } from 'node:stream/promises';

/** Hashes a file without holding it in memory. */
export async function checksum(
  file: string,
  algorithm: 'sha256' | 'sha512' = 'sha256',
  encoding: BinaryToTextEncoding = 'hex',
): Promise<string> {
  const hash = createHash(algorithm);
  await pipeline(createReadStream(file, { highWaterMark: 8 * 1024 * 1024 }), hash);
  return hash.digest(encoding);
}
