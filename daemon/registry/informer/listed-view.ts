// The view of a registry that only knows instances. Services are derived from them. An instance that is no longer
// listed stays in the view until its removal is proven. Only hashes of instances are kept, because there may be 50,000.

import { isCanary } from '../../model/canary.ts';
import {
  serviceKeyText,
  leaseSecondsOf,
  type Instance,
  type Service,
  type ServiceKey,
} from '../../model/service.ts';
import { hash52 } from '../../support/hash.ts';
import type { InstanceRef, ServiceRef } from '../driver.ts';
import { contentText } from '../codec/instance-fields.ts';
import { serviceFrom } from '../codec/service-content.ts';
import { hasKept, NewestRegistrations } from './markers.ts';

/** One instance as it was last listed. */
export interface ListedEntry {
  /** Its place in the view. */
  readonly key: string;
  readonly serviceId: string;
  readonly instanceId: string;
  /** Of its content. */
  readonly hash: number;
  readonly leaseMs: number;
  /** The cluster that it is a copy from; `undefined`: native. */
  readonly from: string | undefined;
  /** Differs between two registrations of the same instance, if the registry shows that (`markers.ts`). */
  readonly registered?: string | undefined;
  /** What it carries of its service (`registry/codec/service-content.ts`). */
  readonly content: string | undefined;
  /** If instances disagree about the content of their service, the one with the highest number wins. */
  readonly weight: number;
  /** False: no longer listed, and not proven gone. */
  listed: boolean;
  /** The registry itself shows that it was taken out, and did not run out of its lease. */
  deregistered?: boolean;
  /** The registry has lost nothing since it was listed (`absences.ts`). */
  lossless?: boolean;
}

/** What a reading brought. */
export interface Applied {
  readonly instances: readonly Instance[];
  /** Instances that moved to another service. */
  readonly moved: readonly InstanceRef[];
  /** Services whose instances changed. */
  readonly touched: ReadonlySet<string>;
}

/** One instance of a reading. */
export interface Listed<E, I> {
  readonly entry: E;
  readonly instance: Instance;
  /** Asked where its service is new. */
  identity(): I;
}

interface Known<I> {
  readonly identity: I;
  readonly members: Set<string>;
  told: string | undefined;
  service: Service | undefined;
}

/** `I`: what a service is known by in the registry. */
export class ListedView<E extends ListedEntry, I extends { readonly key: ServiceKey }> {
  readonly #entries = new Map<string, E>();
  readonly #services = new Map<string, Known<I>>();
  /** The id of the service that has this key. */
  readonly #byKey = new Map<string, string>();
  /** The keys of the entries that are canaries. */
  readonly #canaries = new Set<string>();
  #listed = 0;
  readonly #newest = new NewestRegistrations(() => this.#registrations());

