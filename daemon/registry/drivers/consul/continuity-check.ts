// Checks whether a Consul has kept its data after an interruption. Consul's servers are entries in
// its own catalog. If one of them has the same registration as before, and the index did not go
// back, the data is the same (consul.md, "Reads").

import type { ConsulInstance } from './wire.ts';

export class ContinuityCheck {
  #index = 0;
  #servers: ReadonlySet<string> = new Set();

  /** Records an index of the catalog. A restored snapshot may be newer than the last comparison. */
  saw(index: number): void {
    this.#index = Math.max(this.#index, index);
  }

  /** Records that a snapshot was restored, which the index hides again after the next write. */
  restored(): void {
    this.#index = Infinity;
  }

  /**
   * Returns true if the data is the same as in the previous call. `index` is that of the catalog,
   * `instances` are Consul's servers.
   */
  compare(index: number, instances: readonly ConsulInstance[]): boolean {
    const servers = new Set(instances.flatMap(({ registered }) => registered ?? []));
    const isSame = index >= this.#index && [...servers].some((each) => this.#servers.has(each));
    this.#index = index;
    this.#servers = servers;
    return isSame;
  }
}
