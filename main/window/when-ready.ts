// Waits for the first picture of a hidden window. Under Wayland, such a window may never be drawn (electron 48859).

import type { EventEmitter } from 'node:events';

const timeoutMs = 1_500;

/** Calls `show` once: at `ready-to-show`, or after a timeout. Not if the window is closed first. */
export function whenReady(window: Pick<EventEmitter, 'once' | 'off'>, show: () => void): void {
  const cancel = (): void => {
    clearTimeout(timer);
    window.off('ready-to-show', finish);
  };
  const finish = (): void => {
    cancel();
    show();
  };
  const timer = setTimeout(finish, timeoutMs);
  window.once('ready-to-show', finish);
  window.once('close', cancel);
  window.once('closed', cancel);
}
