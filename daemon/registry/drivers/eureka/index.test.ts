// Tests the driver with a server that answers with garbage, incomplete lists or errors. None of
// these may remove anything.

import { createServer, type RequestListener, type Server } from 'node:http';
import { once } from 'node:events';
import fc from 'fast-check';
import { afterEach, describe, expect, it } from 'vitest';
import { driver as eureka } from './index.ts';
import { startRecorded } from '../../informer/recorded.fixture.ts';
import { AnswerError } from '../../http/json.ts';
import { decodeListing } from './wire.ts';

const servers: Server[] = [];

afterEach(() => {
  for (const server of servers.splice(0)) {
    server.closeAllConnections();
    server.close();
  }
});

async function serve(listener: RequestListener): Promise<number> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  servers.push(server);
  await once(server, 'listening');
  const address = server.address();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

function started(addresses: string | readonly string[], options: object = {}) {
  const { driver, changes, conditions } = startRecorded(eureka, {
    addresses: [addresses].flat(),
    pollMinMs: 20,
    requestTimeoutMs: 2_000,
    ...options,
  });
  const reasons = (): readonly string[] =>
    conditions.map((each) => (each.state === 'unknown' ? each.reason : each.state));
  return { driver, changes, reasons };
}

interface Listed {
  readonly applications: { readonly application: readonly { readonly instance: unknown[] }[] };
}

/** `ofNacosSync` has the ids of those that nacos-sync has written. */
function listing(
  hash: string,
  ids: readonly string[],
  ofNacosSync: readonly string[] = [],
): string {
  const instance = ids.map((instanceId) => ({
    instanceId,
    hostName: 'h',
    app: 'ORDERS',
    ipAddr: '10.0.0.1',
    status: 'UP',
    port: { $: 80, '@enabled': 'true' },
    metadata: ofNacosSync.includes(instanceId)
      ? { syncSource: 'NACOS', sourceClusterId: 'c1' }
      : {},
  }));
  const application = ids.length === 0 ? [] : [{ name: 'ORDERS', instance }];
  return JSON.stringify({ applications: { apps__hashcode: hash, application } });
}

