// A source's confirmation reads, corrected for servers that lag behind each other or have different data.

import type { Instance } from '../../model/service.ts';
import type { Clock } from '../../support/clock.ts';
import type { Contradictions } from './contradictions.ts';
import type { Confirmation } from './removals.ts';
import { ReplicationLag } from './replication-lag.ts';
import type { Cached, PageOutput, Read, Source } from './source.ts';
import type { Partition } from './store.ts';

export class ConfirmationReads<Data> {
  readonly #source: Source<Data>;
  readonly #contradictions: Contradictions;
  readonly #clock: Clock;
  readonly #lag = new ReplicationLag();

  constructor(source: Source<Data>, contradictions: Contradictions, clock: Clock) {
    this.#source = source;
    this.#contradictions = contradictions;
    this.#clock = clock;
  }

  /** Other servers may not know these changes yet. */
  changed(instances: readonly Instance[]): void {
    const { lagMs = 0 } = this.#source.status();
    if (lagMs > 0) this.#lag.changed(instances, this.#clock.monotonicMs(), lagMs);
  }

  /** Returns `undefined` for a source without lookups. */
  of(
    { tenant, removals, tracker }: Partition<Data>,
    read: Read,
    output: PageOutput<Data>,
  ): Confirmation<Data> | undefined {
    const source = this.#source;
    const contradictions = this.#contradictions;
    const { database } = source;
    const lookUp = source.lookUp?.bind(source);
    if (lookUp === undefined) return undefined;
    return {
      lookUp: async (missing, isFinal) => {
        const nowMs = this.#clock.monotonicMs();
        const { lagMs = 0, asksEachServer = false, expectsOneAnswer = false } = source.status();
        if (expectsOneAnswer) {
          // A watch of the database itself has reported these changes.
          const isReported =
            read.hinted && database !== undefined && source.pacing?.().watched === true;
          const found = await (isReported
            ? lookUp(missing, output)
            : contradictions.confirm(missing, subjectOf, (some) => lookUp(some, output)));
          contradictions.noteAbsent(tracker.cache, found.absent);
          return found;
        }
        if (isFinal || lagMs === 0) return lookUp(missing, output);
        const settled = asksEachServer ? missing : this.#lag.settled(missing, nowMs, lagMs);
        const all = settled.length === 0 ? { absent: [] } : await lookUp(settled, output);
        const { found, isLagging } = this.#lag.filter(
          all,
          (each) => removals.isConfirmed(each),
          nowMs,
          lagMs,
        );
        if (isLagging) read.requestPoll();
        return found;
      },
      lookUpServices:
        database &&
        ((missing) =>
          source.status().expectsOneAnswer === true
            ? contradictions.confirm(
                missing,
                ({ serviceId }) => serviceId,
                (some) => database.lookUpServices(some),
              )
            : database.lookUpServices(missing)),
      count: database?.count.bind(database, tenant),
    };
  }
}

function subjectOf({ key, registration = '', deregistered }: Cached<unknown>): string | undefined {
  return deregistered ? undefined : `${key} ${registration}`;
}
