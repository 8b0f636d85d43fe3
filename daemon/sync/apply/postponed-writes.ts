// The copies of a snapshot that are not in the write queue yet, as a count for each service. A queued write takes half as
// much memory as its copy, so an import is queued in portions.

interface Postponed {
  /** How many writes, by site. */
  readonly counts: ReadonlyMap<string, number>;
  readonly total: number;
  readonly sinceMs: number;
}

export class PostponedWrites {
  /** By service key, the oldest first. */
  readonly #services = new Map<string, Postponed>();
  /** The services that `resume` has named, and that have not been planned since. */
  readonly #resumed = new Set<string>();
  readonly #bySite = new Map<string, number>();
  #size = 0;

  get size(): number {
    return this.#size;
  }

  services(): Iterable<string> {
    return this.#services.keys();
  }

  /** Replaces the postponed writes of a service. `sites` has the origin of each. */
  set(keyText: string, sites: readonly string[], nowMs: number): void {
    const before = this.#services.get(keyText);
    if (before !== undefined) this.#count(before, -1);
    this.#resumed.delete(keyText);
    if (sites.length === 0) {
      this.#services.delete(keyText);
      return;
    }
    const counts = new Map<string, number>();
    for (const site of sites) counts.set(site, (counts.get(site) ?? 0) + 1);
    const postponed = { counts, total: sites.length, sinceMs: before?.sinceMs ?? nowMs };
    this.#services.set(keyText, postponed);
    this.#count(postponed, 1);
  }

  /** Returns the next services to plan again, with about `room` writes, unless the last ones are still awaited. */
  resume(room: number): readonly string[] {
    if (this.#resumed.size > 0) return [];
    let left = room;
    for (const [keyText, { total }] of this.#services) {
      this.#resumed.add(keyText);
      if ((left -= total) <= 0) break;
    }
    return [...this.#resumed];
  }

  /** Returns how many writes of a site, or of all, are postponed, and since when the oldest is. */
  of(site?: string): { readonly count: number; readonly sinceMs: number } {
    const count = site === undefined ? this.#size : (this.#bySite.get(site) ?? 0);
    for (const { counts, sinceMs } of count === 0 ? [] : this.#services.values()) {
      if (site === undefined || counts.has(site)) return { count, sinceMs };
    }
    return { count, sinceMs: Infinity };
  }

  #count({ counts, total }: Postponed, sign: 1 | -1): void {
    this.#size += sign * total;
    for (const [site, count] of counts) {
      const sum = (this.#bySite.get(site) ?? 0) + sign * count;
      if (sum === 0) this.#bySite.delete(site);
      else this.#bySite.set(site, sum);
    }
  }
}
