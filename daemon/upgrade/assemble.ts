// Puts a new version together, from the files that were sent and those that the running one has too, and checks that it starts.

import { execFile } from 'node:child_process';
import { constants } from 'node:fs';
import { chmod, copyFile, mkdir, open, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../../proto/error-message.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { Manifest, ProgramFile } from '../../proto/program/manifest.ts';
import { syncDirectory } from '../../proto/system/sync-directory.ts';
import { isIntact, requireAllowed, sizeOf, writingTo, type Inbox } from './inbox.ts';
import { lastLines } from './output.ts';
import { commandOf } from './program-folder.ts';

const checkTimeoutMs = 120_000;

/** Returns the files that `running` does not have. */
export async function changedFiles({ files }: Manifest, running: string): Promise<ProgramFile[]> {
  const changed: ProgramFile[] = [];
  for (const file of files) {
    if (!(await isIntact(path.join(running, file.path), file))) changed.push(file);
  }
  return changed;
}

/** When it resolves, `target` has exactly the files of the manifest, also after a power cut. */
export function assemble(
  manifest: Manifest,
  { running, inbox, target }: { running: string; inbox: Inbox; target: string },
): Promise<void> {
  return writingTo(target, async () => {
    await rm(target, { recursive: true, force: true });
    const folders = new Set([path.dirname(path.dirname(target))]);
    for (const file of manifest.files) {
      const to = path.join(target, file.path);
      const folder = path.dirname(to);
      if (!folders.has(folder)) await mkdir(folder, { recursive: true, mode: 0o700 });
      for (let each = folder; !folders.has(each); each = path.dirname(each)) folders.add(each);
      const sent = inbox.pathOf(file.sha256);
      await place(file, (await sizeOf(sent)) > 0 ? sent : path.join(running, file.path), to);
    }
    for (const folder of folders) syncDirectory(folder);
  });
}

async function place(file: ProgramFile, from: string, to: string): Promise<void> {
  const damaged = new SyncerError('upgrade.damaged', { file: file.path });
  if ((await sizeOf(from)) !== file.size) throw damaged;
  if (file.size === 0) await writeFile(to, '', { flag: 'wx' });
  else await copyFile(from, to, constants.COPYFILE_EXCL | constants.COPYFILE_FICLONE);
  if (!(await isIntact(to, file))) throw damaged;
  await chmod(to, file.executable ? 0o700 : 0o600);
  const handle = await open(to);
  await handle.sync().finally(() => handle.close());
}

/** Lets the new version read this daemon's settings. That also fails on a disk that is mounted `noexec`. */
export async function checkProgram(program: string, daemonFlags: readonly string[]): Promise<void> {
  const [node, entry] = commandOf(program);
  // With a setting among its flags, the command does not leave the check to the running daemon.
  const args = [entry, 'config', 'check', ...daemonFlags, '--log-format', 'json'];
  const options = { timeout: checkTimeoutMs, killSignal: 'SIGKILL' } as const;
  const failure = await new Promise<string | undefined>((resolve) => {
    execFile(node, args, options, (error, stdout, stderr) => {
      const ending = error?.killed === true ? 'ETIMEDOUT' : (error?.code ?? error?.signal);
      resolve(error === null ? undefined : lastLines(`${stdout}${stderr}`) || String(ending));
    });
  }).catch((error: unknown) => {
    // Node throws for EPERM, and passes most other errors of a start to the callback.
    requireAllowed(node, error);
    return errorMessage(error);
  });
  if (failure !== undefined) throw new SyncerError('upgrade.check-failed', { output: failure });
}
