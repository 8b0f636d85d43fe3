// Tests the driver with a server that returns garbage, incomplete answers and rejections. They never
// remove anything, and never overwrite the address of an application.

import { createServer, type RequestListener, type Server } from 'node:http';
import { once } from 'node:events';
import fc from 'fast-check';
import { afterEach, describe, expect, it } from 'vitest';
import { stampInstance } from '../../../model/stamp.ts';
import { systemClock } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import type { RegistryChange, RegistryCondition, RegistryDriver } from '../../driver.ts';
import { driver as nacosDriver } from './index.ts';
import { runInProcess } from '../../plugin/in-process.ts';
import { AnswerError } from '../../http/json.ts';
import { decodeInstances, decodeNamespaces } from './wire.ts';

const servers: Server[] = [];
const drivers: RegistryDriver[] = [];
const never = new AbortController().signal;

afterEach(async () => {
  await Promise.all(drivers.splice(0).map((driver) => driver.stop()));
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

function started(port: number, more: object = {}) {
  const driver = runInProcess(nacosDriver)(
    { addresses: [`http://127.0.0.1:${port}`], pollMinMs: 20, requestTimeoutMs: 2_000, ...more },
    { clock: systemClock, random: seededRandom(1), logger: silentLogger },
  );
  drivers.push(driver);
  const changes: RegistryChange[] = [];
  const conditions: RegistryCondition[] = [];
  driver.start({
    changed: (change) => changes.push(change),
    condition: (condition) => conditions.push(condition),
  });
  const reasons = (): readonly string[] =>
    conditions.map((each) => (each.state === 'unknown' ? each.reason : each.state));
  return { driver, changes, conditions, reasons };
}

function page(ips: readonly string[], total: number, change: object = {}): string {
  const pageItems = ips.map((ip) => ({
    groupName: 'DEFAULT_GROUP',
    serviceName: `orders-${ip}`,
    clusterMap: {
      DEFAULT: { hosts: [{ ip, port: 80, clusterName: 'DEFAULT', metadata: {}, ...change }] },
    },
  }));
  return JSON.stringify({ code: 0, data: { totalCount: total, pagesAvailable: 1, pageItems } });
}

describe('a Nacos that misbehaves', () => {
  it('answers 403 to an unknown token: the driver logs in again, and sends the new one', async () => {
    let valid = 'first';
    let logins = 0;
    const port = await serve((request, response) => {
      if (request.url?.endsWith('/auth/user/login') === true) {
        logins += 1;
        response.end(JSON.stringify({ accessToken: valid, tokenTtl: 18_000 }));
        return;
      }
      if (request.headers.accesstoken !== valid) response.statusCode = 403;
      response.end(page(['10.0.0.1'], 1));
    });
    const { changes, reasons } = started(port, { credentials: { name: 'nacos', password: 'p' } });
    await expect.poll(() => changes.length).toBe(1);
    valid = 'second';
    await expect.poll(() => logins).toBe(2);
    expect(reasons()).not.toContain('refused-rights');
    expect(changes.flatMap(({ removedInstances }) => removedInstances)).toEqual([]);
  });

  it('rejects the login: the driver reports missing permissions, but no removal', async () => {
    const port = await serve((_request, response) => {
      response.statusCode = 403;
      response.end(JSON.stringify({ status: 403, message: 'Code: 401, Message: token invalid!' }));
    });
    const { changes, reasons } = started(port, { credentials: { name: 'nacos', password: 'p' } });
    await expect.poll(reasons).toContain('refused-rights');
    expect(changes).toEqual([]);
  });

  it('answers a wrong password without a status, like 2.2.4: the error mentions the login', async () => {
    const port = await serve((request, response) => {
      const { pathname } = new URL(request.url ?? '', 'http://localhost');
      if (pathname === '/v1/auth/login') response.socket?.end('HTTP/1.1 0 \r\n\r\n');
      else response.writeHead(pathname.startsWith('/v1/ns/') ? 403 : 404).end();
    });
    const { driver, changes, conditions } = started(port, {
      credentials: { name: 'nacos', password: 'wrong' },
    });
    await expect
      .poll(() => conditions.at(-1))
      .toMatchObject({
        reason: 'bad-answer',
        detail: expect.stringContaining("login of 'nacos' (registry.credentials;") as unknown,
      });
    expect(driver.facts().version).toBe('unknown');
    expect(changes).toEqual([]);
  });

  it.each([
    ['refuses the login, like 2.2.3', 403, 'user not found!'],
    ['returns an empty token, like 2.2.4', 200, '{"accessToken":"","tokenTtl":18000}'],
  ])('is open, and %s: the driver reads it without', async (_title, status, body) => {
    const port = await serve((request, response) => {
      const isLogin = request.url?.includes('/auth/') === true;
      response.writeHead(isLogin ? status : 200).end(isLogin ? body : page(['10.0.0.1'], 1));
    });
    const { reasons } = started(port, { credentials: { name: 'nacos', password: 'nacos' } });
    await expect.poll(reasons).toContain('answering');
  });

  it('lists a copy by nacos-sync instead of an application: the removal of the application is reported', async () => {
    let left = false;
    const metadata = { syncSource: 'NACOS', sourceClusterId: 'c1' };
    const port = await serve((_request, response) => {
      response.end(page(['10.0.0.1'], 1, left ? { metadata } : {}));
    });
    const { changes } = started(port);
    await expect.poll(() => changes.length).toBe(1);
    left = true;
    await expect
      .poll(() => changes.flatMap(({ removedInstances }) => removedInstances))
      .toMatchObject([{ instanceId: '10.0.0.1:80', proof: 'tombstone' }]);
  });

  it('is 2.x and does not say whether there are others: the next one may not know an application yet', async () => {
    let reads = 0;
    const port = await serve((request, response) => {
      if (request.url?.startsWith('/nacos/v1/ns/catalog/') !== true) {
        response.writeHead(404).end();
        return;
      }
      reads += 1;
      const isKnown = reads === 3 || reads > 9;
      const ips = isKnown ? ['10.0.0.1', '10.0.0.2'] : ['10.0.0.1'];
      const { data } = JSON.parse(page(ips, 2)) as { data: { pageItems: unknown } };
      response.end(JSON.stringify(data.pageItems));
    });
    const { changes } = started(port);
    await expect.poll(() => reads).toBeGreaterThan(12);
    expect(changes.flatMap(({ removedInstances }) => removedInstances)).toEqual([]);
  });

  it.each([
    [302, ''],
    [403, ''],
    [405, ''],
    [200, '{"code":404,"msg":"not found"}'],
  ])('is 2.x, and its web server answers %d outside its path: it is read', async (status, body) => {
    const port = await serve((request, response) => {
      const [, context, api, ...rest] = (request.url ?? '').split(/[/?]/);
      if (context !== 'nacos') response.writeHead(status).end(body);
      else if (api !== 'v1') response.writeHead(404).end();
      else if (rest.includes('operator')) response.end('{"status":"UP"}');
      else response.end('[]');
    });
    const { changes } = started(port, { pushSubscriptions: 0 });
    await expect.poll(() => changes.length).toBe(1);
  });

  it('returns pages that contradict its own count: nothing is removed', async () => {
    let half = false;
    const port = await serve((_request, response) => {
      response.end(half ? page(['10.0.0.1'], 2) : page(['10.0.0.1', '10.0.0.2'], 2));
    });
    const { reasons, changes } = started(port);
    await expect.poll(() => changes.length).toBe(1);
    half = true;
    await expect.poll(reasons).toContain('bad-answer');
    expect(changes[0]?.instances).toHaveLength(2);
    expect(changes.flatMap(({ removedInstances }) => removedInstances)).toEqual([]);
  });

  it.each([
    '',
    'null',
    '[]',
    '<html>',
    '{"code":0}',
    '{"code":30000,"message":"server error","data":"x"}',
    '{"code":0,"data":{"totalCount":1,"pagesAvailable":1,"pageItems":[{}]}}',
  ])('answers %j: the driver reports a bad answer, but no change', async (body) => {
    const port = await serve((_request, response) => response.end(body));
    const { reasons, changes } = started(port);
    await expect.poll(reasons).toContain('bad-answer');
    expect(changes).toEqual([]);
  });

  it('has an unlisted application at the address of a copy: the copy is parked', async () => {
    const posts: URLSearchParams[] = [];
    const port = await serve((request, response) => {
      if (request.method === 'PUT') {
        // The instance there has the usual interval, so it is not a copy.
        response.end('{"code":10200,"clientBeatInterval":5000,"lightBeatEnabled":true}');
        return;
      }
      if (request.method === 'POST') {
        const chunks: Buffer[] = [];
        request.on('data', (chunk: Buffer) => chunks.push(chunk));
        request.on('end', () => {
          posts.push(new URLSearchParams(Buffer.concat(chunks).toString()));
          response.end('ok');
        });
        return;
      }
      response.end(page([], 0));
    });
    const { driver, changes } = started(port);
    await expect.poll(() => changes.length).toBe(1);
    const key = {
      domain: 'default',
      project: 'default',
      environment: '',
      app: 'default',
      name: 'orders',
      version: '0.0.1',
    };
    const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
    const written = await driver.putInstance(
      key,
      {
        serviceId: 'orders',
        instanceId: 'c1',
        endpoints: ['rest://10.0.0.1:80'],
        hostName: 'h',
        status: 'UP',
        properties: stampInstance({}, stamp, undefined),
        healthCheck: undefined,
        dataCenterInfo: undefined,
        version: '',
      },
      never,
    );
    expect(written.ok).toBe(true);
    expect(posts).toHaveLength(1);
    expect(posts[0]?.get('ip')).toMatch(/^0\./);
    expect(posts[0]?.get('enabled')).toBe('false');
  });

  it('cannot make the decoders throw anything but an AnswerError', () => {
    const shapes = fc.letrec((tie) => ({
      value: fc.oneof(
        fc.jsonValue(),
        fc.array(tie('value'), { maxLength: 2 }),
        fc.record(
          {
            totalCount: fc.nat(),
            pagesAvailable: fc.nat(),
            pageItems: tie('value'),
            groupName: fc.string(),
            serviceName: fc.string(),
            clusterMap: tie('value'),
            hosts: tie('value'),
            ip: fc.jsonValue(),
            metadata: fc.jsonValue(),
            namespace: tie('value'),
          },
          { requiredKeys: [] },
        ),
      ),
    }));
    fc.assert(
      fc.property(shapes.value, (value) => {
        for (const decode of [decodeInstances, decodeNamespaces]) {
          try {
            decode(value, 'public');
          } catch (error) {
            expect(error).toBeInstanceOf(AnswerError);
          }
        }
      }),
    );
  });
});
