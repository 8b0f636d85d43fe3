// Renews copies so that a server enters and leaves self-preservation as it would without them. A server evicts only while
// it counts enough renewals for all that it lists. So those of copies count while the natives alone would reach their
// own threshold, and otherwise use a call that the server does not count.

import type { Clock } from '../../../support/clock.ts';
import { randomInt, type Random } from '../../../support/random.ts';
import type { Cached, CacheView } from '../../assemble.ts';
import { untilError } from '../../each-limited.ts';
import type { Result } from '../../result.ts';
import { isAboutId, isUnreachableId, type EurekaApi } from './api.ts';
import type { ServerMonitor } from './server-monitor.ts';
import type { EurekaInstance } from './wire.ts';

/** The server needs up to two minutes to see that renewals no longer count, and a usual lease ends after three. */
const checkEveryMs = 15_000;
/** Natives are asked for one by one, because a renewal does not refresh the server's cached lists. */
const sampleSize = { usual: 10, inDoubt: 100 };
const concurrency = 8;
/** A native is silent if its renewal is this late. */
const lateMs = 5_000;

/** Returns `false` if the server does not know the copy. */
export type Renew = EurekaApi['renew'];

export interface RenewalOptions {
  readonly api: Pick<EurekaApi, 'renew' | 'renewUncounted' | 'instance'>;
  readonly informer: {
    readonly synced: boolean;
    readonly cache: Pick<CacheView<string>, 'entries'>;
  };
  readonly monitor: Pick<ServerMonitor, 'thresholdFor'>;
  readonly clock: Clock;
  readonly random: Random;
}

export function createRenew({ api, informer, monitor, clock, random }: RenewalOptions): Renew {
  let check: { readonly atMs: number; readonly counts: Promise<boolean> } | undefined;
  let isInDoubt = false;

  /** Returns the renewals a minute of each native that could be asked for, or `undefined` after an error. */
  const ratesOf = async (
    natives: readonly Cached<string>[],
    serverNowMs: number,
    signal: AbortSignal,
  ): Promise<number[] | undefined> => {
    const rates: number[] = [];
    const error = await untilError(natives, concurrency, async ({ data: app, instanceId: id }) => {
      const found = isUnreachableId(id) ? undefined : await api.instance(app, id, { signal });
      if (found?.ok === false) return isAboutId(found.error, id) ? undefined : found.error;
      rates.push(rateOf(found?.value, serverNowMs));
      return undefined;
    });
    return error === undefined ? rates : undefined;
  };

  /** Whether the server would evict without copies. If that is unknown, it is safer that it does not. */
  const wouldEvict: (...copy: Parameters<Renew>) => Promise<boolean> = async (app, id, signal) => {
    if (monitor.thresholdFor(0) === undefined) return true;
    if (!informer.synced) return false;
    const natives = [...informer.cache.entries()].filter(
      ({ origin, listed }) => listed && origin === undefined,
    );
    if (natives.length === 0) return true;
    // A copy that was just renewed tells the time by the server's clock.
    const renewed = await api.renewUncounted(app, id, signal);
    if (!renewed.ok) return renewed.error.kind === 'refused';
    const copy = await api.instance(app, id, { signal });
    const serverNowMs = copy.ok ? copy.value?.renewedMs : undefined;
    if (serverNowMs === undefined) return false;

    const hasSmallSample = !isInDoubt && natives.length > sampleSize.usual;
    for (const size of [...(hasSmallSample ? [sampleSize.usual] : []), sampleSize.inDoubt]) {
      const rates = await ratesOf(sampleOf(natives, size, random), serverNowMs, signal);
      if (rates === undefined) return false;
      const mean = rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
      const threshold = monitor.thresholdFor(natives.length) ?? 0;
      const isEnough = Math.round(mean * natives.length) > threshold;
      isInDoubt = !isEnough || rates.includes(0);
      if (!isInDoubt || size === sampleSize.inDoubt) return isEnough;
    }
    return false;
  };

  return async (app, id, signal): Promise<Result<boolean>> => {
    const nowMs = clock.monotonicMs();
    if (check === undefined || nowMs - check.atMs >= checkEveryMs) {
      // The signal is that of one caller. Its abort must not fail the others.
      check = { atMs: nowMs, counts: wouldEvict(app, id, signal).catch(() => false) };
    }
    if (await check.counts) return api.renew(app, id, signal);
    const renewed = await api.renewUncounted(app, id, signal);
    // Only the usual call restores an expired lease, and old servers have no other.
    const isSettled = renewed.ok ? renewed.value : renewed.error.kind !== 'refused';
    return isSettled ? renewed : api.renew(app, id, signal);
  };
}

/** A listed native that the server does not answer for has an expired lease, or has just left. */
function rateOf(native: EurekaInstance | undefined, serverNowMs: number): number {
  if (native === undefined) return 0;
  const intervalMs = 1_000 * native.renewalSeconds;
  return serverNowMs - (native.renewedMs ?? 0) > intervalMs + lateMs ? 0 : 60_000 / intervalMs;
}

/** Takes items at even distances. The instances of an application are neighbours, and tend to fail together. */
function sampleOf<T>(items: readonly T[], size: number, random: Random): readonly T[] {
  const offset = randomInt(random, items.length);
  return items.filter((_item, index) => ((index + offset) * size) % items.length < size);
}
