// Shows the manual that is built into the program (build/manual.ts), so that Help works offline.

import { BrowserWindow, shell } from 'electron';
import { pageOrigin } from './page-scheme.ts';
import { windowColor } from './window.ts';

let window: BrowserWindow | undefined;

/** Opens a page, given as its path in the manual. */
export function showManual(page: string, icon: string): void {
  if (window === undefined) {
    window = new BrowserWindow({
      width: 1100,
      height: 800,
      minWidth: 640,
      minHeight: 480,
      backgroundColor: windowColor(),
      icon,
      autoHideMenuBar: true,
      webPreferences: { sandbox: true, spellcheck: false, devTools: false },
    });
    window.once('closed', () => (window = undefined));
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
