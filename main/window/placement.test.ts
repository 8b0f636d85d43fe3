import { expect, it } from 'vitest';
import { fitToScreens } from './placement.ts';

const laptop = { x: 0, y: 25, width: 1280, height: 775 };
const monitor = { x: -2560, y: 0, width: 2560, height: 1440 };
const bounds = { x: -2000, y: 100, width: 1000, height: 1200 };

it('keeps a window where it was', () => {
  expect(fitToScreens(bounds, [laptop, monitor])).toEqual(bounds);
});

it('brings a window back from a screen that is gone', () => {
  expect(fitToScreens(bounds, [laptop])).toEqual({ ...laptop, width: 1000 });
});
