// The wall clock of a site is wrong at its start, or is set while it runs.

import { describe, expect, it } from 'vitest';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import { startPool } from './two-sites.ts';

const yearMs = 365 * 86_400_000;

it.each([yearMs, -yearMs, -20_000])(
  'keeps all durations when the clock is set by %i ms',
  async (stepMs) => {
    const { other, orders, link, after } = await startPool();
    orders.stop();
    await after(60);
    link.cut = true;
    await after(60);
    const ages = (): number[] => {
      const { engine, process } = other;
      const {
        peers: [peer],
        conditionSinceMs,
      } = engine.status();
      const dates = [
        conditionSinceMs,
        peer?.sinceMs,
        peer?.lastHeardMs,
        engine.outages()?.[0]?.sinceMs,
      ];
      return [...dates, ...engine.incidents.map(({ fromMs }) => fromMs)].map(
        (ms = 0) => process.nowMs() - ms,
      );
    };
    const before = ages();
    other.machine.offsetMs = stepMs;
    await after(10);
    expect(ages()).toEqual(before.map((ms) => ms + 10_000));
  },
);

it.each([yearMs, -yearMs])(
  'keeps the grace of a silent site over a boot that is %i ms off',
  async (offMs) => {
    const { other, link, after } = await startPool();
    const copiesAfter = async (seconds: number): Promise<number> => {
      other.setRules({ absence: { kind: 'grace', seconds: 600 } });
      await after(seconds);
      return other.engine.status().foreignInstances;
    };
    link.cut = true;
    await after(30);
    await other.restart(() => void (other.machine.offsetMs = offMs));
    await after(20);
    other.machine.offsetMs = 0;
    expect(await copiesAfter(100)).toBe(2);
    await other.restart();
    expect([await copiesAfter(400), await copiesAfter(120)]).toEqual([2, 0]);
  },
);

it('keeps a pause from before the clock was corrected, over a restart', async () => {
  const { other, after } = await startPool();
  other.engine.pause('home', other.process.nowMs() + 120_000);
  other.machine.offsetMs = yearMs;
  await after(10);
  await other.restart();
  await after(100);
  expect(other.disk.state.has('paused/home')).toBe(true);
  await after(20);
  expect(other.disk.state.has('paused/home')).toBe(false);
});

type Pool = Awaited<ReturnType<typeof startPool>>;

/** Returns the paths of all dates and durations in `value` that are wrong by months. */
function wrongTimes(value: unknown, nowMs: number, path = ''): string[] {
  if (typeof value === 'number')
    return path.endsWith('Ms') && Math.min(Math.abs(value), Math.abs(value - nowMs)) > yearMs / 4
      ? [path]
      : [];
  if (typeof value !== 'object' || value === null) return [];
  // Rows have getters.
  const keys = new Set([...Object.keys(value), 'sinceMs']);
  return [...keys].flatMap((key) => wrongTimes(Reflect.get(value, key), nowMs, `${path}.${key}`));
}

async function loseOne({ home, run, after }: Pool): Promise<void> {
  const newest = run('orders');
  await after(10);
  await home.crash(() => newest.stop());
  await after(2);
}

describe.each([-yearMs, yearMs])('a clock that boots %i ms off, and is set', (offMs) => {
  const bootWrong = async (name: 'home' | 'other'): Promise<Pool> => {
    const pool = await startPool();
    await pool[name].restart(() => void (pool[name].machine.offsetMs = offMs));
    return pool;
  };

  describe.each(['home', 'other'] as const)('at %s', (name) => {
    it.each<[string, (pool: Pool) => unknown]>([
      ['a registration', ({ run }) => run('orders')],
      [
        'a registration without a line',
        ({ run, link }) => {
          link.cut = true;
          run('orders');
        },
      ],
      ['a removal', ({ orders }) => orders.stop()],
      [
        'a snapshot',
        ({ run, other, after }) => {
          run('orders');
          return after(5).then(() => other.restart());
        },
      ],
      [
        'a pause',
        ({ other, run, orders }) => {
          other.engine.pause('home', other.process.nowMs() + 600_000);
          run('orders');
          orders.stop();
        },
      ],
      ['the start of a wait', loseOne],
      [
        'a decision to keep',
        async (pool) => {
          const { other, home, after } = pool;
          other.engine.setRules(defaultRules, { ...defaultGuardLimits, count: 0 });
          await loseOne(pool);
          await Promise.all([home.engine.stopWaiting(), after(20)]);
          const [kept] = await Promise.all([
            other.engine.keep({ all: true }, other.process.nowMs() + 600_000),
            after(1),
          ]);
          expect(kept).toBe(1);
        },
      ],
    ])('leaves no wrong time after %s', async (_, happen) => {
      const pool = await bootWrong(name);
      await pool.after(10);
      await happen(pool);
      await pool.after(8);
      pool[name].machine.offsetMs = 0;
      pool.link.cut = false;
      await pool.after(7);
      const shown = [pool.home, pool.other].map(({ engine }) => ({
        status: engine.status(),
        instances: [...engine.instances({})],
        differences: [...engine.differences(undefined)],
        held: engine.held(),
        outages: engine.outages(),
        records: [...engine.exportSource.records(), ...(engine.exportSource.removed?.() ?? [])],
      }));
      expect(wrongTimes(shown, pool.clock.nowMs())).toEqual([]);
      const decisions = () =>
        pool.other.engine.held().map((each) => [each.decision, each.heldSinceMs, each.keepUntilMs]);
      const before = decisions();
      await pool.other.restart();
      expect(decisions()).toEqual(before);
    });
  });

  it.each([
    ['while it runs', 1],
    ['between two runs', 0],
  ])('%s gives a true delay or none', async (_, samples) => {
    const { home, other, link, run, after } = await startPool();
    await after(400);
    link.cut = true;
    await home.restart(() => void (home.machine.offsetMs = offMs));
    run('orders');
    await after(100);
    if (samples === 0) await home.restart(() => void (home.machine.offsetMs = 0));
    home.machine.offsetMs = 0;
    link.cut = false;
    await after(10);
    const { worstMs = 0, ...lag } = other.engine.status().peers[0]!.lag;
    expect([lag.samples, Math.round(worstMs / 100_000)]).toEqual([samples, samples]);
  });
});
