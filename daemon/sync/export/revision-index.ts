// The revisions of an export log: which key has which, and from which positions a reader can resume.

import { randomInt, type Random } from '../../support/random.ts';

/**
 * How many revisions a restart or a new leader skips at least. The last changes that a process sent may not have reached
 * the disk or the other replicas, and no revision may be used twice. A peer whose position is in the gap gets a snapshot.
 */
const minGap = 1_000_000;
/** The index is compacted when it is this many times longer than the number of keys. */
const compactionFactor = 2;

interface IndexEntry {
  readonly revision: number;
  readonly key: string;
}

/** The keys of the log, live or removed. */
interface Keys {
  count(): number;
  revisionOf(key: string): number | undefined;
}

export class RevisionIndex {
  readonly #keys: Keys;
  /** Ascending. An entry is stale once its key has a later revision. */
  #entries: IndexEntry[] = [];
  #newest = 0;
  /** The log is complete after this revision. */
  #floor = 0;
  /** Revisions between these two were used by the last writer, and may be lost. */
  #gap = { after: 0, before: 0 };

  constructor(keys: Keys) {
    this.#keys = keys;
  }

  get newest(): number {
    return this.#newest;
  }

  /** Replaces the whole index. */
  reset(entries: Iterable<IndexEntry>, floor: number, newest: number): void {
    this.#entries = Array.from(entries, ({ revision, key }) => ({ revision, key })).sort(
      (left, right) => left.revision - right.revision,
    );
    this.#floor = floor;
    this.#newest = newest;
    this.#gap = { after: 0, before: 0 };
  }

  /** Gives a key the next revision, and returns that. */
  append(key: string): number {
    this.insert(this.#newest + 1, key);
    return this.#newest;
  }

  /** Adds a key with the revision that it has in another log. */
  insert(revision: number, key: string): void {
    const last = this.#entries.at(-1);
    if (last === undefined || last.revision < revision) this.#entries.push({ revision, key });
    else this.#entries.splice(this.#indexAfter(revision), 0, { revision, key });
    this.#newest = Math.max(this.#newest, revision);
    if (this.#entries.length >= 1024 + compactionFactor * this.#keys.count()) this.#compact();
  }

  /** Moves on to the revision of another log, whose writer may have skipped some. */
  advanceTo(revision: number): void {
    if (revision - this.#newest >= minGap) this.#gap = { after: this.#newest, before: revision };
    this.#newest = revision;
  }

  skip(random: Random): void {
    this.advanceTo(this.#newest + minGap + randomInt(random, minGap));
  }

  /** Notes that removals up to this revision are forgotten. */
  raiseFloor(revision: number): void {
    this.#floor = Math.max(this.#floor, revision);
    this.#compact();
  }

  /** Whether the log knows everything that happened after this revision. */
  canResume(revision: number): boolean {
    const isInGap = revision > this.#gap.after && revision < this.#gap.before;
    return revision >= this.#floor && revision <= this.#newest && !isInGap;
  }

  /** Yields the entries after a revision, including stale ones. */
  *after(revision: number): Iterable<IndexEntry> {
    for (let index = this.#indexAfter(revision); ; index++) {
      const entry = this.#entries[index];
      if (entry === undefined) return;
      yield entry;
    }
  }

  #compact(): void {
    // The log may not have stored the key of the newest revision yet.
    this.#entries = this.#entries.filter(
      ({ revision, key }) => revision === this.#newest || revision === this.#keys.revisionOf(key),
    );
  }

  #indexAfter(revision: number): number {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.#entries[middle]?.revision ?? 0) <= revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
