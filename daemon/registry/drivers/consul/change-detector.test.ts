import { describe, expect, it, vi } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { createSchedule } from '../../informer/schedule.ts';
import type { Read } from '../../informer/source.ts';
import { badAnswer, type RegistryError } from '../../result.ts';
import { ChangeDetector } from './change-detector.ts';
import { Listings } from './listings.ts';
import type { ConsulInstance, InstanceSummary } from './wire.ts';

function instance(name: string, id: string, modifyIndex: number): ConsulInstance {
  return {
    node: 'host',
    nodeAddress: '10.0.0.1',
    datacenter: 'dc1',
    zone: '',
    id,
    name,
    kind: '',
    address: '10.0.0.2',
    port: 80,
    tags: [],
    meta: {},
    weights: { passing: 1, warning: 1 },
    checks: [],
    modifyIndex,
  };
}

/** Returns a read of the real schedule, which throttles the searches. */
async function scheduledRead(clock: VirtualClock): Promise<Read> {
  const first = Promise.withResolvers<Read>();
  const schedule = createSchedule({
    clock,
    random: seededRandom(1),
    logger: silentLogger,
    pollMinMs: 100,
    pacing: () => ({}),
    shortestLeaseMs: () => Infinity,
    async read(read) {
      first.resolve(read);
      return { ok: true, tookMs: 0 };
    },
    crashed: first.reject,
  });
  schedule.start();
  clock.advance(0);
  const read = await first.promise;
  await schedule.stop();
  return read;
}

/** Two services with six instances each, all with index 5 and completely read. */
async function world() {
  const clock = new VirtualClock();
  const cache = { size: 12, sizeOf: () => 6 };
  const listings = new Listings(cache);
  const listed = new Map<string, ConsulInstance[]>(
    ['billing', 'orders'].map((name) => [
      name,
      Array.from({ length: 6 }, (_, n) => instance(name, `${name}-${n}`, 5)),
    ]),
  );
  for (const [name, instances] of listed) listings.record(name, 5, instances);
  const asked: string[] = [];
  const fake = { index: 5, error: undefined as RegistryError | undefined, unreadWrites: 0 };
  /** How long the next summaries take. */
  const delaysMs: number[] = [];
  const detector = new ChangeDetector({
    api: {
      async summaries() {
        asked.push('all');
        clock.advance(delaysMs.shift() ?? 0);
        if (fake.error !== undefined) return { ok: false, error: fake.error };
        const value: readonly InstanceSummary[] = [...listed.values()].flat();
        return { ok: true, value: { index: fake.index, value } };
      },
      async serviceIndex(name) {
        asked.push(`index of ${name}`);
        const newest = Math.max(...listed.get(name)!.map(({ modifyIndex }) => modifyIndex));
        return { ok: true, value: newest };
      },
    },
    listings,
    cache,
    clock,
    logger: silentLogger,
    names: () => new Set(listed.keys()),
    countUnreadWrites: () => fake.unreadWrites,
  });
  const pollWhenDue = vi.fn();
  const read = { ...(await scheduledRead(clock)), pollWhenDue };
  const search = () =>
    detector.search(read, async (names) => {
      for (const name of [...names].sort()) {
        asked.push(`read ${name}`);
        listings.record(name, fake.index, listed.get(name)!);
      }
      return undefined;
    });
  const write = (name: string, at: number): void => {
    fake.index += 1;
    listed.get(name)![at] = instance(name, `${name}-${at}`, fake.index);
  };
  return { clock, fake, asked, detector, search, write, pollWhenDue, delaysMs };
}

describe('an unknown change', () => {
  it('is found with one answer, and only the changed service is read', async () => {
    const { detector, search, asked, write, fake } = await world();
    write('orders', 2);
    detector.suspect(fake.index);
    expect(await search()).toBeUndefined();
    expect(asked).toEqual(['all', 'read orders']);
    await search();
    expect(asked).toHaveLength(2);
  });

  it('is found by index while a large import is unread, and with one answer again after it', async () => {
    const { detector, search, asked, write, fake } = await world();
    fake.unreadWrites = 27_000;
    expect(detector.method).toBe('service by service');
    write('orders', 2);
    detector.suspect(fake.index);
    await search();
    expect(asked.splice(0)).toEqual(['index of billing', 'index of orders', 'read orders']);

    fake.unreadWrites = 0;
    write('billing', 2);
    detector.suspect(fake.index);
    await search();
    expect(asked).toEqual(['all', 'read billing']);
  });

  it.each([
    [true, 10],
    [false, 2],
  ])('is searched without a pause while searches find natives (%s)', async (finds, searches) => {
    const { detector, search, asked, write, fake, delaysMs } = await world();
    for (let round = 0; round < 10; round += 1) {
      if (finds) write('orders', 2);
      delaysMs.push(50);
      detector.suspect(fake.index);
      await search();
    }
    expect(asked.filter((call) => call === 'all')).toHaveLength(searches);
  });

  it('is searched again if the answer is older than the change', async () => {
    const { detector, search, asked, write, fake, clock, pollWhenDue } = await world();
    write('orders', 2);
    detector.suspect(fake.index + 1);
    await search();
    expect(pollWhenDue).toHaveBeenCalledOnce();
    clock.advance(10);
    fake.index += 1;
    await search();
    await search();
    expect(asked.filter((each) => each === 'all')).toHaveLength(2);
  });

  it('is searched at once after one slow answer, and after a pause if all are slow', async () => {
    const { detector, search, asked, fake, delaysMs } = await world();
    delaysMs.push(2_000, 2_000);
    for (let change = 0; change < 3; change += 1) {
      detector.suspect(fake.index);
      await search();
    }
    expect(asked).toEqual(['all', 'all']);
  });

  it('is found service by service if that answer is refused, which is requested again later', async () => {
    const { detector, search, asked, write, fake, clock } = await world();
    fake.error = { kind: 'refused', status: 404, code: '', message: 'no such path' };
    write('billing', 0);
    detector.suspect(fake.index);
    expect(await search()).toBeUndefined();
    expect(asked).toEqual(['all', 'index of billing', 'index of orders', 'read billing']);
    expect(detector.method).toBe('service by service');
    expect(detector.isSummaryRefused).toBe(true);
    asked.length = 0;
    write('orders', 1);
    detector.suspect(fake.index);
    clock.advance(10);
    await search();
    expect(asked).toEqual(['index of billing', 'index of orders', 'read orders']);
    asked.length = 0;
    fake.error = undefined;
    clock.advance(600_000);
    detector.suspect(fake.index);
    await search();
    expect(asked).toEqual(['all']);
  });

  it('is reported as an error if nothing answers, and is not forgotten', async () => {
    const { detector, search, asked, write, fake, clock } = await world();
    write('orders', 2);
    fake.error = {
      kind: 'failed',
      failure: { code: 'unreachable', interrupts: true, sent: false, detail: 'refused' },
    };
    detector.suspect(fake.index);
    expect(await search()).toBe(fake.error);
    fake.error = undefined;
    clock.advance(10);
    await search();
    expect(asked).toEqual(['all', 'all', 'read orders']);
  });

  it('is not searched if everything was read meanwhile, and an invalid answer counts as refused', async () => {
    const { detector, search, asked, fake } = await world();
    detector.suspect(fake.index);
    detector.reset();
    await search();
    expect(asked).toEqual([]);
    fake.error = badAnswer('Node is no text');
    detector.suspect(fake.index);
    await search();
    expect(asked).toEqual(['all', 'index of billing', 'index of orders']);
  });
});
