// Groups the keys of services by a name that may change.

export class KeysByName {
  readonly #keys = new Map<string, Set<string>>();
  readonly #names = new Map<string, string>();

  nameOf(keyText: string): string | undefined {
    return this.#names.get(keyText);
  }
  keysOf(name: string | undefined): ReadonlySet<string> {
    return (name === undefined ? undefined : this.#keys.get(name)) ?? none;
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
    }
    if (name === undefined) return;
    this.#keys.set(name, (this.#keys.get(name) ?? new Set<string>()).add(keyText));
    this.#names.set(keyText, name);
  }
  clear(): void {
    this.#keys.clear();
    this.#names.clear();
  }
}

const none: ReadonlySet<string> = new Set();
