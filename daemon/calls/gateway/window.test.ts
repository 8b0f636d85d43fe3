import { expect, it } from 'vitest';
import { ReceiveWindow } from './window.ts';

const roundTripMs = 100;

/** Returns how long the line needs for one window, after a download of that length. */
function windowMs(megabits: number, downloadMs: number): number {
  const bytesPerMs = megabits * 125;
  const window = new ReceiveWindow();
  window.measured(roundTripMs);
  for (let nowMs = 0; nowMs < downloadMs; nowMs++) {
    const renewalMs = roundTripMs + window.bytes / 2 / bytesPerMs;
    window.received(Math.min(bytesPerMs, window.bytes / renewalMs), nowMs);
  }
  return window.bytes / bytesPerMs;
}

it.for([10, 100, 300])('fills %i Mbit/s within a second, and keeps the queue short', (megabits) => {
  expect(windowMs(megabits, 1_000)).toBeGreaterThan(2 * roundTripMs);
  expect(windowMs(megabits, 10_000)).toBeLessThan(3.5 * roundTripMs);
});
