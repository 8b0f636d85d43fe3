// Spares the finds of a poll while the registry's etcd or its metrics show that nothing has changed.

import type { Clock } from '../../../support/clock.ts';
import type { Read, Step } from '../../assemble.ts';
import type { ServiceCenterApi } from './api.ts';
import { ChangeGauge } from './change-gauge.ts';
import type { EtcdFollower } from './etcd-follower.ts';

/** Neither signal proves anything, so all names are still found this often: every 10 s among 500, and 30 s among 5,000. */
export const checkStep: Step = { share: 0.004, minIntervalMs: 10_000, maxPauseMs: 30_000 };
/** With an etcd, a probe only shows that the registry answers, often enough to leave no gap (informer/trust.ts). */
const intervalMs = { etcd: 900, metrics: 250 };

export interface ChangeProbeOptions {
  readonly api: Pick<ServiceCenterApi, 'address' | 'metrics' | 'version'>;
  readonly clock: Clock;
  readonly etcd: Pick<EtcdFollower, 'state' | 'hasMoved'> | undefined;
}

export class ChangeProbe {
  /** Set if the last poll ended after its probe. */
  intervalMs: number | undefined;
  /** When the metrics last showed no change, if the next change is theirs to show. */
  unchangedMs: number | undefined;
  readonly #options: ChangeProbeOptions;
  readonly #gauge: ChangeGauge;

  constructor(options: ChangeProbeOptions) {
    this.#options = options;
    this.#gauge = new ChangeGauge(options.api, options.clock);
  }

  /** Returns how changes are noticed. A server without its cache has no events to count. */
  feed(noCache: boolean): 'etcd' | 'metrics' | 'polling' {
    if (this.#options.etcd?.state === 'proven') return 'etcd';
    return this.#gauge.isReadable && !noCache ? 'metrics' : 'polling';
  }

  /**
   * Returns `enough` if this poll can end without finds, `changed` if something may have changed, and `check` if the
   * finds are due anyway, as with `mustFind`.
   */
  async ask(
    read: Read,
    mustFind: boolean,
    noCache: boolean,
  ): Promise<'enough' | 'changed' | 'check'> {
    const { api, clock, etcd } = this.#options;
    const beganMs = clock.monotonicMs();
    const { unchangedMs } = this;
    this.intervalMs = this.unchangedMs = undefined;
    const mayEnd = !mustFind && read.mayProbe && !read.isDue(checkStep);
    if (etcd?.state === 'proven') {
      if (etcd.hasMoved()) return 'changed';
      if (!mayEnd || !(await api.version()).ok) return 'check';
      this.intervalMs = intervalMs.etcd;
      return 'enough';
    }
    // Without another cluster, polls are so rare that each would be a check.
    if (noCache || (!read.awaited && read.scope !== 'all')) return 'changed';
    if (await this.#gauge.hasMoved()) {
      if (this.#gauge.isReadable) this.unchangedMs = unchangedMs;
      return 'changed';
    }
    if (!mayEnd) return 'check';
    this.intervalMs = intervalMs.metrics;
    this.unchangedMs = beganMs;
    return 'enough';
  }
}
