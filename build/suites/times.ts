// How long each test file takes on two cores. That decides which unit tests `npm test` leaves to the project `slow`,
// which files start first, and how many fit into a time budget. `npm run test:all -- --record` measures it again.

import { writeFileSync } from 'node:fs';
import recorded from './times.json' with { type: 'json' };

/** Faster files are not listed. */
export const slowSeconds = 2;
const quickSeconds = 0.3;
/** These start daemons, real servers or a browser, so one that is not listed has not been measured. */
const withPeers = /^test\/(?:interop|desktop|ui|cluster|network|e2e)\//;
const assumedSeconds = 60;

const times: Readonly<Record<string, number>> = recorded;

export const slowFiles: readonly string[] = Object.keys(times);

export function secondsOf(file: string): number {
  return times[file] ?? (withPeers.test(file) ? assumedSeconds : quickSeconds);
}

/** Of `files`, those that were not measured keep their times. */
export function recordTimes(files: readonly string[], measured: ReadonlyMap<string, number>): void {
  const rows = files.toSorted().flatMap((file) => {
    const seconds = measured.get(file) ?? times[file] ?? 0;
    return seconds < slowSeconds ? [] : [[file, Math.round(seconds)] as const];
  });
  const text = JSON.stringify(Object.fromEntries(rows), undefined, 2);
  writeFileSync(new URL('times.json', import.meta.url), `${text}\n`);
}
