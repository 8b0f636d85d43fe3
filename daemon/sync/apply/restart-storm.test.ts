// The write queue while 100 services with 20 instances each restart, at models of a registry.

import { expect, it } from 'vitest';
import { sleep } from '../../support/clock.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { createStation } from './registry-latency.fixture.ts';
import { priorities } from './write-lanes.ts';
import { WriteQueue } from './write-queue.ts';

const instances = 2_000;
const stopsMs = 3_000;
const downMs = 1_000;

/** A call takes `workMs` of the registry, and `wayMs` more that other calls do not wait for. */
function startStorm(workMs: number, wayMs: number, services = 100) {
  const clock = new VirtualClock();
  const station = createStation(clock, 1, () => workMs);
  const ignore = () => undefined;
  const queue = new WriteQueue({
    clock,
    random: seededRandom(1),
    failed: ignore,
    progressed: ignore,
  });
  const call = () => sleep(clock, wayMs).then(() => station.call(1));
  /** Removals of one service that begin together share the read of their owners. */
  const reads = new Map<string, Promise<void>>();
  const written = { put: 0, remove: 0 };
  const enqueue = (work: 'put' | 'remove', number: number): void => {
    const service = `service ${number % services}`;
    queue.put({
      key: `${work} ${number}`,
      contentKey: work,
      cluster: 'b',
      service,
      instance: `${number}`,
      work,
      priority: work === 'put' ? priorities.add : priorities.remove,
      run: async () => {
        if (work === 'remove') {
          const key = `${service} at ${clock.monotonicMs()}`;
          if (!reads.has(key)) reads.set(key, call());
          await reads.get(key);
        }
        await call();
        written[work] += 1;
        return { ok: true, value: undefined };
      },
    });
  };
  for (let number = 0; number < instances; number += 1) {
    const stopMs = (number / instances) * stopsMs;
    clock.after(stopMs, () => enqueue('remove', number));
    clock.after(stopMs + downMs, () => enqueue('put', number));
  }
  queue.setOpen(true);
  return { clock, queue, written };
}

it.each([
  { workMs: 1.2, wayMs: 1 },
  { workMs: 1, wayMs: 30 },
])('is done 2 s after the last restart: %o', async ({ workMs, wayMs }) => {
  const { clock, written } = startStorm(workMs, wayMs);
  await clock.advanceAsync(stopsMs + downMs + 2_000);
  expect(written).toEqual({ put: instances, remove: instances });
});

it.each([1, 100])(
  'leaves new copies their share of a slow registry (%i services)',
  async (services) => {
    const { clock, written } = startStorm(10, 1, services);
    await clock.advanceAsync(20_000);
    expect(written.put / written.remove).toBeCloseTo(0.5, 1);
  },
);

it('keeps about as much in flight as a slow registry answers in 250 ms, and estimates the rest', async () => {
  const { clock, queue } = startStorm(10, 1);
  await clock.advanceAsync(5_000);
  let sum = 0;
  for (let look = 0; look < 200; look += 1) {
    await clock.advanceAsync(100);
    sum += queue.inFlight;
  }
  expect((sum / 200) * 10).toBeLessThan(300);
  expect((queue.etaMs ?? 0) / (queue.waiting * 10)).toBeCloseTo(1, 0);
});
