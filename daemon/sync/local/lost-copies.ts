// Copies that this registry has lost and that cannot be written anew: those of a silent or paused site, and those that wait
// for a person. Nobody else knows their content, so they are kept here until they are registered again.

import type { LocalCopy, LocalService } from './local-view.ts';

export interface LostCopy {
  readonly copy: LocalCopy;
  /** The service that it was in. */
  readonly local: LocalService;
}

export class LostCopies {
  /** By the key of the service and the id of the copy. */
  readonly #services = new Map<string, Map<string, LostCopy>>();

  add(lost: LostCopy): void {
    const { keyText } = lost.local;
    const copies = this.#services.get(keyText) ?? new Map<string, LostCopy>();
    this.#services.set(keyText, copies.set(lost.copy.instance.instanceId, lost));
  }
  /** Forgets a copy that is back, or no longer needed. */
  delete({ copy, local: { keyText } }: LostCopy): void {
    const copies = this.#services.get(keyText);
    copies?.delete(copy.instance.instanceId);
    if (copies?.size === 0) this.#services.delete(keyText);
  }

  of(keyText: string): readonly LostCopy[] {
    return [...(this.#services.get(keyText)?.values() ?? [])];
  }
  /** Yields the ids of all lost copies. */
  *ids(): Iterable<string> {
    for (const copies of this.#services.values()) yield* copies.keys();
  }
  /** Yields the keys of all services that have lost some. */
  keys(): Iterable<string> {
    return this.#services.keys();
  }
}
