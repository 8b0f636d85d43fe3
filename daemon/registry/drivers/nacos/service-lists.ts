// Shares the list of a service among concurrent callers. Every removal and every read-back needs it, and it is the
// most expensive call: the more dead copies wait for their removal, the longer it is.

import { createSharedRead } from '../../../support/single-flight.ts';
import type { NacosApi } from './api.ts';
import { locationKey, type ServiceLocation } from './wire.ts';

type ListResult = ReturnType<NacosApi['service']>;

/** Returns a function whose results were read after its call. */
export function createServiceLists(
  api: Pick<NacosApi, 'service'>,
): (location: ServiceLocation, signal: AbortSignal) => ListResult {
  const shared = new Map<string, { readonly read: () => ListResult; callers: number }>();
  return async ({ project, group, name }, signal) => {
    signal.throwIfAborted();
    const key = locationKey({ project, group, name });
    const read = (): ListResult => api.service({ project, group, name });
    const list = shared.get(key) ?? { read: createSharedRead(read), callers: 0 };
    shared.set(key, list);
    list.callers += 1;
    const aborted = Promise.withResolvers<never>();
    const abort = (): void => aborted.reject(signal.reason);
    signal.addEventListener('abort', abort);
    try {
      return await Promise.race([list.read(), aborted.promise]);
    } finally {
      signal.removeEventListener('abort', abort);
      list.callers -= 1;
      if (list.callers === 0) shared.delete(key);
    }
  };
}
