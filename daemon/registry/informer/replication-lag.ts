// Allows for the time that the servers of a cluster need to learn of each other's writes. During that time a lookup
// that misses a new instance, or finds a removed one at another server, shows nothing.

import type { Instance } from '../../model/service.ts';
import { instanceKey } from '../codec/instance-fields.ts';
import type { Cached, Lookup } from './source.ts';

export class ReplicationLag {
  /** When instances were last new or changed, by `instanceKey`, the oldest first. */
  readonly #changedMs = new Map<string, number>();
  /** Since when only another server has had an instance. */
  #elsewhereMs: ReadonlyMap<string, number> = new Map();

  changed(instances: readonly Instance[], nowMs: number, lagMs: number): void {
    for (const [key, atMs] of this.#changedMs) {
      if (nowMs - atMs < lagMs) break;
      this.#changedMs.delete(key);
    }
    for (const instance of instances) {
      const key = instanceKey(instance);
      this.#changedMs.delete(key);
      this.#changedMs.set(key, nowMs);
    }
  }

  /** Returns those whose absence lag cannot explain. A lookup of the others would decide nothing. */
  settled<Data>(
    missing: readonly Cached<Data>[],
    nowMs: number,
    lagMs: number,
  ): readonly Cached<Data>[] {
    return missing.filter(
      (each) => nowMs - (this.#changedMs.get(instanceKey(each)) ?? -Infinity) >= lagMs,
    );
  }

  /** Returns the findings that lag cannot explain, and whether an instance at another server was left undecided. */
  filter<Data>(
    found: Lookup<Data>,
    isConfirmed: (instance: Cached<Data>) => boolean,
    nowMs: number,
    lagMs: number,
  ): { readonly found: Lookup<Data>; readonly isLagging: boolean } {
    const lagging = new Map<string, number>();
    const elsewhere = (found.elsewhere ?? []).filter((each) => {
      const sinceMs = this.#elsewhereMs.get(each.key) ?? nowMs;
      if (isConfirmed(each) || nowMs - sinceMs >= lagMs) return true;
      lagging.set(each.key, sinceMs);
      return false;
    });
    this.#elsewhereMs = lagging;
    return { found: { ...found, elsewhere }, isLagging: lagging.size > 0 };
  }
}
