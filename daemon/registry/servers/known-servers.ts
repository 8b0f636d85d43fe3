// The servers that a registry names as its own. If none of them is left, a load balancer has changed to another registry.

export class KnownServers {
  /** Those of the last answer. None if it has failed. */
  names: readonly string[] = [];
  readonly #read: () => Promise<readonly string[]>;
  readonly #onReplaced: () => void;
  #known: readonly string[] = [];
  #asking: Promise<boolean> | undefined;

  constructor(read: () => Promise<readonly string[]>, onReplaced: () => void) {
    this.#read = read;
    this.#onReplaced = onReplaced;
  }

  /** Asks the registry. Confirmation reads that go out together share one request. */
  areReplaced(): Promise<boolean> {
    return (this.#asking ??= this.#compare().finally(() => (this.#asking = undefined)));
  }

  async #compare(): Promise<boolean> {
    const before = this.#known;
    this.names = await this.#read();
    if (this.names.length === 0) return false;
    this.#known = this.names;
    const areReplaced = before.length > 0 && !this.names.some((name) => before.includes(name));
    if (areReplaced) this.#onReplaced();
    return areReplaced;
  }
}
