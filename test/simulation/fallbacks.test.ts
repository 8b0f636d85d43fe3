// Callers get only copies that work, while there are any.

import { describe, expect, it, vi } from 'vitest';
import { defaultRules } from '../../daemon/model/rules.ts';
import { finish } from '../../daemon/support/steps.ts';
import { besideSite } from './fallbacks.fixture.ts';

const all = ['10.0.0.0', '10.0.0.1', 'own'];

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

  it('is not in the plan of a pause if a better copy is', async () => {
    const site = await besideSite(0, { kind: 'servicecenter', native: null });
    site.engine.pause('b');
    site.change(0, { status: 'DOWN' });
    site.change(1, {});
    await site.pass(2);
    const { items } = finish(site.engine.planInSteps(undefined));
    expect(items.flatMap(({ originInstanceId: id }) => id || [])).toEqual(['instance-1']);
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
