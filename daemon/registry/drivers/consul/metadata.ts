// The metadata of an instance contains the application's own pairs and those of the driver. Consul
// accepts at most 64 pairs of 512 bytes (consul.md, "Limits"). So long values are split into
// numbered pieces. Properties that do not fit into a pair (dots in the key, a long value) are
// combined in one such value.

import type { StringMap } from '../../../model/service.ts';
import { stampKeys } from '../../../model/stamp.ts';
import { mapKeys } from '../../../model/string-map.ts';
import { isReadByConsumers } from '../../codec/consumer-view.ts';
import { contentKeys as sharedKeys, identityKeys } from '../../codec/metadata-keys.ts';
import { isMarkForPolarisSync } from '../../codec/other-tools.ts';

export const contentKeys = {
  ...sharedKeys,
  /** Properties that do not fit into their own pairs, as JSON. */
  more: 'syncer-more',
  /** Marks a copy that was written with tagged addresses, even if the server has dropped them. */
  tagged: 'syncer-tagged',
  /** Spring Cloud uses TLS if this is `true`. */
  secure: 'secure',
} as const;

/** Consul rejects instances with more. */
export const maxPairs = 64;
const maxKeyLength = 128;
/** In bytes, as Consul counts. */
const maxValueBytes = 512;

const ours = new Set<string>([...Object.values(contentKeys), ...Object.values(identityKeys)]);
/** Matches the keys of a long value's pieces, except for the first one. */
const piecePattern = /^(.+)-(\d{1,2})$/;
const digits = { first: 0x30, last: 0x39 } as const;
const stamps = new Set<string>(Object.values(stampKeys));

/** The pairs of an instance, or how many it would need. */
export type Pairs =
  | { readonly fits: true; readonly pairs: StringMap }
  | { readonly fits: false; readonly count: number };

/**
 * Returns the pairs for `properties` and for the driver's own values (`own`), which may have any
 * length. Properties get their own pairs if possible. If there are too many, all except the stamp
 * are combined.
 */
export function pairsOf(properties: StringMap, own: StringMap): Pairs {
  const loose = pairsWith(properties, own, fitsPair);
  if (loose.fits) return loose;
  return pairsWith(properties, own, (key, value) => stamps.has(key) && fitsPair(key, value));
}

/** Whether every property that affects calls gets its own pair. `false` if only building the pairs can tell. */
export function fitsEasily(properties: StringMap): boolean {
  const entries = Object.entries(properties);
  const isHarmless = ([key, value]: [string, string]): boolean =>
    fitsPair(key, value) || (!isReadByConsumers(key) && value.length <= maxKeyLength);
  return entries.length <= maxPairs / 2 && entries.every(isHarmless);
}

/** Returns the value of one of our keys, joined from its pieces. */
export function valueIn(metadata: StringMap, key: string): string | undefined {
  const first = metadata[key];
  if (first === undefined) return undefined;
  let joined = first;
  for (let piece = 1; piece < maxPairs; piece += 1) {
    const next = metadata[`${key}-${piece}`];
    if (next === undefined) break;
    joined += next;
  }
  return joined;
}

/** Returns the application's own properties from metadata that `pairsOf` created. */
export function propertiesIn(metadata: StringMap): StringMap {
  const plain = mapKeys(metadata, (key, value) =>
    isOurs(key) || isMarkForPolarisSync(key, value) ? undefined : key,
  );
  const more = valueIn(metadata, contentKeys.more);
  return more === undefined ? plain : { ...plain, ...mapIn(more) };
}

/** Whether the driver uses this key, or could use it for a piece. */
function isOurs(key: string): boolean {
  if (ours.has(key)) return true;
  // This is called for every key of every instance, and most do not end with a digit.
  const last = key.charCodeAt(key.length - 1);
  if (last < digits.first || last > digits.last) return false;
  const piece = piecePattern.exec(key);
  return piece?.[1] !== undefined && ours.has(piece[1]);
}

function fitsPair(key: string, value: string): boolean {
  return (
    /^[A-Za-z0-9_-]+$/.test(key) &&
    key.length <= maxKeyLength &&
    !key.startsWith('consul-') &&
    !isOurs(key) &&
    Buffer.byteLength(value) <= maxValueBytes
  );
}

function pairsWith(
  properties: StringMap,
  own: StringMap,
  getsOwnPair: (key: string, value: string) => boolean,
): Pairs {
  const pairs = mapKeys(properties, (key, value) => (getsOwnPair(key, value) ? key : undefined));
  const rest = Object.keys(properties).filter((key) => !Object.hasOwn(pairs, key));
  for (const key of Object.keys(own)) addPieces(pairs, key, own[key] ?? '');
  if (rest.length > 0) {
    const more = Object.fromEntries(rest.sort().map((key) => [key, properties[key]]));
    addPieces(pairs, contentKeys.more, JSON.stringify(more));
  }
  const count = Object.keys(pairs).length;
  return count <= maxPairs ? { fits: true, pairs } : { fits: false, count };
}

function addPieces(pairs: Record<string, string>, key: string, value: string): void {
  piecesOf(value).forEach((piece, index) => {
    pairs[index === 0 ? key : `${key}-${index}`] = piece;
  });
}

/** Splits a value between characters into pieces that Consul accepts. */
function piecesOf(value: string): readonly string[] {
  if (Buffer.byteLength(value) <= maxValueBytes) return [value];
  const pieces: string[] = [];
  let piece = '';
  let bytes = 0;
  for (const character of value) {
    const size = Buffer.byteLength(character);
    if (bytes + size > maxValueBytes) {
      pieces.push(piece);
      piece = '';
      bytes = 0;
    }
    piece += character;
    bytes += size;
  }
  return [...pieces, piece];
}

function mapIn(json: string | undefined): StringMap {
  if (json === undefined) return {};
  try {
    const value: unknown = JSON.parse(json);
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return {};
    const entries = Object.entries(value).filter(([, each]) => typeof each === 'string');
    return Object.fromEntries(entries);
  } catch {
    // Somebody else wrote this value.
    return {};
  }
}
