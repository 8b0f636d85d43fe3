import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { openSealingKey, rememberKey, type Keychain } from './sealing-key.ts';

let folder: string;
let file: string;

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'syncer-secrets-'));
  file = path.join(folder, 'secrets.key');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

/** Hides with one word, and refuses what another one has hidden. */
function keychain(word: string, isThere = true): Keychain {
  return {
    isThere: async () => isThere,
    hide: async (text) => Buffer.from(word + Buffer.from(text).toString('hex')),
    async find(hidden) {
      const text = hidden.toString();
      if (!text.startsWith(word)) return undefined;
      return Buffer.from(text.slice(word.length), 'hex').toString();
    },
  };
}

const open = (chain: Keychain) => openSealingKey(file, chain, Date.UTC(2026, 0, 2));

describe('the key to the secrets', () => {
  it('is created once, and never stored in plain text', async () => {
    const key = await open(keychain('one'));
    expect(Buffer.from(key ?? '', 'base64')).toHaveLength(32);
    expect(await open(keychain('one'))).toBe(key);
    expect(readFileSync(file, 'utf8')).not.toContain(key);
    if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600);
  });

  it('does not exist without a keychain, and nothing is written', async () => {
    expect(await open(keychain('one', false))).toBeUndefined();
    expect(readdirSync(folder)).toEqual([]);
  });

  it('is kept while the keychain is locked', async () => {
    const key = await open(keychain('one'));
    expect(await open(keychain('one', false))).toBeUndefined();
    expect(await open(keychain('one'))).toBe(key);
  });

  it('is kept while the keychain refuses to decrypt', async () => {
    const key = await open(keychain('one'));
    const find = () => Promise.reject(new Error('try again'));
    expect(await open({ ...keychain('one'), find })).toBeUndefined();
    expect(await open(keychain('one'))).toBe(key);
  });

  it('is the same for all who ask at once after the keychain was unlocked', async () => {
    let isUnlocked = false;
    const ask = rememberKey(() => open(keychain('one', isUnlocked)));
    expect(await ask()).toBeUndefined();
    isUnlocked = true;
    const keys = await Promise.all([ask(), ask()]);
    const stored = await open(keychain('one'));
    expect(keys).toEqual([stored, stored]);
  });

  it('is replaced if the keychain has changed, and the old one is set aside', async () => {
    const key = await open(keychain('one'));
    const next = await open(keychain('two'));
    expect(next).toBeDefined();
    expect(next).not.toBe(key);
    expect(readdirSync(folder)).toEqual([
      'secrets.key',
      'secrets.key.unreadable-2026-01-02T00-00-00.000Z',
    ]);
  });
});
