import { describe, expect, it } from 'vitest';
import {
  MicroServiceInstance,
  MicroServiceSchema,
  SyncData,
  SyncInstance,
  SyncService,
} from '../../../proto/gen/syncer/go/v1/sync.ts';
import { maxAnswerBytes } from '../../model/go-site.ts';
import { leaseSecondsOf, type Instance } from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';
import type { GoAdapterOptions } from './adapter.ts';
import { nativesIn } from './decode.ts';
import { formatOf, unwrap, wrap } from './dialect.ts';
import { goSite, orders, playedPool, recorded } from './exchange.fixture.ts';

const away = { state: 'unknown', reason: 'unreachable: no answer' } as const;

function setUp(more: Partial<GoAdapterOptions> = {}) {
  const pool = playedPool(more);
  pool.adapter.follow([goSite('go', '192.0.2.1')]);
  const answer = async (host?: string, agent?: string): Promise<SyncData> => {
    const reply = await pool.pull(host, agent);
    if (typeof reply === 'string') throw new Error(reply);
    return reply;
  };
  const ids = async (host?: string): Promise<string[]> =>
    (await answer(host)).instances.map(({ instanceId }) => instanceId);
  return { ...pool, answer, ids };
}

describe('an answer', () => {
  it.each([
    ['1.3', 'grpc-go/1.7.5', 0],
    ['1.4', 'grpc-go/1.19.0', 1],
  ] as const)('is in the dialect %s for %s', async (dialect, agent, schemas) => {
    const { put, answer } = setUp();
    put({});
    put({ instanceId: 'down', status: 'DOWN' });
    const data = await answer(undefined, agent);
    expect(formatOf(data)?.dialect).toBe(dialect);
    expect(data.services).toMatchObject([{ ...recorded(dialect).services[1], expansions: {} }]);
    const texts = unwrap(data.services[0]!.expansions, dialect).schemas;
    expect(texts.map((bytes) => MicroServiceSchema.decode(bytes).schemaId)).toEqual(
      ['order.api'].slice(0, schemas),
    );
    expect(data.instances).toHaveLength(1);
    const { object } = unwrap(data.instances[0]!.expansions, dialect);
    const copy = MicroServiceInstance.decode(object!);
    expect(copy).toMatchObject({ endpoints: orders.instance.endpoints, properties: { zone: 'a' } });
    expect(readInstanceStamp(copy.properties)).toMatchObject({
      originCluster: 'ours',
      originInstance: 'inst-up-1',
    });
    expect(leaseSecondsOf(copy as Instance)).toBe(300);
    expect(nativesIn(data), 'an echo').toEqual([]);
  });

  it('has another id for changed content, and for the same id in another service', async () => {
    const { put, ids } = setUp();
    put({ instanceId: '10.0.0.1#80/a:b' });
    const [first] = await ids();
    expect(first).toMatch(/^[\w.-]+~\w+:\w+:\w+$/);
    put({ instanceId: '10.0.0.1#80/a:b' }, { ...orders.service, serviceId: 'b', name: 'b' });
    expect(new Set(await ids()).size).toBe(2);
    expect(await ids()).toContain(first);
    put({ instanceId: '10.0.0.1#80/a:b', properties: { weight: '2' } });
    expect(await ids()).not.toContain(first);
  });

  it('keeps the id that the replaced Go syncer has exported, until the instance changes', async () => {
    const { services, instances } = recorded('1.3');
    const storedExport = {
      services: new Map(services.map((one) => [one.serviceId, SyncService.encode(one).finish()])),
      instances: new Map(
        instances.map((one) => [one.instanceId, SyncInstance.encode(one).finish()]),
      ),
    };
    const { put, ids } = setUp({ storedExport });
    put({});
    expect(await ids()).toEqual(['inst-up-1']);
    put({ hostName: 'other' });
    expect(await ids()).toEqual([expect.stringMatching(/^inst-up-1~/)]);
  });

  it('is Eureka’s JSON for a site that has answered with that', async () => {
    const { put, answer, go, announce } = setUp();
    const json = JSON.stringify({ app: 'A', instanceId: 'a', status: 'UP' });
    const expansions = wrap(Buffer.from(json), [], '1.4');
    go.answer = SyncData.fromPartial({ instances: [{ pluginName: 'eureka', expansions }] });
    await announce();
    put({ properties: { 'eureka-country': '2' } });
    const { services, instances } = await answer();
    expect(services[0]?.name).toBe('ORDERS');
    expect(JSON.parse(String(unwrap(instances[0]!.expansions, '1.4').object))).toMatchObject({
      instanceId: instances[0]?.instanceId,
      app: 'ORDERS',
      countryId: 2,
      port: { $: 8080 },
      leaseInfo: { durationInSecs: 300 },
      metadata: { 'syncer-origin-cluster': 'ours' },
    });
  });

  it('names the applications of a Eureka as a Go syncer does, unless a rule has renamed them', async () => {
    const { put, answer } = setUp({ registryKind: 'eureka' });
    const usual = { ...orders.service, app: 'default', environment: '', version: '0.0.1' };
    put({}, { ...usual, serviceId: 'ORDERS' });
    put({}, { ...usual, serviceId: 'STOCK', name: 'renamed' });
    const names = (await answer()).services.map(({ app, name }) => `${app}/${name}`);
    expect(names.sort()).toEqual(['default/renamed', 'eureka/orders']);
  });
});

