// Renders the tray icon, and only updates what has changed, so that an open menu does not flicker.

import path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { Menu, nativeImage, nativeTheme, Tray, type NativeImage } from 'electron';
import {
  withoutMeasurements,
  type MenuIcon,
  type TrayAction,
  type TrayEntry,
  type TrayIcon,
} from './tray-entry.ts';
import type { TrayView } from './tray-view.ts';

export interface TrayControl {
  show(view: TrayView): void;
  /** After the system's theme has changed. */
  redraw(): void;
  destroy(): void;
}

/** The tooltip of Windows holds 127 characters. */
const longestTooltip = 127;
/** How long the delays in the menu may be out of date. */
const measurementsMs = 30_000;

export function createTray(iconFolder: string, act: (action: TrayAction) => void): TrayControl {
  let tray: Tray | undefined;
  let shown: TrayView | undefined;
  let drawn = '';
  let built: { readonly menu: readonly TrayEntry[]; readonly atMs: number } | undefined;

  const build = (menu: readonly TrayEntry[]): void => {
    const imageOf = (icon: MenuIcon): NativeImage =>
      nativeImage.createFromPath(path.join(iconFolder, `${icon}-${menuVariant()}.png`));
    tray?.setContextMenu(
      Menu.buildFromTemplate(menu.map((entry) => menuItem(entry, act, imageOf))),
    );
    built = { menu, atMs: performance.now() };
  };
  const isBuilt = (menu: readonly TrayEntry[]): boolean => {
    if (built === undefined) return false;
    if (performance.now() - built.atMs > measurementsMs) return isDeepStrictEqual(menu, built.menu);
    return isDeepStrictEqual(withoutMeasurements(menu), withoutMeasurements(built.menu));
  };

  const draw = (icon: TrayIcon): void => {
    const file = path.join(iconFolder, `${icon}-${variant()}.png`);
    if (file === drawn) return;
    drawn = file;
    const image = loadIcon(file);
    if (tray === undefined) {
      tray = new Tray(image);
      // On macOS a click opens the menu, and would open the window besides.
      if (process.platform !== 'darwin') tray.on('click', () => act({ do: 'open', page: '' }));
    } else tray.setImage(image);
  };

  return {
    show(view) {
      draw(view.icon);
      if (view.tooltip !== shown?.tooltip) tray?.setToolTip(view.tooltip.slice(0, longestTooltip));
      if (!isBuilt(view.menu)) build(view.menu);
      shown = view;
    },
    redraw() {
      if (shown === undefined) return;
      draw(shown.icon);
      build(shown.menu);
    },
    destroy() {
      tray?.destroy();
      tray = undefined;
      shown = undefined;
      built = undefined;
      drawn = '';
    },
  };
}

/**
 * macOS colours a template by itself; elsewhere the panel follows the system's theme, whichever one
 * the person has chosen for the window.
 */
function variant(): 'template' | 'on-dark' | 'on-light' {
  if (process.platform === 'darwin') return 'template';
  return panelIsDark() ? 'on-dark' : 'on-light';
}

/** On Linux the panel draws the menu. Elsewhere it has the theme of the window. */
function menuVariant(): 'on-dark' | 'on-light' {
  const isDark = process.platform === 'linux' ? panelIsDark() : nativeTheme.shouldUseDarkColors;
  return isDark ? 'on-dark' : 'on-light';
}

/** The last known system theme. Linux does not report it while the window has its own theme. */
let systemIsDark: boolean | undefined;

function panelIsDark(): boolean {
  if (process.platform === 'win32') return nativeTheme.shouldUseDarkColorsForSystemIntegratedUI;
  if (nativeTheme.themeSource === 'system') systemIsDark = nativeTheme.shouldUseDarkColors;
  return systemIsDark ?? nativeTheme.shouldUseDarkColors;
}

function loadIcon(file: string): NativeImage {
  // Takes `…@2x.png` beside it for dense screens.
  const image = nativeImage.createFromPath(file);
  if (process.platform === 'darwin') image.setTemplateImage(true);
  return image;
}

export function menuItem(
  entry: TrayEntry,
  act: (action: TrayAction) => void,
  imageOf?: (icon: MenuIcon) => NativeImage,
): Electron.MenuItemConstructorOptions {
  if (entry.kind === 'separator') return { type: 'separator' };
  const icon = entry.icon && imageOf?.(entry.icon);
  const look = { label: escaped(entry.label), ...(icon === undefined ? {} : { icon }) };
  switch (entry.kind) {
    case 'line':
      return { ...look, enabled: false };
    case 'item':
      return { ...look, click: () => act(entry.action) };
    case 'submenu':
      return { ...look, submenu: entry.entries.map((inner) => menuItem(inner, act, imageOf)) };
  }
}

/** A single `&` marks a shortcut; names of clusters may have one. */
function escaped(label: string): string {
  return label.replaceAll('&', '&&');
}
