// Callers get only copies that work, while there are any.

import { describe, expect, it, vi } from 'vitest';
import { because } from '../../daemon/model/reason.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { besideSite } from './fallbacks.fixture.ts';

const all = ['10.0.0.0', '10.0.0.1', 'own'];
const unprobed = { mayProbe: () => false };

describe('a silent site', () => {
  it('is withheld within ten seconds if its addresses are dead, and offered when they answer', async () => {
    const site = await besideSite(2);
    site.network.answer = () => 'silent';
    await site.fallSilent();
    await site.pass(3);
    expect(site.offered()).toEqual(['own']);
    const why = because('dark', { cluster: 'b', how: 'probed' });
    expect([...site.engine.differences('b')]).toMatchObject([
      { kind: 'fallback', reason: because('withheld', { why }) },
      { kind: 'fallback' },
    ]);
    expect(site.engine.status().peers).toMatchObject([{ instances: 2, marked: 2, held: 0 }]);
    await site.pass(200);
    site.network.answer = () => 'open';
    await site.pass(5);
    expect(site.offered()).toEqual(all);
  });

  it.each([false, true])(
    'is withheld and offered again in the history (restart: %s)',
    async (restarts) => {
      const site = await besideSite(2);
      site.network.answer = () => 'silent';
      await site.fallSilent();
      await site.pass(10);
      if (restarts) await site.restart();
      site.network.answer = () => 'open';
      site.connect();
      await site.pass(70);
      expect(site.offered()).toEqual(all);
      const sums: Record<string, number> = {};
      for (const { counters } of site.engine.incidents)
        for (const [name, { count }] of Object.entries(counters))
          sums[name] = (sums[name] ?? 0) + count;
      expect(sums).toEqual({ added: 2, withheld: 2, offered: 2 });
    },
  );

  it('keeps everything if only its syncer has died, even if most addresses never answered', async () => {
    const site = await besideSite(20);
    site.network.answer = (host) => (host === '10.0.0.0' ? 'open' : 'silent');
    await site.fallSilent();
    await site.pass(300);
    expect(site.offered()).toEqual(['10.0.0.0', 'own']);
    site.network.answer = () => 'open';
    await site.pass(60);
    expect(site.offered()).toHaveLength(21);
  });

  it('keeps its direct addresses from callers after a restart, if a rule asks for calls through the pool', async () => {
    const site = await besideSite(2, unprobed);
    site.leave();
    await site.pass(5);
    await site.restart();
    await site.pass(20);
    expect(site.offered()).toEqual(all);
    const routed = { match: {}, action: 'include', via: 'pool' } as const;
    site.engine.setRules({ ...defaultRules, import: [routed] }, defaultGuardLimits);
    await site.pass(5);
    expect(site.offered()).toEqual(['own']);
    site.own.status = undefined;
    await site.pass(40);
    expect(site.offered()).toEqual(['10.0.0.0', '10.0.0.1']);
  });

  it('is offered with its own status while nothing is better', async () => {
    const site = await besideSite(2);
    site.network.answer = () => 'silent';
    await site.fallSilent();
    await site.pass(10);
    site.own.status = 'DOWN';
    await site.pass(5);
    expect(site.offered()).toEqual(['10.0.0.0', '10.0.0.1', 'own DOWN']);
    site.own.status = 'UP';
    await site.pass(5);
    expect(site.offered()).toEqual(['own']);
  });

  it('is dark by silence alone if nothing may be probed, unless it has announced its stop', async () => {
    const site = await besideSite(2, unprobed);
    await site.fallSilent();
    await site.pass(3);
    expect(site.offered()).toEqual(['own']);
    site.connect();
    await site.pass(2);
    site.leave();
    await site.pass(120);
    expect([site.offered(), site.probes]).toEqual([all, []]);
    site.engine.peer('b').setStreamState('connecting', '');
    await site.pass(10);
    expect(site.offered()).toEqual(all);
    await site.restart();
    await site.pass(120);
    expect(site.offered()).toEqual(all);
  });

  it.each([
    [undefined, ['own']],
    ['edge', all],
  ] as const)(
    'has a minute to connect after our restart only as an edge: %s',
    async (place, expected) => {
      const site = await besideSite(0, { ...unprobed, placeOf: () => place });
      site.change(0, { endpoints: ['rest://10.0.0.0:80', 'rest://orders.example:80'] });
      site.change(1, { endpoints: ['rest://10.0.0.1:80', 'rest://orders.example:80'] });
      await site.pass(2);
      // That takes 35 s.
      await site.restart();
      expect(site.offered()).toEqual(expected);
      await site.pass(30);
      expect(site.offered()).toEqual(['own']);
    },
  );

  it.each([false, true])(
    'shows the expiry of withheld copies; after a restart: %s',
    async (restarts) => {
      const rules = { ...defaultRules, absence: { kind: 'grace', seconds: 300 } } as const;
      const site = await besideSite(2, { rules });
      site.network.answer = () => 'silent';
      await site.fallSilent();
      const endMs = site.clock.nowMs() + 296_000;
      await site.pass(10);
      if (restarts) await site.restart();
      await site.pass(2);
      expect(site.offered()).toEqual(['own']);
      const [peer] = site.engine.status().peers;
      expect(peer?.marked).toBe(2);
      // The last contact is stored some heartbeats ahead.
      expect(peer?.expiresAtMs).toBeCloseTo(endMs + (restarts ? 14_000 : 0), -4);
      expect(site.engine.quarantineEffect('b')).toMatchObject({ copies: 2, losing: [] });
    },
  );

  it.each([
    ['failed probes', {}, ['own']],
    ['silence alone', unprobed, all],
  ])('yields to another version only because of probes: %s', async (_, options, expected) => {
    const site = await besideSite(2, { ...options, native: '2.0.0' });
    site.network.answer = () => 'silent';
    await site.fallSilent();
    await site.pass(10);
    expect(site.offered()).toEqual(expected);
  });

  it('keeps the copies that answer, although none could be probed right after our restart', async () => {
    let mayProbe = true;
    const site = await besideSite(2, { mayProbe: () => mayProbe });
    await site.fallSilent();
    mayProbe = false;
    site.clock.after(6_000, () => (mayProbe = true));
    const { writes } = site.registry;
    await site.restart();
    expect([site.offered(), site.registry.writes]).toEqual([all, writes]);
  });

  it.each(['before', 'after'])('loses no copy if we restart %s it goes dark', async (when) => {
    const site = await besideSite(2);
    await site.fallSilent();
    if (when === 'before') await site.restart();
    site.network.answer = () => 'silent';
    await site.pass(10);
    expect(site.offered()).toEqual(['own']);
    await site.restart();
    expect(site.offered()).toEqual(['own']);
    expect(site.differences()).toEqual(['fallback instance-0', 'fallback instance-1']);
    site.own.status = undefined;
    await site.pass(40);
    expect(site.offered()).toEqual(['10.0.0.0', '10.0.0.1']);
    site.own.status = 'UP';
    await site.pass(5);
    expect(site.offered()).toEqual(['own']);
    site.network.answer = () => 'open';
    await site.pass(5);
    expect(site.offered()).toEqual(all);
  });

  it('gives up parked copies when its policy ends, or their instances have left', async () => {
    const rules = { ...defaultRules, absence: { kind: 'grace', seconds: 300 } } as const;
    const site = await besideSite(2, { rules });
    site.network.answer = () => 'silent';
    await site.fallSilent();
    await site.pass(10);
    await site.restart();
    await site.pass(700);
    site.own.status = undefined;
    await site.pass(40);
    expect([site.offered(), site.differences()]).toEqual([[], []]);
  });

  it('yields to a new local instance of another protocol, also after our restart', async () => {
    const site = await besideSite(0, { kind: 'consul' });
    site.own.status = undefined;
    await site.pass(2);
    site.change(0, { endpoints: ['grpc://10.0.0.0:9090'] });
    await site.pass(2);
    await site.restart();
    expect(site.offered()).toEqual(['10.0.0.0']);
    site.own.status = 'UP';
    await site.pass(5);
    expect(site.offered()).toEqual(['own']);
    site.own.status = undefined;
    await site.pass(40);
    expect(site.offered()).toEqual(['10.0.0.0']);
  });

  it('is withheld during a pause, and comes back as it was', async () => {
    const site = await besideSite(2);
    site.engine.pause('b');
    site.change(1, { endpoints: ['rest://10.0.0.9:80'] });
    site.network.answer = () => 'silent';
    await site.fallSilent();
    await site.pass(5);
    expect(site.offered()).toEqual(['own']);
    site.network.answer = () => 'open';
    site.connect(3);
    await site.pass(5);
    expect(site.offered()).toEqual(all);
  });
});

