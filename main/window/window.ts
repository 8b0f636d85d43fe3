// The window: created when first needed, and hidden or closed according to the settings. The first start has a small
// window of its own, which the main one replaces when the page leaves the wizard.

import { BrowserWindow, nativeTheme, screen } from 'electron';
import type { SavedState } from '../settings/saved-state.ts';
import type { Dock } from './dock.ts';
import { pageOrigin } from './page-scheme.ts';
import { fitToScreens } from './placement.ts';
import { whenReady } from './when-ready.ts';

/** Pause before a page that has died is loaded again. With a lower value, one that dies at once costs more. */
const retryIntervalMs = 5_000;
/** Dragging the window and typing in a filter cause one write. */
const saveAfterMs = 500;

const sizes = {
  main: { width: 1280, height: 800, minWidth: 640, minHeight: 480 },
  setup: {
    width: 720,
    height: 560,
    useContentSize: true,
    autoHideMenuBar: true,
    resizable: false,
    maximizable: false,
    fullscreenable: false,
  },
} as const;

export interface WindowSettings {
  readonly preload: string;
  readonly icon: string;
  readonly devTools: boolean;
  readonly dock: Dock;
  /** Keeps size, place and page of the main window. */
  readonly saved: SavedState;
  /** What the close button does now. */
  readonly onClose: () => 'hide' | 'quit';
  /** Whether there is a tray to bring a hidden window back from. */
  readonly hasTray: () => Promise<boolean>;
  readonly quit: () => void;
  /** Whether the wizard has neither been finished nor skipped yet. */
  readonly isFirstStart: () => boolean;
  readonly showsSamples: () => boolean;
}

export interface WindowControl {
  /** `undefined` until it was first shown. */
  readonly window: BrowserWindow | undefined;
  /** The route that it shows, with its query; empty while it is hidden. */
  readonly page: string;
  /** Shows it, at a page of the fragment where one is named, or else where it was. */
  show(page: string): void;
  /** Opens a new window at this page, which knows nothing of what the old one showed. */
  replace(page: string): void;
  hide(): void;
  isLookedAt(): boolean;
  /** From now on, lets the window close. */
  release(): void;
}

export function createWindow(settings: WindowSettings): WindowControl {
  let window: BrowserWindow | undefined;
  let isSetup = false;
  let isOfSamples = false;
  let released = false;
  let present = '';
  let saving: NodeJS.Timeout | undefined;

  const save = (): void => {
    clearTimeout(saving);
    if (window === undefined || window.isDestroyed() || isSetup || isOfSamples) return;
    // In any other state, systems disagree about its size.
    const isPlaced = window.isVisible() && !window.isMinimized() && !window.isFullScreen();
    const isMaximized = window.isMaximized();
    settings.saved.save({
      page: isWizard(present) ? '' : present,
      ...(isPlaced && { isMaximized }),
      ...(isPlaced && !isMaximized && { bounds: window.getBounds() }),
    });
  };
  const saveSoon = (): void => {
    clearTimeout(saving);
    saving = setTimeout(save, saveAfterMs);
  };

  const make = (page: string): BrowserWindow => {
    isSetup = isWizard(page) && settings.isFirstStart();
    isOfSamples = settings.showsSamples();
    present = page;
    const { bounds, isMaximized } = settings.saved.values;
    const screens = screen.getAllDisplays().map(({ workArea }) => workArea);
    const made = new BrowserWindow({
      ...(isSetup ? sizes.setup : { ...sizes.main, ...(bounds && fitToScreens(bounds, screens)) }),
      show: false,
      title: 'ServiceCenter Syncer',
      icon: settings.icon,
      backgroundColor: windowColor(),
      webPreferences: {
        preload: settings.preload,
        sandbox: true,
        contextIsolation: true,
        nodeIntegration: false,
        webSecurity: true,
        webviewTag: false,
        spellcheck: false,
        navigateOnDragDrop: false,
        devTools: settings.devTools,
      },
    });
    settings.dock.add(made);
    whenReady(made, () => {
      if (!isSetup && isMaximized === true) made.maximize();
      made.show();
    });
    made.on('resize', saveSoon).on('move', saveSoon);
    made.on('close', (event) => {
      save();
      if (released) return;
      event.preventDefault();
      if (settings.onClose() === 'hide') void putAside(made);
      else settings.quit();
    });
    made.once('closed', () => {
      settings.dock.remove(made);
      if (window === made) window = undefined;
    });
    made.webContents.on('did-navigate-in-page', (_, url) => {
      const next = new URL(url).hash.replace(/^#\/?/, '');
      if (window !== made) return;
      present = next;
      saveSoon();
      // The wizard keeps its window after Start, until it is left.
      const needsSetup = isWizard(next) && (isSetup || settings.isFirstStart());
      if (needsSetup !== isSetup) replace(next);
    });
    // Where memory is short, Linux ends this process first. The window would stay white.
    made.webContents.on('render-process-gone', () => {
      setTimeout(() => {
        if (!made.isDestroyed()) made.webContents.reload();
      }, retryIntervalMs);
    });
    void made.loadURL(`${pageOrigin}/${fragment(page)}`);
    return made;
  };

  const replace = (page: string): void => {
    const old = window;
    window = make(page);
    // Electron still uses the old page while it reports an event of it.
    setImmediate(() => old?.destroy());
  };

  const hide = (made = window): void => {
    if (made === undefined) return;
    made.hide();
    settings.dock.remove(made);
  };

  /** Hides the window, or minimises it if there is no tray to bring it back. */
  const putAside = async (made: BrowserWindow): Promise<void> => {
    const hasTray = await settings.hasTray();
    if (made.isDestroyed()) return;
    if (hasTray) hide(made);
    else made.minimize();
  };

  return {
    get window() {
      return window;
    },
    get page() {
      return window?.isVisible() === true ? present : '';
    },
    show(page) {
      if (window === undefined) {
        window = make(page || (settings.saved.values.page ?? ''));
        return;
      }
      // Any other page would lead back to the wizard, without its answers.
      if (page !== '' && !(isSetup && settings.isFirstStart())) {
        // The fragment alone changes: the page stays, its router follows.
        void window.loadURL(`${pageOrigin}/${fragment(page)}`);
      }
      settings.dock.add(window);
      if (window.isMinimized()) window.restore();
      window.show();
      window.focus();
    },
    replace,
    hide,
    isLookedAt: () => window?.isVisible() === true && window.isFocused(),
    release() {
      save();
      released = true;
    },
  };
}

/** Shown until the page is drawn: `--window` of renderer/styles/tokens.css. */
export function windowColor(): string {
  return nativeTheme.shouldUseDarkColors ? '#0b0c0f' : '#f4f5f7';
}

function isWizard(page: string): boolean {
  return page.split('?')[0] === 'wizard';
}

function fragment(page: string): string {
  return page === '' ? '' : `#/${page}`;
}
