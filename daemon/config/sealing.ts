// Encrypts secrets in the configuration file (AES-256-GCM) with a key that is kept elsewhere, so that
// the file or a copy of it reveals no password. The format is `sealed:` and base64 of nonce, tag and secret.

import { createCipheriv, createDecipheriv, randomBytes } from 'node:crypto';

const prefix = 'sealed:';
const cipherName = 'aes-256-gcm';
const nonceBytes = 12;
const tagBytes = 16;

export interface Sealing {
  /** Returns a different text each time. */
  seal(secret: string): string;
  /** Returns `undefined` if the text is damaged or was encrypted with another key. */
  open(sealed: string): string | undefined;
}

/** Returns functions that encrypt and decrypt with a key of 32 bytes. */
export function createSealing(key: Uint8Array): Sealing {
  return {
    seal(secret) {
      const nonce = randomBytes(nonceBytes);
      const cipher = createCipheriv(cipherName, key, nonce, { authTagLength: tagBytes });
      const hidden = Buffer.concat([cipher.update(secret, 'utf8'), cipher.final()]);
      return prefix + Buffer.concat([nonce, cipher.getAuthTag(), hidden]).toString('base64');
    },
    open(sealed) {
      const bytes = Buffer.from(sealed.slice(prefix.length), 'base64');
      const hidden = bytes.subarray(nonceBytes + tagBytes);
      try {
        const nonce = bytes.subarray(0, nonceBytes);
        const cipher = createDecipheriv(cipherName, key, nonce, { authTagLength: tagBytes });
        cipher.setAuthTag(bytes.subarray(nonceBytes, nonceBytes + tagBytes));
        return Buffer.concat([cipher.update(hidden), cipher.final()]).toString('utf8');
      } catch {
        return undefined;
      }
    },
  };
}

/** Whether a value is encrypted, or contains such a value (in a list of keys, or the options of a driver). */
export function isSealed(value: unknown): boolean {
  let found = false;
  eachText(value, (text) => {
    found ||= text.startsWith(prefix);
    return text;
  });
  return found;
}

/** Decrypts the texts in a value, as far as possible. */
export function opened(value: unknown, sealing: Sealing | undefined): unknown {
  if (sealing === undefined || !isSealed(value)) return value;
  return eachText(value, (text) => (isSealed(text) ? (sealing.open(text) ?? text) : text));
}

/** Encrypts the texts in a value, unless they already are. */
export function sealed(value: unknown, sealing: Sealing): unknown {
  return eachText(value, (text) => (isSealed(text) ? text : sealing.seal(text)));
}

/**
 * The depth is limited, because a YAML value may contain itself. In a list, it reaches the headers of a webhook. In a
 * driver's options it leaves out `addresses`, which are read before secrets are opened.
 */
function eachText(
  value: unknown,
  change: (text: string) => string,
  depth = Array.isArray(value) ? 3 : 1,
): unknown {
  if (typeof value === 'string') return change(value);
  if (typeof value !== 'object' || value === null || depth === 0) return value;
  const inner = (part: unknown): unknown => eachText(part, change, depth - 1);
  if (Array.isArray(value)) return value.map(inner);
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, inner(part)]));
}
