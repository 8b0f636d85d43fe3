// Decides at which address a copy is registered. Nacos identifies an HTTP registration only by its address: a second one
// replaces the first, whoever wrote it, and a removal removes whatever is there. So a copy is written only to an address
// that is free or its own. Otherwise it is parked at an address that nobody calls.

import { sleep, type Clock } from '../../../support/clock.ts';
import { boundedMap } from '../../../support/expiring-map.ts';
import type { BuiltInEnvironment } from '../../plugin/definition.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import type { Result, RegistryError } from '../../result.ts';
import { conflict, done, failedAs, failedBy, tooLarge, type Failed } from '../../write-failure.ts';
import type { WriteResult } from '../../driver.ts';
import type { NacosApi } from './api.ts';
import { unpark, idOf, isCopy, keyOf, sameRegistration, stampIn, isParked } from './codec.ts';
import { isParkingAddress, sameAddress } from './endpoints.ts';
import { replicationLagMs } from './cluster-reader.ts';
import type { ServiceLists } from './service-lists.ts';
import type { Address, NacosInstance, ServiceLocation } from './wire.ts';
import type { Occupant } from './write-dialects.ts';
import type { WriteHistory } from './write-history.ts';

/** A copy to be written. */
interface Placement {
  /** The copy at its own address. */
  readonly wanted: NacosInstance;
  /** Returns the same copy at an address that nobody calls. */
  readonly parked: () => NacosInstance;
  /** The copy as it is registered now. */
  readonly existing: NacosInstance | undefined;
}

