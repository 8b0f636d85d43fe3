// Copies that are not in this registry and cannot be written anew: those of a silent or paused site, and those that wait
// for a person. The registry has lost them, or they are parked: we have taken them out, so that callers do not get them.
// Nobody else knows their content, so they are kept here until they are registered again. Parked ones are stored.

import * as z from 'zod';
import { because, type Reason } from '../../model/reason.ts';
import {
  decodeInstance,
  decodeService,
  encodeInstance,
  encodeService,
} from '../../model/record-codec.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import type { StateStore } from '../../store/ports.ts';
import { stateKeys } from '../../store/state-keys.ts';
import { copyHash } from '../rules/copy.ts';
import type { LocalCopy, LocalService } from './local-view.ts';

export interface LostCopy {
  readonly copy: LocalCopy;
  /** The service that it was in. */
  readonly local: LocalService;
  /** Why it is parked. */
  withheld?: Reason;
}

/** The service and its parked copies, as records in base64. */
const storedService = z.object({
  service: z.string(),
  madeBy: z.string().optional(),
  copies: z.array(z.string()),
});

export class LostCopies {
  /** By the key of the service and the id of the copy. */
  readonly #services = new Map<string, Map<string, LostCopy>>();
  /** The keys of the services whose parked copies have changed since `save`. */
  readonly #unsaved = new Set<string>();

  add(lost: LostCopy): void {
    const { keyText } = lost.local;
    const copies = this.#services.get(keyText) ?? new Map<string, LostCopy>();
    if (copies.get(lost.copy.instance.instanceId)?.withheld !== undefined) return;
    this.#services.set(keyText, copies.set(lost.copy.instance.instanceId, lost));
  }
  park({ copy, local }: LostCopy, withheld: Reason): void {
    const known = this.get(local.keyText, copy.instance.instanceId);
    if (known?.withheld === undefined) this.#unsaved.add(local.keyText);
    if (known === undefined) this.add({ copy, local, withheld });
    else known.withheld = withheld;
  }
  /** Forgets a copy that is back, or no longer needed. */
  delete({ copy, local: { keyText }, withheld }: LostCopy): void {
    const copies = this.#services.get(keyText);
    copies?.delete(copy.instance.instanceId);
    if (copies?.size === 0) this.#services.delete(keyText);
    if (withheld !== undefined) this.#unsaved.add(keyText);
  }

  get(keyText: string, copyId: string): LostCopy | undefined {
    return this.#services.get(keyText)?.get(copyId);
  }
  of(keyText: string): readonly LostCopy[] {
    return [...(this.#services.get(keyText)?.values() ?? [])];
  }
  parkedOf(keyText: string): readonly LostCopy[] {
    return this.of(keyText).filter(({ withheld }) => withheld !== undefined);
  }
  *all(): Iterable<LostCopy> {
    for (const copies of this.#services.values()) yield* copies.values();
  }
  /** Yields the keys of all services that have lost some. */
  keys(): Iterable<string> {
    return this.#services.keys();
  }

  /** Stores what has changed, and returns the keys of those services. */
  save(store: Pick<StateStore, 'putState' | 'deleteState'>): readonly string[] {
    const keys = [...this.#unsaved];
    this.#unsaved.clear();
    for (const keyText of keys) {
      const parked = this.parkedOf(keyText);
      const local = parked[0]?.local;
      if (local === undefined) store.deleteState(stateKeys.parked + keyText);
      else {
        const stored: z.infer<typeof storedService> = {
          service: Buffer.from(encodeService(local.service)).toString('base64'),
          madeBy: local.madeBy,
          copies: parked.map(({ copy }) =>
            Buffer.from(encodeInstance(copy.instance)).toString('base64'),
          ),
        };
        store.putState(stateKeys.parked + keyText, JSON.stringify(stored));
      }
    }
    return keys;
  }

  load(saved: ReadonlyMap<string, string>): void {
    for (const [key, value] of saved) {
      if (!key.startsWith(stateKeys.parked)) continue;
      const keyText = key.slice(stateKeys.parked.length);
      try {
        for (const lost of readParked(keyText, value)) this.add(lost);
      } catch {
        // The copies come back with their site, and an unreadable value must not stop the synchronisation.
        this.#unsaved.add(keyText);
      }
    }
  }
}

function readParked(keyText: string, value: string): readonly LostCopy[] {
  const { service, madeBy, copies } = storedService.parse(JSON.parse(value));
  const local: LocalService = {
    keyText,
    service: decodeService(Buffer.from(service, 'base64')),
    madeBy,
    natives: new Map(),
    copies: new Map(),
    revision: 0,
  };
  return copies.flatMap((text) => {
    const instance = decodeInstance(Buffer.from(text, 'base64'));
    const stamp = readInstanceStamp(instance.properties);
    if (stamp === undefined) return [];
    const withheld = because('unproven', { cluster: stamp.originCluster });
    return { copy: { instance, stamp, hash: copyHash(instance) }, local, withheld };
  });
}