describe('a Eureka that misbehaves', () => {
  it('receives our login, and a refusal is reported as missing rights', async () => {
    let seen: string | undefined;
    const port = await serve((request, response) => {
      seen = request.headers.authorization;
      response.statusCode = 401;
      response.end();
    });
    const { reasons, changes } = started(`http://reader:p%40ss@127.0.0.1:${port}/eureka`);
    await expect.poll(reasons).toContain('refused-rights');
    expect(seen).toBe(`Basic ${Buffer.from('reader:p@ss').toString('base64')}`);
    expect(changes).toEqual([]);
  });

  it('removes nothing with an incomplete answer that does not match its hash', async () => {
    let half = false;
    const port = await serve((request, response) => {
      response.setHeader('content-type', 'application/json');
      const whole = request.url?.startsWith('/eureka/apps') === true;
      if (!whole) response.statusCode = 404;
      if (request.url === '/eureka/apps/delta') response.statusCode = 403;
      response.end(listing('UP_2_', half ? ['a'] : ['a', 'b']));
    });
    const { reasons, changes } = started(`http://127.0.0.1:${port}`);
    await expect.poll(() => changes.length).toBe(1);
    half = true;
    await expect.poll(reasons).toContain('bad-answer');
    expect(changes[0]?.instances.map(({ instanceId }) => instanceId)).toEqual(['a', 'b']);
    expect(changes.flatMap(({ removedInstances }) => removedInstances)).toEqual([]);
  });

  it('has instances of nacos-sync: they only count for the hash', async () => {
    let replaced = false;
    const port = await serve((request, response) => {
      response.setHeader('content-type', 'application/json');
      if (request.url === '/eureka/apps/delta') response.statusCode = 403;
      const one = /^\/eureka\/apps\/ORDERS\/(\w)$/.exec(request.url ?? '')?.[1];
      const others = replaced ? ['a', 'c'] : ['c'];
      const all = listing('UP_3_', one === undefined ? ['a', 'b', 'c'] : [one], others);
      const { applications } = JSON.parse(all) as Listed;
      const [instance] = applications.application[0]?.instance ?? [];
      response.end(one === undefined ? all : JSON.stringify({ instance }));
    });
    const { driver, reasons, changes } = started(`http://127.0.0.1:${port}`);
    const told = () => changes.flatMap(({ instances }) => instances.map((each) => each.instanceId));
    await expect.poll(reasons).toContain('answering');
    expect(told()).toEqual(['a', 'b']);
    expect(driver.facts().findings['of-nacos-sync']).toBe('1');
    // The application is gone, and nacos-sync has written a copy with the same id.
    replaced = true;
    await expect
      .poll(() => changes.flatMap(({ removedInstances }) => removedInstances))
      .toMatchObject([{ instanceId: 'a', proof: 'tombstone' }]);
    expect(told()).toEqual(['a', 'b']);
  });

  it('has applications that an earlier version named differently: they have moved, and are not missing', async () => {
    const port = await serve((_request, response) =>
      response.end(listing('UP_1_', ['a']).replace('"ipAddr"', '"vipAddress":"payment","ipAddr"')),
    );
    const { reasons, changes } = started(`http://127.0.0.1:${port}`);
    await expect.poll(reasons).toContain('answering');
    expect(changes[0]).toMatchObject({
      instances: [{ serviceId: 'ORDERS::payment', instanceId: 'a' }],
      removedInstances: [{ serviceId: 'ORDERS', instanceId: 'a', proof: 'tombstone' }],
    });
  });

  it('has no deltas for a while: the driver asks for them again', async () => {
    let refused = true;
    const asked: string[] = [];
    const port = await serve((request, response) => {
      asked.push(request.url ?? '');
      if (refused && request.url?.startsWith('/eureka/apps/delta') === true) {
        response.statusCode = 403;
      }
      response.end(listing('UP_1_', ['a']));
    });
    const { reasons } = started(`http://127.0.0.1:${port}`, { auditMs: 100 });
    await expect.poll(reasons).toContain('answering');
    refused = false;
    await expect.poll(() => asked.slice(-5).every((url) => url !== '/eureka/apps')).toBe(true);
  });

  it('has started without its peers: the driver asks another one, and does not report missing rights', async () => {
    const fresh = await serve((request, response) => {
      if (request.url !== '/eureka/status') response.statusCode = 403;
      response.end();
    });
    const alone = started(`http://127.0.0.1:${fresh}`);
    await expect.poll(alone.reasons).toContain('unreachable');
    expect(alone.reasons()).not.toContain('refused-rights');
    const old = await serve((_request, response) => response.end(listing('UP_1_', ['a'])));
    const both = started([`http://127.0.0.1:${fresh}`, `http://127.0.0.1:${old}`]);
    await expect.poll(both.reasons).toContain('answering');
  });

  it('also lists another region: that is left out, and does not cause endless full readings', async () => {
    // The hashes are as in `getApplications` and `getApplicationDeltas` of Netflix' registry: the
    // delta does not count what is in both regions.
    let remote: 'no' | 'from the start' | 'later' | 'recounted' = 'from the start';
    let full = 0;
    const port = await serve((request, response) => {
      const { pathname, searchParams } = new URL(request.url ?? '', 'http://localhost');
      const own = searchParams.has('regions') || remote === 'no';
      if (pathname === '/eureka/apps/delta') {
        const comes = remote === 'later' && !own;
        const hash = remote === 'recounted' && !own ? 'UP_3_' : 'UP_1_';
        response.end(comes ? listing('UP_2_', ['far']) : listing(hash, []));
      } else if (pathname === '/eureka/apps') {
        full += 1;
        response.end(own ? listing('UP_1_', ['a']) : listing('UP_2_', ['a', 'far']));
      } else {
        // A call for a single instance also finds those of the other region.
        const { applications } = JSON.parse(listing('', ['far'])) as Listed;
        response.end(JSON.stringify({ instance: applications.application[0]?.instance[0] }));
      }
    });
    const url = `http://127.0.0.1:${port}`;
    const { reasons, changes } = started(url);
    await expect.poll(reasons).toContain('answering');
    await new Promise((resolve) => setTimeout(resolve, 300));
    expect(changes.flatMap(({ instances }) => instances.map((each) => each.instanceId))).toEqual([
      'a',
    ]);
    expect(full).toBeLessThan(4);
    // The server begins to list the other region later. What was reported of it is removed again.
    remote = 'no';
    const later = started(url, { auditMs: 50 });
    await expect.poll(later.reasons).toContain('answering');
    const told = (what: 'instances' | 'removedInstances') => () => {
      // On a busy machine, rounds take long and have long intervals.
      later.driver.wake();
      return later.changes.flatMap((change) => change[what].map(({ instanceId }) => instanceId));
    };
    remote = 'later';
    await expect.poll(told('instances')).toContain('far');
    remote = 'recounted';
    await expect.poll(told('removedInstances')).toEqual(['far']);
  });

  it('breaks off its dashboard: that does not count as an interruption', async () => {
    let full = 0;
    let pages = 0;
    const port = await serve((request, response) => {
      if (request.url === '/eureka/apps') full += 1;
      if (request.url !== '/') {
        response.end(listing('UP_1_', ['a']));
        return;
      }
      pages += 1;
      response.write('<html>');
      setTimeout(() => response.destroy(), 5);
    });
    const { reasons } = started(`http://127.0.0.1:${port}`, { auditMs: 50 });
    await expect.poll(() => pages).toBeGreaterThan(3);
    expect(full).toBe(1);
    expect(reasons().filter((reason) => reason !== 'starting')).toEqual(['answering']);
  });

  it.each(['', 'null', '[]', '<html>', '{"applications":[]}', '{"applications":{}}'])(
    'is not trusted if it answers %j',
    async (body) => {
      const port = await serve((_request, response) => response.end(body));
      const { reasons, changes } = started(`http://127.0.0.1:${port}`);
      await expect.poll(reasons).toContain('bad-answer');
      expect(changes).toEqual([]);
    },
  );

  it('cannot make the decoders throw anything except an AnswerError', () => {
    const shapes = fc.letrec((tie) => ({
      value: fc.oneof(
        fc.jsonValue(),
        fc.record(
          {
            applications: tie('value'),
            apps__hashcode: fc.string(),
            application: tie('value'),
            instance: tie('value'),
            app: fc.jsonValue(),
            instanceId: fc.jsonValue(),
            port: fc.jsonValue(),
            leaseInfo: fc.jsonValue(),
            metadata: fc.jsonValue(),
          },
          { requiredKeys: [] },
        ),
      ),
    }));
    fc.assert(
      fc.property(shapes.value, (value) => {
        try {
          decodeListing({ applications: value });
        } catch (error) {
          expect(error).toBeInstanceOf(AnswerError);
        }
      }),
    );
  });
});