describe('no answer is given', () => {
  const incomplete = 'the export is not complete now';

  it('before the export is ready, and by a replica that is behind or a duplicate', async () => {
    let isCurrent = true;
    const { log, pull } = setUp({ isCurrent: () => Promise.resolve(isCurrent) });
    log.markReady(false);
    expect(await pull()).toBe(incomplete);
    log.markReady();
    expect(await pull()).toEqual({ services: [], instances: [] });
    log.setHealth({ state: 'unknown', reason: 'the leader is not heard: silent' });
    expect(await pull()).toBe(incomplete);
    log.setHealth({ state: 'healthy', reason: '' });
    isCurrent = false;
    expect(await pull()).toBe(incomplete);
  });

  it('while the registry is in doubt, unless nothing is missing of the last complete export', async () => {
    const { log, put, pull, ids } = setUp();
    const [a, b] = ['a', 'b', 'c'].map((instanceId) => put({ instanceId }));
    log.setHealth(away);
    expect(await pull()).toBe(incomplete);
    log.setHealth({ state: 'healthy', reason: '' });
    const all = await ids();
    log.setHealth(away);
    expect(await ids()).toEqual(all);
    log.remove(a!, 'tombstone', 0);
    expect(await ids()).toHaveLength(2);
    log.markUnconfirmed([b!]);
    expect(await pull()).toBe(incomplete);
  });

  it('beyond 4 MiB, and the size is known before', async () => {
    const { put, pull, adapter } = setUp();
    const grow = (instanceId: string) => put({ instanceId, properties: { a: 'x'.repeat(1e6) } });
    for (const id of 'abcd') grow(id);
    expect(await pull()).toHaveProperty('instances.length', 4);
    expect(adapter.sites()[0]?.answerBytes).toBeGreaterThan(0.95 * maxAnswerBytes);
    grow('e');
    expect(await pull()).toMatch(/larger than/);
    expect(adapter.sites()).toMatchObject([{ problem: 'too-large' }]);
  });

  it('in a closed pool, or to version 2.0', async () => {
    expect(await setUp({ isOffered: () => false }).pull()).toBe(
      'this site exchanges nothing with Go syncers',
    );
    const caller = { host: '192.0.2.1', userAgent: '', isVersion2: true };
    expect(await setUp().adapter.reply(caller)).toMatchObject({ details: 'version 2.0' });
  });
});

describe('with a service that is offered to one site', () => {
  function limited(otherHost: string, offeredTo = ['go']) {
    const pool = setUp();
    pool.adapter.follow([goSite('go', '192.0.2.1'), goSite('other', otherHost)]);
    pool.put({ instanceId: 'public' });
    pool.put({ instanceId: 'secret' }, { ...orders.service, serviceId: 's', name: 's' }, offeredTo);
    return pool;
  }

  it('each address gets the part of its site, and an unknown one nothing', async () => {
    const { ids, pull } = limited('192.0.2.2');
    expect(await ids('192.0.2.1')).toHaveLength(2);
    expect(await ids('192.0.2.2')).toEqual([expect.stringMatching(/^public/)]);
    expect(await pull('192.0.2.3')).toMatch(/rules differ/);
  });

  it('two sites at one address get nothing, and the status says so', async () => {
    const { pull, adapter } = limited('192.0.2.1');
    expect(await pull()).toMatch(/rules differ/);
    const problem = { problem: 'ambiguous', callerHost: '192.0.2.1' };
    expect(adapter.sites()).toMatchObject([problem, problem]);
  });

  it('everybody gets the rest if that site has no Go syncer', async () => {
    const { ids } = limited('192.0.2.1', ['third']);
    expect(await ids('192.0.2.1')).toHaveLength(1);
    expect(await ids('192.0.2.3')).toHaveLength(1);
  });

  it('an unknown address does not get what all Go sites get by name', async () => {
    const { ids, pull } = limited('192.0.2.1', ['go', 'other']);
    expect(await ids('192.0.2.1')).toHaveLength(2);
    expect(await pull('192.0.2.3')).toMatch(/rules differ/);
  });
});
