// The application of the contract suite, which uses every field of the common model. It registers in the layout of
// java-chassis, with the documented keys of the driver for all other fields. Its lease is a session.

import type { Instance, Service } from '../../../daemon/model/service.ts';
import { readInstanceStamp } from '../../../daemon/model/stamp.ts';
import type { InstanceRef, ServiceRef } from '../../../daemon/registry/driver.ts';
import { dataCenterText, healthText } from '../../../daemon/registry/codec/instance-fields.ts';
import { contentTextOf } from '../../../daemon/registry/codec/service-content.ts';
import { ZooKeeperClient } from '../../../daemon/registry/drivers/zookeeper/client/client.ts';
import {
  ZooKeeperError,
  type Session,
} from '../../../daemon/registry/drivers/zookeeper/client/protocol.ts';
import {
  chassisFolder,
  writeChassis,
} from '../../../daemon/registry/drivers/zookeeper/layouts/java-chassis.ts';
import { overrideKeys } from '../../../daemon/registry/drivers/zookeeper/layouts/native.ts';
import { nodeName, recordText } from '../../../daemon/registry/drivers/zookeeper/records.ts';
import { serviceIdOf } from '../../../daemon/registry/drivers/zookeeper/service-id.ts';
import { leaseSecondsOf } from '../../../daemon/model/service.ts';
import { defaultKey } from '../../../daemon/registry/codec/service-ids.ts';
import { springTargets, type SpringJson } from '../../contract/consumers/readers.ts';
import {
  sampleInstance,
  targetIn,
  type NativeApplication,
} from '../../contract/native-application.ts';

const root = '/servicecomb/registry';
const anchorPrefix = 'anchor-';

interface Said {
  readonly service: Service;
  readonly instance: Instance;
  readonly path: string;
  readonly session: Session | undefined;
}

