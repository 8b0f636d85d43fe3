// The known content of one domain and project. Services are complete. Of instances, there is only a
// hash and the lease, because there may be 150,000. They are grouped by service name, because the
// change feed reads by name.

import { isCanary } from '../../../model/canary.ts';
import { leaseSecondsOf, type Instance, type Service } from '../../../model/service.ts';
import { readInstanceStamp } from '../../../model/stamp.ts';
import { hash52 } from '../../../support/hash.ts';
import type { InstanceRef, ServiceRef } from '../../driver.ts';
import type { NameKey } from './find-bodies.ts';
import { detailsHash, listedServiceHash } from './content.ts';
import type { LeaseHabits } from './server-defaults.ts';
import type { Tenant } from './options.ts';
import { contentText, instanceKey } from '../../codec/instance-fields.ts';
import { copyWaitMs } from '../../informer/trust.ts';
import { hasKept, NewestRegistrations } from '../../informer/markers.ts';
import { UnreadableServices } from './unreadable.ts';
import { decodeInstance, registeredIn, type ListedService } from './wire.ts';

interface SeenInstance {
  readonly hash: number;
  /** How long its owner may take to register it again. */
  readonly leaseMs: number;
  /**
   * The instance was registered after this time, so its lease cannot have ended before `bornAfterMs
   * + leaseMs`.
   */
  readonly bornAfterMs: number;
  /**
   * When the instance was registered, as the registry reports it. A later registration has another
   * value.
   */
  registered: string | undefined;
}

export interface KnownService {
  readonly service: Service;
  readonly schemaIds: readonly string[];
  readonly listedHash: number;
  readonly detailsHash: number;
  readonly entry: NameEntry;
  /** When the last list that contained the service was requested. */
  lastPresentMs: number;
}

/** All versions of one service name. */
export interface NameEntry {
  readonly key: NameKey;
  /** How many services have this name. */
  versions: number;
  /**
   * The revision of the last find. With `'0'`, the server reads everything and bypasses its cache
   * (§7).
   */
  rev: string;
  /** When the last complete reading began. All instances in it existed at that time. */
  lastReadMs: number;
  /**
   * When a reading last showed something new for this name. `undefined` if there was nothing since
   * the first one.
   */
  changedAtMs: number | undefined;
  /** By `instanceKey`. */
  readonly instances: Map<string, SeenInstance>;
  /** When we registered copies that no reading has contained yet. `undefined` if there are none. */
  unread: Map<string, number> | undefined;
}

/** The result of reading one name. */
interface FoundChange {
  readonly changed: readonly Instance[];
  /** How many of these are copies that were read for the first time. */
  readonly newCopies: number;
  readonly missing: readonly InstanceRef[];
  /** Services in which an application has registered the first instance. */
  readonly opened: readonly string[];
  /** Ids of services that no list has contained yet. */
  readonly unknownServices: readonly string[];
}

/** No content has this hash, so the first reading reports a copy with it as new. */
const neverRead = -1;

export interface TenantView {
  readonly tenant: Tenant;
  readonly services: ReadonlyMap<string, KnownService>;
  readonly names: ReadonlyMap<string, NameEntry>;
  /** Number of instances, including those that are held. */
  readonly size: number;
  /** The keys of the instances that are canaries. */
  readonly canaries: ReadonlySet<string>;
  /** Those that were never read are not in `services`, and their instances are ignored. */
  readonly unreadable: UnreadableServices;
  /**
   * Applies a list. Returns the services that are new or differ, whose details have to be read, and
   * those that are missing.
   */
  compareList(
    listed: readonly ListedService[],
    askedMs: number,
  ): { readonly differing: readonly ListedService[]; readonly missing: readonly ServiceRef[] };
  /** Call this if the list that was requested at `askedMs` is the same as the last one. */
  listedAgain(askedMs: number): void;
  /** Adds or replaces a service. Returns it if its content has changed. */
  putService(
    listed: ListedService,
    details: Pick<Service, 'tags' | 'schemas'>,
    askedMs: number,
  ): Service | undefined;
  /**
   * Applies the answer of a find for one name, which was requested at `askedMs`. Removes nothing.
   */
  applyFound(
    entry: NameEntry,
    found: readonly unknown[],
    rev: string,
    askedMs: number,
  ): FoundChange;
  /** Call this after we registered a copy. Readings that are requested later have to contain it. */
  registered(copy: Instance, nowMs: number): void;
  /**
   * Returns whether one of our copies is gone, although a reading that was requested at `askedMs`
   * found no change. Then the copy was registered and removed again since the reading before.
   */
  lacksOurs(entry: NameEntry, askedMs: number): boolean;
  /** Returns all instances of a name. They are missing if the registry no longer knows the name. */
  allOf(entry: NameEntry): readonly InstanceRef[];
  entryOf(serviceId: string): NameEntry | undefined;
  removeInstance(ref: InstanceRef): void;
  removeService(ref: ServiceRef): void;
  forgetRevisions(): void;
  /** Returns the latest registrations, for a later run. */
  witnesses(): readonly string[];
  /** Returns whether one of these registrations still exists and is not among the missing ones. */
  hasKept(witnesses: readonly string[], isMissing?: (key: string) => boolean): boolean;
}