export interface Registrar {
  /** Returns the instances of the service: the server's list, updated with our recent writes. */
  list(location: ServiceLocation, signal: AbortSignal): Promise<Result<readonly NacosInstance[]>>;
  /** Returns only the server's list, as soon as it contains our writes of the copies `ids`. */
  listVisible(
    location: ServiceLocation,
    ids: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<Result<readonly NacosInstance[]>>;
  /**
   * Registers a copy at its own address, or parks it if that is taken, and removes it from its
   * previous address.
   */
  put(placement: Placement, signal: AbortSignal): Promise<WriteResult<void>>;
  /**
   * Removes a copy. If another copy is parked for its address, that one takes the address
   * without a gap.
   */
  remove(
    copy: NacosInstance,
    list: readonly NacosInstance[],
    signal: AbortSignal,
  ): Promise<WriteResult<void>>;
  /** Removes a copy that a server still lists after its removal, unless we have written to its address since. */
  removeStale(copy: NacosInstance, signal: AbortSignal): Promise<WriteResult<void>>;
  /** Moves a parked copy to its own address, if that is free now and this process may write. */
  tryUnpark(location: ServiceLocation, id: string, signal: AbortSignal): Promise<WriteResult<void>>;
  /**
   * Removes all copies of a service, calls `deleteService`, and registers them again: with the other type if that
   * returns true. Returns what it returned.
   */
  reregister(
    copies: readonly NacosInstance[],
    deleteService: () => Promise<boolean>,
    signal: AbortSignal,
  ): Promise<boolean>;
}

/** If a list does not contain a write yet, it is read again after this time. */
const listRetryMs = 50;
/** For this long, a server that has just started may not know instances that the others list. */
const catchUpMs = 3_000;
/** The most entries of `unknownSince`. Some are never looked up again. */
const maxUnknown = 10_000;

export interface RegistrarOptions {
  readonly api: NacosApi;
  readonly history: WriteHistory;
  readonly lists: ServiceLists;
  readonly background: BuiltInEnvironment['background'];
  readonly clock: Clock;
  /** Returns whether the registry lists an application at this address. */
  hasNativeAt(target: ServiceLocation & Address): boolean;
  /** A registration was removed, also if the copy has only moved. */
  onDeregistered(copy: NacosInstance): void;
  /** By now, all servers should know that this copy was removed. */
  onRemovalReplicated(copy: NacosInstance): void;
}

export function createRegistrar(options: RegistrarOptions): Registrar {
  const { api, history, lists, background, clock } = options;
  const lock = createKeyedLock();
  /** When we first noticed that a copy is listed although its own server does not know it. */
  const unknownSince = boundedMap<string, number>(maxUnknown);
  /** Runs `work` with the locks of these copies. They are taken in order, because two copies may swap addresses. */
  const withAddressLocks = <T>(
    copies: readonly NacosInstance[],
    work: () => Promise<T>,
  ): Promise<T> => {
    const keys = [...new Set(copies.map(addressLockOf))].sort();
    return keys.reduce((inner, key) => () => lock.run(key, inner), work)();
  };
  /** Returns a copy as it is now. While it waited for the lock, it may have inherited its address. */
  const latestOf = (copy: NacosInstance): NacosInstance =>
    isParkingAddress(copy) ? (history.recentById(copy, idOf(copy)) ?? copy) : copy;

  const list: Registrar['list'] = async (location, signal) => {
    const listed = await lists.read(location, signal);
    return listed.ok ? { ok: true, value: history.applyTo(location, listed.value) } : listed;
  };

  const register = async (
    instance: NacosInstance,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const written = await api.register(instance, signal);
    if (!written.ok) return registrationFailed(written.error, `register ${idOf(instance)}`);
    history.recordRegistration(instance);
    return done;
  };

  const replace = async (
    copy: NacosInstance,
    next: NacosInstance,
    signal: AbortSignal,
  ): Promise<WriteResult<boolean>> => {
    const replaced = await api.replace(copy, next, signal);
    if (!replaced.ok) return registrationFailed(replaced.error, `register ${idOf(next)}`);
    if (replaced.value) history.recordRegistration(next);
    return replaced;
  };

  const deregister = async (
    instance: NacosInstance,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const removed = await api.deregister(instance, signal);
    if (!removed.ok) return failedBy(removed.error, `remove ${idOf(instance)}`);
    history.recordRemoval(instance);
    options.onDeregistered(instance);
    clock.after(replicationLagMs, () => {
      // Skip copies that were written again meanwhile.
      if (history.recentById(instance, idOf(instance)) === undefined)
        options.onRemovalReplicated(instance);
    });
    return done;
  };

  const vacate: Registrar['remove'] = (copy, all, signal) => {
    const successor = history.applyTo(copy, all).find((each) => isSuccessor(each, copy));
    return withdraw(copy, successor, signal);
  };

  /**
   * Renews what is registered at the address of a copy, and returns whose it is. 3.2 and later do
   * not say that, and persistent instances have no heartbeat. Then the list tells, once it is newer
   * than our last write there.
   */
  const renew = async (
    copy: NacosInstance,
    signal: AbortSignal,
  ): Promise<Result<Occupant | undefined>> => {
    if (copy.ephemeral) {
      const occupant = await api.renew(copy, signal);
      if (!occupant.ok || occupant.value === undefined || occupant.value.intervalMs !== undefined)
        return occupant;
    }
    for (;;) {
      const listed = await lists.read(copy, signal);
      if (!listed.ok) return listed;
      const isOurs = listed.value.some(
        (each) => sameAddress(each, copy) && idOf(each) === idOf(copy),
      );
      if (isOurs) return { ok: true, value: { intervalMs: copy.intervalMs } };
      if (!copy.ephemeral) {
        const here = history.applyTo(copy, listed.value).find((each) => sameAddress(each, copy));
        if (here === undefined) return { ok: true, value: undefined };
      }
      if (!history.isRecent(copy)) return { ok: true, value: { intervalMs: 0 } };
      await sleep(clock, listRetryMs, signal);
    }
  };

  /** Removes a copy, unless something else is registered at its address by now. */
  const withdraw = async (
    copy: NacosInstance,
    successor: NacosInstance | undefined,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    let occupant = await renew(copy, signal);
    if (!copy.ephemeral && occupant.ok && occupant.value === undefined) return done;
    const isElsewhere = occupant.ok && !isMarked(occupant.value, copy.intervalMs);
    if (isElsewhere && (await api.hasOverlay(copy, signal))) await api.clearOverlay(copy, signal);
    if (occupant.ok && occupant.value === undefined) {
      // The copy is listed, but its own server does not know it. That server has just started, and
      // may still learn of it from the others.
      if (!hasBeenUnknown(copy)) return notReplicatedYet(copy);
      // It did not. The others only believe this server, so it must know the copy before it can
      // remove it.
      occupant = await api.claim(copy, signal);
    }
    if (!occupant.ok) return failedBy(occupant.error, `look for ${idOf(copy)}`);
    unknownSince.delete(keyOf(copy));
    // An application has the address now, so as a rule the copy no longer exists.
    if (!isMarked(occupant.value, copy.intervalMs)) {
      return occupant.value?.isPerCluster === true ? withdrawBeside(copy, signal) : done;
    }
    if (successor === undefined) return deregister(copy, signal);
    const taken = await replace(copy, { ...unpark(successor), ephemeral: copy.ephemeral }, signal);
    return taken.ok ? deregister(taken.value ? successor : copy, signal) : taken;
  };

  /** At 1.x, a persistent application does not replace an ephemeral copy, but answers its heartbeats. */
  const withdrawBeside = async (
    copy: NacosInstance,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const listed = await lists.read(copy, signal);
    if (!listed.ok) return failedBy(listed.error, `read ${copy.name}`);
    const there = listed.value.filter(
      (each) => sameAddress(each, copy) && each.cluster === copy.cluster,
    );
    const isBeside = there.length > 1 && there.some((each) => idOf(each) === idOf(copy));
    return isBeside ? deregister(copy, signal) : done;
  };

  /** Returns whether the copy's own server has not known it for some time. */
  const hasBeenUnknown = (copy: NacosInstance): boolean => {
    const nowMs = clock.monotonicMs();
    const sinceMs = unknownSince.get(keyOf(copy)) ?? nowMs;
    unknownSince.set(keyOf(copy), sinceMs);
    return nowMs - sinceMs >= catchUpMs;
  };

  /**
   * Moves a copy to its own address. Returns false if somebody else has that address, or if the
   * copy has none.
   */
  const occupy = async (
    wanted: NacosInstance,
    existing: NacosInstance | undefined,
    signal: AbortSignal,
  ): Promise<WriteResult<boolean>> => {
    const isInPlace = existing !== undefined && sameAddress(existing, wanted);
    if (isParkingAddress(wanted) && !isInPlace) return { ok: true, value: false };
    if (options.hasNativeAt(wanted)) return yieldAddress(wanted, signal);
    if (!isInPlace && api.generation().isOld) {
      // A heartbeat may not see a copy of another cluster or type.
      const recent = lists.recent(wanted);
      const listed =
        recent === undefined
          ? await lists.read(wanted, signal)
          : ({ ok: true, value: recent } as const);
      if (!listed.ok) return failedBy(listed.error, `read ${wanted.name}`);
      const there = history
        .applyTo(wanted, listed.value)
        .filter((each) => sameAddress(each, wanted));
      if (there.some((each) => isCopy(each) && idOf(each) !== idOf(wanted)))
        return { ok: true, value: false };
    }
    if (isInPlace && history.isOverlaid(existing)) await api.clearOverlay(existing, signal);
    const claims = !isInPlace && wanted.enabled && wanted.ephemeral;
    const occupant = await (claims
      ? api.claim(wanted, signal)
      : renew(isInPlace ? existing : wanted, signal));
    if (!occupant.ok) return registrationFailed(occupant.error, `register ${idOf(wanted)}`);
    if (occupant.value !== undefined) {
      const isOurs = isInPlace
        ? isMarked(occupant.value, existing.intervalMs)
        : occupant.value.intervalMs === wanted.intervalMs;
      if (!isOurs) return { ok: true, value: false };
      // A claim that meets our earlier registration changes nothing, neither its content nor a list that lacks it.
      const isNew = claims && !history.isRegistered(wanted);
      if (isNew) history.recordRegistration(wanted);
      // If the content is equal, only the lease had to be renewed. Our memory of a write does not show that,
      // because a starting server may have replaced it with older content.
      const isEqual =
        isInPlace && sameRegistration(existing, wanted) && !history.isRecent(existing);
      if (isNew || isEqual) return { ok: true, value: true };
    }
    if (isInPlace) return replace(existing, wanted, signal);
    const registered = await register(wanted, signal);
    return registered.ok ? { ok: true, value: true } : registered;
  };

  /**
   * Removes a copy if an application has the same address. A registration over gRPC does not
   * replace the copy, so consumers would see both.
   */
  const yieldAddress = async (
    wanted: NacosInstance,
    signal: AbortSignal,
  ): Promise<WriteResult<boolean>> => {
    const all = await list(wanted, signal);
    if (!all.ok) return failedBy(all.error, `read ${wanted.name}`);
    const copy = all.value.find(
      (each) => sameAddress(each, wanted) && isCopy(each) && idOf(each) === idOf(wanted),
    );
    const left = copy === undefined ? done : await withdraw(copy, undefined, signal);
    return left.ok ? { ok: true, value: false } : left;
  };

  const put: Registrar['put'] = async ({ wanted, parked, existing }, signal) => {
    const occupied = await occupy(wanted, existing, signal);
    if (!occupied.ok) return occupied;
    const written = occupied.value ? wanted : parked();
    const registered = occupied.value ? done : await register(written, signal);
    if (!registered.ok || existing === undefined || sameAddress(existing, written))
      return registered;
    const all = await list(existing, signal);
    if (!all.ok) return failedBy(all.error, `read ${existing.name}`);
    // `occupy` may have removed it already, because an application has the same address.
    const remains = all.value.some(
      (each) => sameAddress(each, existing) && idOf(each) === idOf(existing),
    );
    return remains ? vacate(existing, all.value, signal) : done;
  };

  return {
    list,
    put(placement, signal) {
      const { wanted, existing } = placement;
      return withAddressLocks([wanted, existing ?? wanted], () =>
        put({ ...placement, existing: existing && latestOf(existing) }, signal),
      );
    },
    remove: (copy, all, signal) =>
      withAddressLocks([copy], () => vacate(latestOf(copy), all, signal)),
    removeStale: (copy, signal) =>
      withAddressLocks([copy], async () =>
        history.isRecent(copy) || history.isRegistered(copy)
          ? done
          : withdraw(copy, undefined, signal),
      ),

    reregister: (copies, deleteService, signal) =>
      withAddressLocks(copies, async () => {
        // Some may have been written or removed while we waited for the locks.
        const current = copies.flatMap((copy) =>
          history.applyTo(copy, [copy]).filter((each) => sameAddress(each, copy)),
        );
        const left = await Promise.all(current.map((copy) => withdraw(copy, undefined, signal)));
        const isDeleted = left.every(({ ok }) => ok) && (await deleteService());
        // A copy that fails here is reported as missing, and written again.
        await Promise.all(
          current.map((copy) => {
            const next = { ...copy, ephemeral: copy.ephemeral !== isDeleted };
            return put({ wanted: next, parked: () => next, existing: undefined }, signal);
          }),
        );
        return isDeleted;
      }),

    async listVisible(location, ids, signal) {
      const isRecent = [...ids].some((id) => history.recentById(location, id) !== undefined);
      let isDue = !isRecent || history.areVisible(location, ids, lists.recent(location) ?? []);
      for (; ; isDue = false) {
        const listed = await (isDue ? lists.read(location, signal) : lists.next(location, signal));
        if (!listed.ok || history.areVisible(location, ids, listed.value)) return listed;
      }
    },

    async tryUnpark(location, id, renewal) {
      const all = await list(location, renewal);
      if (!all.ok) return failedBy(all.error, `read ${location.name}`);
      const existing = all.value.find((each) => idOf(each) === id);
      if (existing === undefined || !isParked(existing)) return done;
      const move = async (signal: AbortSignal): Promise<WriteResult<void>> => {
        // It may have been written or removed while it waited for the lock.
        if (!history.applyTo(location, [existing]).includes(existing)) return done;
        const occupied = await occupy(unpark(existing), undefined, signal);
        if (!occupied.ok) return occupied;
        return occupied.value ? deregister(existing, signal) : done;
      };
      // Renewals need no permit, but this write does. Without one, the leader will move the copy.
      const result = await withAddressLocks([existing], () =>
        background.run(({ signal }) => move(signal), renewal),
      );
      return result === 'fenced' ? done : result;
    },
  };
}

/**
 * Returns the key of the lock for a copy's own address. A copy that is parked needs it too,
 * because whoever leaves that address moves the copy there.
 */
function addressLockOf(copy: NacosInstance): string {
  const { ip, port } = isParked(copy) ? unpark(copy) : copy;
  return JSON.stringify([copy.project, copy.group, copy.name, ip, port]);
}

/** The caller tries again. By then, the copy is no longer listed, or its server knows it. */
function notReplicatedYet(copy: NacosInstance): Failed {
  return failedAs('server-error', `${idOf(copy)} ${unknownAtItsServer}`);
}

const unknownAtItsServer =
  'is listed, and the server that is responsible for it does not know it yet';

/** Returns whether a removal failed because nothing is registered where the list has the copy. */
export function isNotReplicated(result: WriteResult<void>): boolean {
  return !result.ok && result.failure.detail.endsWith(unknownAtItsServer);
}

/**
 * Returns whether the registration has this mark. Returns true if the server does not return marks.
 */
export function isMarked(occupant: Occupant | undefined, intervalMs: number): boolean {
  return occupant !== undefined && (occupant.intervalMs ?? intervalMs) === intervalMs;
}

/**
 * Returns whether `each` is a copy of the same origin that is parked because `copy` has its
 * address.
 */
function isSuccessor(each: NacosInstance, copy: NacosInstance): boolean {
  if (isParkingAddress(copy) || !isParked(each) || idOf(each) === idOf(copy)) return false;
  const sameOrigin = stampIn(each)?.originCluster === stampIn(copy)?.originCluster;
  return sameOrigin && sameAddress(unpark(each), copy);
}

/** Returns whether a write failed because the service has the other type. */
export function isOtherType(result: WriteResult<void>): boolean {
  return !result.ok && otherType.test(result.failure.detail);
}

const otherType = /can't register (ephemeral|persistent) instance/;

function registrationFailed(error: RegistryError, what: string): Failed {
  if (error.kind === 'refused') {
    const { message } = error;
    if (otherType.test(message)) {
      return conflict(`${what}: ${message} Set registry.options.copyType to per-service.`);
    }
    if (message.includes("'Metadata' is illegal")) return tooLarge(`${what}: ${message}`);
  }
  return failedBy(error, what);
}
