import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { thirdSiteCopies } from '../../daemon/move/report/content.ts';
import { callTarget } from '../../daemon/model/calls.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { serviceKeyText, withoutVersion } from '../../daemon/model/service.ts';
import { service } from './one-engine.ts';
import { reasons, rulesWith, to, world } from './routed-world.ts';
import { PeerCalls } from '../../daemon/sync/peers/peer-calls.ts';
import { foundHere } from '../../daemon/model/service-presence.ts';

describe('a copy through the pool', () => {
  it('is out of service after 10 s without a path, and never removed for it', async () => {
    const w = world(rulesWith({ unreachable: 'leave-out' }));
    const engine = await w.start();
    await w.offer(engine, 1);
    w.setPath(false);
    await w.wait(9_000);
    expect(w.shown()).toEqual(['21000 UP']);
    await w.wait();
    expect([w.shown(), reasons(engine)]).toEqual([['21000 OUTOFSERVICE'], ['pool-no-path']]);
    await w.wait(600_000);
    expect(w.shown()).toEqual(['21000 OUTOFSERVICE']);
    w.setPath(true);
    await w.wait();
    expect(w.shown()).toEqual(['21000 UP']);
  });

  it('is out of service at once when its site stops deliberately', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 1);
    engine.peer('b').setStreamState('left', 'announced');
    w.setPath(false);
    await w.wait(500);
    expect(w.shown()).toEqual(['21000 OUTOFSERVICE']);
  });

  it.each([
    ['allowed', 'UP'],
    ['not-allowed', 'OUTOFSERVICE'],
  ] as const)('that was %s stays %s while the consent is unknown', async (consent, status) => {
    const w = world();
    w.now.consent = consent;
    const first = await w.start();
    await w.offer(first, 1);
    await w.stop(first);
    w.now.consent = 'unknown';
    await w.offer(await w.start(), 1);
    expect(w.shown()).toEqual([`21000 ${status}`]);
  });

  it('is marked although its site has not been heard since the start', async () => {
    const w = world();
    const first = await w.start();
    await w.offer(first, 1);
    await w.stop(first);
    w.setPath(false);
    await w.start();
    expect(w.shown()).toEqual(['21000 OUTOFSERVICE']);
  });

  it.each(['consent', 'table'])('is marked without its record if the %s is gone', async (gone) => {
    const w = world();
    const first = await w.start();
    await w.offer(first, 1);
    await w.stop(first);
    if (gone === 'table') w.disk.wipe();
    else w.now.consent = 'not-allowed';
    await w.start();
    expect(w.shown()).toEqual(['21000 OUTOFSERVICE']);
  });

  it.each(['lost', 'restored'])('is not touched while a %s table is rebuilt', async (how) => {
    const w = world();
    const first = await w.start();
    await w.offer(first, 2);
    const backup = new Map(w.disk.state);
    await w.remove(first, 0);
    await w.add(first, 2);
    await w.stop(first);
    w.disk.state = how === 'lost' ? new Map() : backup;
    const { writes } = w.registry;
    const second = await w.begin();
    await w.wait(5_000);
    w.snapshot(second, 2, 'e', 'b', 1);
    await w.wait(20_000);
    expect([w.shown(), w.registry.writes]).toEqual([['21000 UP', '21001 UP'], writes]);
    expect(w.gateway.entry(21_000)?.to).toEqual(to(2));
  });

  it.each([false, true])(
    'leads nowhere without its rule and record (registry down: %s)',
    async (isDown) => {
      const w = world();
      const first = await w.start();
      await w.offer(first, 1);
      await w.stop(first);
      if (isDown) w.registry.manner = 'down';
      (await w.start()).setRules(rulesWith({ match: { cluster: 'c' } }), defaultGuardLimits);
      await w.wait(6_000);
      expect(w.gateway.table?.ports).toEqual([{ port: 21_000 }]);
    },
  );

  it.each([
    ['allowed', 2],
    ['not-allowed', 0],
    ['unknown', 0],
  ] as const)('only counts for a move if it can be called: %s', async (consent, usable) => {
    const w = world();
    w.now.consent = consent;
    const engine = await w.start();
    await w.offer(engine, 2);
    expect(thirdSiteCopies(engine, engine.copiedServices(), 'old')).toMatchObject([
      { usable, needless: 0 },
    ]);
  });

  it('is out of service without a gateway', async () => {
    const w = world();
    const engine = await w.start({ gateway: undefined });
    await w.offer(engine, 1);
    expect([w.shown(), reasons(engine)]).toEqual([['80 OUTOFSERVICE'], ['pool-unavailable']]);
  });

  it('is not proven dead by a closed port of ours, and is marked at a stop even if it is held', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 4);
    w.snapshot(engine, 1, 'other');
    await w.wait(180_000);
    expect([engine.held().length, w.connect.mock.calls]).toEqual([3, []]);
    expect(engine.importedCalls()?.restingPorts).toBe(0);
    const [atStop] = await Promise.all([engine.stopCalls(5_000).then(w.all), w.wait()]);
    expect(atStop.map(({ status }) => status)).toEqual(Array(4).fill('OUTOFSERVICE'));
  });

  it('stays in service while it is held and its site serves it, also after a broken path', async () => {
    const w = world();
    const servesKept = vi.spyOn(PeerCalls.prototype, 'servesKept').mockReturnValue(undefined);
    onTestFinished(() => servesKept.mockRestore());
    const statuses = () => [...new Set(w.all().map(({ status }) => status))];
    const engine = await w.start();
    await w.offer(engine, 4);
    w.snapshot(engine, 1, 'other');
    await w.wait(30_000);
    expect([engine.held().length, statuses()]).toEqual([3, ['UP']]);
    expect((servesKept.mock.contexts[0] as PeerCalls).kept).toHaveLength(3);
    expect(engine.held().map(({ id }) => engine.heldSources.answerOf(id))).toEqual(
      Array(3).fill('open'),
    );
    servesKept.mockReturnValue(true);
    w.setPath(false);
    await w.wait(15_000);
    expect(statuses()).toEqual(['OUTOFSERVICE']);
    w.setPath(true);
    await w.wait();
    expect(statuses()).toEqual(['UP']);
  });

  it('is out of service while it is held and its site does not serve it, and says why', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 4);
    w.snapshot(engine, 1, 'other');
    await w.wait(30_000);
    expect(
      w
        .all()
        .map(({ status }) => status)
        .sort(),
    ).toEqual([...Array(3).fill('OUTOFSERVICE'), 'UP']);
    const chains = [...engine.instances({ cluster: 'b' })].flatMap((row) => engine.callChains(row));
    expect(chains.flatMap(({ obstacle }) => obstacle?.key ?? [])).toEqual(
      Array(3).fill('reason.pool-not-exported'),
    );
    for (const index of [1, 2, 3]) await w.add(engine, index);
    expect(w.all().map(({ status }) => status)).toEqual(Array(4).fill('UP'));
  });

  it.each([
    [99, 99, 0],
    [1, 100, 99],
  ])('is judged by the guard despite its mark: %i of 100 are left', async (left, copies, held) => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 100);
    await w.wait(10_000);
    w.snapshot(engine, left, 'other');
    await w.wait(180_000);
    expect([w.copies(), engine.held().length]).toEqual([copies, held]);
  });

  it.each(['path', 'consent', 'rule', 'instance', 'syncer'] as const)(
    'follows the loss and return of its %s during a pause',
    async (lost) => {
      const w = world();
      const engine = await w.start();
      await w.offer(engine, 1);
      engine.pause('b');
      await w.add(engine, 0, { properties: { changed: 'yes' } });
      const setters: Record<typeof lost, (isThere: boolean) => unknown> = {
        path: (isThere) => w.setPath(isThere),
        consent(isThere) {
          w.now.consent = isThere ? 'allowed' : 'not-allowed';
          w.gateway.changes.emit();
        },
        rule: (isThere) =>
          engine.setRules(isThere ? rulesWith() : defaultRules, defaultGuardLimits),
        instance: (isThere) =>
          isThere ? w.add(engine, 7, { endpoints: ['rest://10.0.0.0:80'] }) : w.remove(engine, 0),
        async syncer(isThere) {
          if (isThere) return w.offer(await w.start(), 1);
          await Promise.all([engine.stopCalls(1_000), w.wait()]);
          return w.stop(engine);
        },
      };
      for (const status of ['OUTOFSERVICE', 'UP']) {
        await setters[lost](status === 'UP');
        await w.wait(12_000);
        expect(w.shown()).toEqual([`21000 ${status}`]);
        expect(w.all()[0]?.properties).not.toHaveProperty('changed');
      }
    },
  );

  it.each(['not-allowed', 'unconfirmed', 'allowed'] as const)(
    'says why its site refuses it during a pause: %s',
    async (consent) => {
      const w = world();
      const engine = await w.start();
      await w.offer(engine, 1);
      engine.pause('b');
      const refuses = vi.spyOn(PeerCalls.prototype, 'refuses').mockReturnValue(true);
      onTestFinished(() => refuses.mockRestore());
      w.now.consent = consent;
      w.gateway.changes.emit();
      await w.wait(12_000);
      const [row] = engine.instances({ cluster: 'b' });
      expect(engine.callChains(row!)[0]?.obstacle?.key).toBe(
        `reason.pool-${consent === 'allowed' ? 'not-exported' : consent}`,
      );
    },
  );

  it('is probed by its site: rarely while nobody calls, and on request', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 3);
    await w.wait(300_000);
    expect(w.gateway.try).toHaveBeenCalledOnce();
    for (const [answer, result] of [
      ['no-gateway', 'silent'],
      ['refused', 'refused'],
      [undefined, 'open'],
    ] as const) {
      w.gateway.answer = answer;
      const { addresses } = await engine.tryAddresses(
        [withoutVersion(serviceKeyText(service))],
        'b',
        new AbortController().signal,
      );
      expect(addresses.map((each) => each.result)).toEqual([result, result, result]);
    }
    expect(w.connect).not.toHaveBeenCalled();
  });

  it('has no address in its metadata that leads past its ports', async () => {
    const w = world();
    const engine = await w.start();
    await w.offer(engine, 0);
    await w.add(engine, 1, {
      endpoints: ['udp://10.0.0.1:53', 'rest://10.0.0.1:8080?a=b'],
      properties: {
        'management.port': '8080',
        gRPC_port: '9090',
        'jmx.port': '1099',
        'eureka-home-page': 'http://host:8080/home',
        'eureka-status-page': 'http://host:22/',
        'kubernetes-service': 'dns:53:0 web:80:1',
      },
    });
    const { endpoints, properties } = w.all()[0]!;
    expect(endpoints).toEqual(['rest://10.9.0.1:21000?a=b']);
    expect(
      Object.fromEntries(Object.entries(properties).filter(([key]) => !key.startsWith('syncer-'))),
    ).toEqual({
      'management.port': '21000',
      gRPC_port: '21001',
      'eureka-home-page': 'http://10.9.0.1:21000/home',
      'kubernetes-service': 'dns:53: web:80:0',
    });
    expect(w.gateway.entry(21_001)?.to?.target).toBe(callTarget('s', 'instance-1', 'gRPC_port'));
    expect(reasons(engine)).toEqual(['pool-not-tcp']);
  });

  const application = { 'dubbo.metadata.revision': 'a1', 'dubbo.endpoints': '[{"port":20880}]' };
  it.each([
    ['eureka', 'rest://lab-pc:8080', {}, 1, []],
    ['nacos', 'dubbo://10.0.0.1:20880', {}, 1, []],
    ['nacos', 'dubbo://10.0.0.1:20880', application, 0, ['pool-dubbo-application']],
    ['consul', 'udp://10.0.0.1:53', {}, 0, ['pool-not-tcp']],
    ['consul', 'kafka://10.0.0.1:9092', {}, 1, ['pool-announces']],
    ['eureka', 'rest://10.0.0.1:8443?sslEnabled=true', {}, 1, ['pool-tls']],
    ['eureka', 'rest://shop.example:80', {}, 1, ['pool-virtual-host']],
    [
      'eureka',
      'rest://shop.example:8080',
      { 'kubernetes-service': ':80:0 ingress' },
      1,
      ['pool-virtual-host'],
    ],
    [
      'kubernetes',
      'rest://10.0.0.1:80',
      { 'kubernetes-service': ':80:0 headless' },
      1,
      ['pool-headless'],
    ],
  ])('at %s names what fails for %s %j', async (kind, endpoint, properties, copies, expected) => {
    const w = world();
    Object.assign(w.driverExtras, { kind });
    const engine = await w.start();
    await w.offer(engine, 0);
    await w.add(engine, 1, { endpoints: [endpoint], properties });
    expect([w.copies(), reasons(engine)]).toEqual([copies, expected]);
  });
});

it('calls a service in a private network of its site well only if it has a route', async () => {
  const w = world(defaultRules);
  const engine = await w.start();
  await w.offer(engine, 1);
  const health = () => {
    const presence = {
      ...engine.presence(),
      privateNetworks: new Map([['b', ['10.0.0.0/8']]]),
    };
    return foundHere(presence.services[0]!.origins, presence).health;
  };
  expect(health()).toBe('private');
  engine.setRules(rulesWith(), defaultGuardLimits);
  await w.wait();
  expect(health()).toBe('well');
});

it('knows since when a route is broken after the clock was set', async () => {
  const w = world();
  const engine = await w.start();
  await w.offer(engine, 1);
  w.setPath(false);
  await w.wait(15_000);
  w.clock.jumpWallClock(86_400_000);
  await w.wait(5_000);
  const ages = Array.from(engine.differences('b'), ({ sinceMs }) => w.clock.nowMs() - sinceMs);
  expect(ages).toEqual([20_000]);
});
