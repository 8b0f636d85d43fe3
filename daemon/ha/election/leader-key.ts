// Follows the leader's key in etcd: watches it, and reads it at regular intervals as well, because the stream of a
// watch may hang without an error.

import type { EtcdEntry, EtcdWatch } from '../../support/etcd/kv.ts';
import type { EtcdClient } from '../../support/etcd/client.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { LeaderEntry } from './election.ts';
import { leaderKey } from '../keys.ts';
import { ForeignValue, readLeader } from './leader-values.ts';

/** Bounds how late a lost leader is noticed if the watch hangs. */
const readEveryMs = 2_000;
const retryMs = 300;

interface LeaderKeyOptions {
  readonly etcd: Pick<EtcdClient, 'get' | 'watch'>;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called with the leader, or `undefined` if there is none, at a revision of etcd. */
  readonly seen: (leader: LeaderEntry | undefined, revision: number) => void;
  /** Called after each answer of etcd. */
  readonly answered: () => void;
}

export class LeaderKey {
  readonly #options: LeaderKeyOptions;
  #watch: EtcdWatch | undefined;
  #stopped = false;
  #reading = false;
  #readMs = Number.NEGATIVE_INFINITY;
  /** The revisions of etcd at the last two reads. */
  #revisions: readonly [number, number] = [0, 0];
  #foreign: string | undefined;

  constructor(options: LeaderKeyOptions) {
    this.#options = options;
  }

  /** The revision of etcd at the read before the last one. */
  get revisionBefore(): number {
    return this.#revisions[0];
  }
  /** A key of the election with a value that no syncer wrote. It prevents any election. */
  get foreign(): string | undefined {
    return this.#foreign;
  }

  /** Reads the key and watches it from there. Starts again if the watch ends. */
  async follow(): Promise<void> {
    const { etcd, clock, answered } = this.#options;
    const retry = (): void => void clock.after(retryMs, () => void this.follow());
    const revision = await this.read();
    if (this.#stopped) return;
    if (revision === undefined) {
      retry();
      return;
    }
    this.#watch = etcd.watch(leaderKey, revision + 1, {
      changed: (changes) => {
        for (const change of changes) {
          if (change.key !== leaderKey) continue;
          this.take(change.type === 'delete' ? undefined : change, change.changedRevision);
        }
        answered();
      },
      ended: retry,
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#watch?.stop();
  }

  /** Reads the key if it was not read for a while. */
  poll(): void {
    const sinceMs = this.#options.clock.monotonicMs() - this.#readMs;
    if (!this.#reading && sinceMs >= readEveryMs) void this.read();
  }

  /** Reads the key. Returns etcd's revision, or `undefined` if etcd did not answer. */
  async read(): Promise<number | undefined> {
    if (this.#stopped) return undefined;
    const { etcd, clock, logger, answered } = this.#options;
    this.#reading = true;
    try {
      const { entry, revision } = await etcd.get(leaderKey);
      this.#revisions = [this.#revisions[1], revision];
      this.take(entry, revision);
      answered();
      return revision;
    } catch (error) {
      logger.debug({ error: String(error) }, 'could not read the leader from etcd');
      return undefined;
    } finally {
      this.#reading = false;
      this.#readMs = clock.monotonicMs();
    }
  }

  /** Handles the key as it was at `revision`. */
  take(entry: EtcdEntry | undefined, revision: number): void {
    try {
      const leader = entry === undefined ? undefined : readLeader(entry);
      this.noteOwn(leaderKey);
      this.#options.seen(leader, revision);
    } catch (error) {
      this.noteForeign(error);
    }
  }

  /** Notes that a key of the election has a value of a syncer. */
  noteOwn(key: string): void {
    if (this.#foreign === key) this.#foreign = undefined;
  }

  /** Notes a value that no syncer wrote, if that is the error. Nobody can lead until a person deletes it. */
  noteForeign(error: unknown): void {
    if (!(error instanceof ForeignValue)) return;
    const { key, message } = error;
    if (key !== this.#foreign) this.#options.logger.error({ key }, message);
    this.#foreign = key;
  }
}