  /** Number of instances in the view, those that are no longer listed included. */
  get size(): number {
    return this.#entries.size;
  }
  /** Number of instances of the view that the registry lists, without canaries. */
  get listed(): number {
    const canaries = [...this.#canaries].filter((key) => this.#entries.get(key)?.listed === true);
    return this.#listed - canaries.length;
  }
  entries(): IterableIterator<E> {
    return this.#entries.values();
  }
  /** The service as it was last told. */
  service(serviceId: string): Service | undefined {
    return this.#services.get(serviceId)?.service;
  }
  /** Where the service of this key is, if it is there. */
  identityOf(key: ServiceKey): I | undefined {
    const serviceId = this.#byKey.get(serviceKeyText(key));
    return serviceId === undefined ? undefined : this.#services.get(serviceId)?.identity;
  }
  /** The latest registrations, for a later run. */
  witnesses(): readonly string[] {
    return this.#newest.witnesses;
  }
  /** Whether one of these registrations is listed still. */
  hasKept(witnesses: readonly string[]): boolean {
    return hasKept(witnesses, (key) => {
      const entry = this.#entries.get(key);
      return entry?.listed === true ? this.#registrationOf(entry) : undefined;
    });
  }
  /** Entries that are not listed any more. */
  missing(): readonly E[] {
    return this.#listed === this.#entries.size
      ? []
      : [...this.#entries.values()].filter(({ listed }) => !listed);
  }

  /** Returns the reference of an entry. Call it before `settle`, which forgets services without instances. */
  refOf({ serviceId, instanceId }: E): InstanceRef {
    const { domain = 'default', project = 'default' } =
      this.#services.get(serviceId)?.identity.key ?? {};
    return { domain, project, serviceId, instanceId };
  }

  /** Proven gone. */
  remove({ key }: E): void {
    const there = this.#entries.get(key);
    if (there === undefined) return;
    this.unlist(key);
    this.#entries.delete(key);
    this.#canaries.delete(key);
    this.#newest.changed(key, undefined);
    this.#services.get(there.serviceId)?.members.delete(key);
  }

  /** Returns which of these services have new content, and which have no instances left. */
  settle(touched: Iterable<string>): {
    readonly changed: readonly Service[];
    readonly emptied: readonly ServiceRef[];
  } {
    const changed: Service[] = [];
    const emptied: ServiceRef[] = [];
    for (const serviceId of touched) {
      const known = this.#services.get(serviceId);
      if (known === undefined) continue;
      if (known.members.size === 0) {
        const { domain, project } = known.identity.key;
        this.#services.delete(serviceId);
        const keyText = serviceKeyText(known.identity.key);
        if (this.#byKey.get(keyText) === serviceId) this.#byKey.delete(keyText);
        if (known.told !== undefined) emptied.push({ domain, project, serviceId });
        continue;
      }
      const service = this.#serviceOf(serviceId, known);
      const told = JSON.stringify(service);
      if (told === known.told) continue;
      known.told = told;
      known.service = service;
      changed.push(service);
    }
    return { changed, emptied };
  }

  protected entryAt(key: string): E | undefined {
    return this.#entries.get(key);
  }
  protected keys(): IterableIterator<string> {
    return this.#entries.keys();
  }
  /** The services of the view with the keys of their entries. */
  protected services(): IterableIterator<Known<I>> {
    return this.#services.values();
  }

  /** Adds a reading to the view. The instances come one by one, because there may be very many. */
  protected take(readings: Iterable<Listed<E, I>>): Applied {
    const instances: Instance[] = [];
    const moved: InstanceRef[] = [];
    const touched = new Set<string>();
    for (const reading of readings) {
      const { entry, instance } = reading;
      const { key, serviceId } = entry;
      const before = this.#entries.get(key);
      if (before !== undefined && before.serviceId !== serviceId) {
        moved.push(this.refOf(before));
        this.#services.get(before.serviceId)?.members.delete(key);
        touched.add(before.serviceId);
      }
      const same = before?.serviceId === serviceId && before.hash === entry.hash;
      this.unlist(key);
      this.#entries.set(key, entry);
      if (isCanary(instance)) this.#canaries.add(key);
      else this.#canaries.delete(key);
      if (before?.registered !== entry.registered) {
        this.#newest.changed(key, this.#registrationOf(entry));
      }
      if (entry.listed) this.#listed += 1;
      if (!same) instances.push(instance);
      const serviceSame = same && before.from === entry.from && before.content === entry.content;
      if (!serviceSame) touched.add(serviceId);
      this.#membersOf(serviceId, reading).add(key);
    }
    return { instances, moved, touched };
  }

  /** The registry does not list this entry any more; returns it if it did. */
  protected unlist(key: string): E | undefined {
    const entry = this.#entries.get(key);
    if (entry?.listed !== true) return undefined;
    entry.listed = false;
    this.#listed -= 1;
    return entry;
  }

  *#registrations(): Generator<readonly [string, string]> {
    for (const entry of this.#entries.values()) {
      const registered = this.#registrationOf(entry);
      if (registered !== undefined) yield [entry.key, registered];
    }
  }

  #registrationOf({ key, registered }: E): string | undefined {
    return this.#canaries.has(key) ? undefined : registered;
  }

  #membersOf(serviceId: string, reading: Listed<E, I>): Set<string> {
    let known = this.#services.get(serviceId);
    if (known === undefined) {
      const identity = reading.identity();
      known = { identity, members: new Set(), told: undefined, service: undefined };
      this.#services.set(serviceId, known);
      this.#byKey.set(serviceKeyText(identity.key), serviceId);
    }
    return known.members;
  }

  #serviceOf(serviceId: string, { identity, members }: Known<I>): Service {
    const entries = [...members].flatMap((key) => this.#entries.get(key) ?? []);
    const natives = entries.filter(({ from }) => from === undefined);
    // An application's own goes before any copy: it makes the service native.
    const [speaker] = (natives.length > 0 ? natives : entries).sort(speaksBefore);
    return serviceFrom(identity.key, serviceId, speaker?.content, speaker?.from);
  }
}

/** Returns what is kept of every instance, whatever its registry. */
export function keptOf(
  instance: Instance,
): Pick<ListedEntry, 'serviceId' | 'instanceId' | 'hash' | 'leaseMs'> {
  const { serviceId, instanceId } = instance;
  const leaseMs = leaseSecondsOf(instance) * 1_000;
  return { serviceId, instanceId, hash: hash52(contentText(instance)), leaseMs };
}

function speaksBefore(left: ListedEntry, right: ListedEntry): number {
  return (
    Number(right.content !== undefined) - Number(left.content !== undefined) ||
    right.weight - left.weight ||
    (left.instanceId < right.instanceId ? -1 : 1)
  );
}
