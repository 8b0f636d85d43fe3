// Decodes text files that people have written: UTF-8 with or without a byte order mark, or UTF-16 from a Windows
// editor.

import { SyncerError } from '../errors.ts';

/** Control characters, and the beginnings of files from word processors and browsers. */
const notPlain = /[^\P{Cc}\t-\r\u0085]|^\s*(?:\{\\rtf|<!doctype html|<html)/iu;

/**
 * Returns the text of a file without its byte order mark. Throws `file.encoding` with the line if it is neither UTF-8
 * nor UTF-16, for example because it uses a legacy code page.
 */
export function decodeText(bytes: Uint8Array, file: string): string {
  try {
    const text = new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
    const strange = notPlain.exec(text);
    if (strange !== null) {
      const line = text.slice(0, strange.index).split('\n').length;
      throw new SyncerError('file.encoding', { file, line });
    }
    // Line ends of old Macs. Otherwise the file would be a single line, and a comment at its start would hide the rest.
    return text.includes('\n') ? text : text.replaceAll('\r', '\n');
  } catch (cause) {
    if (cause instanceof SyncerError) throw cause;
    throw new SyncerError('file.encoding', { file, line: lineOfFault(bytes) }, cause);
  }
}

/** Uses the byte order mark. Without one, every second byte of Latin letters in UTF-16 is zero. */
export function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  const [first, second, third, fourth] = bytes;
  if (first === 0xff && second === 0xfe) return 'utf-16le';
  if (first === 0xfe && second === 0xff) return 'utf-16be';
  if (bytes.length % 2 !== 0 || bytes.length < 4) return 'utf-8';
  if (second === 0 && fourth === 0 && first !== 0 && third !== 0) return 'utf-16le';
  if (first === 0 && third === 0 && second !== 0 && fourth !== 0) return 'utf-16be';
  return 'utf-8';
}

/** The first line that is not UTF-8. */
function lineOfFault(bytes: Uint8Array): number {
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let line = 1;
  for (let start = 0; start < bytes.length; line += 1) {
    const end = bytes.indexOf(0x0a, start);
    const next = end === -1 ? bytes.length : end + 1;
    try {
      decoder.decode(bytes.subarray(start, next));
    } catch {
      return line;
    }
    start = next;
  }
  return 1;
}
