// Remembers what is confirmed missing but not proven gone. Each absence is judged again after every read, because the
// entry may come back.

import type { RemovalProof } from '../../model/records.ts';
import type { Hold } from './condition.ts';
import { isMassLoss, lossWindow } from './loss-window.ts';
import { judge, type Circumstances, type Missing } from './trust.ts';

/** Proven gone. */
export interface Gone<E> {
  readonly entry: E;
  readonly proof: RemovalProof;
}

/** How many were listed at one time, and how many of those were natives. */
export interface Counts {
  readonly listed: number;
  readonly natives: number;
}

/** `W` is what the confirmation read has found. */
export interface Absence<E, W> {
  readonly entry: E;
  readonly where: W;
  readonly missing: Missing;
  /** How many were there before it left with others. */
  readonly before: number;
  /** How many of those were natives. */
  readonly nativesBefore: number;
  /** The absence of a copy is reported at once, so that it is written again soon. */
  readonly isCopy: boolean;
  hold: Hold | undefined;
}

/** What is known of an instance or service that is no longer listed. */
export interface MissingEntry {
  readonly key: string;
  readonly leaseMs: number;
  /** When the last read that listed it began, if that is known. */
  readonly lastPresentMs?: number;
  /** The registry itself shows that it was deregistered, and did not run out of its lease. */
  readonly deregistered?: boolean | undefined;
  /** Whether the registry has provably kept its data. Then even a mass departure is real. */
  readonly lossless?: boolean | undefined;
  /** Whether its lease cannot have ended yet, and its service is there. Then it has deregistered, unless most others are missing too. */
  readonly isYoung?: boolean | undefined;
  readonly isNative?: boolean;
  /** The counts before the read that missed it, which may also have brought successors. */
  readonly countsBefore?: Counts | undefined;
  /** The site that it is a copy from; `undefined`: native, or judged like one. */
  readonly from?: string | undefined;
}

export class Absences<E extends MissingEntry, W extends string = 'absent'> {
  readonly #items = new Map<string, Absence<E, W>>();
  readonly #losses = lossWindow();
  readonly #highest = { listed: lossWindow(), natives: lossWindow() };
  /** How many are there now. */
  listed = 0;
  /** How many of them are natives, if some may be copies. */
  natives = 0;

