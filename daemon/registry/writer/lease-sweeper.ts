// Ends the leases of copies at registries that have no leases, where every registration stays until somebody removes
// it. If nobody renews a copy for as long as its lease, the process that renewed last removes it.

import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { InstanceRef } from '../driver.ts';
import type { BackgroundPermit, BackgroundWrites } from './background-writes.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import type { Result } from '../result.ts';

/** Time between two looks at the leases. A higher value costs less and lets copies stay that much longer. */
const beatMs = 2_000;
/** Copies taken out in one beat. */
const mostAtOnce = 500;

type Ref = Pick<InstanceRef, 'serviceId' | 'instanceId'>;

/** A copy as the registry has it. */
export interface Leased extends Ref {
  readonly leaseMs: number;
}

export interface LeaseSweeper {
  /** The caller wrote or renewed it just now. A lease that is not known here begins when the copy is seen. */
  kept(ref: Ref, leaseMs: number | undefined): void;
  stop(): Promise<void>;
}

export interface LeaseSweeperParts<Copy extends Leased> {
  /** Every copy of ours that is there, whoever wrote it. */
  copies(): Iterable<Copy>;
  readonly background: BackgroundWrites;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The registry answers, and its view is whole. */
  isAnswering(): boolean;
  /** No other process has written or renewed since this one. */
  isKeeper(signal: AbortSignal): Promise<Result<boolean>>;
  /** Removes those copies that have not changed since `copies` returned them. Returns how many. */
  remove(copies: readonly Copy[], signal: AbortSignal): Promise<number>;
}

/** Returns the sweeper. It starts with the first write or renewal, so a process that writes nothing removes nothing. */
export function createLeaseSweeper<Copy extends Leased>(
  parts: LeaseSweeperParts<Copy>,
): LeaseSweeper {
  const { clock, logger } = parts;
  /** When each lease ends, on the clock below. */
  let ends = new Map<string, number>();
  /**
   * A clock that runs only while renewals are possible. It stops while the registry is away, and while this process is
   * suspended.
   */
  let livedMs = 0;
  let lastBeatMs = 0;
  /** The term of the last sweep. */
  let sweptIn: number | undefined;
  let timer: Timer | undefined;
  let beating: Promise<void> | undefined;
  const stopping = new AbortController();

  /** Adds one beat, because the clock may be that far behind. */
  const endOf = (leaseMs: number): number => livedMs + leaseMs + beatMs;

  /** Stops until this process writes or renews again. */
  const suspend = (): void => {
    timer?.cancel();
    timer = undefined;
    ends = new Map();
  };

  const beat = async (): Promise<void> => {
    const nowMs = clock.monotonicMs();
    if (parts.isAnswering()) livedMs += Math.min(nowMs - lastBeatMs, 2 * beatMs);
    lastBeatMs = nowMs;
    if (!parts.isAnswering()) return;
    if ((await parts.background.run(sweep, stopping.signal)) === 'fenced') suspend();
  };

  const sweep = async ({ epoch, signal }: BackgroundPermit): Promise<void> => {
    // Another leader has renewed the leases between two terms of ours.
    if (epoch !== (sweptIn ?? epoch)) ends = new Map();
    sweptIn = epoch;
    const next = new Map<string, number>();
    const due: Copy[] = [];
    for (const copy of parts.copies()) {
      const key = instanceKey(copy);
      // Found here and never renewed by us: its owner has one lease from now.
      const endMs = ends.get(key) ?? endOf(copy.leaseMs);
      next.set(key, endMs);
      if (endMs <= livedMs && due.length < mostAtOnce) due.push(copy);
    }
    ends = next;
    if (due.length === 0) return;
    const keeper = await parts.isKeeper(signal);
    if (!keeper.ok) return;
    if (!keeper.value) {
      logger.info({}, 'another process keeps the leases of the copies from now on');
      suspend();
      return;
    }
    // Renewed while we asked.
    const still = due.filter((copy) => (ends.get(instanceKey(copy)) ?? Infinity) <= livedMs);
    const count = await parts.remove(still, signal);
    if (count > 0) logger.info({ count }, 'copies that nobody renewed any more were taken out');
  };

  const schedule = (): void => {
    timer = clock.after(beatMs, () => {
      if (timer === undefined || stopping.signal.aborted) return;
      schedule();
      beating ??= beat()
        .catch((error: unknown) => {
          if (!stopping.signal.aborted) logger.error({ err: error }, 'the sweep of leases broke');
        })
        .finally(() => {
          beating = undefined;
        });
    });
  };

  return {
    kept(ref, leaseMs) {
      if (leaseMs !== undefined) ends.set(instanceKey(ref), endOf(leaseMs));
      if (timer !== undefined || stopping.signal.aborted) return;
      lastBeatMs = clock.monotonicMs();
      schedule();
    },
    async stop() {
      stopping.abort(new Error('the driver stops'));
      timer?.cancel();
      await beating;
    },
  };
}
