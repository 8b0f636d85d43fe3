// The statuses of all that a server lists, kept up to date from its deltas. If the server's hash differs from theirs,
// a change was missed.

import { hashOf, keyOf, type DeltaEntry, type EurekaInstance, type EurekaStatus } from './wire.ts';

export interface Delta {
  readonly present: readonly EurekaInstance[];
  readonly deleted: readonly {
    readonly key: string;
    readonly deregistered: boolean;
    readonly registration: string | undefined;
  }[];
}

export class Cursor {
  #statuses = new Map<string, EurekaStatus>();
  readonly #counts = new Map<EurekaStatus, number>();
  /** When the instances had registered that the last delta showed as removed. */
  #removed: ReadonlyMap<string, number> = new Map();

  get size(): number {
    return this.#statuses.size;
  }
  get hash(): string {
    return hashOf(this.#counts);
  }

  has(key: string): boolean {
    return this.#statuses.has(key);
  }

  statusOf(key: string): EurekaStatus | undefined {
    return this.#statuses.get(key);
  }

  /** Returns the keys that are gone. */
  reset(instances: readonly EurekaInstance[]): readonly string[] {
    const before = this.#statuses;
    this.#statuses = new Map();
    this.#counts.clear();
    for (const instance of instances) this.#set(keyOf(instance), instance);
    return [...before.keys()].filter((key) => !this.has(key));
  }

  advance(delta: readonly DeltaEntry[]): Delta {
    const entries = this.#withoutRevived(delta);
    const present = entries
      .filter(({ action }) => action !== 'DELETED')
      .map((each) => each.instance);
    for (const instance of present) this.#set(keyOf(instance), instance);
    const deleted: Delta['deleted'][number][] = [];
    for (const { action, instance } of entries) {
      if (action !== 'DELETED') continue;
      this.#delete(keyOf(instance));
      deleted.push({
        key: keyOf(instance),
        deregistered: instance.cancelled === true,
        registration: instance.registeredMs?.toString(),
      });
    }
    return { present, deleted };
  }

  /**
   * Leaves out registrations that were already shown as removed. A server that drops old changes while it builds a
   * delta can include a registration, and miss the removal that followed.
   */
  #withoutRevived(delta: readonly DeltaEntry[]): readonly DeltaEntry[] {
    const before = this.#removed;
    const removed = new Map<string, number>();
    this.#removed = removed;
    return delta.filter(({ action, instance }) => {
      const { registeredMs } = instance;
      const key = keyOf(instance);
      const lastMs = action === 'DELETED' ? registeredMs : before.get(key);
      if (registeredMs === undefined || lastMs === undefined || registeredMs > lastMs) return true;
      removed.set(key, lastMs);
      return action === 'DELETED';
    });
  }

  #set(key: string, { status }: EurekaInstance): void {
    this.#count(this.#statuses.get(key), -1);
    this.#count(status, 1);
    this.#statuses.set(key, status);
  }

  #delete(key: string): void {
    this.#count(this.#statuses.get(key), -1);
    this.#statuses.delete(key);
  }

  #count(status: EurekaStatus | undefined, step: 1 | -1): void {
    if (status !== undefined) this.#counts.set(status, (this.#counts.get(status) ?? 0) + step);
  }
}
