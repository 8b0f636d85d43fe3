// Saves the recovery file, and takes over with one. Its key passes between the file and the daemon, and never reaches the window.

import { existsSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import path from 'node:path';
import type { ControlClient } from '../../proto/control/client.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { DesktopHandlers } from '../../proto/ipc/contract.ts';
import { readPublicKey } from '../../proto/program/keys.ts';
import {
  copyUpgradeKey,
  readRecoveryFile,
  saveRecoveryFile,
  unlockRecoveryFile,
} from '../../proto/program/recovery-file.ts';
import { askWhatToOpen, askWhereToSave, type DialogOwner } from './file-dialogs.ts';

/** How long an unlocked key stays in memory without being used. */
const unlockedMs = 600_000;

export function recoveryHandlers(
  options: DialogOwner & { readonly keyFile: string },
  daemon: () => Promise<ControlClient>,
) {
  const { keyFile } = options;
  let file = '';
  let secret: string | undefined;
  const lock = setTimeout(() => (secret = undefined), unlockedMs).unref();

  async function where() {
    const to = await askWhereToSave(options, 'recovery.ui.save', 'syncer-recovery.key');
    // This workstation must not hold the key that overrules it.
    return { file: to, flag: path.resolve(to) === path.resolve(keyFile) ? 'wx' : 'w' } as const;
  }

  async function adoptUpgradeKey(): Promise<void> {
    if (existsSync(keyFile)) {
      const own = await readPublicKey(keyFile).catch(() => '');
      if (own === (await readPublicKey(file))) return;
      // Some machine may have pinned it.
      await rename(keyFile, `${keyFile}.${Date.now()}`);
    }
    await copyUpgradeKey(file, keyFile, 'wx');
  }

  return {
    async saveRecoveryFile({ passphrase }) {
      await saveRecoveryFile(await daemon(), { keyFile, passphrase }, where);
      return null;
    },
    async chooseRecoveryFile() {
      const title = options.t()('recovery.ui.choose');
      const chosen = await askWhatToOpen(options, { title, properties: ['openFile'] });
      if (chosen === undefined) throw new SyncerError('request.cancelled');
      await readRecoveryFile(chosen);
      [file, secret] = [chosen, undefined];
      return { name: path.basename(file) };
    },
    async unlockRecoveryFile({ passphrase }) {
      const content = await unlockRecoveryFile(file, async () => passphrase);
      ({ secret } = content);
      lock.refresh();
      return { site: content.site, workstation: content.workstation };
    },
    async takeOver(request) {
      if (secret === undefined) throw new SyncerError('recovery.locked');
      lock.refresh();
      const sent = { ...request, secret };
      // First, because the file may be on a stick that is pulled out afterwards.
      if (!request.dryRun) await adoptUpgradeKey();
      return (await daemon()).call('takeOver', sent);
    },
  } satisfies Partial<DesktopHandlers>;
}
