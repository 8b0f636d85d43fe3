// Converts between messages and the bytes of a datagram (serf.md §2):
// message -> [compress if smaller] -> [checksum] -> [encrypt] -> [label].

import { addChecksum, checkChecksum } from './checksum.ts';
import { compressMessage, decompressMessage } from './compress.ts';
import { decodeCompound } from './compound.ts';
import { decryptPayload, DecryptError, encryptPayload } from './encrypt.ts';
import { labelHeader, stripLabel } from './label.ts';
import { compressed, messageType } from './messages.ts';
import { WireError } from './wire-error.ts';

/** The settings that all members of a pool must share. */
export interface Envelope {
  /** The primary first. Empty if nothing is encrypted. */
  readonly keys: readonly Uint8Array[];
  /** Whether to encrypt messages if there is a key. */
  readonly encryptOutgoing: boolean;
  /** Whether to refuse unencrypted messages if there is a key. */
  readonly verifyIncoming: boolean;
  /** Empty for no label. */
  readonly label: Uint8Array;
  readonly compression: boolean;
}

/** LZW saves nothing below this size. */
const smallestToCompress = 64;
/**
 * How deep compound, compressed and checksummed messages may be nested. Valid ones have 3 levels.
 */
const maxNesting = 6;
/** The most messages of one datagram, enough for two full compounds of the smallest ones. */
const maxMessages = 512;

/** Returns the datagram of one message or compound. */
export function sealDatagram(
  message: Uint8Array,
  envelope: Envelope,
  withChecksum: boolean,
): Uint8Array {
  let bytes = message;
  if (envelope.compression && message.length >= smallestToCompress) {
    const smaller = compressMessage(message);
    if (smaller.length < message.length) bytes = smaller;
  }
  if (withChecksum) bytes = addChecksum(bytes);
  const [primary] = envelope.keys;
  if (primary !== undefined && envelope.encryptOutgoing) {
    bytes = encryptPayload(1, primary, bytes, envelope.label);
  }
  const header = labelHeader(envelope.label);
  return header.length === 0 ? bytes : Buffer.concat([header, bytes]);
}

export interface OpenedDatagram {
  /** Each with its type byte, without compounds, compression and checksums. */
  readonly messages: readonly Uint8Array[];
  /** Unreadable parts beside valid ones: cut short, damaged or too many. */
  readonly broken: number;
}

/**
 * Opens a datagram. Throws `DecryptError` if no key fits, and `WireError` if it contains nothing
 * readable. All decompressed messages together may have `maxBytes`.
 */
export function openDatagram(
  bytes: Uint8Array,
  envelope: Envelope,
  maxBytes: number,
): OpenedDatagram {
  const inner = decrypt(stripLabel(bytes, envelope.label), envelope);
  const messages: Uint8Array[] = [];
  let broken = 0;
  let bytesLeft = maxBytes;

  const unwrap = (message: Uint8Array, depth: number): void => {
    if (depth > maxNesting) throw new WireError(`messages nest deeper than ${maxNesting}`);
    switch (message[0]) {
      case undefined:
        throw new WireError('an empty message');
      case messageType.hasCrc:
        unwrap(checkChecksum(message.subarray(1)), depth + 1);
        return;
      case messageType.compress: {
        const plain = decompressMessage(compressed.decode(message.subarray(1)), bytesLeft);
        bytesLeft -= plain.length;
        unwrap(plain, depth + 1);
        return;
      }
      case messageType.compound: {
        const { parts, truncated } = decodeCompound(message.subarray(1));
        broken += truncated;
        for (const part of parts) {
          try {
            unwrap(part, depth + 1);
          } catch (error) {
            if (!(error instanceof WireError)) throw error;
            broken += 1;
          }
        }
        return;
      }
      default:
        if (messages.length >= maxMessages) throw new WireError('too many messages');
        messages.push(message);
    }
  };
  unwrap(inner, 0);
  return { messages, broken };
}

function decrypt(bytes: Uint8Array, envelope: Envelope): Uint8Array {
  if (envelope.keys.length === 0) return bytes;
  try {
    return decryptPayload(envelope.keys, bytes, envelope.label);
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    if (!envelope.verifyIncoming) return bytes;
    // A wrong key and missing encryption look the same, because plain messages may begin with 0 or
    // 1, too.
    throw new DecryptError('not encrypted with any of our keys');
  }
}
