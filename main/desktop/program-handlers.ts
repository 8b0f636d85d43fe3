// Gives the window the server files that it sends to other machines, and signs them with this workstation's key.

import { execFile } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { app } from 'electron';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { DesktopHandlers } from '../../proto/ipc/contract.ts';
import { createKeyFile, readPublicKey, unlockKeyFile } from '../../proto/program/keys.ts';
import { orderText } from '../../proto/program/order.ts';
import { copyUpgradeKey } from '../../proto/program/recovery-file.ts';
import { ServerFile, serverFileName } from '../../proto/program/server-file.ts';
import type { Layout } from '../layout.ts';
import { askWhatToOpen, askWhereToSave, type DialogOwner } from './file-dialogs.ts';

export interface ProgramOptions extends DialogOwner {
  readonly layout: Pick<Layout, 'serverFiles' | 'daemonEntry'>;
  readonly keyFile: string;
}

/** An open server file takes over 200 MB of memory. */
const idleMs = 60_000;

export function programHandlers(options: ProgramOptions) {
  const { keyFile, layout } = options;
  /** By their checksums. */
  const paths = new Map<string, string>();
  let open: ServerFile | undefined;
  let building: Promise<string> | undefined;
  const idle = setTimeout(() => (open = undefined), idleMs).unref();

  async function programWith(sha256: string): Promise<ServerFile> {
    const file = paths.get(sha256) ?? '';
    const program = open?.sha256 === sha256 ? open : await ServerFile.open(file);
    if (program.sha256 !== sha256) throw new SyncerError('upgrade.damaged', { file });
    idle.refresh();
    return (open = program);
  }

  async function choose(title: 'ui.upgrade.choose' | 'ui.upgrade.restore'): Promise<string> {
    const file = await askWhatToOpen(options, {
      title: options.t()(title),
      properties: ['openFile'],
    });
    if (file === undefined) throw new SyncerError('request.cancelled');
    return file;
  }

  return {
    async openProgram({ which }) {
      const file = await (which === 'chosen'
        ? choose('ui.upgrade.choose')
        : (building ??= ownServerFile(layout).finally(() => (building = undefined))));
      const { version, processor, sha256, size, signaturePath } = (open =
        await ServerFile.open(file));
      paths.set(sha256, file);
      idle.refresh();
      return {
        version,
        processor,
        sha256,
        size,
        name: path.basename(file),
        isSigned: existsSync(signaturePath),
      };
    },
    readProgram: async ({ sha256, ranges }) => (await programWith(sha256)).read(ranges),
    async signProgram({ sha256, passphrase }) {
      const program = await programWith(sha256);
      const signed = await (passphrase === undefined
        ? program.signed()
        : program.sign(await unlockKeyFile(keyFile, passphrase)));
      if (signed !== undefined) return signed;
      throw new SyncerError('upgrade.unsigned', { file: program.file, why: 'missing' });
    },
    signOrder: async ({ order, passphrase }) =>
      (await unlockKeyFile(keyFile, passphrase)).sign(orderText(order)),
    async upgradeKey({ step, passphrase = '' }) {
      if (step === 'create') await createKeyFile(keyFile, passphrase);
      if (step === 'restore')
        await copyUpgradeKey(await choose('ui.upgrade.restore'), keyFile, 'wx');
      if (step === 'back-up')
        await copyUpgradeKey(
          keyFile,
          await askWhereToSave(options, 'ui.upgrade.back-up', 'upgrade.key'),
          'w',
        );
      return { publicKey: existsSync(keyFile) ? await readPublicKey(keyFile) : '' };
    },
  } satisfies Partial<DesktopHandlers>;
}

/** A package has it. A checkout builds it from its bundles, unless it is newer than those. */
async function ownServerFile({
  serverFiles,
  daemonEntry,
}: ProgramOptions['layout']): Promise<string> {
  const file = path.join(serverFiles, serverFileName(app.getVersion(), 'x64'));
  const builtMs = statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  if (app.isPackaged || builtMs > statSync(daemonEntry).mtimeMs) return file;
  const bundles = path.dirname(serverFiles);
  // On Windows, npm is a batch file.
  const shell = process.platform === 'win32';
  const folders = ['--bundles', bundles, '--output', serverFiles].map((word) =>
    shell ? `"${word}"` : word,
  );
  const args = [
    'run',
    'package',
    '--',
    '--form',
    'server',
    '--processor',
    'x64',
    '--no-verify',
    ...folders,
  ];
  await promisify(execFile)('npm', args, { cwd: bundles, shell, windowsHide: true }).catch(
    (cause: unknown) => {
      const reason = errorMessage(cause).trim().split('\n').at(-1) ?? '';
      throw new SyncerError('request.file-unwritable', { file, reason }, cause);
    },
  );
  return file;
}
