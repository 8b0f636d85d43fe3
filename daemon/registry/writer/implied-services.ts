// Services in registries that only know instances. A service exists while it has instances, and is ours while all of
// them are copies. The copies carry its content (codec/service-content.ts). A service without instances exists only in
// the catalog.

import { serviceKeyText, type Service, type ServiceKey } from '../../model/service.ts';
import { Budget } from '../../support/budget.ts';
import type { Clock } from '../../support/clock.ts';
import { createKeyedLock } from '../../support/keyed-lock.ts';
import { contentIn, contentTextOf, type ServiceContent } from '../codec/service-content.ts';
import type { EnsuredService, WriteResult } from '../driver.ts';
import { eachLimited } from '../each-limited.ts';
import { conflict, done, notOurs, serviceGone } from '../write-failure.ts';
import { stampIn, toFailure } from './attempts.ts';
import type { InstanceWriter } from './instances.ts';
import type { CarriedService, ImpliedServices, ServiceWriter, Sink } from './sink.ts';

/** Requests in flight while the copies of a service are rewritten. */
const rewriteConcurrency = 6;
const sweepMs = 3_600_000;

/**
 * Limits the lists that confirm that a service is new. Beyond that, as in an import, a current cache decides: creating the
 * service writes nothing, and an application may register in it right after any list, too.
 */
const confirmations = { burst: 32, intervalMs: 1_000 };

export interface CachedServices {
  /** Whether the cache is current, and has no such service. */
  lacks(key: ServiceKey, serviceId: string): boolean;
  service(serviceId: string): Service | undefined;
  serviceIdOf(key: ServiceKey): string | undefined;
}

/** The content that our services should have: what this process has set, or else what their copies carry. */
export class ServiceCatalog {
  readonly #cache: CachedServices;
  readonly #wanted = new Map<string, CarriedService>();
  readonly #clock: Clock;
  /** The services that the registry lacked at the last sweep, and that no write has needed since. */
  #missing = new Set<string>();
  #sweptMs = 0;

  constructor(cache: CachedServices, clock: Clock) {
    this.#clock = clock;
    this.#cache = cache;
  }

  /** Whether this process has created or changed the service. */
  has(serviceId: string): boolean {
    return this.#wanted.has(serviceId);
  }

  /** Returns `undefined` for a native service. */
  get(serviceId: string): CarriedService | undefined {
    this.#missing.delete(serviceId);
    const wanted = this.#wanted.get(serviceId);
    if (wanted !== undefined) return wanted;
    const service = this.#cache.service(serviceId);
    const content = service && contentIn(service);
    return content?.from === undefined ? undefined : withText(content);
  }

  set(serviceId: string, content: ServiceContent): CarriedService {
    this.#sweep();
    this.#missing.delete(serviceId);
    const carried = withText(content);
    this.#wanted.set(serviceId, carried);
    return carried;
  }

  delete(serviceId: string): void {
    this.#wanted.delete(serviceId);
  }

