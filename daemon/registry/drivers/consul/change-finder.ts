// Finds out which services to read again, because Consul's lists do not show what changed
// (consul.md, "Blocking"). `/catalog/services` answers after a change of any instance, but contains
// only names and tags. `/health/state/any` contains only checks. `change-detector.ts` finds all other
// changes.

import type { Indexed } from './api.ts';
import type { Mirror } from './mirror.ts';
import type { ConsulCheck } from './wire.ts';

export interface Found {
  /** These services certainly changed. */
  readonly changed: ReadonlySet<string>;
  /** Any other service may have changed, too. */
  readonly doubt: boolean;
}

/** Consul lists its own servers as this service. It is no application. */
export const ownService = 'consul';

export class ChangeFinder {
  readonly #mirror: Mirror;
  #names: Indexed<ReadonlyMap<string, string>> = { index: 0, value: new Map() };
  #checks: ReadonlyMap<string, ConsulCheck> = new Map();
  #touched = new Set<string>();

  constructor(mirror: Mirror) {
    this.#mirror = mirror;
  }

  /** Compares the lists with those of the previous call. */
  compare(names: Indexed<ReadonlyMap<string, string>>, checks: readonly ConsulCheck[]): Found {
    const changed = this.#touched;
    this.#touched = new Set();
    for (const [name, tags] of names.value) {
      if (this.#names.value.get(name) !== tags) changed.add(name);
    }
    for (const name of this.#names.value.keys()) {
      if (!names.value.has(name)) changed.add(name);
    }
    const doubt = names.index !== this.#names.index;
    this.#names = names;
    this.#compareChecks(checks, changed);
    changed.delete(ownService);
    return { changed, doubt };
  }

  /** Call this after a write to a service, so that it is read again. */
  touch(name: string): void {
    this.#touched.add(name);
  }

  /** Returns all names that Consul lists, or that have instances in the view. */
  all(): ReadonlySet<string> {
    const all = new Set([...this.#names.value.keys(), ...this.#mirror.names()]);
    all.delete(ownService);
    return all;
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
    for (const { node, name } of this.#mirror.entries()) if (nodes.has(node)) changed.add(name);
  }
}
