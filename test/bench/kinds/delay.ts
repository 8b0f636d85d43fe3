// The time from a change in one registry until consumers see it in another. The limit is the time that each of the two
// needs to show a write to its own consumers.

import { setTimeout as wait } from 'node:timers/promises';
import { distribution } from '../statistics.ts';
import { hostOf, nativesPerService, type Native, type Registry } from './registry.ts';

/** The mean time between two changes. The next one does not wait until the last one has arrived. */
const apartMs = 250;
/** The pause between two lookups is this part of the time so far, which is the resolution. */
const lookShare = 0.05;
const seenLimitMs = 60_000;

interface Sample {
  readonly ownMs: number;
  readonly acrossMs: number;
}

/** Registers `count` instances in different services of `origin`, and then removes them. */
export async function measureDelay(
  [origin, target]: readonly [Registry, Registry],
  names: readonly string[],
  count: number,
  signal: AbortSignal,
) {
  const natives = names
    .slice(0, count)
    .map((name, number) => ({ name, host: hostOf(names.length * nativesPerService + number) }));
  const sample = async (native: Native, isThere: boolean, atMs: number): Promise<Sample> => {
    await wait(atMs, undefined, { signal });
    const startMs = performance.now();
    const seenAt = async (registry: Registry): Promise<number> => {
      while ((await registry.lookUp(native.name)).includes(native.host) !== isThere) {
        const elapsedMs = performance.now() - startMs;
        if (elapsedMs > seenLimitMs) throw new Error(`a change of ${native.name} was never seen`);
        await wait(Math.max(2, elapsedMs * lookShare), undefined, { signal });
      }
      return performance.now() - startMs;
    };
    await (isThere ? origin.register(native) : origin.remove(native));
    return { ownMs: await seenAt(origin), acrossMs: await seenAt(target) };
  };
  // At random times, so that changes do not fall in step with polls.
  const change = (isThere: boolean): Promise<Sample[]> =>
    Promise.all(natives.map((each, at) => sample(each, isThere, (at + Math.random()) * apartMs)));
  const registrations = await change(true);
  const removals = await change(false);
  const across = (samples: readonly Sample[]) => distribution(samples.map((each) => each.acrossMs));
  const [registrationsMs, removalsMs] = [across(registrations), across(removals)];
  const ownMs = distribution([...registrations, ...removals].map((each) => each.ownMs));
  return {
    // The median of all samples would hide the slower half.
    medianMs: Math.max(registrationsMs.p50, removalsMs.p50),
    // Each registry on the way takes its own time.
    limitMs: 2 * ownMs.p50,
    registrationsMs,
    removalsMs,
    ownMs,
  };
}
