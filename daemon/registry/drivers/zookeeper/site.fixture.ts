// A syncer at a ZooKeeper in memory, and nodes that look like those of real applications.

import type { Instance, Service } from '../../../model/service.ts';
import { stampInstance } from '../../../model/stamp.ts';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { assembleDriver } from '../../assemble.ts';
import { BackgroundWrites } from '../../background-writes.ts';
import { toolOf } from '../../codec/other-tools.ts';
import type { Roots } from './content.ts';
import { createContext } from './context.ts';
import type { FakeServer } from './fake-server.fixture.ts';
import type { LayoutName } from './projection.ts';
import { createReconciler } from './reconciler.ts';
import { createSink } from './sink.ts';
import { ZooKeeperSource } from './source.ts';
import { ApplicationIndex } from './application-index.ts';

export const never = new AbortController().signal;
const usualRoots = {
  own: '/servicecenter-syncer',
  dubbo: '/dubbo',
  services: '/services',
  chassis: '/servicecomb/registry',
};
export const orderApi = 'com.example.shop.OrderApi';

/** Returns the driver at a fake server. Unless a test starts the driver, it only reads in `reconcile` and for writes. */
export function syncerAt(
  server: FakeServer,
  layouts: readonly LayoutName[] = [],
  roots: Partial<Roots> = {},
) {
  /** Milliseconds since 1970. */
  const wall = { ms: 1_797_700_000_000 };
  const clock = new VirtualClock();
  const background = new BackgroundWrites();
  const environment = { clock, background, random: seededRandom(1), logger: silentLogger };
  const context = createContext({
    client: server,
    tools: { of: (metadata) => toolOf(metadata) },
    roots: { ...usualRoots, ...roots },
    layouts,
    user: undefined,
    permissionsHelp: 'permissions',
    nowMs: () => wall.ms,
    onDirty: () => driver.wake(),
  });
  const { tree, index } = context;
  server.onEvent = (event) => tree.onEvent(event);
  server.connected = () => tree.reconnected();
  const reconciler = createReconciler(context, environment);
  const session = { address: 'http://zk:2181', version: 'unknown', error: undefined };
  const settings = { kind: 'zookeeper', pollMinMs: 100, ownersWaitMs: 60_000 };
  const driver = assembleDriver<Instance, Instance>(
    environment,
    settings,
    ({ informer, tools, consumerViewChanged }) => {
      const applicationIndex = new ApplicationIndex(context, consumerViewChanged);
      const parts = { session, informer, tools, reconciler, applicationIndex };
      return {
        source: new ZooKeeperSource(context, { ...environment, ...settings, ...parts }),
        sink: createSink(context),
        consumerView: (copy, service) => applicationIndex.consumerView(copy, service),
        blindSpots: () => ({ unexported: applicationIndex.unexported }),
      };
    },
  );
  return {
    ...driver,
    context,
    reconciler,
    index,
    tree,
    wall,
    clock,
    background,
    services: () => [...index.serviceIds()].flatMap((id) => index.service(id) ?? []),
    instances: () => [...index.serviceIds()].flatMap((id) => [...index.instancesOf(id)]),
    /** Registers a copy like the engine. */
    async put(service: Service, instance: Instance) {
      const ensured = await driver.ensureService(service, 'b', never);
      if (!ensured.ok) throw new Error(ensured.failure.detail);
      return driver.putInstance(service, copyOf(instance, ensured.value.serviceId), never);
    },
    async reconcile() {
      await clock.advanceAsync(5_000);
      await tree.refresh();
      if (reconciler.isNeeded(false)) await reconciler.reconcile();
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
export const copyOf = (original: Instance, serviceId: string): Instance => {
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
