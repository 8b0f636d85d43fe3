// How many copies the local registry has from each site.

export class CopyCounts {
  readonly #bySite = new Map<string, Map<string, number>>();
  readonly #totals = new Map<string, number>();
  readonly #aliases = new Map<string, number>();

  /** By site, and then by `keyText`. It has no zeros. */
  get bySite(): ReadonlyMap<string, ReadonlyMap<string, number>> {
    return this.#bySite;
  }

  total(site: string): number {
    return this.#totals.get(site) ?? 0;
  }

  aliases(site: string): number {
    return this.#aliases.get(site) ?? 0;
  }

  add(site: string, keyText: string, by: number, isAlias = false): void {
    let perKey = this.#bySite.get(site);
    if (perKey === undefined) this.#bySite.set(site, (perKey = new Map<string, number>()));
    const count = (perKey.get(keyText) ?? 0) + by;
    if (count > 0) perKey.set(keyText, count);
    else perKey.delete(keyText);
    if (perKey.size === 0) this.#bySite.delete(site);
    this.#totals.set(site, this.total(site) + by);
    if (isAlias) this.#aliases.set(site, this.aliases(site) + by);
  }
}
