import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { ControlClient } from '../control/client.ts';
import { createKeyFile, unlockKeyFile } from './keys.ts';
import { copyUpgradeKey, saveRecoveryFile, unlockRecoveryFile } from './recovery-file.ts';

const folder = mkdtempSync(path.join(tmpdir(), 'recovery-file-'));
const at = (name: string): string => path.join(folder, name);
const key = { keyFile: at('key'), passphrase: 'correct horse' };
const content = { site: 'ops', workstation: true, secret: 'the recovery key' };
const sent: string[] = [];
const daemon = {
  call: async (method: string) => (sent.push(method), { ...content, announcement: '' }),
} as Pick<ControlClient, 'call'>;
const save = (name: string) =>
  saveRecoveryFile(daemon, key, async () => ({ file: at(name), flag: 'wx' }));
const unlock = (name: string) => unlockRecoveryFile(at(name), async () => key.passphrase);
let publicKey = '';

beforeAll(async () => {
  publicKey = await createKeyFile(key.keyFile, key.passphrase);
  await save('saved');
});
afterAll(() => rmSync(folder, { recursive: true }));

it('is a key for upgrades too, and that key alone has no recovery key', async () => {
  expect(readFileSync(at('saved'), 'utf8')).not.toContain(content.secret);
  expect((await unlockKeyFile(at('saved'), key.passphrase)).publicKey).toBe(publicKey);
  await copyUpgradeKey(at('saved'), at('copy'), 'wx');
  expect(readFileSync(at('copy'), 'utf8')).toBe(readFileSync(key.keyFile, 'utf8'));
  await expect(unlock('copy')).rejects.toThrow('only a key for upgrades');
});

it('opens after a mail has wrapped it, and Notepad has saved that', async () => {
  const text = readFileSync(at('saved'), 'utf8').replaceAll(/.{60}|\n/g, '$&\r\n');
  writeFileSync(at('mail'), `\uFEFFHere it is:\r\n${text}Regards`, 'utf16le');
  expect(await unlock('mail')).toEqual(content);
});

it('announces no key whose file could not be written', async () => {
  sent.length = 0;
  await expect(save('key')).rejects.toMatchObject({ code: 'request.file-unwritable' });
  expect(sent).toEqual(['createRecoveryKey']);
});
