// How long each test file takes on two cores. That decides which unit tests `npm test` leaves to the project `slow`,
// which files start first, and how many fit into a time budget. `npm run test:all -- --record` measures it again.

import { writeFileSync } from 'node:fs';
import path from 'node:path';
import recorded from './times.json' with { type: 'json' };

/** Faster files are not listed. */
export const slowSeconds = 2;
const quickSeconds = 0.3;
/** These start real servers or Electron, so one that is not listed has not been measured. */
const withPeers = /^test\/(?:interop|desktop)\//;
const assumedSeconds = 60;

const times: Readonly<Record<string, number>> = recorded;

export const slowFiles: readonly string[] = Object.keys(times);

export function secondsOf(file: string): number {
  return times[file] ?? (withPeers.test(file) ? assumedSeconds : quickSeconds);
}

/** Returns the slow ones of these files. Each folder keeps its fastest. */
export function slowAmong(files: readonly string[]): readonly string[] {
  const sorted = files.toSorted((a, b) => secondsOf(a) - secondsOf(b));
  return [...Map.groupBy(sorted, (file) => path.dirname(file)).values()]
    .flatMap(([, ...others]) => others)
    .filter((file) => file in times);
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
