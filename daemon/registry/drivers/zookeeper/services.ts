// Our own services are records of the syncer (records.ts). A service of an application exists while
// it has instances. Consumers read the content of a service in its copies, if their layout has
// fields for it.

import type { Service } from '../../../model/service.ts';
import { stampService } from '../../../model/stamp.ts';
import type { ServiceWriter } from '../../writer/services.ts';
import {
  conflict,
  done,
  failedAs,
  notOurs,
  serviceGone,
  tooLarge,
  type Failed,
} from '../../http/write-failure.ts';
import type { EnsuredService, WriteResult } from '../../driver.ts';
import type { Roots } from './content.ts';
import { isOutdated } from './failures.ts';
import type { Context } from './context.ts';
import { nodeName, recordText } from './records.ts';
import { isNodeName, serviceIdOf } from './service-id.ts';

/** In bytes. A node can have at most 1 MB. */
const maxServiceBytes = 1_000_000;

/** How often to read again if others change the same nodes at the same time. */
const mostLooks = 5;

export function createServiceWriter(parts: Context): ServiceWriter {
  const { tree, index, roots, store } = parts;
  const pathOf = (serviceId: string): string => servicePath(roots, serviceId);

  return {
    async ensureService(service, originCluster, signal) {
      signal.throwIfAborted();
      const refused = refusalOf(service);
      if (refused !== undefined) return refused;
      const serviceId = serviceIdOf(service);
      return tryWrite<EnsuredService>(parts, pathOf(serviceId), signal, async (isFresh) => {
        if (index.service(serviceId) !== undefined) {
          if (!isFresh) return undefined;
          const ours = !index.isNative(serviceId);
          return { ok: true, value: { serviceId, created: false, ours } };
        }
        const data = dataOf({ ...service, serviceId }, originCluster);
        if ('ok' in data) return data;
        await store.write([{ kind: 'create', path: pathOf(serviceId), data }]);
        return { ok: true, value: { serviceId, created: true, ours: true } };
      });
    },

    async updateService(service, originCluster, signal) {
      const serviceId = serviceIdOf(service);
      return tryWrite(parts, pathOf(serviceId), signal, async (isFresh) => {
        if (!isFresh) return undefined;
        if (index.isNative(serviceId))
          return notOurs(`service ${service.name} is an application's`);
        const there = tree.get(pathOf(serviceId));
        if (there === undefined) return serviceGone(serviceId);
        const data = dataOf({ ...service, serviceId }, originCluster);
        if ('ok' in data) return data;
        const { path, version } = there;
        await store.write([{ kind: 'set', path, data, version }]);
        return done;
      });
    },

    releaseService: ({ serviceId }, signal) =>
      tryWrite(parts, pathOf(serviceId), signal, async (isFresh) => {
        if (!isFresh) return undefined;
        if (index.service(serviceId) === undefined) return serviceGone(serviceId);
        if (!index.isNative(serviceId)) {
          return conflict(`service ${serviceId} has no instance of an application`);
        }
        // An application's own instance has made the service native, so our record could only
        // contradict it.
        const there = tree.get(pathOf(serviceId));
        if (there !== undefined) await store.write([{ kind: 'delete', path: there.path }]);
        return done;
      }),

    removeService: ({ serviceId }, signal) =>
      tryWrite(parts, pathOf(serviceId), signal, async (isFresh) => {
        if (!isFresh) return undefined;
        const there = tree.get(pathOf(serviceId));
        if (there === undefined) {
          return index.isNative(serviceId)
            ? notOurs(`service ${serviceId} is an application's`)
            : done;
        }
        if (index.hasInstances(serviceId)) {
          return conflict(`service ${serviceId} has instances`);
        }
        await store.write([{ kind: 'delete', path: there.path, version: there.version }]);
        return done;
      }),
  };
}

/**
 * Calls `attempt` until it returns a result. `isFresh` means that everything was just read. If not,
 * `attempt` can return `undefined` to request that.
 */
function tryWrite<T>(
  { tree, lock, failed }: Pick<Context, 'tree' | 'lock' | 'failed'>,
  key: string,
  signal: AbortSignal,
  attempt: (isFresh: boolean) => Promise<WriteResult<T> | undefined>,
): Promise<WriteResult<T>> {
  return lock.run(key, async () => {
    for (let looks = 0; ; looks += 1) {
      signal.throwIfAborted();
      const isFresh = looks > 0 || !tree.isSynced;
      try {
        if (isFresh) await tree.refresh();
        const result = await attempt(isFresh);
        if (result !== undefined) return result;
      } catch (error) {
        if (error instanceof TypeError) throw error;
        if (!isOutdated(error) || looks === mostLooks) return failed(error);
      }
    }
  });
}

/** Returns the path of a service's record. */
export function servicePath({ own }: Roots, serviceId: string): string {
  return `${own}/services/${nodeName(serviceId)}`;
}

/** Returns the record of a service that was made from `originCluster`. */
export function dataOf(service: Service, originCluster: string): Buffer | Failed {
  const properties = stampService(service.properties, originCluster);
  const data = Buffer.from(recordText({ is: 'service', service: { ...service, properties } }));
  if (data.length <= maxServiceBytes) return data;
  return tooLarge(
    `service ${service.name} takes ${data.length} bytes; ${maxServiceBytes} are taken`,
  );
}

/** Refuses names that a folder cannot have. */
function refusalOf({ name, app, environment }: Service): Failed | undefined {
  const bad = [...name.split('/'), app, environment || '-'].find((each) => !isNodeName(each));
  if (bad === undefined) return undefined;
  const detail =
    `'${bad.slice(0, 100)}' cannot be the name of a node in a ZooKeeper: it takes no '/', no control ` +
    'characters, and not dots alone; rename it by an import rule';
  return failedAs('invalid', detail);
}
