// Two things that happen at the same time.

import { expect, it, vi } from 'vitest';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { setUp } from './one-engine.ts';

it('a rule excludes a service while some of its copies wait for a person', async () => {
  const { clock, start, snapshot, copies } = setUp();
  const engine = await start();
  snapshot(engine, 10);
  await clock.advanceAsync(3000);
  snapshot(engine, 3, 'e2');
  await clock.advanceAsync(5000);
  expect(engine.held()).toHaveLength(7);
  const rules = { ...defaultRules, import: [{ match: {}, action: 'exclude' as const }] };
  engine.setRules(rules, defaultGuardLimits);
  await clock.advanceAsync(5000);
  expect([copies(), engine.held()]).toEqual([0, []]);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});

it('a closed site is back, and a person closes another one', async () => {
  const { clock, start, snapshot, copies } = setUp();
  const engine = await start();
  snapshot(engine, 5);
  snapshot(engine, 4, 'e', 'c', 100);
  for (const site of ['b', 'c']) engine.peer(site).setStreamState('silent', '');
  engine.close('b');
  await clock.advanceAsync(10_000);
  expect(copies()).toBe(4);
  snapshot(engine, 5);
  await clock.advanceAsync(1000);
  engine.close('c');
  await clock.advanceAsync(10_000);
  expect(copies()).toBe(5);
  expect(engine.status().retired).toEqual(['c']);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});

it('a site takes over the only instance of another one, and the registry is busy', async () => {
  const { clock, driver, start, snapshot, copies } = setUp();
  const engine = await start();
  snapshot(engine, 1);
  snapshot(engine, 1, 'e', 'c');
  await clock.advanceAsync(3000);
  expect(copies()).toBe(1);
  const put = vi.spyOn(driver(), 'putInstance');
  const failure = { code: 'server-error', retry: true, detail: 'busy' } as const;
  put.mockResolvedValueOnce({ ok: false, failure });
  engine.peer('b').setStreamState('connecting', 'it restarts');
  for (let step = 0; step < 400; step++) {
    await clock.advanceAsync(5);
    expect(copies()).toBeGreaterThan(0);
  }
  await clock.advanceAsync(3000);
  expect(put).toHaveBeenCalledTimes(2);
  expect(copies()).toBe(1);
  void engine.stop(0);
  await clock.advanceAsync(1000);
});
