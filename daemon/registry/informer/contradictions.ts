// Notices that the servers behind one address have different data, as behind a load balancer. One contradiction may be
// a race with an application, so it only delays removals. Repeated ones stop them.

import type { Clock } from '../../support/clock.ts';
import type { Cached, CacheView, ReadError } from './source.ts';

/** They are sent at once, so on several connections: some load balancers choose a server for each connection. */
const furtherReads = 7;
/** A race is over after this time. Some registries date their registrations no finer. */
const raceMs = 1_000;
const timesToDiffer = 3;
/** The servers count as equal again after this time without a contradiction. */
const quietMs = 30_000;
/** How many instances, and for how long, are expected not to return. */
const maxAbsent = 100;
const absentMemoryMs = 300_000;

interface Confirmed<Item> {
  readonly absent: readonly Item[];
  readonly error?: ReadError | undefined;
}

/** Returns the `detail` of the condition. */
export const differingBehind = (address: string): string =>
  `the servers behind ${address} seem to differ`;

export class Contradictions {
  readonly #clock: Clock;
  readonly #onDiffer: () => void;
  readonly #subjects = new Map<string, { readonly times: number; readonly atMs: number }>();
  #absent: { cache: CacheView<unknown>; key: string; registration: string; atMs: number }[] = [];
  #lastMs = -Infinity;
  #differMs = -Infinity;

  /** `onDiffer` is called for each contradiction that shows that the servers differ. */
  constructor(clock: Clock, onDiffer: () => void) {
    this.#clock = clock;
    this.#onDiffer = onDiffer;
  }

  get serversDiffer(): boolean {
    return this.#clock.monotonicMs() - this.#differMs < quietMs;
  }

  /** Two answers about `subject` cannot both be from the same data. */
  add(subject: string): void {
    const nowMs = (this.#lastMs = this.#clock.monotonicMs());
    for (const [key, { atMs }] of this.#subjects)
      if (nowMs - atMs > quietMs) this.#subjects.delete(key);
    const { times = 0, atMs = -Infinity } = this.#subjects.get(subject) ?? {};
    if (nowMs - atMs < raceMs) return;
    this.#subjects.set(subject, { times: times + 1, atMs: nowMs });
    if (times + 1 >= timesToDiffer || this.serversDiffer) this.#differ();
  }

  /**
   * Sends a confirmation read several times at once. While the answers contradict each other, nothing is absent.
   * `subjectOf` returns `undefined` for an entry whose departure the registry has reported, which needs no such proof.
   */
  async confirm<Item, Found extends Confirmed<Item>>(
    missing: readonly Item[],
    subjectOf: (item: Item) => string | undefined,
    lookUp: (items: readonly Item[]) => Promise<Found>,
  ): Promise<Found> {
    // Servers that differ do so in most entries, so two samples are enough. They are asked for one after the other:
    // together, a round robin would send each to the same server every time.
    const compare = async (sample: Item | undefined, first: Promise<Found>): Promise<void> => {
      if (sample === undefined) return;
      const further = Array.from({ length: furtherReads }, () => lookUp([sample]));
      const answers = (await Promise.all([first, ...further])).filter(({ error }) => !error);
      const verdicts = new Set(answers.map(({ absent }) => absent.includes(sample)));
      if (verdicts.size > 1) this.add(subjectOf(sample) ?? '');
    };
    const isUnproven = (item: Item): boolean => subjectOf(item) !== undefined;
    const asked = lookUp(missing);
    const sample =
      missing.find((each) => this.#subjects.has(subjectOf(each) ?? '')) ?? missing.find(isUnproven);
    await compare(sample, asked);
    const found = await asked;
    await compare(
      found.absent.findLast((each) => each !== sample && isUnproven(each)),
      asked,
    );
    if (this.#clock.monotonicMs() - this.#lastMs >= raceMs) return found;
    return { ...found, absent: found.absent.filter((each) => !isUnproven(each)) };
  }

  /** These registrations have ended. If one returns, a load balancer has changed its server since. */
  noteAbsent(cache: CacheView<unknown>, instances: readonly Cached<unknown>[]): void {
    const atMs = this.#clock.monotonicMs();
    const added = instances
      .slice(-maxAbsent)
      .flatMap(({ key, registration, deregistered }) =>
        registration === undefined || deregistered ? [] : { cache, key, registration, atMs },
      );
    this.#absent = [...this.#absent, ...added].slice(-maxAbsent);
  }

  /** After an interruption, one return may be a restored backup. */
  checkReturns(interruptedMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    this.#absent = this.#absent.filter(({ cache, key, registration, atMs }) => {
      const now = cache.get(key);
      if (now?.listed !== true) return nowMs - atMs < absentMemoryMs;
      if (now.registration !== registration) return false;
      if (interruptedMs < atMs && nowMs - atMs > 2 * raceMs) this.#differ();
      else this.add(`${key} ${registration}`);
      return false;
    });
  }

  #differ(): void {
    this.#differMs = this.#clock.monotonicMs();
    this.#onDiffer();
  }
}
