// Reads from the registry's metrics whether anything has changed (servicecenter.md §11). That costs the server a
// fraction of a find, at any size. It does not say where, and it proves nothing, so polls still check now and then.

import type { Clock } from '../../../support/clock.ts';
import type { ServiceCenterApi } from './api.ts';

/**
 * The first series counts the events that have reached the server's cache: registrations, changes and removals, but no
 * heartbeats. The second counts those that a find may not show yet, so it moves again when they are done.
 */
const series =
  /^service_center_db_(?:backend|dispatch)_event_total\{.*prefix="\/cse-sr\/(?:inst|ms)\/files\/".*$/gm;
/** Metrics that have worked probably return with the server. Others need a new setting or release. */
const retryMs = { ifLost: 60_000, ifMissing: 600_000 };

export class ChangeGauge {
  readonly #api: Pick<ServiceCenterApi, 'address' | 'metrics'>;
  readonly #clock: Clock;
  #value: string | undefined;
  #hasWorked = false;
  #retryAtMs = -Infinity;

  constructor(api: Pick<ServiceCenterApi, 'address' | 'metrics'>, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  get isReadable(): boolean {
    return this.#value !== undefined;
  }

  /** Returns false only if the registry has had no change since the last call. */
  async hasMoved(): Promise<boolean> {
    if (this.#clock.monotonicMs() < this.#retryAtMs) return true;
    const before = this.#value;
    // A gateway that does not serve this path may answer 503, which must not look like a restart of the registry.
    const text = await this.#api.metrics(before === undefined ? this.#api.address : undefined);
    this.#value = text.ok ? text.value.match(series)?.join('\n') : undefined;
    if (this.#value !== undefined) {
      this.#hasWorked = true;
      return this.#value !== before;
    }
    // The find that follows reports a registry that is away.
    const waitMs = this.#hasWorked ? retryMs.ifLost : retryMs.ifMissing;
    this.#retryAtMs = this.#clock.monotonicMs() + waitMs;
    return true;
  }
}
