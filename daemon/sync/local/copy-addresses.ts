// Remembers under which id the registry has, or last had, each copy. At a ServiceCenter, a copy gets a new id with each new
// address, because go-chassis keeps the first address of an id for as long as it finds that id.

import type { Instance } from '../../model/service.ts';
import { boundedMap } from '../../support/expiring-map.ts';
import { firstIdOf } from '../rules/copy.ts';

type Addressed = Pick<Instance, 'instanceId' | 'endpoints'>;
type Copies = ReadonlyMap<string, { readonly instance: Instance }>;

/** An instance may leave, and come back with another address, between two polls of a caller. */
const maxRemoved = 2_000;

export class CopyAddresses {
  /** The later ids in the registry, by `firstIdOf`. There are several while one replaces the other. */
  readonly #laterIds = new Map<string, readonly string[]>();
  /** By `firstIdOf`. */
  readonly #removed = boundedMap<string, Addressed>(maxRemoved);

  put({ instanceId }: Addressed): void {
    const firstId = firstIdOf(instanceId);
    if (firstId === instanceId) return;
    this.#laterIds.set(firstId, [instanceId, ...(this.#laterIds.get(firstId) ?? [])]);
  }

  /** Undoes one `put`: two services may have a copy with this id. */
  drop({ instanceId }: Addressed): void {
    const firstId = firstIdOf(instanceId);
    const ids = firstId === instanceId ? undefined : this.#laterIds.get(firstId);
    if (ids === undefined) return;
    if (ids.length === 1) this.#laterIds.delete(firstId);
    else this.#laterIds.set(firstId, ids.toSpliced(ids.indexOf(instanceId), 1));
  }

  removed({ instanceId, endpoints }: Addressed): void {
    this.#removed.set(firstIdOf(instanceId), { instanceId, endpoints });
  }

  /** Returns the newest of the `copies` of a service that began with this id. */
  present(firstId: string, copies: Copies | undefined): Instance | undefined {
    const id = this.#laterIds.get(firstId)?.find((each) => copies?.has(each)) ?? firstId;
    return copies?.get(id)?.instance;
  }

  /** Returns the copy that callers have seen last. */
  latest(firstId: string, copies: Copies | undefined): Addressed | undefined {
    return this.present(firstId, copies) ?? this.#removed.get(firstId);
  }
}
