// The key of a syncer. It is made on the machine of the syncer, and never leaves it. The others know its self-signed
// root, whose name is a hash of the key, so that no other key can pass for it.

import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  sign,
  verify,
  X509Certificate,
  type KeyObject,
} from 'node:crypto';
import { makeCertificate } from './certificate.ts';

/** Identifies a root: 32 hexadecimal digits. */
export type RootId = string;

export interface SiteKey {
  readonly id: RootId;
  /** The root, in binary form. */
  readonly root: Buffer;
  /** PKCS8, as PEM: only for the file in the data directory. */
  readonly secret: string;
  sign(text: string): string;
  /** Makes a certificate for connections, with a key of its own. */
  issue(nowMs: number, hosts?: readonly string[]): IssuedCertificate;
}

export interface IssuedCertificate {
  /** With the root behind it, as PEM. */
  readonly chain: string;
  readonly key: string;
  readonly madeMs: number;
  readonly endMs: number;
}

const dayMs = 86_400_000;
/** Clocks may be wrong by this much. */
export const clockToleranceMs = dayMs;
/** How long a certificate is valid. A higher value tolerates clocks that are further off. */
const validityMs = 7 * dayMs;
/** RFC 5280, 4.1.2.5: a certificate without an end. */
const never = new Date('9999-12-31T23:59:59Z');

/** Makes a new key. */
export function makeSiteKey(): SiteKey {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return buildSiteKey(privateKey);
}

/** Reads a key from its `secret`. Throws if it is invalid. */
export function readSiteKey(secret: string): SiteKey {
  return buildSiteKey(createPrivateKey(secret));
}

function buildSiteKey(privateKey: KeyObject): SiteKey {
  const publicKey = createPublicKey(privateKey);
  const id = idOf(publicKey);
  const root = makeCertificate({
    subject: id,
    issuer: id,
    publicKey,
    signer: privateKey,
    isRoot: true,
    // Machines without a battery or NTP start in 1970.
    begin: new Date(0),
    end: never,
  });
  return {
    id,
    root,
    secret: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
    sign: (text) => sign('sha256', Buffer.from(text), privateKey).toString('base64'),
    issue(nowMs, hosts = []) {
      const own = generateKeyPairSync('ec', { namedCurve: 'P-256' });
      const endMs = nowMs + validityMs;
      const certificate = makeCertificate({
        subject: 'syncer',
        issuer: id,
        publicKey: own.publicKey,
        signer: privateKey,
        begin: new Date(nowMs - clockToleranceMs),
        end: new Date(endMs),
        isRoot: false,
        hosts,
      });
      return {
        chain: pemOf(certificate) + pemOf(root),
        key: own.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
        madeMs: nowMs,
        endMs,
      };
    },
  };
}

function idOf(publicKey: KeyObject): RootId {
  const key = publicKey.export({ type: 'spki', format: 'der' });
  return createHash('sha256').update(key).digest('hex').slice(0, 32);
}

/** A root as others know it. */
export interface Root {
  readonly id: RootId;
  /** In binary form. */
  readonly bytes: Uint8Array;
  readonly publicKey: KeyObject;
}

/** Reads a root; `undefined` if it is not signed by itself, or if its name is not that of its key. */
export function readRoot(bytes: Uint8Array): Root | undefined {
  try {
    const certificate = new X509Certificate(bytes);
    const { publicKey, subject, ca } = certificate;
    const id = idOf(publicKey);
    const isRoot = ca && subject === `CN=${id}` && certificate.verify(publicKey);
    return isRoot ? { id, bytes, publicKey } : undefined;
  } catch {
    return undefined;
  }
}

/** Whether the key of a root has signed this text. */
export function hasSigned({ publicKey }: Root, text: string, signature: string): boolean {
  return verify('sha256', Buffer.from(text), publicKey, Buffer.from(signature, 'base64'));
}

export function pemOf(certificate: Uint8Array): string {
  const lines =
    Buffer.from(certificate)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`;
}
