// Reads a copy past the server's cache before it is changed or removed. If many of one service are due at once, as in
// a restart of its application, one list answers for all.

import { setImmediate } from 'node:timers/promises';
import type { Instance } from '../../../model/service.ts';
import type { InstanceRef, ServiceRef } from '../../driver.ts';
import type { Result } from '../../result.ts';
import type { ServiceCenterApi } from './api.ts';

/** A request costs the server and us about as much as this many instances in a list. */
const instancesPerRequest = 8;

/** The reads of one service in one turn of the event loop. Each answer in that turn lets the write queue begin one. */
interface Batch {
  count: number;
  /** Resolves when no more can join. */
  readonly closed: Promise<void>;
  list?: ReturnType<ServiceCenterApi['instances']>;
}

/** `sizeOf` returns how many instances a service has, as far as that is known. */
export function createOwnerReads(
  api: Pick<ServiceCenterApi, 'instance' | 'instances'>,
  sizeOf: (service: ServiceRef) => number | undefined,
): (ref: InstanceRef, signal: AbortSignal) => Promise<Result<Instance | undefined>> {
  const open = new Map<string, Batch>();
  const join = ({ domain, project, serviceId }: ServiceRef): Batch => {
    const key = `${domain}\n${project}\n${serviceId}`;
    const batch = open.get(key) ?? {
      count: 0,
      closed: setImmediate().then(() => void open.delete(key)),
    };
    open.set(key, batch);
    batch.count += 1;
    return batch;
  };

  return async (ref, signal) => {
    const { serviceId, instanceId } = ref;
    const batch = join(ref);
    await batch.closed;
    if ((batch.count - 1) * instancesPerRequest <= (sizeOf(ref) ?? Infinity)) {
      return api.instance(ref, serviceId, instanceId, signal, 'write');
    }
    // Without a signal, because it has several callers.
    const list = await (batch.list ??= api.instances(ref, serviceId, undefined, 'write'));
    if (!list.ok) return list;
    return { ok: true, value: list.value?.find((each) => each.instanceId === instanceId) };
  };
}
