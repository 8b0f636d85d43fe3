// Reports changes and the condition of a registry to the observer. For that it remembers whether the whole view was
// reported, the gaps between answers, what an earlier run knew, and whether owners may still come back.

import { isCanary, isCanaryService } from '../../model/canary.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type {
  RegistryChange,
  RegistryCondition,
  RegistryMemory,
  RegistryObserver,
} from '../driver.ts';
import { conditionTeller } from './condition-reporter.ts';
import { conditionOf, type Held } from './condition.ts';
import { NewsTimes } from './change-times.ts';
import type { RegistryError } from '../result.ts';
import { newerThanKept } from './markers.ts';
import { answered, interrupted, isSuspiciousLoss, kept, unseen, type Continuity } from './trust.ts';

export interface ChangeTellerParts {
  /** How long owners get to come back to a registry that was empty. */
  readonly ownersWaitMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The address in use, for people. */
  address(): string;
}

export class ChangeTeller {
  readonly #parts: ChangeTellerParts;
  readonly #say: ReturnType<typeof conditionTeller>;
  /** When the registry received the reported changes. */
  readonly times: NewsTimes;
  #observer: RegistryObserver | undefined;
  #memory: RegistryMemory | undefined;
  #continuity: Continuity = unseen;
  /** The gaps before this were judged. */
  #judgedMs = -Infinity;
  #whole = false;
  #answering = false;
  #ownersUntilMs: number | undefined;
  /** Whether all complete readings so far were empty, although the registry may have had content. */
  #wasEmpty = false;

  constructor(parts: ChangeTellerParts) {
    this.#parts = parts;
    this.times = new NewsTimes(parts.clock);
    this.#say = conditionTeller(
      (condition) => {
        this.#answering = condition.state === 'answering';
        this.#observer?.condition(condition);
      },
      () => parts.address(),
      parts.logger,
      parts.clock,
    );
  }

  /** The whole view was told once. */
  get whole(): boolean {
    return this.#whole;
  }
  /** Whether the last reported condition was `answering`. */
  get answering(): boolean {
    return this.#answering;
  }
  /** How the registry has been answering. */
  get continuity(): Continuity {
    return this.#continuity;
  }

  start(observer: RegistryObserver, memory?: RegistryMemory): void {
    this.#observer = observer;
    this.#memory = memory;
    this.say({ state: 'unknown', reason: 'starting', detail: 'nothing was read yet' });
  }
  /** Stops all reports. */
  stop(): void {
    this.#observer = undefined;
  }
  /** A connection was refused or cut, or another server answers. */
  interrupted(): void {
    this.#continuity = interrupted(this.#continuity);
  }
  /**
   * Call this after everything was read since an interruption. `isSame` means that the registry has
   * provably neither lost its data nor returned to a backup.
   */
  readAfterGaps(isSame: boolean): void {
    if (isSame) this.#continuity = kept(this.#continuity, this.#judgedMs);
    this.#judgedMs = this.#parts.clock.monotonicMs();
  }
  /** Ends the wait for owners: the next reading reports what is missing now as absent. */
  stopWaiting(): void {
    this.#continuity = { ...this.#continuity, waitEndedMs: this.#parts.clock.monotonicMs() };
    this.#ownersUntilMs = undefined;
  }
  /** A read was answered. */
  answered(): void {
    this.#continuity = answered(this.#continuity, this.#parts.clock.monotonicMs());
  }

  /**
   * Reports changes. The first call reports the whole view, even if it is empty. `hasKept` returns whether
   * one of these registrations still exists.
   */
  tellChange(
    change: Omit<RegistryChange, 'seenAtMs' | 'kept' | 'doubted'>,
    hasKept: (witnesses: readonly string[]) => boolean = () => false,
  ): void {
    const { clock, ownersWaitMs } = this.#parts;
    const isFirst = !this.#whole;
    const witnesses = isFirst ? (this.#memory?.witnesses ?? []) : [];
    const doubted = newerThanKept(witnesses, (witness) => hasKept([witness]));
    const hasStayed = doubted !== undefined;
    const { services, instances, removedInstances, removedServices } = change;
    const news = [services, instances, removedInstances, removedServices];
    if (isFirst || news.some(({ length }) => length > 0)) {
      const span = this.times.span();
      this.#observer?.changed({
        ...(span === undefined ? {} : { since: () => span }),
        ...(hasStayed ? { kept: true, doubted } : {}),
        ...change,
        seenAtMs: clock.nowMs(),
      });
    }
    // Most of what an earlier run knew is missing: owners may still be coming back.
    const known = this.#memory?.known;
    if (isFirst && !hasStayed && known !== undefined) {
      const present =
        services.filter((each) => !isCanaryService(each)).length +
        instances.filter((each) => !isCanary(each)).length;
      if (isSuspiciousLoss(known - present, known)) {
        this.#ownersUntilMs = clock.monotonicMs() + ownersWaitMs;
      }
    }
    this.#whole = true;
  }

  /** Tells the condition that comes out of everything that a reading showed. */
  tellCondition(shown: {
    /** What kept the reading from being whole. */
    readonly trouble?: RegistryError | undefined;
    /** How addresses differ. */
    readonly nodesDiffer?: string | undefined;
    /** Removals that wait for more proof. */
    readonly held: readonly Held[];
    /** The registry has been empty all the time. */
    readonly neverNamed: boolean;
  }): void {
    const { clock, ownersWaitMs } = this.#parts;
    const { trouble, nodesDiffer, held, neverNamed } = shown;
    const mayBeEmpty = this.#memory?.known === 0 || this.#continuity.waitEndedMs !== undefined;
    const emptyFromStart = neverNamed && !mayBeEmpty;
    // The wait begins with the first reading that has content.
    if (this.#wasEmpty && !mayBeEmpty) this.#ownersUntilMs = clock.monotonicMs() + ownersWaitMs;
    this.#wasEmpty = emptyFromStart && this.#whole;
    const ownersUntilMs = this.#ownersUntilMs;
    this.say(conditionOf({ clock, trouble, nodesDiffer, held, emptyFromStart, ownersUntilMs }));
  }

  /**
   * Reports and logs a condition. Does nothing after `stop`, because calls then only fail because we close the
   * connections.
   */
  say(condition: RegistryCondition): void {
    if (this.#observer !== undefined) this.#say(condition);
  }
}