export function nameText({ environment, app, name }: NameKey): string {
  return `${environment}|${app}|${name}`;
}

/** Returns whether this is the registry's own service (§13), which is never in the view. */
export function isRegistryItself(service: Pick<ListedService, 'app' | 'name'>): boolean {
  return service.name === 'SERVICECENTER' && service.app === 'default';
}

export function createTenantView(
  tenant: Tenant,
  leaseSeconds: LeaseHabits['leaseSeconds'] = leaseSecondsOf,
): TenantView {
  const services = new Map<string, KnownService>();
  const names = new Map<string, NameEntry>();
  let size = 0;
  const canaries = new Set<string>();
  /** Copies that we registered in services that no list has contained yet, by service. */
  const early = new Map<string, { readonly copy: Instance; readonly atMs: number }[]>();
  /**
   * When the last list was requested, and the one before it. Services that a list lacks did not
   * exist then.
   */
  let listedMs = -Infinity;
  let listedBeforeMs = -Infinity;
  const newest = new NewestRegistrations(registrations);

  const refOf = (key: string): InstanceRef => {
    const slash = key.indexOf('/');
    return { ...tenant, serviceId: key.slice(0, slash), instanceId: key.slice(slash + 1) };
  };
  const nameOf = ({ environment, app, name }: NameKey): NameKey => ({ environment, app, name });

  const leaseMsOf = (instance: Instance): number => {
    // A lease is at least 2 s (§5).
    const leaseMs = Math.max(2, leaseSeconds(instance)) * 1_000;
    const isCopy = readInstanceStamp(instance.properties) !== undefined;
    return isCopy ? Math.min(leaseMs, copyWaitMs) : leaseMs;
  };

  const note = (entry: NameEntry, copy: Instance, atMs: number): void => {
    const key = instanceKey(copy);
    (entry.unread ??= new Map()).set(key, atMs);
    if (entry.instances.has(key)) return;
    if (isCanary(copy)) canaries.add(key);
    const leaseMs = leaseMsOf(copy);
    const seen = { hash: neverRead, leaseMs, bornAfterMs: atMs, registered: undefined };
    entry.instances.set(key, seen);
    size += 1;
  };

  const registered = (key: string): string | undefined =>
    view.entryOf(refOf(key).serviceId)?.instances.get(key)?.registered;

  function* registrations(): Generator<readonly [string, string]> {
    for (const { instances } of names.values()) {
      for (const [key, seen] of instances) {
        if (seen.registered !== undefined) yield [key, seen.registered];
      }
    }
  }

  const view: TenantView = {
    tenant,
    services,
    names,
    canaries,
    unreadable: new UnreadableServices(),
    get size() {
      return size;
    },

    compareList(listed, askedMs) {
      [listedBeforeMs, listedMs] = [listedMs, askedMs];
      view.unreadable.keepOnly(listed);
      const present = new Set<string>();
      const differing: ListedService[] = [];
      for (const service of listed) {
        if (isRegistryItself(service)) continue;
        present.add(service.serviceId);
        const known = services.get(service.serviceId);
        if (known !== undefined) known.lastPresentMs = askedMs;
        if (known?.listedHash !== listedServiceHash(service)) differing.push(service);
      }
      for (const [serviceId, copies] of early) {
        if (!present.has(serviceId) && copies.every(({ atMs }) => atMs < askedMs)) {
          early.delete(serviceId);
        }
      }
      const missing: ServiceRef[] = [];
      for (const serviceId of services.keys()) {
        if (!present.has(serviceId)) missing.push({ ...tenant, serviceId });
      }
      return { differing, missing };
    },

    listedAgain(askedMs) {
      [listedBeforeMs, listedMs] = [listedMs, askedMs];
      for (const known of services.values()) known.lastPresentMs = askedMs;
    },

    putService(listed, details, askedMs) {
      const { schemaIds, ...rest } = listed;
      const known = services.get(listed.serviceId);
      const text = nameText(listed);
      let entry = names.get(text);
      if (entry === undefined) {
        entry = {
          key: nameOf(listed),
          versions: 0,
          rev: '0',
          lastReadMs: listedBeforeMs,
          changedAtMs: undefined,
          instances: new Map(),
          unread: undefined,
        };
        names.set(text, entry);
      } else if (known === undefined) {
        // This is a new version of a known name, whose instances were omitted from the last find.
        entry.rev = '0';
      }
      const next: KnownService = {
        service: { ...rest, tags: details.tags, schemas: details.schemas },
        schemaIds,
        listedHash: listedServiceHash(listed),
        detailsHash: detailsHash(details),
        entry,
        lastPresentMs: Math.max(askedMs, known?.lastPresentMs ?? 0),
      };
      services.set(listed.serviceId, next);
      if (known !== undefined) known.entry.versions -= 1;
      entry.versions += 1;
      for (const { copy, atMs } of early.get(listed.serviceId) ?? []) view.registered(copy, atMs);
      early.delete(listed.serviceId);
      const same = known?.listedHash === next.listedHash && known.detailsHash === next.detailsHash;
      return same ? undefined : next.service;
    },

    applyFound(entry, found, rev, askedMs) {
      const changed: Instance[] = [];
      let newCopies = 0;
      const opened = new Set<string>();
      const stays = new Set<string>();
      const unknownServices = new Set<string>();
      const present = new Set<string>();
      for (const value of found) {
        const instance = decodeInstance(value);
        const service = services.get(instance.serviceId);
        if (service === undefined) {
          if (!view.unreadable.has(instance.serviceId)) unknownServices.add(instance.serviceId);
          continue;
        }
        // If a name is the alias of another service, the find returns the instances of that one
        // (§4).
        if (service.entry !== entry) continue;
        const key = instanceKey(instance);
        present.add(key);
        entry.unread?.delete(key);
        const hash = hash52(contentText(instance));
        const known = entry.instances.get(key);
        if (known !== undefined) stays.add(instance.serviceId);
        if (isCanary(instance)) canaries.add(key);
        const registered = canaries.has(key) ? undefined : registeredIn(value);
        if (known?.registered !== registered) newest.changed(key, registered);
        if (known?.hash === hash) {
          known.registered = registered;
          continue;
        }
        if (known === undefined) size += 1;
        const bornAfterMs = known?.bornAfterMs ?? entry.lastReadMs;
        const leaseMs = leaseMsOf(instance);
        entry.instances.set(key, { hash, leaseMs, bornAfterMs, registered });
        changed.push(instance);
        if (readInstanceStamp(instance.properties) === undefined) opened.add(instance.serviceId);
        else if (known === undefined || known.hash === neverRead) newCopies += 1;
      }
      const missing: InstanceRef[] = [];
      for (const key of entry.instances.keys()) {
        // Copies that we registered after the reading was requested are in the next one.
        const isNewer = (entry.unread?.get(key) ?? -Infinity) >= askedMs;
        if (!present.has(key) && !isNewer) missing.push(refOf(key));
      }
      if (entry.unread?.size === 0) entry.unread = undefined;
      entry.rev = unknownServices.size === 0 ? rev : '0';
      return {
        changed,
        newCopies,
        missing,
        opened: [...opened].filter((id) => !stays.has(id)),
        unknownServices: [...unknownServices],
      };
    },

    registered(copy, nowMs) {
      const entry = view.entryOf(copy.serviceId);
      if (entry !== undefined) {
        note(entry, copy, nowMs);
        return;
      }
      const others = early.get(copy.serviceId);
      if (others === undefined) early.set(copy.serviceId, [{ copy, atMs: nowMs }]);
      else others.push({ copy, atMs: nowMs });
    },
    lacksOurs: ({ unread }, askedMs) =>
      unread !== undefined && [...unread.values()].some((atMs) => atMs < askedMs),

    allOf: (entry) => [...entry.instances.keys()].map(refOf),

    entryOf: (serviceId) => services.get(serviceId)?.entry,

    removeInstance(ref) {
      const entry = view.entryOf(ref.serviceId);
      const key = instanceKey(ref);
      newest.changed(key, undefined);
      canaries.delete(key);
      entry?.unread?.delete(key);
      if (entry?.instances.delete(key) === true) size -= 1;
    },

    removeService({ serviceId }) {
      const entry = view.entryOf(serviceId);
      services.delete(serviceId);
      if (entry === undefined) return;
      entry.versions -= 1;
      if (entry.versions !== 0) return;
      names.delete(nameText(entry.key));
      for (const key of entry.instances.keys()) newest.changed(key, undefined);
    },

    forgetRevisions() {
      for (const entry of names.values()) entry.rev = '0';
    },

    witnesses: () => newest.witnesses,
    hasKept: (earlier, isMissing = () => false) =>
      hasKept(earlier, (key) => (isMissing(key) ? undefined : registered(key))),
  };
  return view;
}
