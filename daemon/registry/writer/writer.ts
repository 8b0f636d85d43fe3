// The writing half of every driver. It connects a sink to the ownership rules, the leases and the stale copies.

import { leaseSecondsOf, type Instance, type ServiceKey } from '../../model/service.ts';
import type { InstanceStamp } from '../../model/stamp.ts';
import type { Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { InstanceRef, RegistryDriver, ServiceRef, BuiltInFeatures } from '../driver.ts';
import { toFailure } from './attempts.ts';
import type { BackgroundWrites } from '../background-writes.ts';
import {
  createImpliedServiceWriter,
  ServiceCatalog,
  type CachedServices,
} from './implied-services.ts';
import { InstanceWriter } from './instances.ts';
import type { ServiceWriter, Sink, Traits } from './sink.ts';
import { StaleCopies } from './stale-copies.ts';
import { createStoredServiceWriter } from './stored-services.ts';
import { LeaseSweeper, type CachedCopies } from './lease-sweeper.ts';

/** What the writer needs from the informer. */
export interface WriterCache extends CachedServices, CachedCopies {
  leaseMsOf(ref: InstanceRef): number | undefined;
  wrote(key: ServiceKey, copy: Instance): void;
  deleted(ref: InstanceRef | ServiceRef): void;
  serviceWritten(ref: ServiceRef): void;
}

export interface WriterOptions<Raw> {
  readonly sink: Sink<Raw>;
  readonly traits: Traits;
  readonly cache: WriterCache;
  readonly background: BackgroundWrites;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** What the writer offers to a driver for the writes that the engine has not asked for. */
export interface WriterContext<Raw> {
  /** Runs `work` while no other write to this instance id runs. It is not reentrant. */
  lock<T>(ref: Pick<InstanceRef, 'instanceId'>, work: () => Promise<T>): Promise<T>;
  /** Puts a copy of an implied service again as it is registered, behind the fence. */
  rewrite(ref: InstanceRef): Promise<void>;
  /** With `Sink.replicas`: a put has deleted the registration at the copy's old address. */
  moved(ref: InstanceRef, stamp: InstanceStamp): void;
  /** With `Sink.replicas`: only another server lists this copy. Returns false if the source should read it again. */
  foundElsewhere(ref: InstanceRef, raw: Raw): Promise<boolean>;
}

export interface Writer<Raw> extends WriterContext<Raw> {
  readonly calls: ServiceWriter &
    Pick<RegistryDriver, 'putInstance' | 'removeInstance' | 'renew' | 'readInstance'> &
    Pick<BuiltInFeatures, 'adoptInstance'>;
  start(): void;
  stop(): Promise<void>;
}

export function createWriter<Raw>(options: WriterOptions<Raw>): Writer<Raw> {
  const { sink, traits, cache, background, clock, logger } = options;
  const { services, leases, replicas } = sink;
  const { writesPerCall = 1 } = traits;
  const stopping = new AbortController();
  const catalog = new ServiceCatalog(cache, clock);
  /** The newest epoch that we have written or deleted. A later leader writes with a higher one. */
  let epoch = 0;

  const instances = new InstanceWriter<Raw>({
    sink,
    traits,
    serviceOf: (serviceId) => (services.kind === 'implied' ? catalog.get(serviceId) : undefined),
    events: {
      putting(ref, stamp) {
        epoch = Math.max(epoch, stamp.epoch);
        staleCopies?.written(ref);
      },
      changed: (key, copy) => cache.wrote(key, copy),
      put: (ref, copy) => sweeper?.renewed(ref, leaseSecondsOf(copy) * 1_000),
      deleted(ref, stamp) {
        epoch = Math.max(epoch, stamp.epoch);
        cache.deleted(ref);
      },
      removed: (ref, originCluster) => staleCopies?.removed(ref, { originCluster, epoch }),
    },
  });
  const lock: WriterContext<Raw>['lock'] = (ref, work) => instances.lock(ref, work);
  const sweeper =
    leases &&
    new LeaseSweeper({
      cache,
      leases,
      writer: instances,
      writesPerCall,
      background,
      clock,
      logger,
    });
  const staleCopies =
    replicas && new StaleCopies({ sink, replicas, lock, background, clock, logger });
  const { updating, ...serviceWriter } =
    services.kind === 'stored'
      ? createStoredServiceWriter(sink, services, cache)
      : {
          updating: undefined,
          ...createImpliedServiceWriter({
            sink,
            services,
            cache,
            catalog,
            writesPerCall,
            clock,
            instances,
          }),
        };

  return {
    calls: {
      ...serviceWriter,
      putInstance(key, copy, signal) {
        // The schemas of a service must be there before its new instances.
        const update = updating?.(key);
        if (update === undefined) return instances.put(key, copy, signal);
        return update.then(() => instances.put(key, copy, signal));
      },
      removeInstance: (ref, originCluster, signal) => instances.remove(ref, originCluster, signal),
      adoptInstance: (key, ref, origin, signal) => instances.adopt(key, ref, origin, signal),
      readInstance: (ref, signal) => instances.read(ref, signal),
      async renew(refs, signal) {
        signal.throwIfAborted();
        const missing = await sink.renew(refs, signal);
        if (!missing.ok) return toFailure(sink, missing, 'renew');
        if (sweeper !== undefined) {
          const lost = new Set(missing.value);
          for (const ref of refs) if (!lost.has(ref)) sweeper.renewed(ref, cache.leaseMsOf(ref));
        }
        return { ok: true, value: { missing: missing.value } };
      },
    },
    lock,
    async rewrite(ref) {
      await background.run(({ signal }) => instances.rewrite(ref, signal), stopping.signal);
    },
    moved: (ref, stamp) => staleCopies?.removed(ref, stamp),
    foundElsewhere: async (ref, raw) => staleCopies?.found(ref, raw) ?? true,
    start: () => staleCopies?.start(),
    async stop() {
      stopping.abort(new Error('the driver stops'));
      staleCopies?.stop();
      await sweeper?.stop();
    },
  };
}
