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

const bytes = z.base64().transform((text) => Buffer.from(text, 'base64'));
const keyFile = z.object({
  format: z.literal(format),
  publicKey: z.string().regex(publicKeyPattern),
  salt: bytes,
  nonce: bytes,
  encrypted: bytes,
  tag: bytes,
});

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
  const [salt, nonce] = [randomBytes(16), randomBytes(12)];
  const cipher = createCipheriv('aes-256-gcm', derive(passphrase, salt), nonce);
  const plain = privateKey.export({ type: 'pkcs8', format: 'der' });
  const encrypted = Buffer.concat([cipher.update(plain), cipher.final()]);
  const parts = Object.entries({ salt, nonce, encrypted, tag: cipher.getAuthTag() });
  const publicKey = publicKeyOf(privateKey);
  const encoded = Object.fromEntries(parts.map(([name, part]) => [name, part.toString('base64')]));
  const text = `${JSON.stringify({ format, publicKey, ...encoded }, undefined, 2)}\n`;
  await writeText(file, text, { mode: 0o600, flag: 'wx', flush: true });
  return publicKey;
}

/** Rejects with `request.file-unreadable` or `upgrade.no-key-file`. */
export async function readPublicKey(file: string): Promise<string> {
  return (await readKeyFile(file)).publicKey;
}

/** Also rejects with `upgrade.passphrase`. */
export async function unlockKeyFile(file: string, passphrase: string): Promise<SigningKey> {
  const { salt, nonce, encrypted, tag } = await readKeyFile(file);
  try {
    const cipher = createDecipheriv('aes-256-gcm', derive(passphrase, salt), nonce).setAuthTag(tag);
    const key = Buffer.concat([cipher.update(encrypted), cipher.final()]);
    const privateKey = createPrivateKey({ key, type: 'pkcs8', format: 'der' });
    const publicKey = publicKeyOf(privateKey);
    return {
      publicKey,
      sign: (manifest) => ({
        key: publicKey,
        signature: sign(null, Buffer.from(manifest), privateKey).toString('base64'),
      }),
    };
  } catch (cause) {
    throw new SyncerError('upgrade.passphrase', { why: 'wrong', count: 0 }, cause);
  }
}

async function readKeyFile(file: string) {
  // It may be the server file, by mistake.
  const start = (await readSmallFile(file, largestFileBytes)).toString('utf8', 0, 65_536);
  const { data } = keyFile.safeParse(parseJson(start));
  if (data === undefined) throw new SyncerError('upgrade.no-key-file', { file });
  return data;
}

/** Systems differ in how they compose accented letters. */
function derive(passphrase: string, salt: Buffer): Buffer {
  return scryptSync(passphrase.normalize('NFC'), salt, 32, scryptCost);
}

function publicKeyOf(privateKey: KeyObject): string {
  return `${prefix}${createPublicKey(privateKey).export({ format: 'jwk' }).x}`;
}
