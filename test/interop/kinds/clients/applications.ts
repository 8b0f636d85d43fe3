// An application for each kind of registry. It answers requests with its name. It registers and finds others with
// the usual client library of its registry.

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { networkInterfaces } from 'node:os';
import { fileURLToPath } from 'node:url';
import { freePort } from '../../../support/free-port.ts';
import { startJavaClient } from '../../../support/java-client.ts';
import { startJavaProcess } from '../../../support/java-process.ts';
import type { ApiServer } from '../../kubernetes/api-server.ts';
import { consulClient } from './consul.ts';
import { startSpringCloud } from './spring-cloud.ts';

export interface Application {
  /** Calls the application of this name and returns its answer. Rejects while the library finds none. */
  call(name: string): Promise<string>;
  /** Deregisters it, as before a shutdown. It can still call others. */
  leave(): Promise<void>;
  close(): Promise<void>;
}

interface Answering {
  readonly host: string;
  readonly port: number;
  close(): Promise<void>;
}

/** The address of the applications. Kubernetes does not accept endpoints with a loopback address. */
const host = Object.values(networkInterfaces())
  .flatMap((addresses) => addresses ?? [])
  .find(({ family, internal }) => family === 'IPv4' && !internal)?.address;

/** Why there is no such address, or `undefined`. */
export const addressMissing =
  host === undefined ? 'this machine has no IPv4 address but loopback ones' : undefined;

const renewMs = 10_000;
const nacosFolder = fileURLToPath(new URL('nacos/', import.meta.url));

export async function atServiceCenter(url: string, name: string): Promise<Application> {
  const server = await answerWith(name);
  const client = await startJavaClient(url);
  const appId = 'default';
  const serviceId = await client.registerService({ serviceName: name, appId, version: '1.0.0' });
  const instanceId = await client.register({
    serviceId,
    hostName: 'machine-1',
    status: 'UP',
    endpoints: [`rest://${host}:${server.port}`],
    healthCheck: { mode: 'push', interval: 30, times: 3 },
  });
  const renewing = setInterval(() => {
    void client.heartbeat(serviceId, instanceId).catch(() => undefined);
  }, renewMs);
  return {
    async call(serviceName) {
      const { instances } = await client.find({ consumerId: serviceId, appId, serviceName });
      const endpoint = instances?.[0]?.endpoints?.find((text) => text.startsWith('rest://'));
      return get(endpoint?.replace('rest:', 'http:'));
    },
    async leave() {
      clearInterval(renewing);
      await client.unregister(serviceId, instanceId);
    },
    async close() {
      clearInterval(renewing);
      await client.close();
      await server.close();
    },
  };
}

export async function atEureka(url: string, name: string): Promise<Application> {
  return balancing('eureka', url, name);
}

export async function atZooKeeper(address: string, name: string): Promise<Application> {
  return balancing('zookeeper', address, name);
}

export async function atConsul(url: string, name: string): Promise<Application> {
  const server = await answerWith(name);
  const { hostname, port } = new URL(url);
  const client = consulClient({ host: hostname, port: Number(port) });
  await client.agent.service.register({ name, address: host ?? '', port: server.port });
  return {
    async call(service) {
      const [found] = await client.health.service({ service, passing: true });
      return get(found && `http://${found.Service.Address}:${found.Service.Port}`);
    },
    async leave() {
      await client.agent.service.deregister(name);
    },
    close: () => server.close(),
  };
}

export async function atNacos(url: string, name: string): Promise<Application> {
  const server = await answerWith(name);
  // The client uses gRPC, on the port 1,000 above this one.
  const client = await startJavaProcess(nacosFolder, [new URL(url).host]);
  const own = { service: name, ip: host, port: server.port };
  await client.ask('register', own);
  return {
    async call(service) {
      const [found] = (await client.ask('select', { service })) as readonly {
        readonly ip: string;
        readonly port: number;
      }[];
      return get(found && `http://${found.ip}:${found.port}`);
    },
    async leave() {
      await client.ask('deregister', own);
    },
    async close() {
      await client.close();
      await server.close();
    },
  };
}

/**
 * Starts an application with a Service that callers outside the cluster can use, too. The server runs no
 * controllers, so this also creates the status and endpoints that they would create.
 */
export async function atKubernetes(server: ApiServer, name: string): Promise<Application> {
  const port = await freePort();
  const url = `https://127.0.0.1:${server.port}`;
  const application = await balancing('kubernetes', url, name, port);
  const core = '/api/v1/namespaces/default';
  const slices = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';
  const ports = [{ name: 'http', port }];
  const made = (await server.call('POST', `${core}/services`, {
    metadata: { name },
    spec: { type: 'LoadBalancer', selector: { app: name }, ports },
  })) as object;
  const status = { loadBalancer: { ingress: [{ ip: host }] } };
  await server.call('PUT', `${core}/services/${name}/status`, { ...made, status });
  await server.call('POST', `${core}/endpoints`, {
    metadata: { name },
    subsets: [{ addresses: [{ ip: host }], ports }],
  });
  await server.call('POST', slices, {
    metadata: { name: `${name}-1`, labels: { 'kubernetes.io/service-name': name } },
    addressType: 'IPv4',
    ports,
    endpoints: [{ addresses: [host], conditions: { ready: true } }],
  });
  return application;
}

/** Starts a Spring Cloud application, which has its own server and load balancer. */
async function balancing(
  kind: Parameters<typeof startSpringCloud>[0],
  address: string,
  name: string,
  port = 0,
): Promise<Application> {
  const application = await startSpringCloud(kind, address, { name, port });
  return {
    call: async (service) => String(await application.ask('call', { service })),
    async leave() {
      await application.ask('leave', {});
    },
    close: () => application.close(),
  };
}

/** Starts a server that answers every request with `name`. */
export async function answerWith(name: string): Promise<Answering> {
  const server = createServer((_request, answer) => answer.end(name)).listen(0, host);
  await once(server, 'listening');
  return {
    host: host ?? '',
    port: (server.address() as AddressInfo).port,
    async close() {
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
    },
  };
}

async function get(url: string | undefined): Promise<string> {
  if (url === undefined) throw new Error('the client found no instance');
  const answer = await fetch(url, { signal: AbortSignal.timeout(5_000) });
  if (!answer.ok) throw new Error(`${url}: ${answer.status}`);
  return answer.text();
}
