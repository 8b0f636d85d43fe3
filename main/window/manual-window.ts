// Shows the manual that is built into the program (build/manual.ts), so that Help works offline.

import { BrowserWindow, shell } from 'electron';
import type { Locale } from '../../proto/text/translate.ts';
import { pageOrigin } from './page-scheme.ts';

let window: BrowserWindow | undefined;

/** Opens the page about the desktop program. */
export function showManual(locale: Locale, icon: string): void {
  if (window === undefined) {
    window = new BrowserWindow({
      width: 900,
      height: 800,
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
  const folder = locale === 'en' ? '' : `${locale}/`;
  void window.loadURL(`${pageOrigin}/manual/docs/${folder}desktop.html`);
  window.show();
}

export function closeManual(): void {
  window?.close();
}
