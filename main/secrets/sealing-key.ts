// The key that encrypts secrets in the daemon's configuration (daemon/config/sealing.ts). It is created once, and
// kept in a file that only this user's keychain can decrypt.

import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { renameWithRetry } from '../../proto/system/replace-file.ts';

const keyBytes = 32;

export interface Keychain {
  /** False if there is no keychain, or the person has denied access. */
  isThere(): boolean;
  /** Both throw when the keychain refuses. */
  hide(text: string): Buffer;
  find(hidden: Buffer): string;
}

/**
 * Returns the key in base64, and creates it in `file` if there is none yet. Returns `undefined` without a keychain:
 * then secrets are in the configuration file in plain text, as on a machine without a desktop. A key that the
 * keychain can no longer decrypt is set aside. The secrets must then be entered again, and the daemon says which.
 */
export function openSealingKey(
  file: string,
  keychain: Keychain,
  nowMs: number,
): string | undefined {
  try {
    if (!keychain.isThere()) return undefined;
    if (existsSync(file)) {
      const known = found(keychain, readFileSync(file));
      if (known !== undefined) return known;
      renameWithRetry(
        file,
        `${file}.unreadable-${new Date(nowMs).toISOString().replaceAll(':', '-')}`,
      );
    }
    const key = randomBytes(keyBytes).toString('base64');
    writeFileSync(file, keychain.hide(key), { mode: 0o600, flag: 'wx' });
    return key;
  } catch {
    // A keychain that refuses, or a profile that cannot be written: the same as none.
    return undefined;
  }
}

/** Some keychains open with another key as well, and give nonsense. */
function found(keychain: Keychain, hidden: Buffer): string | undefined {
  try {
    const key = keychain.find(hidden);
    return Buffer.from(key, 'base64').length === keyBytes ? key : undefined;
  } catch {
    return undefined;
  }
}