describe('one dead address', () => {
  it.each(['servicecenter', 'consul'])(
    'stays withheld during a pause, although its instance has a new one: %s',
    async (kind) => {
      const site = await besideSite(2, { kind });
      site.engine.pause('b');
      site.change(1, { endpoints: ['rest://10.0.0.9:80'] });
      site.network.answer = (host) => (host === '10.0.0.1' ? 'refused' : 'open');
      await site.pass(45);
      for (let second = 0; second < 60; second++) {
        await site.pass(1);
        expect(site.offered()).toEqual(['10.0.0.0', 'own']);
      }
    },
  );

  it.each(['silent', 'refused'] as const)('is found among 100 within a minute: %s', async (how) => {
    const site = await besideSite(100);
    for (const dead of ['10.0.0.3', '10.0.0.57', '10.0.0.99']) {
      await site.pass(37);
      site.network.answer = (host) => (host === dead ? how : 'open');
      await site.pass(55);
      expect([site.offered().length, site.offered().includes(dead)]).toEqual([100, false]);
    }
    expect(site.differences()).toEqual(['unreachable instance-99']);
    const times = site.probes.map(({ atMs }) => atMs);
    expect(times.filter((atMs, index) => atMs - (times[index - 5] ?? -Infinity) < 1_000)).toEqual(
      [],
    );
  });

  it('yields to another copy, stays withheld across a restart, and returns when it registers again', async () => {
    const site = await besideSite(2, { native: null });
    site.network.answer = (host) => (host === '10.0.0.0' ? 'silent' : 'open');
    await site.pass(60);
    expect(site.offered()).toEqual(['10.0.0.1']);
    await site.restart();
    site.connect();
    await site.pass(1);
    expect(site.offered()).toEqual(['10.0.0.1']);
    await site.pass(600);
    site.network.answer = () => 'open';
    site.change(0, { hostName: 'restarted' });
    await site.pass(2);
    expect(site.offered()).toEqual(['10.0.0.0', '10.0.0.1']);
  });

  it('stays with callers until the better copy is written', async () => {
    const site = await besideSite(1, { kind: 'servicecenter', native: null });
    site.change(0, { status: 'DOWN' });
    await site.pass(2);
    const failure = { code: 'quota', retry: true, detail: '' } as const;
    const put = vi.spyOn(site.driver(), 'putInstance').mockResolvedValue({ ok: false, failure });
    site.change(1, {});
    await site.pass(20);
    expect(site.offered()).toEqual(['10.0.0.0 DOWN']);
    put.mockRestore();
    await site.pass(60);
    expect(site.offered()).toEqual(['10.0.0.1']);
  });

  it('takes nothing away, and probes little, if this syncer lacks a route', async () => {
    const site = await besideSite(0);
    site.network.answer = () => 'silent';
    site.connect(50);
    await site.pass(1_800);
    expect(site.offered()).toHaveLength(51);
    expect(site.probes.length).toBeLessThan(80);
    expect(site.engine.status().peers[0]?.unreachable).toBeGreaterThan(10);
    site.network.answer = () => 'open';
    await site.pass(60);
    expect([site.offered().length, site.differences()]).toEqual([51, []]);
  });

  it('is found soon even if it is probed before the one that answers', async () => {
    const site = await besideSite(0, { native: null });
    site.network.answer = (host) => (host === '10.0.0.4' ? 'open' : 'silent');
    site.connect(5);
    await site.pass(40);
    expect(site.offered()).toEqual(['10.0.0.4']);
  });

  it.each(['127.0.0.1', '10.0.0.9'])(
    'is not hidden by a port for another protocol: %s',
    async (host) => {
      const site = await besideSite(1);
      site.network.answer = (at) => (at === host ? 'refused' : 'open');
      site.change(1, { endpoints: [`rest://${host}:80`, 'highway://10.0.0.1:7070'] });
      await site.pass(40);
      expect(site.offered()).toEqual(['10.0.0.0', 'own']);
    },
  );

  it.each(['leave', 'fallSilent'] as const)(
    'takes no version away without a route: %s',
    async (how) => {
      const site = await besideSite(0, { native: '2.0.0' });
      site.network.answer = () => 'silent';
      site.connect(2);
      await site.pass(5);
      await site[how]();
      await site.pass(60);
      expect(site.offered()).toEqual(all);
    },
  );

  it('is not what a line with 10 % loss looks like', async () => {
    const site = await besideSite(100);
    let seed = 1;
    site.network.answer = () =>
      (seed = (seed * 48_271) % 2_147_483_647) % 100 < 19 ? 'silent' : 'open';
    for (let second = 0; second < 600; second++) {
      await site.pass(1);
      expect(site.offered()).toHaveLength(101);
    }
    expect(site.probes.length).toBeGreaterThan(1_500);
  });

  it('is held like any other copy if its registry loses it later', async () => {
    const site = await besideSite(10);
    site.network.answer = (host) => (host === '10.0.0.9' ? 'silent' : 'open');
    await site.pass(60);
    site.connect(4);
    await site.pass(10);
    expect([site.offered().length, site.engine.held().length]).toEqual([10, 6]);
    site.network.answer = () => 'open';
    await site.pass(20);
    expect(site.offered()).toHaveLength(11);
  });

  it('stays held for a person while it is withheld', async () => {
    const site = await besideSite(10);
    site.connect(4);
    site.network.answer = (host) => (Number(host.split('.')[3]) < 7 ? 'open' : 'silent');
    await site.pass(60);
    expect([site.offered().length, site.engine.held().length]).toEqual([8, 6]);
    await site.restart();
    site.connect(4);
    await site.pass(10);
    expect([site.offered().length, site.engine.held().length]).toEqual([8, 6]);
    expect(site.engine.held().map(({ endpoint }) => endpoint)).toContain('rest://10.0.0.9:80');
    site.network.answer = (host) => (host === '10.0.0.9' ? 'silent' : 'open');
    await site.pass(40);
    expect([site.offered().length, site.engine.held().length]).toEqual([10, 6]);
    await Promise.all([site.engine.approve({ all: true }), site.pass(5)]);
    site.network.answer = () => 'open';
    await site.pass(120);
    expect([site.offered().length, site.engine.held(), site.differences()]).toEqual([5, [], []]);
  });
});

