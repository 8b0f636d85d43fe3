// The operator's Ed25519 key for upgrades. Its file has the public key in the clear, and the private one under a passphrase.

import {
  createCipheriv,
  createDecipheriv,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  randomBytes,
  scryptSync,
  sign,
  verify,
  type KeyObject,
} from 'node:crypto';
import * as z from 'zod';
import { SyncerError, wrongArgument } from '../errors.ts';
import type { ManifestSignature } from '../gen/syncer/control/v1/upgrade.ts';
import { encodingOf } from '../text/decode-text.ts';
import { parseJson, readSmallFile, writeText } from './files.ts';
import { largestFileBytes } from './manifest.ts';

export interface SigningKey {
  readonly publicKey: string;
  sign(manifest: string): ManifestSignature;
}

const shortestPassphrase = 8;
const prefix = 'ed25519:';
/** 32 bytes. The last letter has only one spelling, so that a revoked key cannot return under another. */
const publicKeyPattern = /^ed25519:[\w-]{42}[AEIMQUYcgkosw048]$/;
const format = 'servicecenter-syncer upgrade key 1';
/** PKCS #8 has its own encryption, but Node derives its key with only 2,048 rounds of PBKDF2. */
const scryptCost = { N: 2 ** 17, r: 8, p: 1, maxmem: 2 ** 28 };

const bytes = z.base64().transform((text): Buffer => Buffer.from(text, 'base64'));
const sealed = z.object({ nonce: bytes, encrypted: bytes, tag: bytes });
const keyFile = z.object({
  format: z.literal(format),
  publicKey: z.string().regex(publicKeyPattern),
  salt: bytes,
  ...sealed.shape,
  /** Only in a recovery file. */
  recovery: sealed.optional(),
});
/** A recovery file has the statements of its pool. */
const largestKeyFileBytes = 4 * 1024 * 1024;

type Sealed = z.output<typeof sealed>;
type KeyFile = z.output<typeof keyFile>;

export function isPublicKey(text: string): boolean {
  return publicKeyPattern.test(text);
}

/** Throws `request.wrong-argument`. */
export function checkPublicKey(argument: string, typed: string): string {
  if (isPublicKey(typed.trim())) return typed.trim();
  throw wrongArgument(argument, typed.slice(0, 60), 'ed25519:… (syncer upgrade key FILE)');
}

export function hasSigned({ key, signature }: ManifestSignature, manifest: string): boolean {
  const jwk = { kty: 'OKP', crv: 'Ed25519', x: key.slice(prefix.length) };
  const publicKey = createPublicKey({ key: jwk, format: 'jwk' });
  return verify(null, Buffer.from(manifest), publicKey, Buffer.from(signature, 'base64'));
}

/** Returns the public key. Never replaces a file. */
export async function createKeyFile(file: string, passphrase: string): Promise<string> {
  if (passphrase.length < shortestPassphrase)
    throw new SyncerError('upgrade.passphrase', { why: 'short', count: shortestPassphrase });
  const { privateKey } = generateKeyPairSync('ed25519');
  const salt = randomBytes(16);
  const plain = privateKey.export({ type: 'pkcs8', format: 'der' });
  const publicKey = publicKeyOf(privateKey);
  const text = keyFileText({
    format,
    publicKey,
    salt,
    ...seal(cipherKeyOf(passphrase, salt), plain),
  });
  await writeText(file, text, { mode: 0o600, flag: 'wx', flush: true });
  return publicKey;
}

/** Rejects with `request.file-unreadable` or `upgrade.no-key-file`. */
export async function readPublicKey(file: string): Promise<string> {
  return (await readKeyFile(file)).publicKey;
}

/** Also rejects with `upgrade.passphrase`. */
export async function unlockKeyFile(file: string, passphrase: string): Promise<SigningKey> {
  const content = await readKeyFile(file);
  const key = unseal(cipherKeyOf(passphrase, content.salt), content);
  const privateKey = createPrivateKey({ key, type: 'pkcs8', format: 'der' });
  const publicKey = publicKeyOf(privateKey);
  return {
    publicKey,
    sign: (manifest) => ({
      key: publicKey,
      signature: sign(null, Buffer.from(manifest), privateKey).toString('base64'),
    }),
  };
}

export async function readKeyFile(file: string): Promise<KeyFile> {
  // It may be the server file, by mistake.
  const start = (await readSmallFile(file, largestFileBytes)).subarray(0, largestKeyFileBytes);
  const text = new TextDecoder(encodingOf(start)).decode(start);
  // A mail or a password manager may have broken its lines, and added others.
  const json = text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1).replaceAll(/[\r\n]/g, '');
  const { data } = keyFile.safeParse(parseJson(json));
  if (data === undefined) throw new SyncerError('upgrade.no-key-file', { file });
  return data;
}

export function keyFileText(content: KeyFile): string {
  function encode(this: Record<string, unknown>, name: string, value: unknown): unknown {
    return Buffer.isBuffer(this[name]) ? this[name].toString('base64') : value;
  }
  return `${JSON.stringify(content, encode, 2)}\n`;
}

/** Systems differ in how they compose accented letters. */
export function cipherKeyOf(passphrase: string, salt: Buffer): Buffer {
  return scryptSync(passphrase.normalize('NFC'), salt, 32, scryptCost);
}

export function seal(cipherKey: Buffer, plain: Buffer): Sealed {
  const nonce = randomBytes(12);
  const cipher = createCipheriv('aes-256-gcm', cipherKey, nonce);
  const encrypted = Buffer.concat([cipher.update(plain), cipher.final()]);
  return { nonce, encrypted, tag: cipher.getAuthTag() };
}

/** Throws `upgrade.passphrase`. */
export function unseal(cipherKey: Buffer, { nonce, encrypted, tag }: Sealed): Buffer {
  try {
    const cipher = createDecipheriv('aes-256-gcm', cipherKey, nonce).setAuthTag(tag);
    return Buffer.concat([cipher.update(encrypted), cipher.final()]);
  } catch (cause) {
    throw new SyncerError('upgrade.passphrase', { why: 'wrong', count: 0 }, cause);
  }
}

function publicKeyOf(privateKey: KeyObject): string {
  return `${prefix}${createPublicKey(privateKey).export({ format: 'jwk' }).x}`;
}
