// The copies of a silent site are kept from callers only if its applications are out of reach too.

import { describe, expect, it } from 'vitest';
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
