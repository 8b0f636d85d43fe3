// The menu of the window (on macOS, of the screen), in the language of the person. Windows and Linux
// show it on Alt; its shortcuts work everywhere.

import { Menu } from 'electron';
import type { Translate } from '../../proto/text/translate.ts';
import type { TrayAction, TrayEntry } from '../tray/tray-entry.ts';
import { menuItem } from '../tray/tray.ts';

export interface MenuOptions {
  readonly devTools: boolean;
  readonly update: readonly TrayEntry[];
  readonly act: (action: TrayAction) => void;
  readonly openLogs: () => void;
}

export function setApplicationMenu(t: Translate, parts: MenuOptions): void {
  const { devTools, act } = parts;
  Menu.setApplicationMenu(
    Menu.buildFromTemplate([
      {
        label: t('desktop.menu.file'),
        submenu: [
          {
            label: t('desktop.tray.settings'),
            accelerator: 'CmdOrCtrl+,',
            click: () => act({ do: 'open', page: 'settings' }),
          },
          { role: 'close', label: t('desktop.menu.close') },
          { type: 'separator' },
          {
            label: t('desktop.tray.quit'),
            accelerator: 'CmdOrCtrl+Q',
            click: () => act({ do: 'quit' }),
          },
        ],
      },
      {
        label: t('desktop.menu.edit'),
        submenu: [
          { role: 'undo', label: t('desktop.menu.undo') },
          { role: 'redo', label: t('desktop.menu.redo') },
          { type: 'separator' },
          { role: 'cut', label: t('desktop.menu.cut') },
          { role: 'copy', label: t('desktop.menu.copy') },
          { role: 'paste', label: t('desktop.menu.paste') },
          { role: 'selectAll', label: t('desktop.menu.select-all') },
        ],
      },
      {
        label: t('desktop.menu.view'),
        submenu: [
          { role: 'reload', label: t('desktop.menu.reload') },
          { type: 'separator' },
          { role: 'zoomIn', label: t('desktop.menu.zoom-in') },
          { role: 'zoomOut', label: t('desktop.menu.zoom-out') },
          { role: 'resetZoom', label: t('desktop.menu.zoom-reset') },
          ...(devTools
            ? [{ role: 'toggleDevTools' as const, label: t('desktop.menu.developer') }]
            : []),
        ],
      },
      {
        label: t('desktop.menu.window'),
        submenu: [{ role: 'minimize', label: t('desktop.menu.minimize') }],
      },
      {
        role: 'help',
        label: t('desktop.menu.help'),
        submenu: [
          { label: t('desktop.menu.manual'), click: () => act({ do: 'help' }) },
          {
            label: t('desktop.menu.diagnostics'),
            accelerator: 'F1',
            click: () => act({ do: 'open', page: 'diagnostics' }),
          },
          { label: t('desktop.menu.logs'), click: parts.openLogs },
          { type: 'separator' },
          ...parts.update.map((entry) => menuItem(entry, act)),
          { label: t('desktop.menu.about'), click: () => act({ do: 'about' }) },
        ],
      },
    ]),
  );
}
