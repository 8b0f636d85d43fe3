// Finds the services that have certainly changed, by comparing two answers of the blocking queries (consul.md,
// "Blocking"). `/catalog/services` contains only names and tags, and `/health/state/any` only checks.
// change-detector.ts finds all other changes.

import type { CacheView } from '../../assemble.ts';
import type { Indexed } from './api.ts';
import type { EntryData } from './codec.ts';
import { serversName } from './service-id.ts';
import type { ConsulCheck } from './wire.ts';

type Names = Indexed<ReadonlyMap<string, string>>;

export class ChangeFinder {
  readonly #cache: Pick<CacheView<EntryData>, 'entries'>;
  #names: Names = { index: 0, value: new Map() };
  #checks: ReadonlyMap<string, ConsulCheck> = new Map();

  constructor(cache: Pick<CacheView<EntryData>, 'entries'>) {
    this.#cache = cache;
  }

  /** The names that the catalog listed last. */
  names(): Iterable<string> {
    return this.#names.value.keys();
  }

  /** Compares the lists with those of the previous call, and returns the names that differ. */
  compare(names: Names, checks: readonly ConsulCheck[]): ReadonlySet<string> {
    const changed = new Set<string>();
    for (const [name, tags] of names.value) {
      if (this.#names.value.get(name) !== tags) changed.add(name);
    }
    for (const name of this.#names.value.keys()) {
      if (!names.value.has(name)) changed.add(name);
    }
    this.#names = names;
    this.#compareChecks(checks, changed);
    changed.delete(serversName);
    return changed;
  }

  #compareChecks(checks: readonly ConsulCheck[], changed: Set<string>): void {
    const next = new Map(checks.map((check) => [`${check.node}/${check.id}`, check]));
    const nodes = new Set<string>();
    const note = ({ service, node }: ConsulCheck): void => {
      if (service === '') nodes.add(node);
      else changed.add(service);
    };
    for (const [key, check] of next) {
      const before = this.#checks.get(key);
      if (before?.status !== check.status || before.service !== check.service) note(check);
    }
    for (const [key, check] of this.#checks) if (!next.has(key)) note(check);
    this.#checks = next;
    if (nodes.size === 0) return;
    // A check of a node applies to all instances on it.
    for (const { data, group } of this.#cache.entries()) {
      if (nodes.has(data.node)) changed.add(group);
    }
  }
}
