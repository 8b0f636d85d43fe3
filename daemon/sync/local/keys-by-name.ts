// Groups the keys of services by a name that may change.

import { withoutVersion } from '../../model/service.ts';

export class KeysByName {
  readonly #keys = new Map<string, Set<string>>();
  /** By name: how many of its keys belong to each `withoutVersion`. */
  readonly #families = new Map<string, Map<string, number>>();
  readonly #names = new Map<string, string>();

  nameOf(keyText: string): string | undefined {
    return this.#names.get(keyText);
  }
  keysOf(name: string | undefined): ReadonlySet<string> {
    return (name === undefined ? undefined : this.#keys.get(name)) ?? none;
  }

  hasOnlyFamily(name: string, family: string): boolean {
    return (this.#families.get(name)?.get(family) ?? 0) === this.keysOf(name).size;
  }

  /** Gives a key its name; `undefined` removes the key. */
  set(keyText: string, name: string | undefined): void {
    const before = this.#names.get(keyText);
    if (name === before) return;
    if (before !== undefined) {
      const former = this.#keys.get(before);
      former?.delete(keyText);
      if (former?.size === 0) this.#keys.delete(before);
      this.#names.delete(keyText);
      this.#count(before, keyText, -1);
    }
    if (name === undefined) return;
    this.#keys.set(name, (this.#keys.get(name) ?? new Set<string>()).add(keyText));
    this.#names.set(keyText, name);
    this.#count(name, keyText, 1);
  }
  #count(name: string, keyText: string, step: number): void {
    const counts = this.#families.get(name) ?? new Map<string, number>();
    const family = withoutVersion(keyText);
    const count = (counts.get(family) ?? 0) + step;
    if (count > 0) counts.set(family, count);
    else counts.delete(family);
    if (counts.size > 0) this.#families.set(name, counts);
    else this.#families.delete(name);
  }
  clear(): void {
    this.#keys.clear();
    this.#families.clear();
    this.#names.clear();
  }
}

const none: ReadonlySet<string> = new Set();
