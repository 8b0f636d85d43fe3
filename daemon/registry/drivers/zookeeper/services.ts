// Our services are records (records.ts). An application's service exists while it has instances. Consumers read the
// content of a service in the projections of its copies, if their layout has fields for it.

import type { Service } from '../../../model/service.ts';
import type { StoredService, StoredServices } from '../../assemble.ts';
import { conflict, done, failedAs, tooLarge, type Failed } from '../../write-failure.ts';
import type { Node, Roots } from './content.ts';
import type { Context } from './context.ts';
import { tryRead, tryWrite } from './failures.ts';
import { nodeName, recordText } from './records.ts';
import { isNodeName, serviceIdOf } from './service-id.ts';

/** A node can have at most 1 MB. */
const maxServiceBytes = 1_000_000;

interface Stored extends StoredService {
  readonly path: string;
  /** The version of our record. An application's service may have none, and then has no stamp. */
  readonly version: Node['version'];
}

export function storedServices(context: Context): StoredServices<Stored> {
  const { tree, index, roots, store } = context;

  const get = (serviceId: string, signal: AbortSignal) =>
    tryRead(context, signal, async (): Promise<Stored | undefined> => {
      await tree.refresh();
      const service = index.service(serviceId);
      if (service === undefined) return undefined;
      const path = servicePath(roots, serviceId);
      const { value, version = 0 } = tree.get(path) ?? {};
      const properties = value?.is === 'service' ? value.service.properties : {};
      const hasNatives = index.isNative(serviceId);
      return { serviceId, name: service.name, properties, hasNatives, path, version };
    });

  return {
    kind: 'stored',
    validate: validateNames,
    find: (key, signal) => get(serviceIdOf(key), signal),
    get: ({ serviceId }, signal) => get(serviceId, signal),
    lacks: (key) => tree.isSynced && index.service(serviceIdOf(key)) === undefined,

    create: (service, signal) =>
      tryWrite(context, signal, async () => {
        const serviceId = serviceIdOf(service);
        const data = encodeService({ ...service, serviceId });
        if ('ok' in data) return data;
        await store.write([{ kind: 'create', path: servicePath(roots, serviceId), data }]);
        return { ok: true, value: { serviceId, created: true, ours: true } };
      }),

    update: ({ path, version }, service, signal) =>
      tryWrite(context, signal, async () => {
        const data = encodeService(service);
        if ('ok' in data) return data;
        await store.write([{ kind: 'set', path, data, version }]);
        return done;
      }),

    release: ({ serviceId, path, hasNatives }, signal) =>
      tryWrite(context, signal, async () => {
        if (hasNatives !== true) {
          return conflict(`service ${serviceId} has no instance of an application`);
        }
        // The application's instance defines the service now, so our record could only contradict it.
        await store.write([{ kind: 'delete', path }]);
        return done;
      }),

    delete: ({ serviceId, path, version }, signal) =>
      tryWrite(context, signal, async () => {
        if (index.hasInstances(serviceId)) return conflict(`service ${serviceId} has instances`);
        await store.write([{ kind: 'delete', path, version }]);
        return done;
      }),
  };
}

/** Returns the path of a service's record. */
export function servicePath({ own }: Roots, serviceId: string): string {
  return `${own}/services/${nodeName(serviceId)}`;
}

/** Returns the record of a service that has our stamp. */
export function encodeService(service: Service): Buffer | Failed {
  const data = Buffer.from(recordText({ is: 'service', service }));
  if (data.length <= maxServiceBytes) return data;
  return tooLarge(
    `service ${service.name} takes ${data.length} bytes; the limit is ${maxServiceBytes}`,
  );
}

/** Rejects names that a folder cannot have. */
function validateNames({ name, app, environment }: Service): Failed | undefined {
  const bad = [...name.split('/'), app, environment || '-'].find((each) => !isNodeName(each));
  if (bad === undefined) return undefined;
  const detail =
    `'${bad.slice(0, 100)}' cannot be the name of a node in a ZooKeeper: it takes no '/', no control ` +
    'characters, and not dots alone; rename it by an import rule';
  return failedAs('invalid', detail);
}
