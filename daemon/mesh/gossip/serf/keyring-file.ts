// The keyring on disk, in serf's format: a JSON list of base64 keys, the primary first. Only the
// owner can read it. After a crash there is either the old or the new file, but never half of one.

import { readFile } from 'node:fs/promises';
import { errorCode } from '../../../../proto/error-message.ts';
import { replaceFileAsync } from '../../../../proto/system/replace-file.ts';

/** The keyring file cannot be used. The message contains the file, the reason and the remedy. */
class KeyringFileError extends Error {
  override readonly name = 'KeyringFileError';
}

/** Decodes a base64 key. Throws `KeyringFileError` with `source` if it is invalid. */
export function decodeKey(text: string, source: string): Uint8Array {
  const key = Buffer.from(text, 'base64');
  if (key.toString('base64') !== text.trim() || ![16, 24, 32].includes(key.length)) {
    throw new KeyringFileError(
      `${source} holds no key: base64 of 16, 24 or 32 bytes is wanted ` +
        `(this is ${key.length} bytes); \`serf keygen\` makes one`,
    );
  }
  return key;
}

/**
 * Returns the keys in a file, the primary first, or `undefined` without a file. Throws
 * `KeyringFileError`.
 */
export async function readKeyringFile(
  file: string | undefined,
): Promise<readonly Uint8Array[] | undefined> {
  if (file === undefined) return undefined;
  let content: string;
  try {
    content = await readFile(file, 'utf8');
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw new KeyringFileError(`the keyring ${file} cannot be read: ${String(error)}`);
  }
  let parsed: unknown;
  try {
    parsed = JSON.parse(content);
  } catch {
    parsed = undefined;
  }
  if (!Array.isArray(parsed) || parsed.length === 0) {
    throw new KeyringFileError(
      `the keyring ${file} is no JSON list of keys: restore it, or remove it to use the configured keys`,
    );
  }
  return parsed.map((key, index) => decodeKey(String(key), `${file}, entry ${index + 1}`));
}

/** Replaces the file. Writes asynchronously, because a slow disk must not delay the answers to probes. */
export async function writeKeyringFile(file: string, keys: readonly Uint8Array[]): Promise<void> {
  await replaceFileAsync(file, `${JSON.stringify(keys.map(encodeKey), undefined, 2)}\n`);
}

export function encodeKey(key: Uint8Array): string {
  return Buffer.from(key).toString('base64');
}