  /** A service that has vanished with its last copy is never deleted by a write. */
  #sweep(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#sweptMs < sweepMs) return;
    this.#sweptMs = nowMs;
    const missing = [...this.#wanted.keys()].filter((id) => this.#cache.service(id) === undefined);
    for (const id of missing) if (this.#missing.has(id)) this.#wanted.delete(id);
    this.#missing = new Set(missing);
  }
}

function withText(content: ServiceContent): CarriedService {
  return { from: content.from, service: content.service, text: contentTextOf(content) };
}

export interface ImpliedServiceWriterOptions<Raw> {
  readonly sink: Sink<Raw>;
  readonly services: ImpliedServices<Raw>;
  readonly cache: CachedServices;
  readonly catalog: ServiceCatalog;
  readonly writesPerCall: number;
  readonly clock: Clock;
  readonly instances: Pick<InstanceWriter<Raw>, 'rewrite'>;
}

export function createImpliedServiceWriter<Raw>(
  options: ImpliedServiceWriterOptions<Raw>,
): ServiceWriter {
  const { sink, services, cache, catalog, clock } = options;
  const lock = createKeyedLock();
  const idOf = (service: Service): string => cache.serviceIdOf(service) ?? services.idOf(service);
  const areCopies = (members: readonly Raw[]): boolean =>
    members.every((raw) => stampIn(sink, raw) !== undefined);

  const confirming = new Budget(1, confirmations.burst * confirmations.intervalMs);
  const isAssumedNew = (key: ServiceKey, serviceId: string): boolean => {
    if (!cache.lacks(key, serviceId)) return false;
    const nowMs = clock.monotonicMs();
    if (confirming.balanceMs(nowMs) < confirmations.intervalMs) return true;
    confirming.spend(confirmations.intervalMs, nowMs);
    return false;
  };

  const withMembers = <T>(
    key: ServiceKey,
    serviceId: string,
    signal: AbortSignal,
    work: (members: readonly Raw[]) => WriteResult<T> | Promise<WriteResult<T>>,
    list = () => services.list(serviceId, signal),
  ): Promise<WriteResult<T>> =>
    lock.run(serviceKeyText(key), async () => {
      const members = await list();
      signal.throwIfAborted();
      if (!members.ok) return toFailure(sink, members, `look for service ${serviceId}`);
      return work(members.value);
    });

  const rewriteCopies = async (
    { domain, project }: ServiceKey,
    serviceId: string,
    copies: readonly Raw[],
    signal: AbortSignal,
  ): Promise<WriteResult<void>> => {
    let result = done;
    await eachLimited(copies, rewriteConcurrency * options.writesPerCall, async (raw) => {
      const instanceId = result.ok ? sink.decode(raw)?.instanceId : undefined;
      if (instanceId === undefined) return;
      const written = await options.instances.rewrite(
        { domain, project, serviceId, instanceId },
        signal,
      );
      if (!written.ok) result = written;
    });
    if (!result.ok) return result;
    const flushed = await services.flush?.(serviceId, copies, signal);
    return flushed?.ok === false ? toFailure(sink, flushed, `read service ${serviceId}`) : done;
  };

  return {
    async ensureService(service, originCluster, signal) {
      signal.throwIfAborted();
      const invalid = services.validate?.(service);
      if (invalid !== undefined) return invalid;
      const serviceId = idOf(service);
      const ensure = (members: readonly Raw[]): WriteResult<EnsuredService> => {
        const created = members.length === 0 && !catalog.has(serviceId);
        if (created) catalog.set(serviceId, { from: originCluster, service });
        return { ok: true, value: { serviceId, created, ours: areCopies(members) } };
      };
      return withMembers(service, serviceId, signal, ensure, async () =>
        ((await services.lacks?.(serviceId, signal)) ?? isAssumedNew(service, serviceId))
          ? { ok: true, value: [] }
          : services.list(serviceId, signal),
      );
    },

    async updateService(service, originCluster, signal) {
      signal.throwIfAborted();
      const serviceId = idOf(service);
      return withMembers(service, serviceId, signal, (members) => {
        if (members.length === 0 && !catalog.has(serviceId)) return serviceGone(serviceId);
        if (!areCopies(members)) return notOurs(`service ${service.name} is an application's`);
        const wanted = catalog.set(serviceId, { from: originCluster, service });
        const outdated = members.filter(
          (raw) => services.carries?.(raw, wanted) !== true && sink.checkOwner?.(raw) === undefined,
        );
        return rewriteCopies(service, serviceId, outdated, signal);
      });
    },

    async releaseService({ serviceId }, signal) {
      signal.throwIfAborted();
      const key = services.keyOf(serviceId);
      if (key === undefined) return serviceGone(serviceId);
      return withMembers(key, serviceId, signal, (members) => {
        if (members.length === 0) return serviceGone(serviceId);
        if (areCopies(members)) {
          return conflict(`service ${serviceId} has no instance of an application`);
        }
        // The application's instance has made the service native, so the copies need not carry its content.
        catalog.delete(serviceId);
        return done;
      });
    },

    async removeService({ serviceId }, signal) {
      signal.throwIfAborted();
      const key = services.keyOf(serviceId);
      if (key === undefined) return done;
      return withMembers(key, serviceId, signal, async (members) => {
        if (members.length > 0) {
          return !areCopies(members) && !catalog.has(serviceId)
            ? notOurs(`service ${serviceId} is an application's`)
            : conflict(`service ${serviceId} has ${members.length} instances`);
        }
        catalog.delete(serviceId);
        await services.cleanUp?.(serviceId, signal);
        return done;
      });
    },
  };
}
