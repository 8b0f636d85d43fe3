// Remembers what is missing from a view but not proven gone. Each absence is judged again in every round, because the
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

/** `W`: where it was looked for, in the driver's words. */
export interface Absence<E, W> {
  readonly entry: E;
  readonly where: W;
  readonly missing: Missing;
  /** How many were there before it left with others. */
  readonly before: number;
  /** Whether it is one of our copies. Its absence is reported at once, so that it is written again soon. */
  readonly isOurs: boolean;
  hold: Hold | undefined;
}

/** What a driver knows of one that is no longer listed. */
export interface Leaver {
  readonly key: string;
  readonly leaseMs: number;
  /** When the last reading that named it began; unless given, that is the last whole one. */
  readonly lastPresentMs?: number;
  /** The registry itself shows that it was taken out, and did not run out of its lease. */
  readonly deregistered?: boolean | undefined;
  /** Whether the registry has provably kept its data. Then even a mass departure is real. */
  readonly lossless?: boolean | undefined;
  /** Whether its lease cannot have ended yet. Then it was deregistered, unless most of the others are missing, too. */
  readonly isYoung?: boolean | undefined;
  /** The cluster that it is a copy from; `undefined`: native, or judged like one. */
  readonly from?: string | undefined;
}

export class Absences<E extends Leaver, W extends string = 'absent'> {
  readonly #items = new Map<string, Absence<E, W>>();
  readonly #losses = lossWindow();
  /** How many are there now. */
  listed = 0;

  /** What was noted of an entry. */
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
    const since = [...this.#items.values()].flatMap((item) =>
      this.#isSuspicious(item) ? [item.missing.sinceMs] : [],
    );
    return since.length === 0 ? undefined : Math.max(...since);
  }

  /** Forgets all entries that are not in `missing`. They have come back, or are gone. */
  keepOnly(missing: readonly Pick<E, 'key'>[]): void {
    const keys = new Set(missing.map(({ key }) => key));
    for (const key of this.#items.keys()) if (!keys.has(key)) this.#items.delete(key);
  }

  /**
   * Notes entries that no server knows any more. `emptied` means that nothing is left, so it may be another registry.
   */
  noteLost(
    entries: readonly E[],
    where: W,
    around: { readonly nowMs: number; readonly lastWholeMs: number; readonly emptied?: boolean },
  ): void {
    const { nowMs, lastWholeMs, emptied = false } = around;
    const mayBeLost = ({ deregistered, lossless, from }: E): boolean =>
      deregistered !== true && lossless !== true && from === undefined;
    const lost = entries.filter((entry) => mayBeLost(entry) && entry.isYoung !== true).length;
    const before = lost === 0 ? this.listed : this.#losses.add(nowMs, lost, this.listed);
    const isMuch = emptied || isMassLoss(before, this.listed);
    for (const entry of entries) {
      const { lastPresentMs = lastWholeMs, from } = entry;
      const missing = { lastPresentMs, sinceMs: nowMs, suspicious: isMuch && mayBeLost(entry) };
      this.#note(entry, where, missing, { before, isOurs: from !== undefined });
    }
  }

  /** Notes entries that are not listed, although some server still has them. */
  noteFound(entries: readonly E[], where: W, nowMs: number): void {
    for (const entry of entries) {
      const missing = { lastPresentMs: nowMs, sinceMs: nowMs, suspicious: false };
      this.#note(entry, where, missing, { before: 0, isOurs: false });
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
      const around = circumstances(item);
      if (around === undefined) continue;
      const { entry, missing, hold, isOurs } = item;
      if (isOurs) {
        gone.push({ entry, proof: 'absence' });
        continue;
      }
      const suspicious = this.#isSuspicious(item);
      const verdict = judge({ ...missing, suspicious }, around);
      // Others have come in its place: it was a restart of applications, and no loss.
      const madeUp = hold?.reason === 'suspicious-loss' && !suspicious;
      if (verdict.kind === 'hold') item.hold = { reason: verdict.reason, untilMs: verdict.untilMs };
      else if (hold === undefined || madeUp) gone.push({ entry, proof: verdict.proof });
      else matured.push(entry);
    }
    return { gone, matured };
  }

  forget({ key }: Pick<E, 'key'>): void {
    this.#items.delete(key);
  }

  /** What the held ones wait for. */
  holds(): readonly Hold[] {
    return [...this.#items.values()].flatMap(({ hold }) => hold ?? []);
  }

  /** A loss is no longer suspicious once there are as many entries as before. */
  #isSuspicious({ missing, before }: Absence<E, W>): boolean {
    return missing.suspicious && this.listed < before;
  }

  #note(
    entry: E,
    where: W,
    how: Omit<Missing, 'leaseMs' | 'deregistered' | 'isYoung'>,
    more: Pick<Absence<E, W>, 'before' | 'isOurs'>,
  ): void {
    const { key, leaseMs, deregistered, isYoung } = entry;
    const missing = { ...how, leaseMs, deregistered, isYoung };
    this.#items.set(key, { entry, where, missing, ...more, hold: undefined });
  }
}
