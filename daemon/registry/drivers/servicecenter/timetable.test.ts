import { describe, expect, it } from 'vitest';
import { sleep } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { createRoundLoop } from '../../informer/poll-loop.ts';
import { shortestGapMs } from '../../informer/trust.ts';
import { createTimetable } from './timetable.ts';

const [pollMinMs, nameMs, forMs] = [40, 0.02, 60_000];

interface Site {
  readonly names: number;
  /** Names that changed recently. */
  readonly lively?: number;
  readonly isAwaited?: boolean;
  readonly isWatched?: boolean;
  /** What a round takes longer than it costs the registry. */
  readonly waitingMs?: number;
  readonly usesCache?: boolean;
  readonly isDown?: boolean;
}

/** Reads for a minute. Returns the mean interval of each kind of reading, and the registry's part of the time. */
async function read(site: Site) {
  const { names, lively = 0, waitingMs = 0, isAwaited = true, usesCache = true } = site;
  const clock = new VirtualClock();
  const counts = { rounds: 0, glances: 0, lists: 0 };
  let spentMs = 0;
  const spend = (count: number, moreMs = 0): Promise<void> => {
    spentMs += count * nameMs;
    return sleep(clock, count * nameMs + moreMs);
  };
  const loop = createRoundLoop({
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    pollMinMs,
    async round() {
      const due = timetable.due();
      if (due.glance) {
        counts.glances += 1;
        await spend(Math.min(lively, timetable.mostGlanced()));
      }
      if (!due.round) {
        timetable.glanced();
        return;
      }
      counts.rounds += 1;
      if (site.isDown === true) {
        timetable.failed();
        return;
      }
      if (timetable.isListDue()) {
        counts.lists += 1;
        timetable.listed(names * 0.0024);
      }
      await spend(names, waitingMs);
      timetable.roundDone({ costMs: names * nameMs + waitingMs, usesCache, isAwaited });
    },
  });
  const timetable = createTimetable({
    loop,
    pollMinMs,
    now: () => clock.monotonicMs(),
    names: () => names,
    livelyNames: (most) => Math.min(most, lively),
    isWatched: () => site.isWatched === true,
  });
  loop.start();
  await clock.advanceAsync(forMs);
  return {
    roundMs: forMs / counts.rounds,
    glanceMs: forMs / counts.glances,
    listMs: forMs / counts.lists,
    share: spentMs / forMs,
  };
}

describe('the timetable', () => {
  it.each([
    { names: 500 },
    { names: 5_000 },
    { names: 5_000, lively: 20 },
    { names: 5_000, lively: 5_000 },
  ])('uses most of a tenth of the registry’s time, and no more: %j', async (site) => {
    const { share } = await read(site);
    expect(share).toBeGreaterThan(0.07);
    expect(share).toBeLessThanOrEqual(0.1);
  });

  it('reads names that changed recently many times between two rounds', async () => {
    const { glanceMs, roundMs } = await read({ names: 5_000, lively: 20 });
    expect(glanceMs).toBeLessThan(1.25 * pollMinMs);
    expect(roundMs).toBeGreaterThan(1_000);
    expect((await read({ names: 5_000 })).glanceMs).toBe(Infinity);
  });

  it.each([{ isAwaited: false }, { isWatched: true, lively: 20 }])(
    'reads seldom, but without a gap, if rounds are only a check: %j',
    async (site) => {
      const { roundMs, glanceMs } = await read({ names: 500, ...site });
      expect(roundMs).toBeGreaterThan(850);
      expect(roundMs).toBeLessThan(shortestGapMs);
      expect(glanceMs).toBe(Infinity);
    },
  );

  it('does not take the way to a distant registry for its cost, unless it has no cache', async () => {
    const distant = { names: 500, waitingMs: 100 };
    expect((await read(distant)).roundMs).toBeLessThan(300);
    expect((await read({ ...distant, usesCache: false })).roundMs).toBeGreaterThan(1_100);
  });

  it('reads the list of a small registry with only some of its rounds', async () => {
    const { listMs, roundMs } = await read({ names: 10, lively: 1 });
    expect(roundMs).toBeLessThan(50);
    expect(listMs).toBeGreaterThanOrEqual(200);
    expect(listMs).toBeLessThan(250);
  });

  it('tries a registry that is down less and less often, and never with a glance', async () => {
    const { roundMs, glanceMs } = await read({ names: 5_000, lively: 20, isDown: true });
    expect(roundMs).toBeGreaterThan(1_000);
    expect(glanceMs).toBe(Infinity);
  });
});
