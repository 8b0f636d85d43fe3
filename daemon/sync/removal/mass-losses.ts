// Counts how many instances of a peer are lost: missing, without anybody having seen them leave, and not replaced by
// others of the same name in any version. The peer's present number of instances is compared with its highest one
// within the guard's window. So a restart, a deployment or a crash loop is no loss, however often it replaces
// everything.

import { withoutVersion } from '../../model/service.ts';
import type { Clock } from '../../support/clock.ts';

/**
 * Whether a site is sure that its registry lists the truth. `unheard`: the site is not connected. `partial`: a snapshot is
 * arriving, so we know the old instances beside those that replace them.
 */
export type Certainty = 'sure' | 'unsure' | 'unheard' | 'partial';

/** How many instances a peer exports under one name. */
interface Level {
  readonly cluster: string;
  /** Number per version, by `keyText`. */
  readonly versions: Map<string, number>;
  /** The copies here, by `keyText`. */
  readonly copies: Map<string, number>;
  /** All versions together, at the last `settle`. */
  last: number;
  /** Earlier, higher numbers, and when they fell. Each is lower than those before it, so there are only a few. */
  readonly highs: { readonly atMs: number; readonly count: number }[];
  /** By version: since when there have been more copies here than the peer exports. */
  readonly surplusSinceMs: Map<string, number>;
  /** The numbers before recent rises, and when those came. Forgotten when the site disconnects. */
  rises: { readonly atMs: number; readonly from: number }[];
  /** A rise that nothing is measured against yet. */
  pending: number | undefined;
  /** How many were seen leaving since the last `settle`. */
  departed: number;
}

/**
 * How long before and after a site's uncertainty a rise is part of it. A site whose syncer was frozen or cut off lists
 * replacements first, notices seconds later that it is not sure about what they replace, and may be sure again a moment
 * before its removals arrive.
 */
export const uncertaintyMarginMs = 15_000;
/**
 * A deployment starts new instances before the old ones leave. If those are seen leaving within this time, the higher
 * number was only a surge, and nothing is measured against it.
 */
const surgeMs = 60_000;

/** A copy that is missing at its origin. */
export interface MissingCopyRef {
  readonly copyId: string;
  readonly keyText: string;
}

export interface Losses {
  /** Copies without a replacement, missing now or removed within the window. */
  readonly total: number;
  /** Copies that were removed without a tombstone within the window. */
  readonly recent: number;
  /** Missing or recent copies whose replacements have a copy, too. Counting both would make the share of a loss too small. */
  readonly doubled: number;
  /** Whether all missing copies of this service were replaced by others. */
  isReplaced(keyText: string): boolean;
}

