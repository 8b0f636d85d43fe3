import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createKeyFile, hasSigned, isPublicKey, readPublicKey, unlockKeyFile } from './keys.ts';

it('signs only with its passphrase, also after an editor has saved it, and is never replaced', async () => {
  const folder = await mkdtemp(path.join(tmpdir(), 'syncer-key-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = path.join(folder, 'ops.key');
  await expect(createKeyFile(file, 'short')).rejects.toMatchObject({ code: 'upgrade.passphrase' });
  const publicKey = await createKeyFile(file, 'caf\u00E9 au lait');
  await expect(createKeyFile(file, 'another one')).rejects.toMatchObject({
    code: 'request.file-unwritable',
  });
  await writeFile(file, `\uFEFF${(await readFile(file, 'utf8')).replaceAll('\n', '\r\n')}`);
  expect(await readPublicKey(file)).toBe(publicKey);

  await expect(unlockKeyFile(file, 'cafe au lait')).rejects.toMatchObject({
    code: 'upgrade.passphrase',
  });
  const signature = (await unlockKeyFile(file, 'cafe\u0301 au lait')).sign('manifest');
  expect(signature.key).toBe(publicKey);
  expect([hasSigned(signature, 'manifest'), hasSigned(signature, 'manifesT')]).toEqual([
    true,
    false,
  ]);
  expect(hasSigned({ ...signature, signature: '' }, 'manifest')).toBe(false);
});

it('has one spelling for each public key', () => {
  expect(['A', 'B', 'A='].map((end) => isPublicKey(`ed25519:${'A'.repeat(42)}${end}`))).toEqual([
    true,
    false,
    false,
  ]);
});
