// A registry driver that writes only while this replica may. It asks before every call and before
// every request of a call, so that a paused leader writes nothing when it wakes. Copies must have
// the epoch of the current term. The writes that a driver starts by itself pass the same fence.

import { readInstanceStamp } from '../../model/stamp.ts';
import type { RegistryDriver, WriteResult } from '../../registry/driver.ts';
import type { WritePermit } from './permits.ts';

export interface Fence {
  /** Waits until a write may begin. Returns `undefined` if this replica no longer leads, or `signal` aborts first. */
  begin(signal: AbortSignal): Promise<WritePermit | undefined>;
  mayRenew(): boolean;
}

const fenced: WriteResult<never> = {
  ok: false,
  failure: { code: 'timeout', retry: true, detail: 'this replica may not write now' },
};

/** Returns a permit only if it is given at once: the reason for a background write may not outlast a wait. */
async function permitNow(fence: Fence, signal: AbortSignal): Promise<WritePermit | undefined> {
  const waiting = new AbortController();
  const timer = setImmediate(() => waiting.abort());
  const permit = await fence.begin(AbortSignal.any([signal, waiting.signal]));
  clearImmediate(timer);
  if (permit?.isLate !== true) return permit;
  permit.end();
  return undefined;
}

export function fenceDriver(driver: RegistryDriver, fence: Fence): RegistryDriver {
  driver.background?.fenceWith({
    permit: (signal) => permitNow(fence, signal),
    mayRenew: () => fence.mayRenew(),
  });
  const guarded = async <T>(
    signal: AbortSignal,
    write: (permit: WritePermit) => Promise<WriteResult<T>>,
  ): Promise<WriteResult<T>> => {
    const permit = await fence.begin(signal);
    if (permit === undefined) return fenced;
    try {
      return await write(permit);
    } catch (error) {
      if (permit.signal.aborted && !signal.aborted) return fenced;
      throw error;
    } finally {
      permit.end();
    }
  };
  /** A delayed removal is refused, because the instance may have returned. The caller plans it again. */
  const removing = (
    signal: AbortSignal,
    remove: (permit: WritePermit) => Promise<WriteResult<void>>,
  ): Promise<WriteResult<void>> =>
    guarded(signal, async (permit) => (permit.isLate ? fenced : remove(permit)));
  return {
    // Reading and everything else needs no permit.
    ...driver,
    ensureService: (service, cluster, caller) =>
      guarded(caller, ({ signal }) => driver.ensureService(service, cluster, signal)),
    updateService: (service, cluster, caller) =>
      guarded(caller, ({ signal }) => driver.updateService(service, cluster, signal)),
    releaseService: (ref, caller) =>
      guarded(caller, ({ signal }) => driver.releaseService(ref, signal)),
    removeService: (ref, caller) =>
      removing(caller, ({ signal }) => driver.removeService(ref, signal)),
    putInstance: (key, copy, caller) =>
      guarded(caller, async ({ signal, epoch }) =>
        // A copy with an older epoch was planned in an earlier term. A single syncer has no terms, and permits with 0.
        epoch === 0 || readInstanceStamp(copy.properties)?.epoch === epoch
          ? driver.putInstance(key, copy, signal)
          : fenced,
      ),
    removeInstance: (ref, cluster, caller) =>
      removing(caller, ({ signal }) => driver.removeInstance(ref, cluster, signal)),
    renew: async (refs, signal) => (fence.mayRenew() ? driver.renew(refs, signal) : fenced),
  };
}
