// Stores the driver's continuity markers: registrations by which the next run sees whether the registry has kept its
// content in between.

import type { RegistryDriver, RegistryMemory } from '../../registry/driver.ts';
import type { StateStore } from '../../store/ports.ts';
import { periodicSaveMs, stateKeys } from '../../store/state-keys.ts';

const { markers: markersKey, markersRevision: revisionKey } = stateKeys;

/** Each marker begins a line. The keys of some registries have line breaks, after which it goes on with a space. */
const folded = (marker: string): string => marker.replaceAll('\n', '\n ');
const unfolded = (lines: string): string => lines.replaceAll('\n ', '\n');

export class ContinuityMarkers {
  readonly #driver: Pick<RegistryDriver, 'witnesses'>;
  readonly #store: Pick<StateStore, 'putState'>;
  readonly #stored = new Map<string, string>();

  constructor(driver: Pick<RegistryDriver, 'witnesses'>, store: Pick<StateStore, 'putState'>) {
    this.#driver = driver;
    this.#store = store;
  }

  /** Returns what the last run knew of the registry, from the keys of its export log and its number of copies. */
  recall(
    saved: ReadonlyMap<string, string>,
    exportedKeys: readonly string[],
    copies: number,
  ): RegistryMemory {
    const witnesses = saved
      .get(markersKey)
      ?.split(/\n(?! )/)
      .map(unfolded);
    const [aliveMs, regularEnd] = saved.get(stateKeys.alive)?.split(' ') ?? [];
    const endedByMs = Number(aliveMs) + (regularEnd === undefined ? periodicSaveMs : 0);
    return {
      ...(endedByMs > 0 && { endedByMs }),
      known: exportedKeys.length + copies,
      ...(witnesses === undefined ? {} : { witnesses }),
      exported: exportedKeys.flatMap((key) => (key.startsWith('i/') ? [key.slice(2)] : [])),
    };
  }

  /** Returns the revision of the export up to which the markers of the last run count. */
  revisionOf(saved: ReadonlyMap<string, string>): number {
    return Number(saved.get(revisionKey) ?? 0);
  }

  /** Stores the present markers and the revision that they cover, if these have changed. */
  save(exportRevision: number | undefined): void {
    const markers = this.#driver.witnesses?.();
    if (markers === undefined) return;
    this.#put(markersKey, markers.map(folded).join('\n'));
    // The first revision is a service. So these markers cover no instance, but are not revoked.
    this.#put(revisionKey, String(exportRevision ?? 1));
  }

  /** After an outage, surviving markers no longer show that what is missing has left. That holds until the next `save`. */
  revoke(): void {
    this.#put(revisionKey, '0');
  }

  #put(key: string, value: string): void {
    if (this.#stored.get(key) === value) return;
    this.#stored.set(key, value);
    this.#store.putState(key, value);
  }
}
