import { expect, it, onTestFinished } from 'vitest';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import type { Result } from '../../result.ts';
import type { Indexed } from './api.ts';
import { maxServiceWatches } from './client.ts';
import { ServiceWatches } from './service-watches.ts';

const at = (index: number) => ({ ok: true, value: { index, value: undefined } }) as const;

function setUp() {
  const clock = new VirtualClock();
  const open = new Map<string, (answer: Result<Indexed<void>>) => void>();
  const hints: unknown[] = [];
  const watches = new ServiceWatches({
    api: {
      serviceChange: (name, { index, signal }) =>
        new Promise((resolve, reject) => {
          if (index === 0) resolve(at(7));
          open.set(name, resolve);
          signal.addEventListener('abort', () => {
            open.delete(name);
            reject(new Error('aborted'));
          });
        }),
    },
    informer: { hint: (name) => hints.push(name), notified: () => undefined },
    listings: { get: () => ({ index: 7, summary: '', hasNatives: true }) },
    clock,
    random: seededRandom(1),
    reported: () => undefined,
    sizeOf: () => 2,
  });
  onTestFinished(() => watches.stop());
  return { clock, open, hints, watches };
}

it('names a service that changes again, and leaves no query open when it is quiet', async () => {
  const { clock, open, hints, watches } = setUp();
  watches.changed('orders');
  await clock.advanceAsync(1_000);
  watches.expire();
  expect([hints, watches.hasUnread]).toEqual([[], false]);
  open.get('orders')?.(at(8));
  await clock.advanceAsync(60_000);
  expect(watches.hasUnread).toBe(true);
  watches.expire();
  expect([hints, open.size]).toEqual([['orders'], 0]);
});

it('keeps to its connections in a storm, and later replaces the oldest', async () => {
  const { clock, open, watches } = setUp();
  for (let number = 0; number < 500; number += 1) watches.changed(`s${number}`);
  await clock.advanceAsync(5_000);
  watches.changed('s0');
  watches.changed('orders');
  expect(open.size).toBe(maxServiceWatches);
  expect(['s0', 's1', 's2', 'orders'].filter((name) => !open.has(name))).toEqual(['s1']);
});

it('gives up its connections if Consul refuses one', async () => {
  const { clock, open, watches } = setUp();
  for (const name of ['orders', 'billing']) watches.changed(name);
  await clock.advanceAsync(1_000);
  open.get('orders')?.({
    ok: false,
    error: { kind: 'refused', status: 429, code: '', message: '' },
  });
  await clock.advanceAsync(1_000);
  watches.changed('orders');
  expect(open.size).toBe(0);
});
