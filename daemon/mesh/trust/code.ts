// An invitation as people copy it: groups of letters and digits that survive mail, chat and dictation. It contains
// the addresses to connect to, the identity of the inviter, a secret, and a checksum.

import { hash } from 'node:crypto';
import { isIPv4, isIPv6 } from 'node:net';
import { SyncerError } from '../../../proto/errors.ts';
import { codeIn, codeLetters, plainCode, sizeOfCode } from '../../../proto/text/invite-code.ts';
import { readAddress } from '../../support/address.ts';

export interface Invitation {
  /** `host:port`, at most 8. */
  readonly addresses: readonly string[];
  /** The beginning of the id of the root that answers there: 24 digits. */
  readonly root: string;
  /** `secretBytes` long. */
  readonly secret: Uint8Array;
}

const version = 1;
/** Long enough: nobody can try 2⁶⁴ secrets if only a few tries per minute are allowed. */
export const secretBytes = 8;
/** Nobody can make a key with the same 96 bits. */
const rootBytes = 12;
const checkBytes = 2;
const maxAddresses = 8;
/** The length is stored in one byte. */
const maxContentBytes = 255;

/** Returns the code. */
export function writeCode({ addresses, root, secret }: Invitation): string {
  const end = Buffer.concat([Buffer.from(root, 'hex').subarray(0, rootBytes), secret]);
  const places: Buffer[] = [];
  for (const place of addresses.slice(0, maxAddresses).map(addressBytes)) {
    const length = places.reduce((sum, one) => sum + one.length, place.length + end.length);
    if (length <= maxContentBytes) places.push(place);
  }
  const content = Buffer.concat([...places, end]);
  // The length distinguishes a code that was cut off from one with a typing mistake.
  const head = Uint8Array.of((version << 5) | places.length, content.length);
  const body = Buffer.concat([head, content]);
  const text = toLetters(Buffer.concat([body, checkOf(body)]));
  return text.replaceAll(/.{5}(?=.)/g, '$&-');
}

/** Reads a code as somebody has pasted or typed it. Throws `invite.no-code`, `invite.cut-code` or `invite.misread-code`. */
export function readCode(typed: string): Invitation {
  const text = plainCode(codeIn(typed));
  const bytes = text.includes('U') ? undefined : fromLetters(text);
  if (bytes === undefined || text.length < 2 || (bytes[0] ?? 0) >> 5 !== version) {
    throw new SyncerError('invite.no-code', { code: shown(typed) });
  }
  const { bytes: length, letters: letterCount } = sizeOfCode(bytes[1] ?? 0);
  if (text.length < letterCount) {
    throw new SyncerError('invite.cut-code', { found: text.length, wanted: letterCount });
  }
  const body = bytes.subarray(0, length - checkBytes);
  const isWhole = checkOf(body).equals(bytes.subarray(length - checkBytes, length));
  const isRight = isWhole && text.length === letterCount;
  const invitation = isRight ? contentOf((bytes[0] ?? 0) & 31, body.subarray(2)) : undefined;
  if (invitation === undefined) throw new SyncerError('invite.misread-code');
  return invitation;
}

function shown(typed: string): string {
  const text = typed.trim();
  return text.length > 24 ? `${text.slice(0, 24)}…` : text;
}

function contentOf(places: number, content: Buffer): Invitation | undefined {
  const addresses: string[] = [];
  let at = 0;
  for (let left = places; left > 0; left -= 1) {
    const size = content[at] ?? 0;
    const place = content.subarray(at + 1, at + 1 + size);
    const port = content.readUInt16BE(at + 1 + size);
    addresses.push(`${hostOf(place)}:${port}`);
    at += 3 + size;
  }
  if (content.length !== at + rootBytes + secretBytes) return undefined;
  return {
    addresses,
    root: content.subarray(at, at + rootBytes).toString('hex'),
    secret: Uint8Array.from(content.subarray(at + rootBytes)),
  };
}

/**
 * The length distinguishes an IPv4 address (4) and an IPv6 address (16) from a name. A name of such a length gets a
 * dot at its end.
 */
function addressBytes(address: string): Buffer {
  const { host, port } = readAddress(address);
  const portBytes = Buffer.alloc(2);
  portBytes.writeUInt16BE(Number(port));
  const place = hostBytes(host);
  return Buffer.concat([Uint8Array.of(place.length), place, portBytes]);
}

function hostBytes(host: string): Buffer {
  if (isIPv4(host)) return Buffer.from(host.split('.').map(Number));
  if (isIPv6(host))
    return Buffer.from(ipv6Groups(host).flatMap((group) => [group >> 8, group & 255]));
  const name = host.length === 4 || host.length === 16 ? `${host}.` : host;
  return Buffer.from(name, 'latin1');
}

function hostOf(place: Buffer): string {
  if (place.length === 4) return [...place].join('.');
  if (place.length !== 16) return place.toString('latin1').replace(/\.$/, '');
  const groups = Array.from({ length: 8 }, (_, at) => place.readUInt16BE(at * 2).toString(16));
  return `[${new URL(`http://[${groups.join(':')}]`).hostname.slice(1, -1)}]`;
}

function ipv6Groups(host: string): readonly number[] {
  const plain = new URL(`http://[${host.replace(/%.*$/, '')}]`).hostname.slice(1, -1);
  const [left = '', right] = plain.split('::');
  const read = (part: string): number[] =>
    part === '' ? [] : part.split(':').map((group) => Number.parseInt(group, 16));
  const [head, tail] = [read(left), read(right ?? '')];
  const gap = right === undefined ? 0 : 8 - head.length - tail.length;
  return [...head, ...Array.from({ length: gap }, () => 0), ...tail];
}

function checkOf(bytes: Uint8Array): Buffer {
  return hash('sha256', bytes, 'buffer').subarray(0, checkBytes);
}

function toLetters(bytes: Buffer): string {
  let text = '';
  let value = 0;
  let bits = 0;
  for (const byte of bytes) {
    value = (value << 8) | byte;
    for (bits += 8; bits >= 5; bits -= 5) text += codeLetters.charAt((value >> (bits - 5)) & 31);
    value &= (1 << bits) - 1;
  }
  return bits === 0 ? text : text + codeLetters.charAt((value << (5 - bits)) & 31);
}

function fromLetters(text: string): Buffer | undefined {
  const bytes: number[] = [];
  let value = 0;
  let bits = 0;
  for (const letter of text) {
    const digit = codeLetters.indexOf(letter);
    if (digit < 0) return undefined;
    value = (value << 5) | digit;
    bits += 5;
    if (bits < 8) continue;
    bits -= 8;
    bytes.push((value >> bits) & 255);
    value &= (1 << bits) - 1;
  }
  return Buffer.from(bytes);
}
