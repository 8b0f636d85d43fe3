// On macOS, the package starts without an icon in the Dock, and so without a menu bar. It has both while a window is open.

import type { App, BrowserWindow } from 'electron';

type Window = Pick<BrowserWindow, 'id'>;

/** Told by whoever shows or hides a window. The events `show` and `hide` also come when another window covers it. */
export interface Dock {
  add(window: Window): void;
  remove(window: Window): void;
}

export function createDock(app: Pick<App, 'setActivationPolicy'>, platform: NodeJS.Platform): Dock {
  const open = new Set<Window>();
  const setPolicy = (policy: 'regular' | 'accessory'): void => {
    if (platform === 'darwin') app.setActivationPolicy(policy);
  };
  return {
    add(window) {
      if (open.size === 0) setPolicy('regular');
      open.add(window);
    },
    remove(window) {
      if (open.delete(window) && open.size === 0) setPolicy('accessory');
    },
  };
}
