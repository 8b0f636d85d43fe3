// Tests the driver with a server that answers with garbage, errors, or an index that goes back. None of these may remove
// anything.

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { AnswerError } from '../../http/json.ts';
import { copyOf, service, signal } from '../../writer/writer.fixture.ts';
import { fakeConsul, started } from './fake-consul.fixture.ts';
import { decodeTransactionErrors } from './transaction-wire.ts';
import { decodeChecks, decodeInstances, decodeNames } from './wire.ts';

describe('a Consul that misbehaves', () => {
  it('answers from its leader, even if its agents let any server answer (discovery_max_stale)', async () => {
    const { fake, url } = await fakeConsul();
    const stale = new Set<string>();
    fake.instead = ({ url: asked = '' }) => {
      const isList = /^\/v1\/(catalog|health)\//.test(asked);
      if (isList && !/[?&](leader|consistent)=/.test(asked)) stale.add(asked);
      return false;
    };
    const { reason, changes } = started(url);
    await expect.poll(reason).toBe('answering');
    fake.ids = ['a', 'b', 'c'];
    fake.index += 1;
    await expect.poll(() => changes.flatMap(({ instances }) => instances)).toHaveLength(3);
    expect([...stale]).toEqual([]);
  });

  it('is still watched after a change if its share for reads is limited', async () => {
    const { fake, url } = await fakeConsul();
    const { reason, changes } = started(url, { maxReadShare: 1 });
    await expect.poll(reason).toBe('answering');
    for (const id of ['c', 'd']) {
      fake.ids = [...fake.ids, id];
      fake.index += 1;
      await expect
        .poll(() => changes.flatMap(({ instances }) => instances))
        .toHaveLength(fake.ids.length);
    }
  });

  it('is not trusted without a leader', async () => {
    const { fake, url } = await fakeConsul();
    const { reason, removed } = started(url);
    await expect.poll(reason).toBe('answering');
    fake.headers = { 'x-consul-knownleader': 'false' };
    fake.ids = [];
    fake.index += 1;
    await expect.poll(reason).toBe('server-error');
    expect(removed()).toEqual([]);
  });

  it('has an index that goes back: everything is read again, and missing instances are kept', async () => {
    const { fake, url } = await fakeConsul();
    const { driver, reason, removed } = started(url);
    await expect.poll(reason).toBe('answering');
    fake.ids = ['a'];
    fake.index = 3;
    await expect.poll(() => Number(driver.facts().findings['index-resets'])).toBeGreaterThan(0);
    await expect.poll(reason).toBe('waiting-for-owners');
    expect(removed()).toEqual([]);
  });

  it('has a node with a new address: its instances get it within seconds', async () => {
    const { fake, url } = await fakeConsul();
    const { reason, changes } = started(url);
    await expect.poll(reason).toBe('answering');
    const reported = () =>
      changes.flatMap(({ instances }) => instances.flatMap((e) => e.endpoints));
    expect(new Set(reported())).toEqual(new Set(['rest://10.0.0.1:80']));
    fake.address = '10.0.0.2';
    fake.nodesIndex += 1;
    await expect.poll(() => reported().slice(2)).toEqual(Array(2).fill('rest://10.0.0.2:80'));
  });

  it('has a node with a new address during an import: its instances get it afterwards', async () => {
    const { fake, url } = await fakeConsul();
    fake.instead = (request, response) => {
      const isWrite = request.method === 'PUT';
      if (isWrite) response.end('{"Results":[],"Errors":null}');
      return isWrite;
    };
    const { driver, reason, changes } = started(url);
    await expect.poll(reason).toBe('answering');
    const imported = { ...service, name: 'imported' };
    const ensured = await driver.ensureService(imported, 'south', signal);
    const serviceId = ensured.ok ? ensured.value.serviceId : '';
    const copies = Array.from({ length: 400 }, (_none, id) => ({
      ...copyOf({ id: `${id}` }),
      serviceId,
      endpoints: ['rest://10.1.0.1:80'],
    }));
    const puts = await Promise.all(
      copies.map((copy) => driver.putInstance(imported, copy, signal)),
    );
    expect(puts.filter(({ ok }) => !ok)).toEqual([]);
    fake.address = '10.0.0.2';
    fake.nodesIndex += 1;
    const reported = () =>
      changes.flatMap(({ instances }) => instances.flatMap((e) => e.endpoints));
    await expect.poll(reported, { timeout: 20_000 }).toContain('rest://10.0.0.2:80');
  });

  it('also returns services whose names differ only in case: they are not confused', async () => {
    const { fake, url } = await fakeConsul();
    fake.ids = ['a', 'LOUD'];
    const { driver, reason, changes } = started(url);
    await expect.poll(reason).toBe('answering');
    const reported = changes.flatMap(({ instances }) => instances.map((each) => each.instanceId));
    expect(reported).toEqual(['a@host']);
    fake.more = { ORDERS: [] };
    fake.index += 1;
    await expect.poll(() => driver.facts().findings['names-alike']).toBe('orders, ORDERS');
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
    await expect.poll(reason).toBe('answering');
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
    await expect.poll(reason).toBe('answering');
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
    await expect.poll(reason).toBe('answering');
    await expect.poll(() => driver.facts().findings.feed).toBe('rounds');
    fake.ids = ['b', 'c'];
    fake.index += 1;
    await expect
      .poll(() => changes.flatMap(({ instances }) => instances).map((each) => each.instanceId))
      .toContain('c@host');
    await expect
      .poll(removed)
      .toEqual([expect.objectContaining({ instanceId: 'a@host', proof: 'tombstone' })]);
  });

  it('has instances of nacos-sync: they are not in the view, even if they replace a native', async () => {
    const { fake, url } = await fakeConsul();
    fake.ids = ['a', 'b', 'c'];
    fake.ofNacosSync = ['c'];
    const { driver, reason, changes, removed } = started(url);
    await expect.poll(reason).toBe('answering');
    const reported = () =>
      changes.flatMap(({ instances }) => instances.map((each) => each.instanceId));
    expect(reported()).toEqual(['a@host', 'b@host']);
    expect(driver.facts().findings['of-nacos-sync']).toBe('1');
    fake.ofNacosSync = ['a', 'c'];
    fake.index += 1;
    await expect
      .poll(removed)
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
    await expect.poll(reason).toBe('server-error');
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
      await expect.poll(reason).toBe('bad-answer');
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