describe('an address that needs no probe', () => {
  it.each(['127.0.0.1', '0.0.0.0', 'localhost', '[::1]', 'ip6-localhost', 'host.docker.internal'])(
    '%s is never offered beside a better one',
    async (host) => {
      const site = await besideSite(0);
      site.change(0, { endpoints: [`rest://${host}:80`] });
      await site.pass(3);
      expect(site.offered()).toEqual(['own']);
      expect([...site.engine.instances({ state: 'unreachable' })]).toMatchObject([
        { state: 'left-out' },
      ]);
      site.own.status = 'DOWN';
      await site.pass(5);
      expect(site.offered()).toEqual([host, 'own DOWN']);
    },
  );

  it('does not yield to an instance that is only a consumer', async () => {
    const site = await besideSite(0, { native: null });
    site.change(0, { endpoints: ['rest://127.0.0.1:80'] });
    site.change(1, { endpoints: [] });
    await site.pass(3);
    expect(site.copies()).toBe(2);
  });

  it('is fine on this very machine', async () => {
    const site = await besideSite(0, { placeOf: () => 'this-machine' });
    site.change(0, { endpoints: ['rest://127.0.0.1:80'] });
    await site.pass(3);
    expect(site.offered()).toEqual(['127.0.0.1', 'own']);
  });

  it.each([
    [false, ['own']],
    [true, all],
  ])('of an edge is offered only if `reach.try` lists it: %s', async (isListed, expected) => {
    const site = await besideSite(2, { placeOf: () => 'edge', mayProbe: () => isListed });
    expect(site.offered()).toEqual(expected);
  });
});

