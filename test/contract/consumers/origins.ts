// Registers an application at each kind of registry, and returns what its driver exports and what its consumers get.

import type { Target } from '../../../daemon/model/consumer-view.ts';
import type { Instance, Service, ServiceKey, StringMap } from '../../../daemon/model/service.ts';
import { serviceFrom } from '../../../daemon/registry/codec/service-content.ts';
import { defaultKey } from '../../../daemon/registry/codec/service-ids.ts';
import * as consul from '../../../daemon/registry/drivers/consul/codec.ts';
import { locate as inConsul } from '../../../daemon/registry/drivers/consul/service-id.ts';
import { decodeInstances } from '../../../daemon/registry/drivers/consul/wire.ts';
import * as eureka from '../../../daemon/registry/drivers/eureka/codec.ts';
import { decodeSingle } from '../../../daemon/registry/drivers/eureka/wire.ts';
import { nativeService } from '../../../daemon/registry/drivers/kubernetes/codec.ts';
import { outsideInstances } from '../../../daemon/registry/drivers/kubernetes/exporting/outside-address.ts';
import { serviceShape, sliceShape } from '../../../daemon/registry/drivers/kubernetes/wire.ts';
import * as nacos from '../../../daemon/registry/drivers/nacos/codec.ts';
import { locate as inNacos } from '../../../daemon/registry/drivers/nacos/service-id.ts';
import { readCurator } from '../../../daemon/registry/drivers/zookeeper/layouts/curator.ts';
import {
  parseUrl,
  readProvider,
} from '../../../daemon/registry/drivers/zookeeper/layouts/dubbo-url.ts';
import {
  readSpring,
  springClass,
} from '../../../daemon/registry/drivers/zookeeper/layouts/spring-cloud.ts';
import { bracketed } from '../../../daemon/support/address.ts';
import { sampleInstance, targetIn } from '../native-application.ts';
import { parametersOf, type Application, type Port } from './applications.ts';
import * as read from './readers.ts';

export interface Exported {
  readonly service: Service;
  readonly instance: Instance;
  /** What a consumer asks for, if that is not the name of the application. */
  readonly name?: string;
  /** What a consumer at home calls. Any of them will do. */
  readonly targets: readonly Target[];
  /** The application's metadata that a consumer at home sees. */
  readonly metadata: StringMap;
}

/** Returns `undefined` if such an application cannot register there. */
type Origin = (application: Application) => Exported | undefined;

const serviceOf = (key: ServiceKey, { serviceId }: Instance): Service =>
  serviceFrom(key, serviceId, undefined, undefined);

const only = (metadata: StringMap, fits: (key: string, value: string) => boolean): StringMap =>
  Object.fromEntries(Object.entries(metadata).filter(([key, value]) => fits(key, value)));

const fromServiceCenter: Origin = ({ name, host, main, others, metadata, provider }) => {
  if (provider !== undefined || !/^[a-z\d]([\w.-]{0,126}[a-z\d])?$/i.test(name)) return undefined;
  const endpoints = [main, ...others].map(({ protocol, port }) => {
    const scheme = protocol.startsWith('http') ? 'rest' : protocol;
    return `${scheme}://${bracketed(host)}:${port}${protocol === 'https' ? '?sslEnabled=true' : ''}`;
  });
  const instance = sampleInstance({ serviceId: 'id', endpoints, properties: metadata });
  // java-chassis serves the same operations over all its transports.
  const isChassis = ({ protocol }: Port): boolean => /^(https?|highway)$/.test(protocol);
  const all = endpoints.map(targetIn);
  const targets = isChassis(main) ? all.filter(isChassis) : all.slice(0, 1);
  return { service: serviceOf({ ...defaultKey, name }, instance), instance, targets, metadata };
};

const fromEureka: Origin = ({ name, host, main, others, metadata, provider }) => {
  if (provider !== undefined || /[/,]|^ | $/.test(name)) return undefined;
  const portOf = (isSecure: boolean) => {
    const found = [main, ...others].find(({ protocol }) => (protocol === 'https') === isSecure);
    return { $: found?.port ?? 1, '@enabled': String(found !== undefined) };
  };
  const json = {
    instanceId: 'one',
    app: name.toUpperCase(),
    vipAddress: name,
    hostName: bracketed(host),
    ipAddr: host,
    status: 'UP',
    port: portOf(false),
    securePort: portOf(true),
    dataCenterInfo: { name: 'MyOwn' },
    metadata: only(metadata, (key) => !/[: ]/.test(key)),
  };
  const decoded = decodeSingle({ instance: json });
  const instance = eureka.decodeInstance(decoded);
  const service = serviceOf(eureka.identityIn(decoded).key, instance);
  // Consumers ignore case, so any spelling will do by which they find it at home.
  const targets = read.eurekaTargets([json], service.name);
  return { service, instance, name: service.name, targets, metadata: json.metadata };
};

