// Three replicas under random faults, on a virtual clock: the real election, fence, writer, hand-over,
// mapping store and held removals against models of etcd, network, disk and registry (model/). TEST_SEEDS
// is the number of stories; TEST_SEED repeats those of one seed.

import { describe, expect, it } from 'vitest';
import { Site } from './model/site.ts';
import { playStories } from './model/stories.ts';

const stories = Number(process.env.TEST_SEEDS);

describe('a site of three', () => {
  it(`survives ${stories} stories with one writer at a time and nothing lost`, async () => {
    const totals = { terms: 0, writes: 0, asked: 0, decided: 0, removed: 0 };
    const seed = process.env.TEST_SEED === undefined ? {} : { seed: Number(process.env.TEST_SEED) };
    await playStories({ numRuns: stories, ...seed }, (site) => {
      totals.terms += site.terms.size;
      totals.writes += site.registry.landed;
      for (const each of ['asked', 'decided', 'removed'] as const) {
        totals[each] += site.questions.counts[each];
      }
    });
    console.log(`${stories} stories: ${JSON.stringify(totals)}`);
    // Enough has happened: terms ended, and much was written.
    expect(totals.terms).toBeGreaterThan(2 * stories);
    expect(totals.writes).toBeGreaterThan(100 * stories);
    // People were asked and answered, and copies were removed because of that.
    expect(totals.asked).toBeGreaterThan(stories);
    expect(totals.decided).toBeGreaterThan(stories / 4);
    expect(totals.removed).toBeGreaterThan(stories / 20);
  }, 1_800_000);

  it('removes nothing that came back while its leader waited for etcd', async () => {
    for (let seed = 1; seed <= 10; seed += 1) {
      const site = await Site.begin(seed);
      await site.clock.advanceAsync(6_000);
      const { etcdLink } = site.machine(site.leader);
      etcdLink.isCut = true;
      await site.clock.advanceAsync(1_700);
      // It may no longer write, so removals wait.
      site.change(0, 0, 6);
      await site.clock.advanceAsync(900);
      site.comeBack(8);
      etcdLink.isCut = false;
      await site.clock.advanceAsync(1_500);
      expect(site.faults).toEqual([]);
    }
  }, 60_000);

  it('keeps a decision about a copy that a frozen replica has never seen', async () => {
    const site = await Site.begin(15);
    const story: readonly [() => void, number][] = [
      [() => site.change(2, 0, 0), 266],
      [() => site.machine(site.leader).replica?.process.pause(), 1_234],
      [() => site.vanish(1), 237],
      [() => site.change(2, 0, 0), 451],
      [() => (site.machine('one').registryLink.isCut = true), 144],
      [() => site.change(2, 0, 0), 268],
      [() => site.change(2, 0, 0), 363],
      [() => site.decide('one', 'approved', 0.01), 1_518],
      [() => site.change(2, 0, 0), 404],
      [() => site.change(2, 0, 0), 379],
    ];
    for (const [act, thenMs] of story) {
      act();
      await site.clock.advanceAsync(thenMs);
    }
    await site.heal();
    expect(await site.settled()).toEqual([]);
    expect([...site.terms.values()]).toEqual(['three', 'one', 'three']);
    expect(site.questions.counts.removed).toBe(1);
  });

  it('removes nothing because of news from before it came back', async () => {
    for (let seed = 1; seed <= 5; seed += 1) {
      const site = await Site.begin(seed);
      await site.clock.advanceAsync(8_000);
      const { leader } = site;
      const other = leader === 'one' ? 'two' : 'one';
      site.vanish(4);
      await site.clock.advanceAsync(1_500);
      // It can neither carry out decisions nor notice that a question is settled.
      site.machine(leader).registryLink.isCut = true;
      await site.clock.advanceAsync(1_700);
      site.decide(other, 'approved', 1);
      await site.clock.advanceAsync(400);
      site.clearUp('named', 4);
      await site.clock.advanceAsync(600);
      site.vanish(Number.POSITIVE_INFINITY);
      site.kill(leader);
      await site.clock.advanceAsync(8_000);
      expect(site.questions.counts.decided).toBe(4);
      expect(site.faults).toEqual([]);
    }
  }, 60_000);
});
