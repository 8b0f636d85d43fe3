// Texts that stay in memory for each of 150,000 instances, in the least space.

import { Buffer } from 'node:buffer';

/** Longer texts are rarely equal. */
const longestShared = 40;
/** The engine copies parts up to this length, and lets longer ones refer to the whole text. */
const longestCopied = 12;
/** Afterwards the table starts anew. */
const maxShared = 10_000;

const known = new Map<string, string>();

/** Returns one and the same text for equal short ones, such as the properties that instances have in common. */
export function sharedText(text: string): string {
  if (text.length > longestShared) return text;
  const same = known.get(text);
  if (same !== undefined) return same;
  if (known.size >= maxShared) known.clear();
  const own = text.length > longestCopied ? ownText(text) : text;
  known.set(own, own);
  return own;
}

/** Lets go of the texts of ended services. Those still in use are shared again from their next use on. */
export function forgetSharedTexts(): void {
  known.clear();
}

/** Copies a part of a longer text, because the engine would keep the whole text in memory with it. */
export function ownText(part: string): string {
  return Buffer.from(part).toString();
}

/** Returns bytes as a text with one character each. It takes far less than a small buffer, which has 300 bytes of its own. */
export function packBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
}
export function unpackBytes(packed: string): Buffer {
  return Buffer.from(packed, 'latin1');
}

const beyondAscii = /[\x80-\xff]/;

/**
 * Returns the text between `start` and `end` of `bytes`, which were unpacked from `packed`. It refers to
 * `packed` where it can, and keeps that in memory.
 */
export function textWithin(packed: string, bytes: Buffer, start: number, end: number): string {
  const part = packed.slice(start, end);
  return beyondAscii.test(part) ? bytes.toString('utf8', start, end) : part;
}
