// A small Consul whose answers a test can change, and the driver that reads it.

import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { onTestFinished } from 'vitest';
import { startRecorded } from '../../informer/recorded.fixture.ts';
import { driver as consul } from './index.ts';

/** The content of a fake Consul. Its answers wait like those to blocking queries. */
interface Fake {
  index: number;
  /** IDs of the instances of `orders`. */
  ids: string[];
  /** The address of their node. A new one changes only the index of the nodes. */
  address: string;
  nodesIndex: number;
  /** Other services. */
  more: Record<string, string[]>;
  /** IDs of those instances that nacos-sync has written. */
  ofNacosSync: string[];
  /** Sent with each answer. */
  headers: Record<string, string>;
  /** Answers a request in another way, and then returns true. */
  instead: (request: IncomingMessage, response: ServerResponse) => boolean;
}

/** Runs until the test ends. */
export async function fakeConsul(): Promise<{ readonly fake: Fake; readonly url: string }> {
  const fake: Fake = {
    index: 10,
    ids: ['a', 'b'],
    ofNacosSync: [],
    address: '10.0.0.1',
    nodesIndex: 5,
    more: {},
    headers: {},
    instead: () => false,
  };
  const indexOf = (path: string): number =>
    path === '/v1/catalog/nodes' ? fake.nodesIndex : fake.index;
  const answer = (response: ServerResponse, path: string, body: unknown): void => {
    response.setHeader('x-consul-index', String(indexOf(path)));
    response.setHeader('x-consul-knownleader', 'true');
    for (const [name, text] of Object.entries(fake.headers)) response.setHeader(name, text);
    response.end(JSON.stringify(body));
  };
  const bodyOf = (path: string): unknown => {
    if (path === '/v1/status/leader') return '127.0.0.1:8300';
    if (path === '/v1/agent/self') return { Config: { Version: '1.22.5', Datacenter: 'dc1' } };
    if (path === '/v1/acl/token/self') return { AccessorID: 'x' };
    if (path === '/v1/catalog/services')
      return fake.ids.length > 0 ? { orders: [], ...fake.more } : {};
    if (path === '/v1/health/state/any') return [];
    if (path === '/v1/catalog/nodes') return [{ Node: 'host', Address: fake.address }];
    return fake.ids.map((ID) => ({
      Node: { Node: 'host', Address: fake.address, Datacenter: 'dc1' },
      Service: {
        // Lookups ignore case.
        ID,
        Service: ID === 'LOUD' ? 'ORDERS' : 'orders',
        Port: 80,
        ModifyIndex: fake.index,
        Tags: fake.ofNacosSync.includes(ID) ? ['syncSource=NACOS', 'sourceClusterId=c1'] : [],
      },
      Checks: [],
    }));
  };
  const server = createServer((request, response) => {
    const url = new URL(request.url ?? '/', 'http://localhost');
    const respond = (): void => {
      if (!fake.instead(request, response)) answer(response, url.pathname, bodyOf(url.pathname));
    };
    const asked = url.searchParams.get('index');
    if (asked === null || Number(asked) !== indexOf(url.pathname)) {
      respond();
      return;
    }
    const timer = setInterval(() => {
      if (Number(asked) === indexOf(url.pathname)) return;
      clearInterval(timer);
      respond();
    }, 5);
    response.on('close', () => clearInterval(timer));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => {
    server.closeAllConnections();
    server.close();
  });
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return { fake, url: `http://127.0.0.1:${port}` };
}

export function started(url: string, options: object = {}) {
  const { conditions, ...run } = startRecorded(
    consul,
    { addresses: [url], pollMinMs: 20, requestTimeoutMs: 2_000, ...options },
    { known: 0 },
  );
  const reason = (): string => {
    const last = conditions.at(-1);
    return last?.state === 'unknown' ? last.reason : (last?.state ?? '');
  };
  return { ...run, reason };
}
