// What counts as the silence of a site. Under strict absence policies, a mistake about it is an outage.

import { describe, expect, it } from 'vitest';
import { defaultRules, type AbsencePolicy } from '../../daemon/model/rules.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { MemoryDisk } from './memory-store.ts';
import { setUp } from './one-engine.ts';
import { SiteClock } from './site-clock.ts';

const minuteMs = 60_000;
const policies: readonly AbsencePolicy[] = [{ kind: 'drop' }, { kind: 'quarantine', seconds: 0 }];

describe.each(policies)('with the policy $kind', (absence) => {
  /** Copies of five instances, and a clock that can freeze the syncer. */
  const place = async () => {
    const world = new VirtualClock();
    const own = new SiteClock(world);
    const site = setUp(new MemoryDisk(), world, { ...defaultRules, absence }, undefined, own);
    const engine = await site.start();
    site.snapshot(engine, 5);
    await world.advanceAsync(2 * minuteMs);
    site.beat(engine);
    return { ...site, own, engine };
  };

  it('nothing happens to copies while a lost connection is made again', async () => {
    const { engine, clock, registry, beat } = await place();
    const { writes } = registry;
    engine.peer('b').setStreamState('connecting', 'the connection was reset');
    await clock.advanceAsync(4000);
    engine.peer('b').setStreamState('connected', '');
    beat(engine);
    await clock.advanceAsync(minuteMs);
    expect(registry.writes).toBe(writes);
    engine.peer('b').setStreamState('connecting', 'the connection was reset');
    await clock.advanceAsync(5000);
    engine.peer('b').setStreamState('silent', 'nothing heard for 5 s');
    await clock.advanceAsync(5000);
    expect(registry.writes).toBe(writes + 5);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('nor while this syncer is frozen', async () => {
    const { engine, clock, own, registry, beat } = await place();
    const { writes } = registry;
    // What replication does when the process wakes up.
    own.after(5000, () => engine.peer('b').setStreamState('silent', 'nothing heard for 30 s'));
    own.after(5500, () => {
      own.after(500, () => {
        engine.peer('b').setStreamState('connected', '');
        beat(engine);
      });
    });
    own.freeze(30_000);
    await clock.advanceAsync(2 * minuteMs);
    expect(registry.writes).toBe(writes);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });
});

it('a site has a minute to connect after our start, even if its copies are to be dropped', async () => {
  const rules = { ...defaultRules, absence: { kind: 'drop' } as const };
  const { clock, start, snapshot, copies } = setUp(undefined, undefined, rules);
  const first = await start();
  snapshot(first, 5);
  await clock.advanceAsync(2000);
  void first.stop(0);
  await clock.advanceAsync(1000);
  const second = await start();
  second.peer('b').setStreamState('silent', 'nothing heard yet');
  await clock.advanceAsync(20_000);
  expect(copies()).toBe(5);
  await clock.advanceAsync(10_000);
  expect(copies()).toBe(0);
  void second.stop(0);
  await clock.advanceAsync(1000);
});
