// Tests the driver with a server that answers with garbage, filtered lists, errors, or an index
// that goes back. None of these may remove anything.

import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterEach, describe, expect, it, onTestFinished } from 'vitest';
import { driver as consul } from './index.ts';
import { startRecorded } from '../../informer/recorded.fixture.ts';
import { decodeTransactionErrors } from './transaction-wire.ts';
import { AnswerError } from '../../http/json.ts';
import { decodeChecks, decodeInstances, decodeNames } from './wire.ts';

const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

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

async function fakeConsul(): Promise<{ readonly fake: Fake; readonly url: string }> {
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
  servers.push(server);
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return { fake, url: `http://127.0.0.1:${port}` };
}

function started(url: string, options: object = {}) {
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

const pollOptions = { timeout: 10_000 };

describe('a Consul that misbehaves', () => {
  it('receives the token, and an unknown one is reported as missing permissions', async () => {
    const { fake, url } = await fakeConsul();
    let seen: unknown;
    fake.instead = (request, response) => {
      seen = request.headers['x-consul-token'] ?? seen;
      if (request.url !== '/v1/acl/token/self') return false;
      response.statusCode = 403;
      response.end('ACL not found');
      return true;
    };
    const { reason, changes } = started(url, { credentials: { token: 's3cret' } });
    await expect.poll(reason, pollOptions).toBe('refused-rights');
    expect(seen).toBe('s3cret');
    expect(changes).toEqual([]);
  });

  it('gets a new token from a file as soon as it rejects the old one, and never none', async () => {
    const { fake, url } = await fakeConsul();
    const directory = await mkdtemp(join(tmpdir(), 'token-'));
    onTestFinished(() => rm(directory, { recursive: true }));
    const tokenFile = join(directory, 'token');
    let token = 'one';
    const seen = new Set<unknown>();
    fake.instead = (request, response) => {
      const given = request.headers['x-consul-token'];
      seen.add(given);
      if (given === token) return false;
      response.statusCode = 403;
      response.end('ACL not found');
      return true;
    };
    await writeFile(tokenFile, 'one\n');
    const { reason, removed } = started(url, { credentials: { tokenFile } });
    await expect.poll(reason, pollOptions).toBe('answering');
    // As while somebody replaces it.
    await writeFile(tokenFile, '');
    token = 'two';
    await expect.poll(reason, pollOptions).toBe('refused-rights');
    await writeFile(tokenFile, 'two\n');
    await expect.poll(reason, pollOptions).toBe('answering');
    expect([...seen]).toEqual(['one', 'two']);
    expect(removed()).toEqual([]);
  });

  it('is asked for the token in the datacenter that it shows, because a token may be known only there', async () => {
    const { fake, url } = await fakeConsul();
    fake.instead = (request, response) => {
      if (request.url !== '/v1/acl/token/self') return false;
      response.statusCode = 403;
      response.end('ACL not found');
      return true;
    };
    const { reason } = started(url, { datacenter: 'dc2', credentials: { token: 'of-dc2' } });
    await expect.poll(reason, pollOptions).toBe('answering');
  });

  it('removes nothing with a filtered list, and a driver that starts with one reports nothing', async () => {
    const { fake, url } = await fakeConsul();
    const { reason, removed } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    fake.headers = { 'x-consul-results-filtered-by-acls': 'true' };
    fake.ids = [];
    fake.index += 1;
    await expect.poll(reason, pollOptions).toBe('refused-rights');
    const late = started(url);
    await expect.poll(late.reason, pollOptions).toBe('refused-rights');
    expect(late.changes).toEqual([]);
    expect(removed()).toEqual([]);
    fake.headers = {};
    fake.ids = ['a', 'b'];
    await expect.poll(reason, pollOptions).toBe('answering');
    expect(removed()).toEqual([]);
  });

  it('is not trusted if it shows nothing without a token', async () => {
    const { fake, url } = await fakeConsul();
    fake.headers = { 'x-consul-default-acl-policy': 'deny' };
    fake.ids = [];
    const without = started(url);
    await expect.poll(without.reason, pollOptions).toBe('refused-rights');
    expect(without.changes).toEqual([]);
    const withToken = started(url, { credentials: { token: 't' } });
    await expect.poll(withToken.reason, pollOptions).toBe('answering');
  });

  it('needs no token if access control is off, whatever the default policy would be', async () => {
    const { fake, url } = await fakeConsul();
    fake.headers = { 'x-consul-default-acl-policy': 'deny' };
    fake.instead = (request, response) => {
      if (request.url !== '/v1/acl/token/self') return false;
      response.statusCode = 401;
      response.end('ACL support disabled');
      return true;
    };
    const { reason, changes } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    expect(changes[0]?.instances).toHaveLength(2);
  });

  it('removes nothing if it hides everything from callers without a token, its own servers included', async () => {
    const { fake, url } = await fakeConsul();
    const own = { ID: 'consul', Service: 'consul', Port: 8300, ModifyIndex: 1 };
    let isOpen = true;
    fake.instead = (request, response) => {
      if (request.url?.startsWith('/v1/health/service/consul?') !== true) return false;
      response.setHeader('x-consul-index', '1');
      response.end(JSON.stringify(isOpen ? [{ Node: { Node: 'server' }, Service: own }] : []));
      return true;
    };
    const { reason, removed } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    const { ids } = fake;
    isOpen = false;
    fake.ids = [];
    fake.index += 1;
    await expect.poll(reason, pollOptions).toBe('refused-rights');
    isOpen = true;
    fake.ids = ids;
    fake.index += 1;
    await expect.poll(reason, pollOptions).toBe('answering');
    expect(removed()).toEqual([]);
  });

  it('answers from its leader, even if its agents let any server answer (discovery_max_stale)', async () => {
    const { fake, url } = await fakeConsul();
    const stale = new Set<string>();
    fake.instead = ({ url: asked = '' }) => {
      const isList = /^\/v1\/(catalog|health)\//.test(asked);
      if (isList && !/[?&](leader|consistent)=/.test(asked)) stale.add(asked);
      return false;
    };
    const { reason, changes } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    fake.ids = ['a', 'b', 'c'];
    fake.index += 1;
    await expect
      .poll(() => changes.flatMap(({ instances }) => instances), pollOptions)
      .toHaveLength(3);
    expect([...stale]).toEqual([]);
  });

  it('is not trusted without a leader', async () => {
    const { fake, url } = await fakeConsul();
    const { reason, removed } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    fake.headers = { 'x-consul-knownleader': 'false' };
    fake.ids = [];
    fake.index += 1;
    await expect.poll(reason, pollOptions).toBe('server-error');
    expect(removed()).toEqual([]);
  });

  it('has an index that goes back: everything is read again, and missing instances are kept', async () => {
    const { fake, url } = await fakeConsul();
    const { driver, reason, removed } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    fake.ids = ['a'];
    fake.index = 3;
    await expect
      .poll(() => Number(driver.facts().findings['index-resets']), pollOptions)
      .toBeGreaterThan(0);
    await expect.poll(reason, pollOptions).toBe('waiting-for-owners');
    expect(removed()).toEqual([]);
  });

  it('has a node with a new address: its instances get it within seconds', async () => {
    const { fake, url } = await fakeConsul();
    const { reason, changes } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    const reported = () =>
      changes.flatMap(({ instances }) => instances.flatMap((e) => e.endpoints));
    expect(new Set(reported())).toEqual(new Set(['rest://10.0.0.1:80']));
    fake.address = '10.0.0.2';
    fake.nodesIndex += 1;
    await expect
      .poll(() => reported().slice(2), pollOptions)
      .toEqual(Array(2).fill('rest://10.0.0.2:80'));
  });

  it('also returns services whose names differ only in case: they are not confused', async () => {
    const { fake, url } = await fakeConsul();
    fake.ids = ['a', 'LOUD'];
    const { driver, reason, changes } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    const reported = changes.flatMap(({ instances }) => instances.map((each) => each.instanceId));
    expect(reported).toEqual(['a@host']);
    fake.more = { ORDERS: [] };
    fake.index += 1;
    await expect
      .poll(() => driver.facts().findings['names-alike'], pollOptions)
      .toBe('orders, ORDERS');
  });

  it('has an entry without a name, as versions before 1.21.2 accept: all others are read', async () => {
    const { fake, url } = await fakeConsul();
    fake.more = { '': [] };
    fake.instead = (request, response) => {
      if (!/^\/v1\/(health|catalog)\/service\/(\?|$)/.test(request.url ?? '')) return false;
      response.statusCode = 400;
      response.end('Missing service name');
      return true;
    };
    const { reason, changes } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    expect(changes[0]?.instances).toHaveLength(2);
  });

  it.each([
    ['orders\n', 400],
    ['/redis', 301],
  ])('has a service that nobody can ask for (%j): all others are read', async (name, status) => {
    const { fake, url } = await fakeConsul();
    fake.more = { [name]: [] };
    fake.instead = (request, response) => {
      if (request.url?.includes(`/${encodeURIComponent(name)}`) !== true) return false;
      response.statusCode = status;
      response.end();
      return true;
    };
    const { reason, changes } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    expect(changes[0]?.instances).toHaveLength(2);
  });

  it('is polled if it rejects blocking queries', async () => {
    const { fake, url } = await fakeConsul();
    fake.instead = (request, response) => {
      if (request.url?.includes('index=') !== true) return false;
      response.statusCode = 429;
      response.end('too many connections');
      return true;
    };
    const { driver, reason, changes, removed } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    await expect.poll(() => driver.facts().findings.feed, pollOptions).toBe('rounds');
    fake.ids = ['b', 'c'];
    fake.index += 1;
    await expect
      .poll(
        () => changes.flatMap(({ instances }) => instances).map((each) => each.instanceId),
        pollOptions,
      )
      .toContain('c@host');
    await expect
      .poll(removed, pollOptions)
      .toEqual([expect.objectContaining({ instanceId: 'a@host', proof: 'tombstone' })]);
  });

  it('has instances of nacos-sync: they are not in the view, even if they replace a native', async () => {
    const { fake, url } = await fakeConsul();
    fake.ids = ['a', 'b', 'c'];
    fake.ofNacosSync = ['c'];
    const { driver, reason, changes, removed } = started(url);
    await expect.poll(reason, pollOptions).toBe('answering');
    const reported = () =>
      changes.flatMap(({ instances }) => instances.map((each) => each.instanceId));
    expect(reported()).toEqual(['a@host', 'b@host']);
    expect(driver.facts().findings['of-nacos-sync']).toBe('1');
    fake.ofNacosSync = ['a', 'c'];
    fake.index += 1;
    await expect
      .poll(removed, pollOptions)
      .toEqual([expect.objectContaining({ instanceId: 'a@host', proof: 'tombstone' })]);
    expect(reported().filter((id) => id !== 'b@host')).toEqual(['a@host']);
  });

  it('is reported as a server error if it rejects everything with 429', async () => {
    const { fake, url } = await fakeConsul();
    fake.instead = (_request, response) => {
      response.statusCode = 429;
      response.end();
      return true;
    };
    const { reason, changes } = started(url);
    await expect.poll(reason, pollOptions).toBe('server-error');
    expect(changes).toEqual([]);
  });

  it.each(['', 'null', '[]', '<html>', '{"orders":', '[{"Node":{}}]'])(
    'is not trusted if it answers %j',
    async (body) => {
      const { fake, url } = await fakeConsul();
      fake.instead = (request, response) => {
        if (request.url === '/v1/status/leader') return false;
        response.end(body);
        return true;
      };
      const { reason, changes } = started(url);
      await expect.poll(reason, pollOptions).toBe('bad-answer');
      expect(changes).toEqual([]);
    },
  );

  it('cannot make the decoders throw anything except an AnswerError', () => {
    const shapes = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 4 },
        fc.jsonValue(),
        fc.array(tie('value'), { maxLength: 3 }),
        fc.record(
          {
            Node: tie('value'),
            Service: tie('value'),
            Checks: tie('value'),
            ID: fc.jsonValue(),
            Port: fc.jsonValue(),
            Meta: fc.jsonValue(),
            Tags: fc.jsonValue(),
            Weights: fc.jsonValue(),
            Locality: fc.jsonValue(),
            Results: tie('value'),
            Errors: tie('value'),
            OpIndex: fc.jsonValue(),
          },
          { requiredKeys: [] },
        ),
      ),
    }));
    const decoders = [decodeInstances, decodeChecks, decodeNames, decodeTransactionErrors];
    fc.assert(
      fc.property(shapes.value, fc.constantFrom(...decoders), (value, decode) => {
        try {
          decode([value]);
          decode(value);
        } catch (error) {
          expect(error).toBeInstanceOf(AnswerError);
        }
      }),
    );
  });
});