const fromConsul: Origin = ({ name, host, main, metadata: all, provider }) => {
  const metadata = only(all, (key, value) => /^[\w-]+$/.test(key) && value.length <= 512);
  if (provider !== undefined || name === 'consul' || Object.keys(metadata).length > 63)
    return undefined;
  const Meta = { ...metadata, secure: String(main.protocol === 'https') };
  const Service = { ID: 'one', Service: name, Address: host, Port: main.port, Meta };
  const [decoded] = decodeInstances([{ Node: { Node: 'node', Address: '10.9.9.9' }, Service }]);
  const instance = decoded && consul.decodeInstance(decoded);
  if (instance === undefined) throw new Error('the instance was not read');
  const service = serviceOf(inConsul(instance.serviceId).key, instance);
  return { service, instance, targets: [read.consulTarget(Service)], metadata };
};

const fromNacos: Origin = (application) => {
  const { host, main, metadata, provider } = application;
  const name = provider === undefined ? application.name : read.nacosNameOf(provider);
  const own =
    provider === undefined
      ? { ...metadata, ...(main.protocol === 'https' && { secure: 'true' }) }
      : parametersOf(application, provider);
  if (!read.isNacosName(name) || !read.fitsNacos(own)) return undefined;
  const json = {
    ip: bracketed(host),
    port: main.port,
    enabled: true,
    healthy: true,
    weight: 1,
    metadata: own,
  };
  const instance = nacos.decodeInstance({
    ...json,
    project: 'default',
    group: 'DEFAULT_GROUP',
    name,
    cluster: 'DEFAULT',
    ephemeral: true,
    intervalMs: 5_000,
    leaseMs: 30_000,
  });
  const service = serviceOf(inNacos(instance.serviceId).key, instance);
  return { service, instance, targets: read.nacosTargets([json]), metadata };
};

const fromZooKeeper: Origin = (application) => {
  const { name, host, main, provider } = application;
  if (provider === undefined) return fromSpring(application);
  const metadata = only(application.metadata, (key, value) => /^[\w.-]+$/.test(key + value));
  const query = Object.entries(parametersOf({ ...application, metadata }, provider)).map((pair) =>
    pair.join('='),
  );
  const node = encodeURIComponent(
    `${main.protocol}://${bracketed(host)}:${main.port}/${provider.interface}?${query.join('&')}`,
  );
  const url = parseUrl(node);
  const native = url && readProvider(url, provider.interface);
  if (native === undefined) throw new Error(`the provider of ${name} was not read`);
  const { key, instance } = native;
  const service = { ...serviceOf(key, instance), ...native.service };
  return { service, instance, targets: [read.dubboProviderIn(node).target], metadata };
};

const fromSpring: Origin = ({ name, host, main: { port, protocol }, metadata }) => {
  if (name.split('/').some((part) => /^\.{0,2}$/.test(part))) return undefined;
  const sslPort = protocol === 'https' ? port : null;
  const payload = { '@class': springClass, metadata };
  const json = { name, id: 'one', address: host, port, sslPort, payload };
  const curator = readCurator(Buffer.from(JSON.stringify(json)));
  const native = curator && readSpring(curator);
  if (native === undefined) throw new Error(`${name} was not read`);
  const { key, instance } = native;
  return {
    service: serviceOf(key, instance),
    instance,
    targets: read.springTargets([json]),
    metadata,
  };
};

/** The port for metrics comes first, and a label names the main port. */
const fromKubernetes: Origin = ({ name, host, main, others, provider }) => {
  if (provider !== undefined || !/^[a-z]([a-z\d-]{0,61}[a-z\d])?$/.test(name)) return undefined;
  const portOf = ({ protocol, port }: Port) => ({
    name: `${protocol}-${port}`,
    port,
    protocol: protocol === 'udp' ? 'UDP' : 'TCP',
  });
  const ports = [
    { name: 'metrics', port: 9090, protocol: 'TCP' },
    ...[...others, main].map(portOf),
  ];
  const family = host.includes(':') ? 'IPv6' : 'IPv4';
  const metadata = {
    name,
    namespace: 'default',
    labels: { 'primary-port-name': portOf(main).name },
  };
  const json = { metadata, spec: { ports, ipFamilies: [family], selector: { app: name } } };
  const slice = {
    metadata,
    addressType: family,
    ports,
    endpoints: [{ addresses: [host], conditions: { ready: true } }],
  };
  const object = serviceShape.parse(json);
  const service = nativeService(object);
  const context = {
    mode: 'pod',
    nodeAddress: 'internal',
    nodes: () => undefined,
    ingresses: () => undefined,
  } as const;
  const [found] = outsideInstances(object, [sliceShape.parse(slice)], context);
  if (found === undefined) throw new Error(`${name} was not read`);
  const instance = { ...found, serviceId: service.serviceId, version: service.version };
  return { service, instance, targets: read.kubernetesTargets(json, [slice]), metadata: {} };
};

export const origins = {
  servicecenter: fromServiceCenter,
  eureka: fromEureka,
  consul: fromConsul,
  nacos: fromNacos,
  zookeeper: fromZooKeeper,
  kubernetes: fromKubernetes,
} as const;
