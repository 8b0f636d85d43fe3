// Finds out which services changed, if Consul only reports that something did (consul.md, "Blocking"). One answer
// summarises all instances. If Consul rejects that call, or the answer would be too large, each service is asked for its
// index.

import type { Clock } from '../../../support/clock.ts';
import type { Logger } from '../../../support/logger.ts';
import { maxWaitMs, type CacheView, type Read, type Step } from '../../assemble.ts';
import { untilError } from '../../each-limited.ts';
import type { RegistryError, Result } from '../../result.ts';
import { readConcurrency, type ConsulApi } from './api.ts';
import { summariseCatalog } from './catalog-summary.ts';
import type { Listings } from './listings.ts';

/** The summary has some 400 bytes per instance. Parsing this many blocks the process for 0.2 s. */
const maxSummaryInstances = 30_000;
/** With more, the summary is mostly an import that is read back anyway, and would add a third to its peak memory. */
const maxUnreadWrites = 5_000;
const summaryRetryIntervalMs = 600_000;
/** Services up to this size are simply read, because asking for their index costs as much. */
const smallService = 4;

const bySummary: Step = { share: 1 / 5, maxPauseMs: maxWaitMs };
/** Further time for summaries while they find changes of applications, for which other sites wait. */
const earlySummary: Step = { share: 1 / 50, savingsMs: 5_000 };
const nativesByIndex: Step = { share: 1 / 5, maxPauseMs: maxWaitMs };
/** Most changes of services with only copies are ours. */
const copiesByIndex: Step = { share: 1 / 20, maxPauseMs: maxWaitMs };
const searches = [bySummary, nativesByIndex, copiesByIndex];

export interface ChangeDetectorOptions {
  readonly api: Pick<ConsulApi, 'summaries' | 'serviceIndex'>;
  readonly listings: Listings;
  readonly cache: Pick<CacheView, 'size' | 'sizeOf'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Returns every name that may have changed. */
  names(): ReadonlySet<string>;
  countUnreadWrites(): number;
}

export class ChangeDetector {
  readonly #options: ChangeDetectorOptions;
  readonly #pending = new Set<Step>();
  /** The index of the last change. An answer with a lower index does not contain that change yet. */
  #changedIndex = 0;
  #summaryRetryAtMs = -Infinity;
  /** Whether the last summary showed a change in a service with natives. */
  #foundNatives = false;

  constructor(options: ChangeDetectorOptions) {
    this.#options = options;
  }

  /** Whether there may be changes that were not found yet. */
  get isPending(): boolean {
    return this.#pending.size > 0;
  }

  /** Whether the last call for the summary failed. */
  get isSummaryRefused(): boolean {
    return this.#options.clock.monotonicMs() < this.#summaryRetryAtMs;
  }

  /** How changes are found, for people. */
  get method(): string {
    return this.#usesSummary() ? 'one answer of all nodes' : 'service by service';
  }

  /** Notes that any service may have changed, up to this index. */
  suspect(index: number): void {
    this.#changedIndex = Math.max(this.#changedIndex, index);
    if (this.#usesSummary()) this.#pending.add(bySummary);
    else this.#pending.add(nativesByIndex).add(copiesByIndex);
  }

  /** Drops the pending searches, which a read of everything makes needless. */
  reset(): void {
    this.#changedIndex = 0;
    this.#pending.clear();
  }

  /** Runs the pending searches that are due, reads what they find, and asks for a poll when the others are due. */
  async search(
    read: Pick<Read, 'isDue' | 'run' | 'pollWhenDue'>,
    readServices: (names: Iterable<string>) => Promise<RegistryError | undefined>,
  ): Promise<RegistryError | undefined> {
    for (const step of searches) {
      const budgets = step === bySummary && this.#foundNatives ? [step, earlySummary] : [step];
      const due = this.#pending.has(step) ? budgets.find((each) => read.isDue(each)) : undefined;
      if (due === undefined) continue;
      this.#pending.delete(step);
      const error = await read.run(due, async () => {
        const changed = await (step === bySummary
          ? this.#compareSummaries()
          : this.#compareIndexes(step === nativesByIndex));
        return changed.ok ? readServices(changed.value) : changed.error;
      });
      if (error === undefined) continue;
      this.#pending.add(step);
      return error;
    }
    for (const step of this.#pending) read.pollWhenDue(step);
    return undefined;
  }

  #usesSummary(): boolean {
    return (
      !this.isSummaryRefused &&
      this.#options.cache.size <= maxSummaryInstances &&
      this.#options.countUnreadWrites() <= maxUnreadWrites
    );
  }

  async #compareSummaries(): Promise<Result<readonly string[]>> {
    const { api, listings, clock, logger } = this.#options;
    const answer = await api.summaries();
    if (answer.ok) {
      if (answer.value.index < this.#changedIndex) this.#pending.add(bySummary);
      const summaries = summariseCatalog(answer.value.value);
      const changed = [...this.#options.names()].filter(
        (name) => (summaries.get(name) ?? '') !== (listings.get(name)?.summary ?? ''),
      );
      this.#foundNatives = changed.some((name) => listings.get(name)?.hasNatives === true);
      return { ok: true, value: changed };
    }
    const { error } = answer;
    if (error.kind === 'failed' && error.failure.code === 'unreachable') return answer;
    const detail = error.kind === 'failed' ? error.failure.detail : error.message;
    logger.info({ detail }, 'the catalog summary is unavailable: services are checked one by one');
    this.#summaryRetryAtMs = clock.monotonicMs() + summaryRetryIntervalMs;
    this.#pending.add(nativesByIndex).add(copiesByIndex);
    return { ok: true, value: [] };
  }

  async #compareIndexes(withNatives: boolean): Promise<Result<readonly string[]>> {
    const { api, listings, cache } = this.#options;
    const names = [...this.#options.names()].filter(
      (name) => (listings.get(name)?.hasNatives ?? true) === withNatives,
    );
    const changed: string[] = [];
    const error = await untilError(names, readConcurrency, async (name) => {
      const index = cache.sizeOf(name) <= smallService ? undefined : await api.serviceIndex(name);
      if (index?.ok === false) return index.error;
      if (index?.value !== (listings.get(name)?.index ?? 0)) changed.push(name);
      return undefined;
    });
    return error === undefined ? { ok: true, value: changed } : { ok: false, error };
  }
}
