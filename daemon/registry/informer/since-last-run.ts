// Decides at a start whether the registry has kept its data since the last run. Markers alone cannot tell the newest
// instances leaving from a backup that was restored, and under churn the newest always leave. The server's history can.

import { unescape } from 'node:querystring';
import { instanceKey } from '../codec/instance-fields.ts';
import type { RegistryChange, RegistryMemory } from '../driver.ts';
import type { Cache } from './cache.ts';
import { hasKept, newerThanKept } from './markers.ts';
import type { ServerHistory } from './source.ts';

export type Kept = Pick<RegistryChange, 'kept' | 'doubted' | 'unbroken'>;

/** Stored among the markers. */
const historyPattern = /^(\d+):(\S*): history$/;

export function historyMarker({ run, position = 0 }: ServerHistory): string {
  return `${position}:${encodeURIComponent(run)}: history`;
}

/** Returns what `historyMarker` has stored. */
export function storedHistory(
  witnesses: readonly string[] = [],
): { readonly run: string; readonly position: number } | undefined {
  const [, position, run] = witnesses.flatMap((each) => historyPattern.exec(each) ?? []);
  return run === undefined ? undefined : { run: unescape(run), position: Number(position) };
}

export function judgeSinceLastRun<Data>(
  { witnesses = [], exported = [] }: Partial<RegistryMemory>,
  caches: readonly Cache<Data>[],
  server: { readonly history: ServerHistory | undefined; readonly isInMemory: boolean },
): Kept {
  const course = compare(witnesses, server.history);
  if (course === 'went-back') return {};
  const doubted = newerThanKept(
    witnesses.filter((each) => !historyPattern.test(each)),
    (marker) =>
      caches.some((cache) => cache.hasKept(marker)) ||
      hasKept(marker, (key) => server.history?.ended?.get(key)),
  );
  const isInUse =
    server.history?.lossless === true && caches.some((cache) => cache.listedNatives > 0);
  const isUnbroken =
    doubted === undefined
      ? course === 'continued' && (isInUse || isStillFilled(exported, caches))
      : course === 'continued' || server.isInMemory;
  if (isUnbroken) return { kept: true, doubted: [], unbroken: true };
  return doubted === undefined ? {} : { kept: true, doubted };
}

function compare(witnesses: readonly string[], now: ServerHistory | undefined) {
  const before = storedHistory(witnesses);
  if (now === undefined || before?.run !== now.run) return 'unknown';
  const { position = 0, unbrokenSince = 0 } = now;
  if (position < before.position) return 'went-back';
  return unbrokenSince <= before.position ? 'continued' : 'unknown';
}

/**
 * A running server can be emptied too. Without a surviving marker, it was not if it still has an instance that can have no
 * marker. And nobody is left to wait for if each service has as many instances as before.
 */
function isStillFilled<Data>(exported: readonly string[], caches: readonly Cache<Data>[]): boolean {
  const services = Array.from(
    Map.groupBy(exported, (key) => key.slice(0, key.indexOf('/'))),
    ([serviceId, keys]) => ({
      keys: new Set(keys),
      natives: caches
        .flatMap((cache) => [...(cache.instancesOf(serviceId)?.values() ?? [])])
        .filter(({ origin }) => origin === undefined),
    }),
  );
  const hasUnmarked = services.some(({ keys, natives }) =>
    natives.some((each) => each.registration === undefined && keys.has(instanceKey(each))),
  );
  const areReplaced = services.every(({ keys, natives }) => natives.length >= keys.size);
  return hasUnmarked || (services.length > 0 && areReplaced);
}
