// Knows who has which address in a service. Nacos identifies an HTTP registration only by its
// address: a second one replaces the first, whoever wrote it, and a removal removes whatever is
// there. So a copy is written only to an address that is free or
// its own. Otherwise it is put aside, at an address that nobody calls.

import { sleep, type Clock } from '../../../support/clock.ts';
import type { BackgroundWrites } from '../../writer/background-writes.ts';
import type { KeyedLock } from '../../../support/keyed-lock.ts';
import type { Result, RegistryError } from '../../result.ts';
import {
  conflict,
  done,
  failedAs,
  failedBy,
  tooLarge,
  type Failed,
} from '../../http/write-failure.ts';
import type { WriteResult } from '../../driver.ts';
import type { NacosApi } from './api.ts';
import { unpark, idOf, isCopy, keyOf, sameRegistration, stampIn, isParked } from './codec.ts';
import { isParkingAddress, sameAddress } from './endpoints.ts';
import type { Mirror } from './mirror.ts';
import type { RecentWrites } from './recent-writes.ts';
import { createServiceLists } from './service-lists.ts';
import type { NacosInstance, ServiceLocation } from './wire.ts';
import type { Occupant } from './write-dialects.ts';

/** A copy to be written. */
interface Placement {
  /** The copy at its own address. */
  readonly wanted: NacosInstance;
  /**
   * The same copy at an address that nobody calls. Without it, nothing is written if the address of
   * the copy is taken.
   */
  readonly parked?: NacosInstance;
  /** The copy as it is registered now. */
  readonly there: NacosInstance | undefined;
}

