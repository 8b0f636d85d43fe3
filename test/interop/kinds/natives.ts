// Plays the applications of one registry. They register, renew, change and leave as usual for its kind, and know
// nothing about syncers. The registry must hold exactly what they registered, and nobody else may write to it.

import { nativesOf } from '../../support/checker/compare.ts';
import {
  sortedJson,
  type FoundInstance,
  type RegistryContent,
} from '../../support/checker/read-registry.ts';

/** An application, and how it talks to its registry. */
export interface Native {
  /** What the checker must find in the registry. */
  readonly found: Omit<FoundInstance, 'healthCheck' | 'revision'>;
  register(properties: Readonly<Record<string, string>>): Promise<void>;
  /** Missing if the registry has no leases. */
  renew?(): Promise<void>;
  remove(): Promise<void>;
}

export interface Natives {
  /** Registers an application, keeps renewing it, and returns its id (`serviceId/instanceId`). */
  add(native: Native): Promise<string>;
  change(id: string, properties: Readonly<Record<string, string>>): Promise<void>;
  remove(id: string): Promise<void>;
  /** Stops renewing it, so that its lease expires. */
  abandon(id: string): void;
  ids(): readonly string[];
  /** Returns how the registry differs from what they registered, and what somebody else wrote. */
  differences(content: RegistryContent): readonly string[];
  /** Registers all of them again, like clients whose registry has lost its data. */
  reviveLost(): Promise<void>;
  stop(): void;
}

interface Entry {
  readonly native: Native;
  properties: Readonly<Record<string, string>>;
  /** The revision after its own last write. Unknown until the registry was read again. */
  revision: string | undefined;
}

/**
 * Returns an empty set of applications. With `reviving`, they register again if the registry refuses a renewal, like
 * real clients. Otherwise, they do so only in `reviveLost`.
 */
export function createNatives(reviving = false, renewMs = 2_000): Natives {
  const entries = new Map<string, Entry>();
  const entryOf = (id: string): Entry => {
    const entry = entries.get(id);
    if (entry === undefined) throw new Error(`unknown application ${id}`);
    return entry;
  };
  const renewing = setInterval(() => {
    // Tests stop registries and make them lose data, so a failed renewal is no error here.
    for (const entry of entries.values()) {
      void entry.native
        .renew?.()
        .catch(() => (reviving ? entry.native.register(entry.properties) : undefined))
        .catch(() => undefined);
    }
  }, renewMs);

  return {
    async add(native) {
      const { found } = native;
      const id = `${found.serviceId}/${found.instanceId}`;
      await native.register(found.properties);
      entries.set(id, { native, properties: found.properties, revision: undefined });
      return id;
    },
    async change(id, properties) {
      const entry = entryOf(id);
      await entry.native.register(properties);
      entry.properties = properties;
      entry.revision = undefined;
    },
    async remove(id) {
      const entry = entryOf(id);
      entries.delete(id);
      try {
        await entry.native.remove();
      } catch (error) {
        // The registry may be down. The test can try again.
        entries.set(id, entry);
        throw error;
      }
    },
    abandon: (id) => void entries.delete(id),
    ids: () => [...entries.keys()],
    differences(content) {
      const found = new Map(
        nativesOf(content).map((one) => [`${one.serviceId}/${one.instanceId}`, one]),
      );
      const differences: string[] = [];
      for (const [id, entry] of entries) {
        const there = found.get(id);
        found.delete(id);
        if (there === undefined) {
          differences.push(`${id} is gone`);
          continue;
        }
        const { healthCheck: _check, revision, ...held } = there;
        const said = { ...entry.native.found, properties: entry.properties };
        if (sortedJson(held) !== sortedJson(said)) {
          differences.push(`${id} is ${sortedJson(held)}, not ${sortedJson(said)}`);
        }
        entry.revision ??= revision;
        if (entry.revision !== revision) {
          differences.push(
            `somebody else wrote to ${id}: revision ${revision ?? ''}, not ${entry.revision ?? ''}`,
          );
        }
      }
      return [...differences, ...[...found.keys()].map((id) => `no application registered ${id}`)];
    },
    async reviveLost() {
      for (const entry of entries.values()) {
        await entry.native.register(entry.properties);
        entry.revision = undefined;
      }
    },
    stop: () => clearInterval(renewing),
  };
}
