// During a move, an application that registers at both registries is no conflict, and consumers get it once.

import { describe, expect, it, onTestFinished } from 'vitest';
import type { Move } from '../../daemon/model/move.ts';
import { encodeService } from '../../daemon/model/record-codec.ts';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { stampKeys } from '../../daemon/model/stamp.ts';
import { useDns } from '../../daemon/support/dns.fixture.ts';
import { Application } from './application.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

/** The engine serves the site `a`. Every instance is the provider at 10.0.0.1:80. */
async function site(kind = 'model') {
  const { clock, registry, start, driverExtras } = setUp();
  Object.assign(driverExtras, { kind });
  const engine = await start();
  onTestFinished(async () => {
    void engine.stop(0);
    await clock.advanceAsync(1_000);
  });
  let revision = 100;
  const health = (move?: Move) =>
    ({
      state: 'healthy',
      reason: '',
      move,
      registryNames: { kind: 'eureka', ignoresCase: true },
    }) as const;
  return {
    engine,
    clock,
    async offer(
      siteName: string,
      instance: Partial<Instance> = {},
      key: Partial<Service> = {},
      move?: Move,
    ) {
      const sink = engine.peer(siteName);
      const position = { epoch: 'e', revision: ++revision };
      sink.setStreamState('connected', '');
      sink.snapshotBegin(position);
      const records = [
        record(`s/${key.serviceId ?? 's'}`, encodeService({ ...service, ...key }), 1),
        instanceRecord(1, instance),
      ];
      sink.upsert(records, clock.nowMs());
      sink.snapshotEnd(position, health(move));
      const measured = { clockOffsetMs: 0, roundTripMs: 1, provenEqual: true };
      sink.heartbeat({ position, health: health(move), ...measured, receivedAtMs: clock.nowMs() });
      await clock.advanceAsync(3_000);
    },
    async register() {
      const endpoint = 'rest://10.0.0.1:80';
      const application = new Application({
        clock,
        registry,
        site: 0,
        service,
        instanceId: 'own',
        endpoint,
      });
      application.start();
      await clock.advanceAsync(3_000);
      return application;
    },
    /** The sites whose instances consumers get. */
    found: (): readonly string[] =>
      [...registry.services.values()]
        .flatMap(({ instances }) => [...instances.values()])
        .map(({ instance }) => instance.properties[stampKeys.originCluster] ?? 'a'),
    noise: () => ({
      conflicts: engine.status().conflicts,
      differences: Array.from(engine.differences(undefined), ({ kind }) => kind),
    }),
  };
}

/** A twin is listed with its reason, and makes no site different. */
const quiet = { conflicts: 0, differences: ['twin'] };
const allCopied = { conflicts: 0, differences: [] };
const conflict = { conflicts: 1, differences: ['conflict'] };

let addresses = ['10.0.0.1'];
useDns((host) => (host === 'orders.test' ? addresses : []));

