// What the operating system tells the program: start again, end, sleep and wake.

import { app, BaseWindow, powerMonitor } from 'electron';
import type { Supervisor } from '../daemon/supervisor.ts';

export interface SystemListeners {
  /** The user has started the program while it was running. */
  readonly reopen: () => void;
  readonly quit: () => void;
  readonly supervisor: Supervisor;
}

/** Windows kills a program without a visible window 5 s after it has announced the end of the session. */
const sessionEndMs = 4_000;

export function listenToSystem({ reopen, quit, supervisor }: SystemListeners): void {
  app.on('second-instance', reopen);
  // macOS starts no second process from the Finder or Launchpad.
  app.on('activate', reopen);
  // The tray stays when the window is gone.
  app.on('window-all-closed', () => undefined);

  /** `preventDefault` makes Electron, or the system, wait until we exit. */
  const quitFirst = (event?: Electron.Event): void => {
    event?.preventDefault();
    quit();
  };
  app.on('before-quit', quitFirst);
  powerMonitor.on('shutdown', quitFirst);
  // A service manager, the end of a session, or Ctrl-C in a terminal.
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(signal, quit);

  // Windows announces logoff and shutdown only to windows, and ours may never have been opened. The process
  // can be killed as soon as the listener returns, so it has to block.
  new BaseWindow({ show: false, skipTaskbar: true }).on('session-end', () => {
    supervisor.endNow(sessionEndMs);
    quit();
  });

  powerMonitor.on('suspend', () => supervisor.suspended());
  powerMonitor.on('resume', () => supervisor.resumed());
}
