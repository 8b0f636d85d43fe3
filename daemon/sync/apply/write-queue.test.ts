import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { WriteFailure, WriteResult } from '../../registry/driver.ts';
import { sleep } from '../../support/clock.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { refillIntervalMs, bucketSize } from './rate-limiter.ts';
import type { WriteJob, WriteWork } from './write-job.ts';
import { priorities } from './write-lanes.ts';
import { WriteQueue } from './write-queue.ts';

const ok: WriteResult<void> = { ok: true, value: undefined };
const down: WriteFailure = { code: 'unreachable', retry: true, detail: 'no answer' };

function setUp(answer: (key: string) => WriteResult<void> = () => ok) {
  const clock = new VirtualClock();
  const failures: WriteFailure[] = [];
  const settled: string[] = [];
  const starts: { readonly key: string; readonly contentKey: string; readonly atMs: number }[] = [];
  const queue = new WriteQueue({
    clock,
    random: seededRandom(1),
    failed: (_job, failure) => failures.push(failure),
    settled: (key) => settled.push(key),
    progressed: () => undefined,
  });
  const job = (
    key: string,
    contentKey: string,
    priority = 0,
    work: WriteWork = 'put',
  ): WriteJob => ({
    key,
    contentKey,
    priority,
    cluster: 'b',
    service: 's',
    instance: 'i',
    work,
    run: async (signal) => {
      starts.push({ key, contentKey, atMs: clock.monotonicMs() });
      await sleep(clock, key.startsWith('fill') ? 100 : 5, signal);
      return answer(key);
    },
  });
  return { clock, queue, starts, failures, settled, job };
}

