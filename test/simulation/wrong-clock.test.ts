// The wall clock of a site is wrong at its start, or is set while it runs.

import { expect, it } from 'vitest';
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
