// A syncer at a ZooKeeper in memory, and nodes that look like those of real applications.

import type { Instance, Service } from '../../../model/service.ts';
import { stampInstance } from '../../../model/stamp.ts';
import { systemClock } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { BackgroundWrites } from '../../writer/background-writes.ts';
import { createKeyedLock } from '../../../support/keyed-lock.ts';
import { createReconciler } from './reconciler.ts';
import { createContents, type Content } from './content.ts';
import { createCopyWriter } from './sink.ts';
import { failureOf } from './failures.ts';
import { createOwner } from './owner.ts';
import type { FakeServer } from './fake-server.fixture.ts';
import { createProjector, type LayoutName } from './projection.ts';
import { createServiceWriter } from './services.ts';
import { createStore } from './store.ts';
import { Tree } from './tree.ts';
import { NodeIndex } from './node-index.ts';

export const never = new AbortController().signal;
export const roots = {
  own: '/servicecenter-syncer',
  dubbo: '/dubbo',
  services: '/services',
  chassis: '/servicecomb/registry',
};
export const orderApi = 'com.example.shop.OrderApi';

/** Returns the parts of the driver, connected to `memory`. They read only when `look` is called. */
export function syncerAt(server: FakeServer, wanted: readonly LayoutName[] = []) {
  let nowMs = 0;
  /** Milliseconds since 1970. */
  const wall = { ms: 1_797_700_000_000 };
  const clock = { ...systemClock, monotonicMs: () => nowMs };
  const index: NodeIndex = new NodeIndex(() => tree, roots);
  const tree: Tree<Content> = new Tree<Content>({
    client: server,
    roots: Object.values(roots),
    ...createContents(roots),
    onDirty: () => undefined,
    added: (node) => index.added(node),
    removed: (node) => index.removed(node),
  });
  server.onEvent = (event) => tree.onEvent(event);
  server.connected = () => tree.reconnected();
  const store = createStore({ client: server, tree, roots, user: undefined });
  const projector = createProjector({
    tree,
    roots,
    wanted,
    index,
    nowMs: () => wall.ms,
  });
  const owner = createOwner({
    path: `${roots.own}/keeper`,
    tree,
    client: server,
    store,
  });
  const background = new BackgroundWrites();
  const parts = {
    tree,
    index,
    roots,
    store,
    projector,
    owner,
    lock: createKeyedLock(),
    clock,
    logger: silentLogger,
    background,
    sweeper: () => ({ kept: () => undefined }),
    failed: (error: unknown) => failureOf(error, 'rights'),
  };
  const reconciler = createReconciler(parts);
  const writer = { ...createServiceWriter(parts), ...createCopyWriter(parts) };
  return {
    index,
    tree,
    wall,
    background,
    ...writer,
    /** Registers a copy like the engine. */
    async put(service: Service, instance: Instance) {
      const ensured = await writer.ensureService(service, 'b', never);
      if (!ensured.ok) throw new Error(ensured.failure.detail);
      return writer.putInstance(service, copyOf(instance, ensured.value.serviceId), never);
    },
    async look() {
      nowMs += 5_000;
      await tree.refresh();
      await reconciler.look();
      await tree.refresh();
    },
  };
}

export const url = (port: number, parameters = ''): string =>
  encodeURIComponent(
    `dubbo://10.0.0.5:${port}/${orderApi}?application=shop-orders&interface=${orderApi}` +
      `&release=3.3.6&serialization=hessian2&side=provider&timestamp=1797610771002&version=1.0.0${parameters}`,
  );
export const providers = `/dubbo/${orderApi}/providers`;
export const dubboInstance = (port: number): string =>
  JSON.stringify({
    name: 'shop-orders',
    id: `10.0.0.5:${port}`,
    address: '10.0.0.5',
    port,
    sslPort: null,
    payload: {
      '@class': 'org.apache.dubbo.registry.zookeeper.ZookeeperInstance',
      metadata: { 'dubbo.endpoints': JSON.stringify([{ port, protocol: 'dubbo' }]) },
    },
    registrationTimeUTC: 1_797_610_772_910,
    serviceType: 'DYNAMIC',
    uriSpec: null,
  });
export const springInstance = JSON.stringify({
  name: 'stock',
  id: '6a156682',
  address: '10.0.0.6',
  port: 8080,
  sslPort: null,
  payload: {
    '@class': 'org.springframework.cloud.zookeeper.discovery.ZookeeperInstance',
    id: 'stock',
    name: 'stock',
    metadata: { zone: 'z1', instance_status: 'UP' },
  },
  registrationTimeUTC: 1_797_611_375_421,
  serviceType: 'DYNAMIC',
});
export const chassisInstance = JSON.stringify({
  name: 'd',
  id: '1',
  address: '10.0.0.7',
  port: null,
  sslPort: null,
  payload: {
    '@class': 'org.apache.servicecomb.registry.zookeeper.ZookeeperInstance',
    application: 'default',
    serviceName: 'd',
    endpoints: ['rest://10.0.0.7:8080'],
  },
});

export const plain: Service = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'default',
  name: 'stock',
  version: '1.0.0',
  serviceId: '',
  alias: '',
  description: '',
  level: 'BACK',
  status: 'UP',
  registerBy: '',
  framework: undefined,
  properties: {},
  tags: {},
  schemas: [],
  paths: [],
};
const copyOf = (original: Instance, serviceId: string): Instance => {
  const origin = { originCluster: 'b', originService: 's', originInstance: 'i', epoch: 1 };
  const properties = stampInstance(original.properties, origin, undefined);
  return { ...original, serviceId, instanceId: 'c1', properties };
};
export const restInstance: Instance = {
  serviceId: '',
  instanceId: 'i',
  endpoints: ['rest://10.9.0.1:8443?sslEnabled=true'],
  hostName: 'h',
  status: 'OUTOFSERVICE',
  properties: { zone: 'z2' },
  version: '1.0.0',
  healthCheck: undefined,
  dataCenterInfo: undefined,
};