describe('WriteQueue', () => {
  it('counts a due write for the site that asked for it last', async () => {
    const { clock, queue, job } = setUp(() => ({ ok: false, failure: down }));
    queue.setOpen(true);
    const first = job('service', 'content');
    queue.put(first);
    await clock.advanceAsync(100);
    expect(queue.due('b')).toEqual({ count: 1, ageMs: 100 });
    queue.put({ ...first, cluster: 'c' });
    expect([queue.due('b').count, queue.due('c').count, queue.due().count]).toEqual([0, 1, 1]);
  });

  it('tells when a failed write is no longer retried', async () => {
    let isLifted = false;
    const { clock, queue, settled, job } = setUp(() =>
      isLifted ? ok : { ok: false, failure: down },
    );
    queue.setOpen(true);
    for (const key of ['cancelled', 'written']) queue.put(job(key, 'content'));
    await clock.advanceAsync(100);
    expect(settled).toEqual([]);
    queue.cancel('cancelled');
    isLifted = true;
    await clock.advanceAsync(30_000);
    expect(settled).toEqual(['cancelled', 'written']);
  });

  it('writes the last intent of a key, and no more often than its bucket allows', async () => {
    const intents = fc.array(fc.record({ key: fc.constantFrom('a', 'b'), afterMs: fc.nat(100) }), {
      maxLength: 60,
    });
    await fc.assert(
      fc.asyncProperty(intents, async (list) => {
        const { clock, queue, starts, job } = setUp();
        queue.setOpen(true);
        const last = new Map<string, string>();
        for (const [index, { key, afterMs }] of list.entries()) {
          await clock.advanceAsync(afterMs);
          queue.put(job(key, `content ${index}`));
          last.set(key, `content ${index}`);
        }
        await clock.advanceAsync(5000);
        for (const [key, contentKey] of last) {
          const own = starts.filter((start) => start.key === key);
          expect(own.at(-1)?.contentKey).toBe(contentKey);
          for (const [index, { atMs }] of own.entries()) {
            const before = own[index - bucketSize];
            if (before) expect(atMs - before.atMs).toBeGreaterThanOrEqual(refillIntervalMs);
          }
        }
        expect(queue.waiting + queue.inFlight).toBe(0);
      }),
      { numRuns: 30 },
    );
  });

  it('writes a copy once if it is requested again during its write, but a service again', async () => {
    const { clock, queue, starts, job } = setUp();
    queue.setOpen(true);
    queue.put(job('copy', 'put 1'));
    queue.put(job('service', 'update service', 0, 'service'));
    await clock.advanceAsync(1);
    queue.put(job('copy', 'put 1'));
    queue.put(job('service', 'update service', 0, 'service'));
    expect(queue.waiting).toBe(1);
    await clock.advanceAsync(5000);
    expect(starts.map(({ key }) => key)).toEqual(['copy', 'service', 'service']);
    expect(queue.waiting + queue.inFlight).toBe(0);
  });

  it('writes adds before updates before removals', async () => {
    const { clock, queue, starts, job } = setUp();
    for (let each = 0; each < 30; each++) {
      queue.put(job(`remove ${each}`, 'x', 2));
      queue.put(job(`update ${each}`, 'x', 1));
      queue.put(job(`add ${each}`, 'x', 0));
    }
    queue.setOpen(true);
    await clock.advanceAsync(2000);
    const kinds = starts.map(({ key }) => key.split(' ')[0]);
    expect(kinds).toEqual([
      ...Array<string>(30).fill('add'),
      ...Array<string>(30).fill('update'),
      ...Array<string>(30).fill('remove'),
    ]);
  });

  it.each(['prepare', 'fill'] as const)(
    'does not let a large import (%s) hold up what changes or leaves meanwhile',
    async (lane) => {
      const { clock, queue, starts, job } = setUp();
      for (let each = 0; each < 20_000; each++) {
        queue.put(job(`fill ${each}`, 'x', priorities[lane]));
      }
      queue.put(job('unwanted', 'x', priorities.drop, 'remove'));
      queue.put(job('early', 'x', priorities.remove, 'remove'));
      queue.setOpen(true);
      await clock.advanceAsync(900);
      // A short import is written first, so that consumers always have a provider.
      expect(starts.every(({ key }) => key.startsWith('fill'))).toBe(true);
      const changedMs = clock.monotonicMs();
      queue.put(job('new', 'x', priorities.add));
      queue.put(job('changed', 'x', priorities.update));
      queue.put(job('left', 'x', priorities.remove, 'remove'));
      await clock.advanceAsync(1_200);
      expect(queue.waiting).toBeGreaterThan(5_000);
      const afterMs = (key: string): number =>
        (starts.find((start) => start.key === key)?.atMs ?? Number.NaN) - changedMs;
      // It waits for one of the writes under way.
      expect(afterMs('new')).toBeLessThanOrEqual(100);
      expect(afterMs('early')).toBeLessThan(200);
      expect(afterMs('changed')).toBeLessThan(1_100);
      expect(afterMs('left')).toBeLessThan(1_100);
      expect(afterMs('unwanted')).toBeNaN();
    },
  );

  it('writes the first copies of an import before all its services are made', async () => {
    const { clock, queue, starts, job } = setUp();
    for (const service of ['a', 'b', 'c']) {
      queue.put(job(service, 'x', priorities.prepare, 'service'));
      for (const copy of [1, 2]) queue.put(job(`${service}${copy}`, 'x', priorities.fill));
    }
    queue.setOpen(true);
    await clock.advanceAsync(100);
    expect(starts.map(({ key }) => key).join(' ')).toBe('a a1 b a2 c b1 b2 c1 c2');
  });

  it('retries with growing delays, and reports each failure', async () => {
    const { clock, queue, starts, failures, job } = setUp(() => ({ ok: false, failure: down }));
    queue.setOpen(true);
    queue.put(job('a', 'x'));
    await clock.advanceAsync(60_000);
    const gaps = starts.slice(1).map(({ atMs }, index) => atMs - (starts[index]?.atMs ?? 0));
    expect(gaps.length).toBeGreaterThan(3);
    expect(gaps.length).toBeLessThan(15);
    expect(gaps.at(-1)).toBeGreaterThan(gaps[0] ?? 0);
    expect(failures.length).toBe(starts.length);
    expect(queue.waiting).toBe(1);
  });

  it('drops a cancelled intent', async () => {
    const { clock, queue, starts, job } = setUp();
    queue.put(job('a', 'x'));
    queue.put(job('b', 'x'));
    queue.cancel('a');
    queue.setOpen(true);
    await clock.advanceAsync(2000);
    expect(starts.map(({ key }) => key)).toEqual(['b']);
  });

  it('does not repeat a failed write that was cancelled meanwhile', async () => {
    const { clock, queue, starts, job } = setUp(() => ({ ok: false, failure: down }));
    queue.setOpen(true);
    for (const key of ['cancelled', 'paused', 'wanted again']) queue.put(job(key, 'remove'));
    await clock.advanceAsync(1);
    queue.cancel('cancelled');
    queue.cancelWhere(({ key }) => key === 'paused');
    queue.cancel('wanted again');
    queue.put(job('wanted again', 'remove'));
    await clock.advanceAsync(10_000);
    const times = (key: string): number => starts.filter((start) => start.key === key).length;
    expect(times('cancelled')).toBe(1);
    expect(times('paused')).toBe(1);
    expect(times('wanted again')).toBeGreaterThan(1);
    expect(queue.waiting).toBe(1);
  });

  it('writes everything else at once while the registry never answers about one copy', async () => {
    const { clock, queue, starts, job } = setUp();
    queue.setOpen(true);
    const hangs = async (signal: AbortSignal): Promise<WriteResult<void>> => {
      await sleep(clock, 10_000, signal);
      return { ok: false, failure: { code: 'timeout', retry: true, detail: '' } };
    };
    queue.put({ ...job('odd', 'x'), run: hangs });
    for (let each = 0; each < 100; each++) {
      const askedMs = clock.monotonicMs();
      queue.put(job(`change ${each}`, 'x'));
      await clock.advanceAsync(1_000 * each);
      expect(starts.at(-1)).toMatchObject({ key: `change ${each}`, atMs: askedMs });
    }
  });

  it('writes a single change and every removal at once', async () => {
    const { clock, queue, starts, job } = setUp();
    queue.setOpen(true);
    for (let each = 0; each < 30; each++) queue.put(job('a', `flap ${each}`));
    queue.put(job('b', 'there', priorities.add));
    await clock.advanceAsync(10);
    queue.put(job('b', 'changed', priorities.update));
    await clock.advanceAsync(10);
    expect(starts.filter(({ key }) => key === 'b')).toHaveLength(2);
    for (let each = 0; each < 30; each++) {
      queue.put(job('a', `flap again ${each}`));
      await clock.advanceAsync(10);
    }
    queue.put(job('a', 'remove', priorities.remove, 'remove'));
    await clock.advanceAsync(1);
    expect(starts.at(-1)?.contentKey).toBe('remove');
  });

  it('slows down writing the same content again and again', async () => {
    const { clock, queue, starts, job } = setUp();
    queue.setOpen(true);
    for (let each = 0; each < 600; each++) {
      queue.put(job('a', 'same', priorities.update));
      await clock.advanceAsync(100);
    }
    expect(starts.length).toBeLessThan(2 * bucketSize);
  });

  it('restores at once what somebody removes, even the tenth time', async () => {
    const { clock, queue, starts, job } = setUp();
    queue.setOpen(true);
    for (let time = 1; time <= 10; time++) {
      queue.put(job('a', 'same', priorities.add));
      await clock.advanceAsync(20);
      expect(starts).toHaveLength(time);
    }
    // If this continues, two writes a second are enough.
    for (let each = 0; each < 600; each++) {
      queue.put(job('a', 'same', priorities.add));
      await clock.advanceAsync(100);
    }
    expect(starts.length).toBeGreaterThan(100);
    expect(starts.length).toBeLessThan(140);
  });

  it('drains waiting writes, up to a time limit', async () => {
    const { clock, queue, starts, job } = setUp();
    queue.setOpen(true);
    for (let each = 0; each < 40; each++) queue.put(job(`key ${each}`, 'x'));
    let drained = false;
    void queue.drain(5000).then(() => (drained = true));
    await clock.advanceAsync(1000);
    expect(drained).toBe(true);
    expect(starts.length).toBe(40);
  });

  it('estimates how long the rest takes once it has learned the throughput, and not while writes fail', async () => {
    const { clock, queue, job } = setUp((key) =>
      key === 'refused' ? { ok: false, failure: down } : ok,
    );
    for (let each = 0; each < 10_000; each++) queue.put(job(`key ${each}`, 'x'));
    expect(queue.etaMs).toBeUndefined();
    queue.setOpen(true);
    await clock.runUntil(() => queue.waiting < 5_000, 10_000);
    const [saidMs = Number.NaN, sinceMs] = [queue.etaMs, clock.monotonicMs()];
    await clock.runUntil(() => queue.waiting + queue.inFlight === 0, 10_000);
    expect(saidMs / (clock.monotonicMs() - sinceMs)).toBeCloseTo(1, 0);
    expect(queue.etaMs).toBeUndefined();

    queue.put(job('refused', 'x'));
    await clock.advanceAsync(20);
    expect(queue.waiting).toBe(1);
    expect(queue.etaMs).toBeUndefined();
  });

  it('keeps its estimate when the registry stalls for a moment', async () => {
    const { clock, queue, job } = setUp();
    for (let each = 0; each < 50_000; each++) queue.put(job(`key ${each}`, 'x', priorities.fill));
    queue.setOpen(true);
    await clock.runUntil(() => queue.waiting < 25_000, 10_000);
    const beforeMs = queue.etaMs ?? Number.NaN;
    // These take twenty times as long.
    for (let each = 0; each < 64; each++) queue.put(job(`fill ${each}`, 'x', priorities.add));
    await clock.runUntil(() => !queue.isPending('fill 63'), 10_000);
    expect((queue.etaMs ?? Number.NaN) / beforeMs).toBeLessThan(1.3);
  });

  it.each<WriteWork>(['put', 'remove'])(
    'does not estimate an import by the pace of an earlier queue (%s)',
    async (work) => {
      const { clock, queue, job } = setUp();
      const isEmpty = (): boolean => queue.waiting + queue.inFlight === 0;
      queue.setOpen(true);
      for (let each = 0; each < 2_000; each++) queue.put(job(`key ${each}`, 'x', 0, work));
      await clock.runUntil(isEmpty, 10_000);
      await clock.advanceAsync(60_000);
      queue.put(job('single', 'x', 0, work));
      await clock.runUntil(isEmpty, 10_000);

      // These take twenty times as long.
      for (let each = 0; each < 2_000; each++) queue.put(job(`fill ${each}`, 'x'));
      expect(queue.etaMs).toBeUndefined();
      await clock.runUntil(() => queue.etaMs !== undefined, 10_000);
      const [saidMs = Number.NaN, sinceMs] = [queue.etaMs, clock.monotonicMs()];
      await clock.runUntil(isEmpty, 10_000);
      expect(saidMs / (clock.monotonicMs() - sinceMs)).toBeCloseTo(1, 0);
    },
  );

  it('gives up draining a registry that does not answer', async () => {
    const { clock, queue, job } = setUp(() => ({ ok: false, failure: down }));
    queue.setOpen(true);
    queue.put(job('a', 'x'));
    let drained = false;
    void queue.drain(5000).then(() => (drained = true));
    await clock.advanceAsync(4900);
    expect(drained).toBe(false);
    await clock.advanceAsync(200);
    expect(drained).toBe(true);
  });
});
