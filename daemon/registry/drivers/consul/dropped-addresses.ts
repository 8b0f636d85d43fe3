// Notices copies that lack their tagged addresses. Older servers drop them from a transaction without an error.

import type { ServiceKey } from '../../../model/service.ts';
import { contentKeys } from './metadata.ts';
import { identityOf } from './service-id.ts';
import type { ConsulInstance } from './wire.ts';

export class DroppedAddresses {
  readonly #names = new Set<string>();
  readonly #changed: (key: ServiceKey) => void;

  constructor(changed: (key: ServiceKey) => void) {
    this.#changed = changed;
  }

  has(name: string): boolean {
    return this.#names.has(name);
  }

  /** Takes all instances of a name. */
  read(name: string, instances: readonly ConsulInstance[]): void {
    const copies = instances.filter(({ meta }) => contentKeys.tagged in meta);
    const isDropped = copies.some(({ tagged }) => tagged === undefined);
    if (isDropped === this.#names.has(name)) return;
    if (isDropped) this.#names.add(name);
    else this.#names.delete(name);
    for (const { meta } of copies) this.#changed(identityOf(name, meta).key);
  }
}
