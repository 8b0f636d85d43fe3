// Reads a copy past the server's cache before it is changed or removed. If many of one service are due at once, as in
// a restart of its application, one list answers for all.

import { setImmediate } from 'node:timers/promises';
import type { Instance } from '../../../model/service.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import type { InstanceRef, ServiceRef } from '../../driver.ts';
import type { Result } from '../../result.ts';
import type { ServiceCenterApi } from './api.ts';

/** A request costs the server and us about as much as this many instances in a list. */
const instancesPerRequest = 8;
/** While other reads are under way, each answer lets the write queue begin one more. So a batch waits this long for them. */
const gatherMs = 8;

type Read = Promise<Result<Instance | undefined>>;

/** The reads of one service that begin together. */
interface Batch {
  count: number;
  /** Resolves when no more can join. */
  readonly closed: Promise<void>;
  list?: ReturnType<ServiceCenterApi['instances']>;
}

/** `sizeOf` returns how many instances a service has, as far as that is known. */
export function createOwnerReads(
  api: Pick<ServiceCenterApi, 'instance' | 'instances'>,
  clock: Clock,
  sizeOf: (service: ServiceRef) => number | undefined,
): (ref: InstanceRef, signal: AbortSignal) => Read {
  const open = new Map<string, Batch>();
  let underWay = 0;
  const join = ({ domain, project, serviceId }: ServiceRef): Batch => {
    const key = `${domain}\n${project}\n${serviceId}`;
    const batch = open.get(key) ?? {
      count: 0,
      closed: (underWay > 0 ? sleep(clock, gatherMs) : setImmediate()).then(
        () => void open.delete(key),
      ),
    };
    open.set(key, batch);
    batch.count += 1;
    return batch;
  };

  const read = async (ref: InstanceRef, batch: Batch, signal: AbortSignal): Read => {
    const { serviceId, instanceId } = ref;
    if ((batch.count - 1) * instancesPerRequest <= (sizeOf(ref) ?? Infinity)) {
      return api.instance(ref, serviceId, instanceId, signal, 'write');
    }
    // Without a signal, because it has several callers.
    const list = await (batch.list ??= api.instances(ref, serviceId, undefined, 'write'));
    if (!list.ok) return list;
    return { ok: true, value: list.value?.find((each) => each.instanceId === instanceId) };
  };

  return async (ref, signal) => {
    const batch = join(ref);
    await batch.closed;
    underWay += 1;
    return read(ref, batch, signal).finally(() => (underWay -= 1));
  };
}