export interface Registrar {
  /** Returns the instances of the service: the server's list, updated with our recent writes. */
  list(location: ServiceLocation, signal: AbortSignal): Promise<Result<readonly NacosInstance[]>>;
  /** Returns only the server's list, as soon as it contains our writes of the copies `ids`. */
  shown(
    location: ServiceLocation,
    ids: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<Result<readonly NacosInstance[]>>;
  /**
   * Registers a copy at its own address, or aside if that is taken, and removes it from its
   * previous address.
   */
  settle(placement: Placement, signal: AbortSignal): Promise<WriteResult<void>>;
  /**
   * Removes a copy. If another copy is parked for its address, that one takes the address
   * without a gap.
   */
  leave(
    copy: NacosInstance,
    list: readonly NacosInstance[],
    signal: AbortSignal,
  ): Promise<WriteResult<void>>;
  /** Removes a copy that a server still lists after its removal, unless we have written to its address since. */
  removeAgain(copy: NacosInstance): Promise<WriteResult<void>>;
  /** Moves a copy that is parked to its own address, if that is free now. */
  advance(location: ServiceLocation, id: string, signal: AbortSignal): Promise<WriteResult<void>>;
}

/** If a list does not contain a write yet, it is read again after this time. */
const listRetryMs = 50;
/**
 * After this time, all servers of a cluster should know of a removal. With a higher value, copies
 * that a server still has are found later.
 */
const heardMs = 5_000;
/** For this long, a server that has just started may not know instances that the others list. */
const learningMs = 3_000;
/** The most entries of `unknownSince`. Some are never looked up again. */
const maxUnknown = 10_000;

export interface RegistrarOptions {
  readonly api: NacosApi;
  readonly mirror: Pick<Mirror, 'hasNativeAt'>;
  readonly recent: RecentWrites;
  readonly lock: KeyedLock;
  readonly background: BackgroundWrites;
  readonly clock: Clock;
  /** Called when all servers should know that this copy was removed. */
  readonly heard: (copy: NacosInstance) => void;
}

export function createRegistrar(parts: RegistrarOptions): Registrar {
  const { api, mirror, recent, lock, clock } = parts;
  const serviceList = createServiceLists(api);
  /** A write that the fence refuses is no failure: the leader will find the same reason for it. */
  const inBackground = async (
    write: (signal: AbortSignal) => Promise<WriteResult<void>>,
    asking?: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const result = await parts.background.run(({ signal }) => write(signal), asking);
    return result === 'fenced' ? done : result;
  };
  /** When we first noticed that a copy is listed although its own server does not know it. */
  const unknownSince = new Map<string, number>();
  /** Runs `work` with the locks of these copies. They are taken in order, because two copies may swap addresses. */
  const alone = <T>(copies: readonly NacosInstance[], work: () => Promise<T>): Promise<T> => {
    const keys = [...new Set(copies.map(addressLockOf))].sort();
    return keys.reduce((inner, key) => () => lock.run(key, inner), work)();
  };
  /** Returns a copy as it is now. While it waited for the lock, it may have inherited its address. */
  const present = (copy: NacosInstance): NacosInstance =>
    isParkingAddress(copy) ? (recent.byId(copy, idOf(copy)) ?? copy) : copy;

  const list: Registrar['list'] = async (location, signal) => {
    const listed = await serviceList(location, signal);
    return listed.ok ? { ok: true, value: recent.over(location, listed.value) } : listed;
  };

  const register = async (
    instance: NacosInstance,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const written = await api.register(instance, signal);
    if (!written.ok) return registrationFailed(written.error, `register ${idOf(instance)}`);
    recent.registered(instance);
    return done;
  };

  const deregister = async (
    instance: NacosInstance,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    const removed = await api.deregister(instance, signal);
    if (!removed.ok) return failedBy(removed.error, `remove ${idOf(instance)}`);
    recent.removed(instance);
    clock.after(heardMs, () => {
      // Skip copies that were written again meanwhile.
      if (recent.byId(instance, idOf(instance)) === undefined) parts.heard(instance);
    });
    return done;
  };

  const vacate: Registrar['leave'] = (copy, all, signal) => {
    const successor = recent.over(copy, all).find((each) => isSuccessor(each, copy));
    return withdraw(copy, successor, signal);
  };

  /**
   * Renews what is registered at the address of a copy, and returns whose it is. 3.2 and later do
   * not say that, so the list tells, once it is newer than our last write there.
   */
  const renew = async (
    copy: NacosInstance,
    signal: AbortSignal,
  ): Promise<Result<Occupant | undefined>> => {
    const occupant = await api.renew(copy, signal);
    if (!occupant.ok || occupant.value === undefined || occupant.value.intervalMs !== undefined)
      return occupant;
    for (;;) {
      const listed = await serviceList(copy, signal);
      if (!listed.ok) return listed;
      const isOurs = listed.value.some(
        (each) => sameAddress(each, copy) && idOf(each) === idOf(copy),
      );
      if (isOurs) return { ok: true, value: { intervalMs: copy.intervalMs } };
      if (!recent.isAt(copy)) return { ok: true, value: { intervalMs: 0 } };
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
    const isElsewhere = occupant.ok && !isMarked(occupant.value, copy.intervalMs);
    if (isElsewhere && (await api.hasOverlay(copy, signal))) await api.clearOverlay(copy, signal);
    if (occupant.ok && occupant.value === undefined) {
      // The copy is listed, but its own server does not know it. That server has just started, and
      // may still learn of it from the others.
      if (!hasBeenUnknown(copy)) return unsettled(copy);
      // It did not. The others only believe this server, so it must know the copy before it can
      // remove it.
      occupant = await api.claim(copy, signal);
    }
    if (!occupant.ok) return failedBy(occupant.error, `look for ${idOf(copy)}`);
    unknownSince.delete(keyOf(copy));
    // An application has the address now, so the copy no longer exists.
    if (!isMarked(occupant.value, copy.intervalMs)) return done;
    if (successor === undefined) return deregister(copy, signal);
    const taken = await register(unpark(successor), signal);
    return taken.ok ? deregister(successor, signal) : taken;
  };

  /** Returns whether the copy's own server has not known it for some time. */
  const hasBeenUnknown = (copy: NacosInstance): boolean => {
    const nowMs = clock.monotonicMs();
    const sinceMs = unknownSince.get(keyOf(copy)) ?? nowMs;
    if (unknownSince.size >= maxUnknown) unknownSince.clear();
    unknownSince.set(keyOf(copy), sinceMs);
    return nowMs - sinceMs >= learningMs;
  };

  /**
   * Moves a copy to its own address. Returns false if somebody else has that address, or if the
   * copy has none.
   */
  const occupy = async (
    wanted: NacosInstance,
    there: NacosInstance | undefined,
    signal: AbortSignal,
  ): Promise<WriteResult<boolean>> => {
    const isThere = there !== undefined && sameAddress(there, wanted);
    if (isParkingAddress(wanted) && !isThere) return { ok: true, value: false };
    if (mirror.hasNativeAt(wanted, wanted)) return giveWay(wanted, signal);
    if (isThere && recent.isOverlaid(there)) await api.clearOverlay(there, signal);
    const claims = !isThere && wanted.enabled;
    const occupant = await (claims
      ? api.claim(wanted, signal)
      : renew(isThere ? there : wanted, signal));
    if (!occupant.ok) return registrationFailed(occupant.error, `register ${idOf(wanted)}`);
    if (occupant.value !== undefined) {
      const isOurs = isThere
        ? isMarked(occupant.value, there.intervalMs)
        : occupant.value.intervalMs === wanted.intervalMs;
      if (!isOurs) return { ok: true, value: false };
      // A claim that meets our earlier registration changes nothing, neither its content nor a list that lacks it.
      const isNew = claims && !recent.isOurs(wanted);
      if (isNew) recent.registered(wanted);
      // If the content is equal, only the lease had to be renewed. Our memory of a write does not show that,
      // because a starting server may have replaced it with older content.
      const isEqual = isThere && sameRegistration(there, wanted) && !recent.isAt(there);
      if (isNew || isEqual) return { ok: true, value: true };
    }
    const registered = await register(wanted, signal);
    return registered.ok ? { ok: true, value: true } : registered;
  };

  /**
   * Removes a copy if an application has the same address. A registration over gRPC does not
   * replace the copy, so consumers would see both.
   */
  const giveWay = async (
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

  const settle: Registrar['settle'] = async ({ wanted, parked, there }, signal) => {
    const occupied = await occupy(wanted, there, signal);
    if (!occupied.ok) return occupied;
    const written = occupied.value ? wanted : parked;
    if (written === undefined) return done;
    const registered = occupied.value ? done : await register(written, signal);
    if (!registered.ok || there === undefined || sameAddress(there, written)) return registered;
    const all = await list(there, signal);
    if (!all.ok) return failedBy(all.error, `read ${there.name}`);
    // `occupy` may have removed it already, because an application has the same address.
    const stands = all.value.some((each) => sameAddress(each, there) && idOf(each) === idOf(there));
    return stands ? vacate(there, all.value, signal) : done;
  };

  return {
    list,
    settle(placement, signal) {
      const { wanted, there } = placement;
      return alone([wanted, there ?? wanted], () =>
        settle({ ...placement, there: there && present(there) }, signal),
      );
    },
    leave: (copy, all, signal) => alone([copy], () => vacate(present(copy), all, signal)),
    removeAgain: (copy) =>
      alone([copy], async () =>
        recent.isAt(copy) || recent.isOurs(copy)
          ? done
          : inBackground((signal) => withdraw(copy, undefined, signal)),
      ),

    async shown(location, ids, signal) {
      for (;;) {
        const listed = await serviceList(location, signal);
        if (!listed.ok || recent.shownBy(location, ids, listed.value)) return listed;
        await sleep(clock, listRetryMs, signal);
      }
    },

    async advance(location, id, asking) {
      const all = await list(location, asking);
      if (!all.ok) return failedBy(all.error, `read ${location.name}`);
      const there = all.value.find((each) => idOf(each) === id);
      if (there === undefined || !isParked(there)) return done;
      const move = async (signal: AbortSignal): Promise<WriteResult<void>> => {
        // It may have been written or removed while it waited for the lock.
        if (!recent.over(location, [there]).includes(there)) return done;
        const stands = await occupy(unpark(there), undefined, signal);
        if (!stands.ok) return stands;
        return stands.value ? deregister(there, signal) : done;
      };
      // This happens during renewals, which need no permit.
      return alone([there], () => inBackground(move, asking));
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
function unsettled(copy: NacosInstance): Failed {
  return failedAs(
    'server-error',
    `${idOf(copy)} is listed, and the server that is responsible for it does not know it yet`,
  );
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

/** Copies must be able to expire, so a service with persistent instances refuses them. */
function registrationFailed(error: RegistryError, what: string): Failed {
  if (error.kind === 'refused') {
    const { message } = error;
    if (message.includes("can't register ephemeral instance"))
      return conflict(`${what}: ${message}`);
    if (message.includes("'Metadata' is illegal")) return tooLarge(`${what}: ${message}`);
  }
  return failedBy(error, what);
}
