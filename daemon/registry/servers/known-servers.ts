// The servers that a registry names as its own. If none of them is left, it has lost its data, or a load balancer
// has changed to another registry.

/** Resolves with `undefined` if the registry does not say. */
type Read = () => Promise<readonly string[] | undefined>;

export class KnownServers {
  /** Those of the last answer. None if it has failed. */
  names: readonly string[] = [];
  readonly #read: Read;
  readonly #onReplaced: () => void;
  #known: readonly string[] = [];
  #asking: Promise<boolean> | undefined;

  constructor(read: Read, onReplaced: () => void) {
    this.#read = read;
    this.#onReplaced = onReplaced;
  }

  /** Asks the registry. Confirmation reads that go out together share one request. */
  areReplaced(): Promise<boolean> {
    return (this.#asking ??= this.#compare().finally(() => (this.#asking = undefined)));
  }

  async #compare(): Promise<boolean> {
    const before = this.#known;
    const names = await this.#read();
    this.names = names ?? [];
    if (names === undefined) return false;
    this.#known = this.names;
    const areReplaced = before.length > 0 && !this.names.some((name) => before.includes(name));
    if (areReplaced) this.#onReplaced();
    return areReplaced;
  }
}