export class MassLosses {
  readonly #clock: Clock;
  /** By site and name. */
  readonly #levels = new Map<string, Map<string, Level>>();
  readonly #changed = new Set<Level>();
  /** By site: from when its rises count. `Infinity` while it is unsure; missing if it has never been sure. */
  readonly #countFromMs = new Map<string, number>();
  readonly #unheard = new Set<string>();
  /** By site and copy id: removals without a tombstone. */
  readonly #removed = new Map<
    string,
    Map<string, { readonly atMs: number; readonly name: string }>
  >();
  /** By site and copy id: since when the copy has been missing. */
  readonly #missing = new Map<string, ReadonlyMap<string, number>>();
  #forgottenMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /**
   * Notes that a site exports `count` instances of a service, of which `copies` are here. `departed` of the copies have
   * got a tombstone since the last call.
   */
  named(site: string, keyText: string, count: number, copies: number, departed = 0): void {
    const levels = entryOf(this.#levels, site, () => new Map<string, Level>());
    const level = entryOf(levels, withoutVersion(keyText), () => {
      return {
        cluster: site,
        versions: new Map<string, number>(),
        copies: new Map<string, number>(),
        last: 0,
        highs: [],
        surplusSinceMs: new Map<string, number>(),
        rises: [],
        pending: undefined,
        departed: 0,
      };
    });
    const before = level.versions.get(keyText);
    // What was exported before our start is known from the copies.
    if (before === undefined) level.last += copies;
    if (copies <= count) level.surplusSinceMs.delete(keyText);
    else entryOf(level.surplusSinceMs, keyText, () => this.#clock.monotonicMs());
    if (copies === 0) level.copies.delete(keyText);
    else level.copies.set(keyText, copies);
    if (count + copies === 0) level.versions.delete(keyText);
    if (before === count) return;
    // The rise has lasted until now, so it counts.
    if (level.pending !== undefined && this.#risesCount(site)) {
      level.last = level.pending;
      level.pending = undefined;
    }
    this.#changed.add(level);
    level.departed += departed;
    if (count + copies > 0) level.versions.set(keyText, count);
  }

  /** Returns how many more copies of a name there are here than the site exports. */
  surplusOf(site: string, name: string): number {
    const level = this.#levels.get(site)?.get(name);
    return level === undefined ? 0 : sumOf(level.copies.values()) - sumOf(level.versions.values());
  }

  /** Yields the sites that had instances or copies of a service when it was last planned. */
  *clustersOf(keyText: string): Iterable<string> {
    const name = withoutVersion(keyText);
    for (const [site, levels] of this.#levels) {
      if (levels.get(name)?.versions.has(keyText) === true) yield site;
    }
  }

  /**
   * Concludes a batch of `named` calls, for changes that arrived together. A site that is unsure of its registry keeps
   * exporting what may have left, beside what has replaced it. Such a rise counts once the site has been sure for some
   * time.
   */
  settle(certaintyOf: (site: string) => Certainty = () => 'sure'): void {
    const atMs = this.#clock.monotonicMs();
    for (const [site, levels] of this.#levels) {
      const certainty = certaintyOf(site);
      if (certainty === 'unheard') {
        // What it listed until now counts, even if it is unsure when it returns.
        if (!this.#unheard.has(site)) for (const level of levels.values()) level.rises = [];
        this.#unheard.add(site);
        continue;
      }
      if (certainty === 'partial') continue;
      this.#unheard.delete(site);
      const fromMs = this.#countFromMs.get(site);
      if (certainty === 'sure') {
        if (fromMs === undefined) this.#countFromMs.set(site, atMs);
        if (fromMs === Infinity) this.#countFromMs.set(site, atMs + uncertaintyMarginMs);
      } else if (fromMs !== undefined && fromMs < Infinity) {
        this.#countFromMs.set(site, Infinity);
        for (const level of levels.values()) this.#takeBack(level, atMs - uncertaintyMarginMs);
      }
    }
    for (const level of this.#changed) {
      if (certaintyOf(level.cluster) === 'partial') continue;
      const now = sumOf(level.versions.values());
      const { departed } = level;
      level.departed = 0;
      const isRise = now > level.last;
      level.pending = isRise && !this.#risesCount(level.cluster) ? now : undefined;
      if (level.pending !== undefined) continue;
      level.rises = level.rises.filter((rise) => rise.atMs >= atMs - surgeMs);
      const lasting = level.rises.reduce((least, { from }) => Math.min(least, from), level.last);
      const high = Math.max(lasting, level.last - departed);
      if (now < high) {
        while ((level.highs.at(-1)?.count ?? Infinity) <= high) level.highs.pop();
        level.highs.push({ atMs, count: high });
      }
      if (isRise) level.rises.push({ atMs, from: level.last });
      level.last = now;
      this.#changed.delete(level);
    }
  }

  /** Forgets the names without instances and copies, once their fall is outside the window. */
  forgetEnded(windowMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#forgottenMs < surgeMs) return;
    this.#forgottenMs = nowMs;
    for (const [site, levels] of this.#levels) {
      const recent = new Set(
        Array.from(this.#removedWithin(site, windowMs).values(), ({ name }) => name),
      );
      for (const [name, level] of levels) {
        const isInUse = level.versions.size > 0 || this.#changed.has(level) || recent.has(name);
        if (!isInUse && level.highs.every(({ atMs }) => atMs < nowMs - windowMs))
          levels.delete(name);
      }
    }
  }

  #removedWithin(site: string, windowMs: number) {
    const fromMs = this.#clock.monotonicMs() - windowMs;
    const gone = this.#removed.get(site) ?? new Map<string, never>();
    for (const [copyId, { atMs }] of gone) if (atMs < fromMs) gone.delete(copyId);
    return gone;
  }

  #risesCount(site: string): boolean {
    return this.#clock.monotonicMs() >= (this.#countFromMs.get(site) ?? Infinity);
  }

  /** Forgets the rises since `fromMs`, until the site is sure again. */
  #takeBack(level: Level, fromMs: number): void {
    // The first instances of a name replace nothing. Without them, a loss soon after the first import would not count.
    const recent = level.rises.filter(({ atMs, from }) => atMs >= fromMs && from > 0);
    level.rises = [];
    if (recent.length === 0) return;
    level.last = Math.min(level.last, ...recent.map(({ from }) => from));
    this.#changed.add(level);
  }

  /** Notes the removal of a copy without a tombstone. */
  noteRemoval(site: string, { copyId, keyText }: MissingCopyRef): void {
    const gone = entryOf(this.#removed, site, () => new Map<string, never>());
    gone.set(copyId, { atMs: this.#clock.monotonicMs(), name: withoutVersion(keyText) });
  }

  /**
   * Returns the losses of a site: what is missing now, together with what was removed within the window. `unreplaced` has,
   * by name, how many are lost at least (replacements.ts).
   */
  of(
    site: string,
    absent: readonly MissingCopyRef[],
    windowMs: number,
    unreplaced?: ReadonlyMap<string, number>,
  ): Losses {
    const nowMs = this.#clock.monotonicMs();
    const gone = this.#removedWithin(site, windowMs);
    const before = this.#missing.get(site);
    const since = new Map(absent.map(({ copyId }) => [copyId, before?.get(copyId) ?? nowMs]));
    this.#missing.set(site, since);
    /** By name: how many are missing, and since when the first one has been. */
    const missing = new Map<string, { count: number; sinceMs: number }>();
    const add = (name: string, atMs: number): void => {
      const { count, sinceMs } = missing.get(name) ?? { count: 0, sinceMs: nowMs };
      missing.set(name, { count: count + 1, sinceMs: Math.min(sinceMs, atMs) });
    };
    for (const { copyId, keyText } of absent) {
      gone.delete(copyId);
      add(withoutVersion(keyText), since.get(copyId) ?? nowMs);
    }
    const lost = new Map(unreplaced);
    // Without an instance left, nothing has replaced them, even if their rise was never counted.
    for (const [name, { count }] of missing) {
      const level = this.#levels.get(site)?.get(name);
      if ((level?.pending ?? level?.last) === 0) lost.set(name, count);
    }
    for (const { name } of gone.values()) add(name, nowMs);
    const removed = Map.groupBy(gone.values(), ({ name }) => name);
    let doubled = 0;
    for (const [name, { count, sinceMs }] of missing) {
      const fall = Math.min(count, this.#fallOf(site, name, sinceMs, windowMs));
      const loss = Math.max(fall, lost.get(name) ?? 0);
      lost.set(name, loss);
      const surplus = this.surplusOf(site, name) + (removed.get(name)?.length ?? 0);
      doubled += Math.max(0, Math.min(count, surplus) - loss);
    }
    return {
      total: sumOf(lost.values()),
      recent: gone.size,
      doubled,
      isReplaced: (keyText) => (lost.get(withoutVersion(keyText)) ?? 0) === 0,
    };
  }

  /**
   * Returns how far the number has fallen from its highest value since `windowMs` before the loss. We may learn of the
   * loss long after it happened, for example after a pause, but there has been a surplus of copies ever since.
   */
  #fallOf(site: string, name: string, sinceMs: number, windowMs: number): number {
    const level = this.#levels.get(site)?.get(name);
    if (level === undefined) return Infinity;
    const fromMs = Math.min(sinceMs, ...level.surplusSinceMs.values()) - windowMs;
    const highest = level.highs.find(({ atMs }) => atMs >= fromMs)?.count ?? 0;
    return Math.max(0, highest - (level.pending ?? level.last));
  }
}

function sumOf(counts: Iterable<number>): number {
  let sum = 0;
  for (const count of counts) sum += count;
  return sum;
}

function entryOf<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = make()));
  return value;
}
