// The source's cursor: the state of each service name when it was last read.

import type { CacheView } from '../../assemble.ts';
import { summarise } from './catalog-summary.ts';
import { isOfNacosSync, stampIn } from './codec.ts';
import type { ConsulInstance } from './wire.ts';

interface Listing {
  /** `X-Consul-Index` of the answer. */
  readonly index: number;
  readonly summary: string;
  readonly hasNatives: boolean;
  /** The number of instances that nacos-sync has written. */
  readonly ofNacosSync: number;
}

export class Listings {
  readonly #cache: Pick<CacheView, 'sizeOf'>;
  readonly #byName = new Map<string, Listing>();

  constructor(cache: Pick<CacheView, 'sizeOf'>) {
    this.#cache = cache;
  }

  get ofNacosSync(): number {
    return [...this.#byName.values()].reduce((sum, { ofNacosSync }) => sum + ofNacosSync, 0);
  }

  get(name: string): Listing | undefined {
    return this.#byName.get(name);
  }

  record(name: string, index: number, instances: readonly ConsulInstance[]): void {
    const own = instances.filter((each) => !isOfNacosSync(each));
    this.#byName.set(name, {
      index,
      summary: summarise(instances),
      hasNatives: own.some((each) => stampIn(each) === undefined),
      ofNacosSync: instances.length - own.length,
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