  /** Returns the absence of an entry, if it has been added. */
  of({ key }: Pick<E, 'key'>): Absence<E, W> | undefined {
    return this.#items.get(key);
  }
  get size(): number {
    return this.#items.size;
  }
  /** Whether any entry disappeared together with too many others, even if new ones have come since. */
  get isSuspicious(): boolean {
    return [...this.#items.values()].some(({ missing }) => missing.suspicious);
  }
  /** When the last suspicious loss was noticed. Everything has to be read again to see whether it is real. */
  get suspiciousSinceMs(): number | undefined {
    let latestMs: number | undefined;
    for (const item of this.#items.values()) {
      if (this.#isSuspicious(item))
        latestMs = Math.max(latestMs ?? -Infinity, item.missing.sinceMs);
    }
    return latestMs;
  }

  /**
   * Forgets all entries that are not in `missing`. They have come back, or are gone. Another entry with the same key has
   * come back and is missing again, so it has to be confirmed and judged again.
   */
  keepOnly(missing: readonly E[]): void {
    const current = new Set(missing);
    for (const [key, { entry }] of this.#items) if (!current.has(entry)) this.#items.delete(key);
  }

  /**
   * Adds entries that no server knows any more. `emptied` means that nothing is left, so it may be another registry.
   */
  addLost(entries: readonly E[], where: W, nowMs: number, emptied = false): void {
    const mayBeLost = ({ deregistered, lossless, from }: E): boolean =>
      deregistered !== true && lossless !== true && from === undefined;
    const lost = entries.filter((entry) => mayBeLost(entry) && entry.isYoung !== true);
    const withNew = lost.length === 0 ? 0 : this.#losses.add(nowMs, this.listed + lost.length);
    const isMass = emptied || isMassLoss(withNew, this.listed);
    const before = this.#mostBefore('listed', lost, nowMs) ?? this.listed;
    const lostNatives = lost.filter(({ isNative }) => isNative === true);
    const nativesBefore = this.#mostBefore('natives', lostNatives, nowMs) ?? 0;
    for (const entry of entries) {
      const { lastPresentMs = -Infinity, from } = entry;
      const missing = { lastPresentMs, sinceMs: nowMs, suspicious: isMass && mayBeLost(entry) };
      this.#add(entry, where, missing, { before, nativesBefore, isCopy: from !== undefined });
    }
  }

  /** Adds entries that are not listed, although some server still has them. */
  addFound(entries: readonly E[], where: W, nowMs: number): void {
    for (const entry of entries) {
      const missing = { lastPresentMs: nowMs, sinceMs: nowMs, suspicious: false };
      this.#add(entry, where, missing, { before: 0, nativesBefore: 0, isCopy: false });
    }
  }

  /**
   * Judges all absences for which `circumstances` returns a value. Those in `matured` have waited long enough: they
   * have to be looked up once more before they are reported as gone.
   */
  judge(circumstances: (absence: Absence<E, W>) => Circumstances | undefined): {
    readonly gone: readonly Gone<E>[];
    readonly matured: readonly E[];
  } {
    const gone: Gone<E>[] = [];
    const matured: E[] = [];
    for (const item of this.#items.values()) {
      const facts = circumstances(item);
      if (facts === undefined) continue;
      const { entry, missing, hold, isCopy } = item;
      if (isCopy) {
        gone.push({ entry, proof: 'absence' });
        continue;
      }
      const suspicious = this.#isSuspicious(item);
      const verdict = judge({ ...missing, suspicious }, facts);
      // Others have come in its place: it was a restart of applications, and no loss.
      const isReplaced = hold?.reason === 'suspicious-loss' && !suspicious;
      if (verdict.kind === 'hold') item.hold = { reason: verdict.reason, untilMs: verdict.untilMs };
      else if (hold === undefined || isReplaced) gone.push({ entry, proof: verdict.proof });
      else matured.push(entry);
    }
    return { gone, matured };
  }

  forget({ key }: Pick<E, 'key'>): void {
    this.#items.delete(key);
  }

  /** What the held ones wait for. */
  holds(isMeant: (entry: E) => boolean = () => true): readonly Hold[] {
    return [...this.#items.values()].flatMap(({ entry, hold }) =>
      hold && isMeant(entry) ? hold : [],
    );
  }

  /**
   * Returns how many have to be listed again after this loss. Successors that came in the same read never ran beside the
   * lost ones. Counting both would give a number that a restart never reaches.
   */
  #mostBefore(count: keyof Counts, lost: readonly E[], nowMs: number): number | undefined {
    if (lost.length === 0) return undefined;
    const together = lost.reduce(
      (most, { countsBefore }) => Math.max(most, countsBefore?.[count] ?? Infinity),
      lost.length,
    );
    return this.#highest[count].add(nowMs, Math.min(together, this[count] + lost.length));
  }

  /** A loss is no longer suspicious once there are as many entries as before. Copies replace no native. */
  #isSuspicious({ missing, before, nativesBefore }: Absence<E, W>): boolean {
    return missing.suspicious && (this.listed < before || this.natives < nativesBefore);
  }

  #add(
    entry: E,
    where: W,
    how: Omit<Missing, 'leaseMs' | 'deregistered' | 'isYoung'>,
    more: Pick<Absence<E, W>, 'before' | 'nativesBefore' | 'isCopy'>,
  ): void {
    const { key, leaseMs, deregistered, isYoung } = entry;
    const missing = { ...how, leaseMs, deregistered, isYoung };
    this.#items.set(key, { entry, where, missing, ...more, hold: undefined });
  }
}
