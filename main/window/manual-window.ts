// Shows the manual that is built into the program (build/manual), so that Help works offline.

import { existsSync } from 'node:fs';
import { BrowserWindow, dialog, shell } from 'electron';
import type { Translate } from '../../proto/text/translate.ts';
import type { Layout } from '../layout.ts';
import type { Dock } from './dock.ts';
import { pageOrigin } from './page-scheme.ts';
import { windowColor } from './window.ts';

let window: BrowserWindow | undefined;

/** Opens a page, given as its path in the manual. */
export function showManual(page: string, layout: Layout, t: Translate, dock: Dock): void {
  if (!existsSync(layout.manual)) {
    void dialog.showMessageBox({
      message: t('desktop.manual.not-built'),
      detail: t('desktop.manual.not-built-remedy'),
    });
    return;
  }
  if (window === undefined) {
    const made = new BrowserWindow({
      width: 1100,
      height: 800,
      minWidth: 640,
      minHeight: 480,
      backgroundColor: windowColor(),
      icon: layout.windowIcon,
      autoHideMenuBar: true,
      webPreferences: { sandbox: true, spellcheck: false, devTools: false },
    });
    window = made;
    dock.add(made);
    made.once('closed', () => {
      dock.remove(made);
      window = undefined;
    });
    // restrictions.ts prevents the navigation itself.
    window.webContents.on('will-frame-navigate', ({ url }) => {
      if (url.startsWith('https://')) void shell.openExternal(url);
    });
  }
  void window.loadURL(`${pageOrigin}/manual/${page}`);
  if (window.isMinimized()) window.restore();
  window.show();
}

export function closeManual(): void {
  window?.close();
}
