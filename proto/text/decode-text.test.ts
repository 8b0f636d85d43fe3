import { describe, expect, it } from 'vitest';
import { decodeText } from './decode-text.ts';

describe('a file as people save it', () => {
  it.each([
    ['with a mark of its encoding', Buffer.from('\uFEFFa: 北京\n')],
    ['by a Windows editor', Buffer.from('\uFEFFa: 北京\n', 'utf16le')],
    ['in big-endian UTF-16', Buffer.from('\uFEFFa: 北京\n', 'utf16le').swap16()],
    ['by iconv as UTF-16LE', Buffer.from('a: 北京\n', 'utf16le')],
    ['by iconv as UTF-16BE', Buffer.from('a: 北京\n', 'utf16le').swap16()],
    ['for a Mac of old', Buffer.from('a: 北京\r')],
  ])('is read %s', (_, bytes) => {
    expect(decodeText(bytes, 'x')).toBe('a: 北京\n');
  });

  it.each([
    ['a legacy code page', Buffer.from([0x61, 0x0a, 0xb1, 0xb1]), 2],
    ['a document of a word processor', Buffer.from('PK\x03\x04'), 1],
    ['UTF-16 that is cut off', Buffer.from('\uFEFFa\nb', 'utf16le').subarray(0, -1), 2],
    ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 1],
    ['rich text', Buffer.from('{\\rtf1 a: b}'), 1],
    ['a page of a browser', Buffer.from('\n<!DOCTYPE html>'), 1],
  ])('is refused as %s, with the line', (_, bytes, line) => {
    const parameters = { file: 'x', line };
    expect(() => decodeText(bytes, 'x')).toThrow(
      expect.objectContaining({ code: 'file.encoding', parameters }),
    );
  });
});
