// Reports changes and the condition to the observer. For that it remembers whether the whole cache was reported, the
// gaps between answers, what an earlier run knew, and whether owners may still come back.

import { isCanary, isCanaryService } from '../../model/canary.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type {
  RegistryChange,
  RegistryCondition,
  RegistryMemory,
  RegistryObserver,
} from '../driver.ts';
import { ChangeTimes } from './change-times.ts';
import { createConditionReporter } from './condition-reporter.ts';
import { deriveCondition, type Held } from './condition.ts';
import type { Kept } from './since-last-run.ts';
import { answered, interrupted, isSuspiciousLoss, kept, unseen, type Continuity } from './trust.ts';

export interface ChangeReporterOptions {
  /** How long owners get to come back to a registry that was empty. */
  readonly ownersWaitMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The address in use, for people. */
  address(): string;
}

export class ChangeReporter {
  /** When the registry received the reported changes. */
  readonly times: ChangeTimes;
  readonly #options: ChangeReporterOptions;
  readonly #reportCondition: (condition: RegistryCondition) => void;
  #observer: RegistryObserver | undefined;
  #memory: RegistryMemory | undefined;
  #continuity: Continuity = unseen;
  #gapsClosedMs = -Infinity;
  #synced = false;
  #answering = false;
  #ownersUntilMs: number | undefined;
  /** Whether all complete reads so far were empty, although the registry may have had content. */
  #wasEmpty = false;

  constructor(options: ChangeReporterOptions) {
    this.#options = options;
    this.times = new ChangeTimes(options.clock);
    this.#reportCondition = createConditionReporter(
      (condition) => {
        this.#answering = condition.state === 'answering';
        this.#observer?.condition(condition);
      },
      () => options.address(),
      options.logger,
      options.clock,
    );
  }

  /** Whether the whole cache was reported once. */
  get synced(): boolean {
    return this.#synced;
  }
  /** Whether the last reported condition was `answering`. */
  get answering(): boolean {
    return this.#answering;
  }
  get continuity(): Continuity {
    return this.#continuity;
  }

  start(observer: RegistryObserver, memory?: RegistryMemory): void {
    this.#observer = observer;
    this.#memory = memory;
    this.reportCondition({ state: 'unknown', reason: 'starting', detail: 'nothing was read yet' });
  }

  stop(): void {
    this.#observer = undefined;
  }

  answered(): void {
    this.#continuity = answered(this.#continuity, this.#options.clock.monotonicMs());
  }

  interrupted(): void {
    this.#continuity = interrupted(this.#continuity);
  }

  withdrawInterruptions(sinceMs: number): void {
    this.#continuity = kept(this.#continuity, sinceMs);
  }

  /** With `keptData`, the gaps since the last call no longer count as interruptions. */
  closeGaps(keptData: boolean): void {
    if (keptData) this.withdrawInterruptions(this.#gapsClosedMs);
    this.#gapsClosedMs = this.#options.clock.monotonicMs();
  }

  /** Ends the wait for owners: the next poll reports what is missing now as absent. */
  stopWaiting(): void {
    this.#continuity = { ...this.#continuity, waitEndedMs: this.#options.clock.monotonicMs() };
    this.#ownersUntilMs = undefined;
  }

  /** The first call reports even an empty change. Only that one asks `judge`. */
  reportChange(
    change: Omit<RegistryChange, 'seenAtMs' | keyof Kept>,
    judge: (memory: RegistryMemory) => Kept,
  ): void {
    const { clock, ownersWaitMs } = this.#options;
    const isFirst = !this.#synced;
    const sinceLastRun = isFirst && this.#memory !== undefined ? judge(this.#memory) : {};
    const { services, instances, removedInstances, removedServices } = change;
    const lists = [services, instances, removedInstances, removedServices];
    if (isFirst || lists.some(({ length }) => length > 0)) {
      const span = this.times.span();
      this.#observer?.changed({
        ...(span === undefined ? {} : { since: () => span }),
        ...sinceLastRun,
        ...change,
        seenAtMs: clock.nowMs(),
      });
    }
    // If most of what an earlier run knew is missing, owners may still be coming back.
    const known = this.#memory?.known;
    if (isFirst && sinceLastRun.kept !== true && known !== undefined) {
      const present =
        services.filter((each) => !isCanaryService(each)).length +
        instances.filter((each) => !isCanary(each)).length;
      if (isSuspiciousLoss(known - present, known)) {
        this.#ownersUntilMs = clock.monotonicMs() + ownersWaitMs;
      }
    }
    this.#synced = true;
  }

  /** Reports the condition that follows from a successful read. */
  reportFindings(findings: {
    readonly serversDiffer: string | undefined;
    readonly held: readonly Held[];
    /** The registry has been empty since this process started. */
    readonly isEmptyFromStart: boolean;
  }): void {
    const { clock, ownersWaitMs } = this.#options;
    const { serversDiffer, held } = findings;
    const mayBeEmpty = this.#memory?.known === 0 || this.#continuity.waitEndedMs !== undefined;
    const emptyFromStart = findings.isEmptyFromStart && !mayBeEmpty;
    // The wait begins with the first read that has content.
    if (this.#wasEmpty && !mayBeEmpty) this.#ownersUntilMs = clock.monotonicMs() + ownersWaitMs;
    this.#wasEmpty = emptyFromStart && this.#synced;
    const ownersUntilMs = this.#ownersUntilMs;
    this.reportCondition(
      deriveCondition({ clock, serversDiffer, held, emptyFromStart, ownersUntilMs }),
    );
  }

  /** Does nothing after `stop`, because requests then only fail because we close the connections. */
  reportCondition(condition: RegistryCondition): void {
    if (this.#observer !== undefined) this.#reportCondition(condition);
  }
}
