// The record of a syncer in single mode. It is written when the syncer is seen and deleted when it
// has left, but not when gossip reports it as failed.

import { describe, expect, it } from 'vitest';
import { silentLogger } from '../support/logger.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { ModelEtcd } from '../support/etcd/model.fixture.ts';
import { singleSyncerKey } from './keys.ts';
import {
  forgetSingleSyncer,
  decideSingleSyncerRecord,
  watchSingleSyncer,
  type PoolSyncer,
} from './single-syncer-watch.ts';

const alone = (status: string): PoolSyncer => ({ name: 'one', status, isSingle: true });
const replica = (name: string, status = 'alive'): PoolSyncer => ({ name, status, isSingle: false });

describe('the record of a single syncer', () => {
  it('is written when the syncer is seen, whatever was recorded before', () => {
    const pool = [replica('two'), alone('alive')];
    expect(decideSingleSyncerRecord(undefined, pool)).toEqual({ type: 'record', node: 'one' });
    expect(decideSingleSyncerRecord('other', pool)).toEqual({ type: 'record', node: 'one' });
    expect(decideSingleSyncerRecord('one', pool)).toEqual({ type: 'keep' });
  });

  it.each([
    ['it has failed, which may be a cut', [alone('failed')], 'keep'],
    ['it is on its way out', [alone('leaving')], 'keep'],
    ['nobody knows it', [replica('two')], 'keep'],
    ['it has left', [alone('left')], 'clear'],
    ['it is a replica now', [replica('one')], 'clear'],
    ['it was a replica that has failed', [replica('one', 'failed')], 'keep'],
  ])('when %s', (_when, pool, type) => {
    expect(decideSingleSyncerRecord('one', pool)).toEqual({ type });
  });

  it('outlives the replica that wrote it, and is deleted when the syncer has left', async () => {
    const clock = new VirtualClock();
    const memory = new ModelEtcd(clock);
    let pool: readonly PoolSyncer[] = [alone('alive')];
    const told: (string | undefined)[] = [];
    const begin = (signal: AbortSignal) => {
      const parts = { etcd: memory.directClient(), clock, logger: silentLogger, pool: () => pool };
      const watch = watchSingleSyncer({ ...parts, changed: () => told.push(watch.node) }, signal);
      return watch;
    };
    const first = new AbortController();
    expect(begin(first.signal).node).toBe('one');
    await clock.advanceAsync(1_500);
    expect(memory.value(singleSyncerKey)).toBe('{"node":"one"}');
    first.abort();
    // Another replica starts, cut off from the single syncer, and has never seen it.
    pool = [];
    const second = begin(new AbortController().signal);
    await clock.advanceAsync(1_500);
    expect(second.node).toBe('one');
    pool = [alone('failed')];
    await clock.advanceAsync(60_000);
    expect(second.node).toBe('one');
    pool = [alone('left')];
    await clock.advanceAsync(1_500);
    expect(second.node).toBeUndefined();
    expect(memory.value(singleSyncerKey)).toBeUndefined();
    expect(told.at(-1)).toBeUndefined();
  });

  it('is written for a syncer that failed before etcd ran, but not again once it was forgotten', async () => {
    const clock = new VirtualClock();
    const memory = new ModelEtcd(clock);
    const etcd = memory.directClient();
    const watch = watchSingleSyncer(
      {
        etcd,
        clock,
        logger: silentLogger,
        pool: () => [alone('failed')],
        changed: () => undefined,
      },
      new AbortController().signal,
    );
    expect(watch.node).toBe('one');
    await clock.advanceAsync(1_500);
    expect(memory.value(singleSyncerKey)).toBe('{"node":"one"}');
    void forgetSingleSyncer(etcd, 'one');
    await clock.advanceAsync(5_000);
    expect([watch.node, memory.value(singleSyncerKey)]).toEqual([undefined, undefined]);
  });

  it('can be deleted by hand, but only under the right name', async () => {
    const clock = new VirtualClock();
    const memory = new ModelEtcd(clock);
    const etcd = memory.directClient();
    const put = etcd.commit([], [{ type: 'put', key: singleSyncerKey, value: '{"node":"one"}' }]);
    await clock.advanceAsync(10);
    await put;
    const outcomes = [forgetSingleSyncer(etcd, 'two'), forgetSingleSyncer(etcd, 'one')];
    await clock.advanceAsync(10);
    expect(await Promise.all(outcomes)).toEqual([false, true]);
    expect(memory.value(singleSyncerKey)).toBeUndefined();
  });
});
