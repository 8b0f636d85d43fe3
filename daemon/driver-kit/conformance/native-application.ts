// An application at a registry. Each fixture provides one, which uses the registry without the driver.

import type { Target } from '../../model/consumer-view.ts';
import type { Instance, InstanceStatus, Service, StringMap } from '../../model/service.ts';
import type { InstanceRef, ServiceRef, WriteResult } from '../../registry/driver.ts';

export interface NativeApplication {
  /** Also registers tags and schemas. */
  registerService(service: Service): Promise<ServiceRef>;
  /** Does not renew the lease. */
  registerInstance(service: ServiceRef, instance: Instance): Promise<InstanceRef>;
  renew(ref: InstanceRef): Promise<void>;
  removeInstance(ref: InstanceRef): Promise<void>;
  setStatus(ref: InstanceRef, status: InstanceStatus): Promise<void>;
  setProperties(ref: InstanceRef, properties: StringMap): Promise<void>;
  setServiceProperties(ref: ServiceRef, properties: StringMap): Promise<void>;
  setTags(ref: ServiceRef, tags: StringMap): Promise<void>;
  setSchema(ref: ServiceRef, id: string, text: string, summary: string): Promise<void>;
  removeService(ref: ServiceRef): Promise<void>;
  /** The ids that the registry itself lists. */
  instanceIds(service: ServiceRef): Promise<readonly string[]>;
  /**
   * Returns what a consumer in the default tenant, app and environment would call for this name: one address for each
   * instance that is UP. Without it, the tests of what consumers get are reported as not checked.
   */
  lookUp?(name: string): Promise<readonly Target[]>;
}

let counter = 0;

/** Returns a service with a value in every field, and a unique name. */
export function sampleService(change: Partial<Service> = {}): Service {
  counter += 1;
  return {
    domain: 'default',
    project: 'default',
    environment: 'development',
    app: 'shop',
    name: `orders-${counter}`,
    version: '1.2.3',
    serviceId: '',
    alias: `orders-alias-${counter}`,
    description: 'takes orders',
    level: 'FRONT',
    status: 'UP',
    registerBy: 'SDK',
    framework: { name: 'ServiceComb', version: '2.8' },
    properties: { team: 'blue', empty: '' },
    tags: { zone: 'north' },
    schemas: [
      { id: 'order', summary: 'first', text: 'swagger: "2.0"' },
      { id: 'refund', summary: 'second', text: '{"swagger":"2.0"}' },
    ],
    paths: [{ path: '/orders', property: { checksession: 'false' } }],
    ...change,
  };
}

/** Returns an instance with a value in every field, a unique address, and a lease of 120 s. */
export function sampleInstance(change: Partial<Instance> = {}): Instance {
  counter += 1;
  const host = `10.0.${Math.floor(counter / 250)}.${1 + (counter % 250)}`;
  return {
    serviceId: '',
    instanceId: `instance-${counter}`,
    endpoints: [`rest://${host}:8080?sslEnabled=true`, `highway://${host}:7070`],
    hostName: 'host-1',
    status: 'UP',
    properties: { weight: '5', note: 'ä "quoted" \\' },
    healthCheck: { mode: 'push', port: 81, interval: 30, times: 3, url: '/health' },
    dataCenterInfo: { name: 'dc', region: 'r1', availableZone: 'az1' },
    version: '1.2.3',
    ...change,
  };
}

/** Returns the target of an endpoint such as `rest://10.0.0.1:8443?sslEnabled=true`, for `lookUp`. */
export function targetIn(endpoint: string): Target {
  // Unlike `http:`, a scheme that `URL` does not know keeps its port 80.
  const { hostname, port, searchParams } = new URL(endpoint.replace(/^[^:]+/, 'any'));
  const scheme = endpoint.slice(0, endpoint.indexOf(':'));
  const http = searchParams.get('sslEnabled') === 'true' ? 'https' : 'http';
  const protocol = scheme === 'rest' || scheme === 'http' ? http : scheme;
  return { host: hostname.replace(/^\[|\]$/g, ''), port: Number(port), protocol };
}

/** Returns the value of a successful write, and throws for a failed one. */
export function value<T>(result: WriteResult<T>): T {
  if (!result.ok) throw new Error(`${result.failure.code}: ${result.failure.detail}`);
  return result.value;
}

/** Returns the code of a failed write, or `ok`. */
export function failureCode(result: WriteResult<unknown>): string {
  return result.ok ? 'ok' : result.failure.code;
}
