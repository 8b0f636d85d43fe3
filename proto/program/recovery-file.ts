// The recovery file: a key file for upgrades that also holds a recovery key, under the same passphrase.

import * as z from 'zod';
import type { ControlClient } from '../control/client.ts';
import { SyncerError } from '../errors.ts';
import { writeText } from './files.ts';
import { cipherKeyOf, keyFileText, readKeyFile, seal, unseal } from './keys.ts';

const contentSchema = z.object({ site: z.string(), workstation: z.boolean(), secret: z.string() });

/** `site` and `workstation` say what the member was when the file was saved. */
type RecoveryContent = z.output<typeof contentSchema>;

/**
 * Has the daemon make a recovery key, and writes it with the key of `keyFile`. The pool learns of it only once the file is on
 * its disk. Rejects with `upgrade.passphrase` before it asks `where`.
 */
export async function saveRecoveryFile(
  daemon: Pick<ControlClient, 'call'>,
  { keyFile, passphrase }: { readonly keyFile: string; readonly passphrase: string },
  where: () => Promise<{ readonly file: string; readonly flag: 'w' | 'wx' }>,
): Promise<void> {
  const key = await readKeyFile(keyFile);
  const cipherKey = cipherKeyOf(passphrase, key.salt);
  unseal(cipherKey, key);
  const upgradeKey = key.publicKey;
  const { announcement, ...content } = await daemon.call('createRecoveryKey', { upgradeKey });
  const recovery = seal(cipherKey, Buffer.from(JSON.stringify(content)));
  const { file, flag } = await where();
  await writeText(file, keyFileText({ ...key, recovery }), { mode: 0o600, flag, flush: true });
  await daemon.call('announceRecoveryKey', { announcement });
}

/** Rejects with `recovery.no-file`, before it asks for the passphrase, or with `upgrade.passphrase`. */
export async function unlockRecoveryFile(
  file: string,
  passphrase: () => Promise<string>,
): Promise<RecoveryContent> {
  const { salt, recovery } = await readRecoveryFile(file);
  const plain = unseal(cipherKeyOf(await passphrase(), salt), recovery);
  return contentSchema.parse(JSON.parse(plain.toString()));
}

/** Rejects with `request.file-unreadable` or `recovery.no-file`. */
export async function readRecoveryFile(file: string) {
  const { salt, recovery } = await readKeyFile(file).catch((error: unknown) => {
    const isOther = error instanceof SyncerError && error.code === 'upgrade.no-key-file';
    throw isOther ? new SyncerError('recovery.no-file', { file, is: 'other' }) : error;
  });
  if (recovery === undefined) throw new SyncerError('recovery.no-file', { file, is: 'key' });
  return { salt, recovery };
}

/** Copies the key for upgrades alone, because no running machine may hold a recovery key. */
export async function copyUpgradeKey(from: string, to: string, flag: 'w' | 'wx'): Promise<void> {
  const { recovery: _, ...key } = await readKeyFile(from);
  await writeText(to, keyFileText(key), { mode: 0o600, flag, flush: true });
}