describe('at a site of the move', () => {
  it('is recognised by its host name, while that stands for this machine alone', async () => {
    const { engine, clock, offer, register, found } = await site();
    await register();
    engine.setMove({ from: 'a', to: 'b' });
    await offer('b', { endpoints: ['rest://orders.test:80'] });
    expect(found()).toEqual(['a']);
    addresses = ['10.0.0.1', '10.0.0.2'];
    await clock.advanceAsync(70_000);
    expect(found()).toEqual(['a', 'b']);
  });

  it('is a conflict only while no move is recorded', async () => {
    const { engine, clock, offer, register, noise } = await site();
    await register();
    await offer('b');
    expect(noise()).toEqual(conflict);
    engine.setMove({ from: 'a', to: 'b' });
    await clock.advanceAsync(100);
    expect(noise()).toEqual(quiet);
    expect(engine.status().peers[0]).toMatchObject({ leftOut: 0, differences: 0 });
    expect(engine.exportSource.health.move).toEqual({ from: 'a', to: 'b' });
    engine.setMove({ from: 'a', to: 'b', retired: 'b' });
    await clock.advanceAsync(100);
    expect(noise()).toEqual(conflict);
  });

  it('keeps the conflict with a third site, whatever that site claims about others', async () => {
    const { offer, register, noise, engine } = await site();
    await register();
    await offer('c', {}, {}, { from: 'a', to: 'b' });
    expect(engine.status().moves).toEqual([]);
    engine.setMove({ from: 'a', to: 'b' });
    await offer('c');
    expect(noise()).toEqual(conflict);
  });

  it('recognises another version and scheme, and writes the copy as soon as the application leaves', async () => {
    const { clock, offer, register, noise, found } = await site();
    await offer(
      'b',
      { endpoints: ['http://10.0.0.1:80'] },
      { version: '0.0.1' },
      { from: 'a', to: 'b' },
    );
    expect(found()).toEqual(['b']);
    const application = await register();
    expect([found(), noise()]).toEqual([['a'], quiet]);
    application.stop();
    await clock.advanceAsync(1_000);
    expect([found(), noise()]).toEqual([['b'], allCopied]);
  });

  it.each([
    ['eureka', ['a', 'b']],
    ['nacos', ['a']],
  ])('gives consumers at %s the twin of a native that is down: %j', async (kind, expected) => {
    const { clock, offer, register, found, noise } = await site(kind);
    const application = await register();
    await offer('b', {}, {}, { from: 'a', to: 'b' });
    // Every third version of the application is down.
    application.change();
    application.change();
    await clock.advanceAsync(3_000);
    expect([found(), noise()]).toEqual([expected, expected.includes('b') ? allCopied : quiet]);
    application.change();
    await clock.advanceAsync(3_000);
    expect([found(), noise()]).toEqual([['a'], quiet]);
  });

  it('copies a name in capitals in both spellings', async () => {
    const { engine, offer } = await site();
    engine.setMove({ from: 'b', to: 'a' });
    await offer(
      'b',
      { serviceId: 'ORDERS', properties: { 'eureka-vip': 'ORDERS' } },
      { serviceId: 'ORDERS' },
    );
    expect(
      engine
        .services()
        .map(({ name }) => name)
        .sort(),
    ).toEqual(['ORDERS', 'orders']);
  });

  it.each([
    [false, 'default'],
    [true, 'shop'],
  ])(
    'exports a service under its former app, unless it was here before: %s',
    async (wasHere, app) => {
      const { engine, clock, offer, register } = await site();
      if (wasHere) await register();
      // Without another site, the registry is read less often.
      await clock.advanceAsync(15_000);
      await offer('b', {}, { app: 'default' }, { from: 'b', to: 'a' });
      if (!wasHere) await register();
      expect([...engine.lookup('orders', undefined)]).toMatchObject([{ service: { app } }]);
    },
  );

  it('keeps a copy that consumers find under another name', async () => {
    const { offer, register, found } = await site();
    await register();
    await offer('b', {}, { app: 'billing' }, { from: 'a', to: 'b' });
    expect(found()).toEqual(['a', 'b']);
  });
});

describe('at a third site', () => {
  const move = { from: 'b', to: 'c' };

  it('keeps the copy that is there, until only the other one is up', async () => {
    const { engine, offer, noise, found } = await site();
    await offer('c');
    expect(engine.knowsMove()).toBe(false);
    await offer('b', {}, {}, move);
    expect(engine.knowsMove()).toBe(true);
    expect([found(), noise()]).toEqual([['c'], quiet]);
    await offer('c', { status: 'DOWN' });
    expect([found(), noise()]).toEqual([['b'], quiet]);
  });

  it('pauses a successor with its predecessor', async () => {
    const { engine, clock, offer, found } = await site();
    engine.pause('b');
    engine.setSuccessions(new Map([['c', { predecessors: ['b'], isProven: false }]]));
    await offer('c');
    expect(found()).toEqual([]);
    engine.resume('c');
    await clock.advanceAsync(3_000);
    expect(found()).toEqual(['c']);
  });

  it('prefers the copy that has a version, and the one whose site confirms it', async () => {
    const { engine, clock, offer, found } = await site();
    await offer('c', {}, { version: '0.0.1' });
    await offer('b', {}, {}, move);
    expect(found()).toEqual(['b']);
    engine.peer('b').setStreamState('silent', '');
    await clock.advanceAsync(3_000);
    expect(found()).toEqual(['c']);
  });
});