/** Returns an application for the ZooKeeper at `address`. */
export function zookeeperNative(address: string): NativeApplication & { close(): Promise<void> } {
  const services = new Map<string, Service>();
  const said = new Map<string, Said>();
  let shared: ZooKeeperClient | undefined;
  const control = async (): Promise<ZooKeeperClient> => {
    shared ??= new ZooKeeperClient({ servers: address });
    await shared.connected(AbortSignal.timeout(30_000));
    return shared;
  };
  const keyOf = (ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>): string =>
    `${ref.serviceId}/${ref.instanceId}`;
  const makeFolders = async (path: string): Promise<void> => {
    const client = await control();
    const parts = path.split('/').slice(1, -1);
    for (const [index] of parts.entries()) {
      const folder = `/${parts.slice(0, index + 1).join('/')}`;
      await client
        .write({ kind: 'create', path: folder, data: Buffer.alloc(0) })
        .catch((error: unknown) => {
          if (!(error instanceof ZooKeeperError) || error.code !== -110) throw error;
        });
    }
  };
  const dataOf = (service: Service, instance: Instance, isAnchor: boolean): Buffer => {
    const { healthCheck, dataCenterInfo, status, hostName } = instance;
    const properties = {
      ...instance.properties,
      [overrideKeys.domain]: service.domain,
      [overrideKeys.project]: service.project,
      [overrideKeys.environment]: service.environment,
      [overrideKeys.hostName]: hostName,
      ...(healthCheck && { [overrideKeys.health]: healthText(healthCheck) }),
      ...(dataCenterInfo && { [overrideKeys.dataCenter]: dataCenterText(dataCenterInfo) }),
      ...(status === 'OUTOFSERVICE' ? { [overrideKeys.status]: status } : {}),
      ...(isAnchor ? { [overrideKeys.service]: contentTextOf({ from: undefined, service }) } : {}),
    };
    return Buffer.from(writeChassis({ ...instance, properties }, service, instance.instanceId));
  };
  const pathOf = (service: Service, instanceId: string): string =>
    [root, ...chassisFolder(service), nodeName(instanceId)].join('/');

  /** Registers an instance in its own session, which expires unless `renew` is called. */
  const register = async (ref: ServiceRef, service: Service, instance: Instance): Promise<void> => {
    const path = pathOf(service, instance.instanceId);
    await makeFolders(path);
    const owner = new ZooKeeperClient({
      servers: address,
      sessionTimeoutMs: leaseSecondsOf(instance) * 1_000,
    });
    await owner.connected(AbortSignal.timeout(30_000));
    const data = dataOf(service, instance, false);
    await owner.write({ kind: 'create', path, data, mode: 'ephemeral' });
    await owner.close({ keepSession: true });
    const key = keyOf({ ...ref, instanceId: instance.instanceId });
    said.set(key, { service, instance, path, session: owner.session });
  };
  const anchor = async (service: Service): Promise<void> => {
    services.set(serviceIdOf(service), service);
    const client = await control();
    const instanceId = anchorPrefix + service.name;
    const path = pathOf(service, instanceId);
    const data = dataOf(service, sampleInstance({ instanceId }), true);
    await makeFolders(path);
    if ((await client.exists(path)) === undefined)
      await client.write({ kind: 'create', path, data });
    else await client.write({ kind: 'set', path, data });
  };
  const change = async (ref: InstanceRef, part: Partial<Instance>): Promise<void> => {
    const known = said.get(keyOf(ref));
    if (known === undefined) throw new Error(`never registered: ${keyOf(ref)}`);
    const instance = { ...known.instance, ...part };
    said.set(keyOf(ref), { ...known, instance });
    const data = dataOf(known.service, instance, false);
    await (await control()).write({ kind: 'set', path: known.path, data });
  };
  const changeService = async (ref: ServiceRef, part: Partial<Service>): Promise<void> => {
    const service = services.get(ref.serviceId);
    if (service === undefined) throw new Error(`never registered: ${ref.serviceId}`);
    await anchor({ ...service, ...part });
  };
  const serviceAt = async (ref: ServiceRef): Promise<Service> => {
    const known = services.get(ref.serviceId);
    if (known !== undefined) return known;
    // A syncer created this service.
    const path = `/servicecenter-syncer/services/${nodeName(ref.serviceId)}`;
    const { data } = await (await control()).get(path);
    return (JSON.parse(data.toString()) as { service: Service }).service;
  };
  const remove = async (path: string): Promise<void> => {
    const client = await control();
    await client.write({ kind: 'delete', path });
  };

  return {
    async registerService(service) {
      await anchor(service);
      const { domain, project } = service;
      return { domain, project, serviceId: serviceIdOf(service) };
    },
    async registerInstance(ref, instance) {
      const service = await serviceAt(ref);
      const at = { ...ref, instanceId: instance.instanceId };
      if (readInstanceStamp(instance.properties) === undefined)
        await register(ref, service, instance);
      else {
        // A copy that another syncer wrote.
        const copy = { ...instance, serviceId: ref.serviceId, version: service.version };
        const names = [ref.serviceId, instance.instanceId].map(nodeName);
        const path = `/servicecenter-syncer/copies/${names.join('/')}`;
        await makeFolders(path);
        const data = Buffer.from(recordText({ is: 'copy', copy }));
        await (await control()).write({ kind: 'create', path, data });
      }
      return at;
    },
    async renew(ref) {
      const session = said.get(keyOf(ref))?.session;
      if (session === undefined) throw new Error(`never registered: ${keyOf(ref)}`);
      const owner = new ZooKeeperClient({ servers: address, session });
      await owner.connected(AbortSignal.timeout(5_000));
      await owner.close({ keepSession: true });
      if (owner.session.id !== session.id) throw new Error('the session has ended');
    },
    async removeInstance(ref) {
      const known = said.get(keyOf(ref));
      if (known === undefined) throw new Error(`never registered: ${keyOf(ref)}`);
      said.delete(keyOf(ref));
      await remove(known.path);
    },
    setStatus: (ref, status) => change(ref, { status }),
    setProperties: (ref, properties) => change(ref, { properties }),
    setServiceProperties: (ref, properties) => changeService(ref, { properties }),
    setTags: (ref, tags) => changeService(ref, { tags }),
    async setSchema(ref, id, text, summary) {
      const schemas = services.get(ref.serviceId)?.schemas ?? [];
      await changeService(ref, {
        schemas: schemas.map((schema) => (schema.id === id ? { id, summary, text } : schema)),
      });
    },
    async removeService(ref) {
      const service = await serviceAt(ref);
      const folder = [root, ...chassisFolder(service)].join('/');
      for (const name of await (await control()).children(folder))
        await remove(`${folder}/${name}`);
    },
    async instanceIds(ref) {
      const service = await serviceAt(ref);
      const names = await (await control()).children([root, ...chassisFolder(service)].join('/'));
      return names
        .map((name) => decodeURIComponent(name.replace(/^syncer-copy-/, '')))
        .filter((name) => !name.startsWith(anchorPrefix));
    },
    async lookUp(name) {
      const client = await control();
      const read = async <T>(folder: string): Promise<T[]> => {
        const isThere = (await client.exists(folder)) !== undefined;
        const names = isThere ? await client.children(folder) : [];
        const nodes = await Promise.all(names.map((each) => client.get(`${folder}/${each}`)));
        return nodes.flatMap(({ data }) =>
          data.length === 0 ? [] : [JSON.parse(data.toString()) as T],
        );
      };
      const spring = springTargets(await read<SpringJson>(`/services/${name}`));
      const folder = chassisFolder({ ...defaultKey, name });
      const chassis = (await read<{ payload: Instance }>([root, ...folder].join('/')))
        .filter(({ payload }) => payload.status === 'UP')
        .flatMap(({ payload }) => payload.endpoints.slice(0, 1).map(targetIn));
      // Copies are only written for the kinds of applications that are here, and only java-chassis speaks Highway.
      const isForChassis =
        spring.length === 0 || chassis.some(({ protocol }) => protocol === 'highway');
      return isForChassis ? chassis : spring;
    },
    close: async () => shared?.close(),
  };
}
