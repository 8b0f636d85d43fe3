// Renews our copies more often than their leases require. Eureka expects a renewal of each instance
// every 30 s. Below 85 % of that, it no longer evicts anything (eureka.md, "Self-preservation"), so
// copies with long leases would keep dead natives in the registry. The pacer no longer renews a
// copy that the caller has not renewed for one lease.

import type { Clock, Timer } from '../../../support/clock.ts';
import type { BackgroundWrites } from '../../writer/background-writes.ts';
import { instanceKey } from '../../codec/instance-fields.ts';
import type { InstanceRef } from '../../driver.ts';

interface Kept {
  readonly ref: InstanceRef;
  /** The end of the lease that began when the caller last wrote or renewed the copy. */
  untilMs: number;
  renewedMs: number;
}

/** How often to look for due renewals. With the default interval, about one copy in 25 is due. */
const beatMs = 1_000;

export interface LeasePacer {
  /**
   * Call this after a write or renewal. If `leaseMs` is `undefined`, the previous lease applies.
   */
  kept(ref: InstanceRef, leaseMs: number | undefined): void;
  /** Call this after a removal, or if the registry does not know the instance. */
  forget(ref: InstanceRef): void;
  /** Returns true if we have registered this instance, and the caller still renews it. */
  knows(ref: InstanceRef): boolean;
  stop(): void;
}

export interface LeasePacerOptions {
  /** May change. */
  readonly everyMs: number;
  readonly clock: Clock;
  readonly background: Pick<BackgroundWrites, 'mayRenew'>;
  /**
   * Returns the lease with which a copy is registered, for those that an earlier run wrote.
   * `undefined` if it is not in the view.
   */
  registeredMs(ref: InstanceRef): number | undefined;
  /**
   * Renews these, and returns those that the registry does not know. After a failure, the next
   * attempt follows after `everyMs`.
   */
  renew(refs: readonly InstanceRef[]): Promise<readonly InstanceRef[]>;
  /**
   * Called with an instance that the registry has lost, so that the next reading can begin soon.
   */
  lost(ref: InstanceRef): void;
}

/** For an unknown lease: the default of the common model. */
const usualLeaseMs = 120_000;

/** The timer only runs while there is something to renew. */
export function createLeasePacer(options: LeasePacerOptions): LeasePacer {
  const { clock } = options;
  const all = new Map<string, Kept>();
  const leases = new Map<string, number>();
  let timer: Timer | undefined;
  let renewing = false;
  let stopped = false;

  const beat = async (): Promise<void> => {
    const nowMs = clock.monotonicMs();
    const due: Kept[] = [];
    for (const [key, kept] of all) {
      if (kept.untilMs <= nowMs) drop(key);
      else if (nowMs - kept.renewedMs >= options.everyMs) due.push(kept);
    }
    if (due.length === 0 || !options.background.mayRenew()) return;
    for (const kept of due) kept.renewedMs = nowMs;
    const missing = await options.renew(due.map(({ ref }) => ref));
    for (const ref of missing) {
      drop(instanceKey(ref));
      options.lost(ref);
    }
  };

  const drop = (key: string): void => {
    all.delete(key);
    leases.delete(key);
  };

  const schedule = (): void => {
    if (stopped || timer !== undefined || all.size === 0) return;
    timer = clock.after(Math.min(beatMs, options.everyMs), () => {
      timer = undefined;
      if (!renewing) {
        renewing = true;
        // This rejects when the driver stops.
        void beat()
          .catch(() => undefined)
          .finally(() => {
            renewing = false;
          });
      }
      schedule();
    });
  };

  return {
    kept(ref, leaseMs) {
      const key = instanceKey(ref);
      const nowMs = clock.monotonicMs();
      if (leaseMs !== undefined) leases.set(key, leaseMs);
      const lastsMs = leases.get(key) ?? options.registeredMs(ref) ?? usualLeaseMs;
      const untilMs = nowMs + lastsMs;
      all.set(key, { ref, untilMs, renewedMs: nowMs });
      schedule();
    },
    forget: (ref) => drop(instanceKey(ref)),
    knows: (ref) => all.has(instanceKey(ref)),
    stop() {
      stopped = true;
      timer?.cancel();
      all.clear();
    },
  };
}
