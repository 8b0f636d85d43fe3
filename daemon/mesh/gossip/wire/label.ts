// The label of a pool (memberlist 0.3.0 and later): `f4 | len(1..255) | bytes`. It is the outermost
// part of every packet, and precedes each direction of a stream (serf.md §2 "Label").

import { messageType } from './messages.ts';
import { IncompleteError, WireError } from './wire-error.ts';

/** Returns the header of a label, or nothing for an empty one. */
export function labelHeader(label: Uint8Array): Uint8Array {
  if (label.length === 0) return label;
  if (label.length > 255)
    throw new RangeError(`a label has at most 255 bytes, not ${label.length}`);
  return Buffer.concat([Uint8Array.of(messageType.hasLabel, label.length), label]);
}

/**
 * Returns the bytes after the label. Throws `WireError` unless the label is ours, or both are
 * missing. Throws `IncompleteError` if more bytes are needed to decide.
 */
export function stripLabel(bytes: Uint8Array, label: Uint8Array): Uint8Array {
  if (bytes[0] !== messageType.hasLabel) {
    if (label.length === 0) return bytes;
    if (bytes.length === 0) throw new IncompleteError();
    throw new WireError('the label of our pool is missing');
  }
  const length = bytes[1];
  if (length === undefined) throw new IncompleteError();
  if (length === 0) throw new WireError('an empty label');
  if (bytes.length < 2 + length) throw new IncompleteError();
  if (Buffer.compare(bytes.subarray(2, 2 + length), label) !== 0) {
    throw new WireError('the label of another pool');
  }
  return bytes.subarray(2 + length);
}
