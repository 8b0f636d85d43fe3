// The key that encrypts secrets in the daemon's configuration (daemon/config/sealing.ts). It is created once, and
// kept in a file that only this user's keychain can decrypt.

import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { renameWithRetry } from '../../proto/system/replace-file.ts';

const keyBytes = 32;

/** Each call rejects while the keychain refuses. */
export interface Keychain {
  /** False if there is no keychain, or the person has denied access. */
  isThere(): Promise<boolean>;
  hide(text: string): Promise<Buffer>;
  /** Returns `undefined` for what another keychain has hidden. */
  find(hidden: Buffer): Promise<string | undefined>;
}

/**
 * Returns the key in base64, and creates it in `file` if there is none yet. Returns `undefined` without a keychain:
 * then secrets are in the configuration file in plain text, as on a machine without a desktop. A key that the
 * keychain can no longer decrypt is set aside. The secrets must then be entered again, and the daemon says which.
 */
export async function openSealingKey(
  file: string,
  keychain: Keychain,
  nowMs: number,
): Promise<string | undefined> {
  try {
    if (!(await keychain.isThere())) return undefined;
    if (existsSync(file)) {
      const known = await keychain.find(readFileSync(file));
      // Some keychains open with another key as well, and give nonsense.
      if (Buffer.from(known ?? '', 'base64').length === keyBytes) return known;
      renameWithRetry(
        file,
        `${file}.unreadable-${new Date(nowMs).toISOString().replaceAll(':', '-')}`,
      );
    }
    const key = randomBytes(keyBytes).toString('base64');
    writeFileSync(file, await keychain.hide(key), { mode: 0o600, flag: 'wx' });
    return key;
  } catch {
    // A keychain that refuses, or a profile that cannot be written: the same as none.
    return undefined;
  }
}

/**
 * Returns a function that remembers the key. It asks again until there is one, because the keychain may be unlocked
 * later, but never twice at once, because only one of two new keys could be stored.
 */
export function rememberKey(
  open: () => Promise<string | undefined>,
): () => Promise<string | undefined> {
  let opening: Promise<string | undefined> | undefined;
  return async () => {
    const key = await (opening ??= open());
    if (key === undefined) opening = undefined;
    return key;
  };
}
