// The keys of a pool, in order (serf.md §2 "Encrypt"). The primary key encrypts. Received messages
// are tried with every key, so that keys can be changed while the pool runs.

import type { PlaintextPolicy } from '../pool.ts';

/** The requested change is not possible, for the reason in the message. */
export class KeyringError extends Error {
  override readonly name = 'KeyringError';
}

export class Keyring {
  /** The primary first. */
  #keys: readonly Uint8Array[];
  /**
   * Whether the keys come from the program that runs this member. Then queries of other members
   * cannot read or change them.
   */
  isManaged = false;
  /** What is done without encryption in spite of the keys. */
  plain: PlaintextPolicy = 'refused';

  /** @param keys of 16, 24 or 32 bytes, the primary first; empty for no encryption */
  constructor(keys: readonly Uint8Array[] = []) {
    this.#keys = [];
    for (const key of keys) this.install(key);
  }

  /** If false, nothing is encrypted, and encrypted messages cannot be read. */
  get enabled(): boolean {
    return this.#keys.length > 0;
  }

  get primary(): Uint8Array | undefined {
    return this.#keys[0];
  }

  /** All keys, the primary first. */
  keys(): readonly Uint8Array[] {
    return this.#keys;
  }

  /** Replaces all keys. */
  replace(keys: readonly Uint8Array[]): void {
    this.#keys = new Keyring(keys).keys();
  }

  /** Adds a key at the end, unless it is there already. */
  install(key: Uint8Array): void {
    if (![16, 24, 32].includes(key.length)) {
      throw new KeyringError(`a key has 16, 24 or 32 bytes, not ${key.length}`);
    }
    if (this.#find(key) < 0) this.#keys = [...this.#keys, Uint8Array.from(key)];
  }

  /** Makes a key the primary one. */
  use(key: Uint8Array): void {
    const index = this.#find(key);
    const chosen = this.#keys[index];
    if (chosen === undefined) throw new KeyringError('the requested key is not in the keyring');
    this.#keys = [chosen, ...this.#keys.filter((other) => other !== chosen)];
  }

  /** Removes a key, if it is there. Throws for the primary key. */
  remove(key: Uint8Array): void {
    const index = this.#find(key);
    if (index === 0) throw new KeyringError('removing the primary key is not allowed');
    this.#keys = this.#keys.filter((_, position) => position !== index);
  }

  #find(key: Uint8Array): number {
    return this.#keys.findIndex((other) => Buffer.compare(other, key) === 0);
  }
}
