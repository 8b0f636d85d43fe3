// Tells V8 when the daemon is idle, as a browser does for a tab in the background. V8 then collects garbage without
// waking other threads, and gives free memory back to the system. Both would slow down an import.

import { PerformanceObserver } from 'node:perf_hooks';
import { setFlagsFromString } from 'node:v8';
import { every, systemClock } from '../support/clock.ts';

const windowMs = 5_000;
/** A daemon is idle after a window in which it took less processor time, and busy as soon as it has taken more. */
const busyMs = 250;

/** Applies to all threads of this process. */
export function followIdleness(): void {
  // Node 22 lacks these modes.
  if (Number.parseInt(process.versions.v8, 10) < 13) return;
  let isIdle = false;
  let since = process.cpuUsage();
  const isBusy = (): boolean => {
    const { user, system } = process.cpuUsage(since);
    return (user + system) / 1_000 > busyMs;
  };
  const setIdle = (wanted: boolean): void => {
    if (wanted === isIdle) return;
    isIdle = wanted;
    const no = isIdle ? '' : 'no-';
    setFlagsFromString(`--${no}efficiency-mode --${no}memory-saver-mode`);
  };
  // Processor time is real time, so the window must be, too, whichever clock the daemon has.
  every(systemClock, windowMs, () => {
    setIdle(!isBusy());
    since = process.cpuUsage();
  });
  // All work causes collections, so the end of idleness needs no fast timer.
  new PerformanceObserver(() => {
    if (isIdle && isBusy()) setIdle(false);
  }).observe({ type: 'gc' });
}
