// Where a window opens again. The screen that it was on may be gone, or smaller.

import type { Rectangle } from 'electron';

/** Returns bounds within the screen that shows most of the window, or else within the first one. */
export function fitToScreens(bounds: Rectangle, screens: readonly Rectangle[]): Rectangle {
  const [screen = bounds] = screens.toSorted((a, b) => overlap(bounds, b) - overlap(bounds, a));
  const width = Math.min(bounds.width, screen.width);
  const height = Math.min(bounds.height, screen.height);
  return {
    x: Math.max(screen.x, Math.min(bounds.x, screen.x + screen.width - width)),
    y: Math.max(screen.y, Math.min(bounds.y, screen.y + screen.height - height)),
    width,
    height,
  };
}

function overlap(a: Rectangle, b: Rectangle): number {
  const width = Math.min(a.x + a.width, b.x + b.width) - Math.max(a.x, b.x);
  const height = Math.min(a.y + a.height, b.y + b.height) - Math.max(a.y, b.y);
  return Math.max(0, width) * Math.max(0, height);
}
