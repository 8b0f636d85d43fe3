// The source's cursor: the state of each service name when it was last read.

import type { CacheView } from '../../assemble.ts';
import { summarise } from './catalog-summary.ts';
import { stampIn } from './codec.ts';
import type { ConsulInstance } from './wire.ts';

interface Listing {
  /** `X-Consul-Index` of the answer. */
  readonly index: number;
  readonly summary: string;
  /** The copies of other tools count too, because ours wait for their removal. */
  readonly hasNatives: boolean;
}

export class Listings {
  readonly #cache: Pick<CacheView, 'sizeOf'>;
  readonly #byName = new Map<string, Listing>();

  constructor(cache: Pick<CacheView, 'sizeOf'>) {
    this.#cache = cache;
  }

  get(name: string): Listing | undefined {
    return this.#byName.get(name);
  }

  record(name: string, index: number, instances: readonly ConsulInstance[]): void {
    this.#byName.set(name, {
      index,
      summary: summarise(instances),
      hasNatives: instances.some((each) => stampIn(each) === undefined),
    });
    this.#dropIfEmpty(name);
  }

  /** Returns the names that have instances in Consul, or missing ones in the cache. */
  names(): IterableIterator<string> {
    for (const name of this.#byName.keys()) this.#dropIfEmpty(name);
    return this.#byName.keys();
  }

  #dropIfEmpty(name: string): void {
    const isEmpty = this.#byName.get(name)?.summary === '' && this.#cache.sizeOf(name) === 0;
    if (isEmpty) this.#byName.delete(name);
  }
}
