// The system's dialogs for opening and saving a file.

import { join } from 'node:path';
import { app, dialog, type BrowserWindow } from 'electron';
import { SyncerError } from '../../proto/errors.ts';
import type { Translate } from '../../proto/text/translate.ts';

export interface DialogOwner {
  readonly window: () => BrowserWindow | undefined;
  readonly t: () => Translate;
}

/** Without a folder, the dialog would open the working directory, on Windows that of the program. */
export function saveDialog(
  title: string,
  name: string,
  folder: 'documents' | 'downloads',
): Electron.SaveDialogOptions {
  return { title, defaultPath: join(app.getPath(folder), name) };
}

export async function askWhereToSave(
  { window, t }: DialogOwner,
  title:
    | 'desktop.bundle.title'
    | 'desktop.export.title'
    | 'ui.upgrade.back-up'
    | 'recovery.ui.save',
  name: string,
): Promise<string> {
  const options = saveDialog(t()(title), name, 'documents');
  const parent = window();
  const { canceled, filePath } = await (parent === undefined
    ? dialog.showSaveDialog(options)
    : dialog.showSaveDialog(parent, options));
  if (canceled || filePath === '') throw new SyncerError('request.cancelled');
  return filePath;
}

export async function askWhatToOpen(
  { window }: DialogOwner,
  options: Electron.OpenDialogOptions,
): Promise<string | undefined> {
  const parent = window();
  const { filePaths } = await (parent === undefined
    ? dialog.showOpenDialog(options)
    : dialog.showOpenDialog(parent, options));
  return filePaths[0];
}
