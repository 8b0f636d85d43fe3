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
  const refusal = (before: string): SyncerError =>
    new SyncerError('file.encoding', { file, line: before.split('\n').length });
  const encoding = encodingOf(bytes);
  let text: string;
  try {
    text = new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    throw refusal(new TextDecoder(encoding).decode(bytes).split('\uFFFD', 1).join());
  }
  const strange = text.search(notPlain);
  if (strange !== -1) throw refusal(text.slice(0, strange));
  // Line ends of old Macs. Otherwise the file would be a single line, and a comment at its start would hide the rest.
  return text.includes('\n') ? text : text.replaceAll('\r', '\n');
}

/** UTF-16 begins with a byte order mark, or with the zero byte of a Latin letter. Text in UTF-8 has neither. */
export function encodingOf([first, second]: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (first === 0xff || second === 0) return 'utf-16le';
  return second === 0xff || first === 0 ? 'utf-16be' : 'utf-8';
}