describe('a status', () => {
  it.each([
    ['servicecenter', ['10.0.0.0', 'own']],
    ['consul', ['10.0.0.0', 'own']],
    ['eureka', ['10.0.0.0', '10.0.0.1 OUTOFSERVICE', 'own']],
  ])('keeps callers away, except at a ServiceCenter or Consul: %s', async (kind, expected) => {
    const site = await besideSite(2, { kind });
    site.change(1, { status: 'OUTOFSERVICE' });
    await site.pass(2);
    expect(site.offered()).toEqual(expected);
    site.change(1, {});
    await site.pass(2);
    expect(site.offered()).toEqual(all);
  });

  it('keeps callers away during a move, beside a provider that has moved and has no version', async () => {
    const site = await besideSite(2, { kind: 'consul', native: '0.0.1' });
    site.engine.setMove({ from: 'b', to: 'a' });
    await site.pass(2);
    site.change(1, { status: 'DOWN' });
    await site.pass(1);
    expect(site.offered()).toEqual(['10.0.0.0', 'own']);
  });

  it.each([false, true])(
    'is not enough for a quarantine there; after a restart: %s',
    async (restarts) => {
      const site = await besideSite(2, { kind: 'servicecenter' });
      await site.fallSilent();
      if (restarts) await site.restart();
      site.engine.quarantine('b', true);
      await site.pass(2);
      expect(site.offered()).toEqual(['own']);
      expect(JSON.stringify([...site.engine.differences('b')])).not.toContain('not-up');
      site.own.status = 'DOWN';
      await site.pass(5);
      expect(site.offered()).toEqual(['10.0.0.0 DOWN', '10.0.0.1 DOWN', 'own DOWN']);
      site.connect();
      await site.pass(2);
      expect(site.offered()).toEqual(['10.0.0.0', '10.0.0.1', 'own DOWN']);
    },
  );

  it('does not end a quarantine by the absence policy when we restart', async () => {
    const rules = { ...defaultRules, absence: { kind: 'quarantine', seconds: 0 } } as const;
    const site = await besideSite(2, { kind: 'servicecenter', rules });
    await site.fallSilent();
    await site.pass(30);
    await site.restart();
    for (let second = 0; second < 70; second++) {
      expect(site.offered(), `${second} s after the start`).toEqual(['own']);
      await site.pass(1);
    }
    site.connect();
    await site.pass(2);
    expect(site.offered()).toEqual(all);
  });
});

it('probes a copy without an alternative once an hour', async () => {
  const site = await besideSite(1, { native: null });
  await site.pass(3_500);
  expect(site.probes).toHaveLength(1);
  await site.pass(200);
  expect(site.probes).toHaveLength(2);
});
