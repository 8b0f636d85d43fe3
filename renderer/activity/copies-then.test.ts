import { describe, expect, it } from 'vitest';
import type { Activity, InstanceRow } from '../../proto/gen/syncer/control/v1/control.ts';
import { copiesThen, provenThere } from './copies-then.ts';

function entry(timeMs: number, action: string, instance: string): Activity {
  const about = { cluster: 'shanghai', service: 'orders', reason: undefined, by: undefined };
  return { timeMs, action, instance, ...about };
}

/** Newest first, as the daemon gives them. */
const log = [
  entry(900, 'removed', 'gone-since'),
  entry(800, 'created', 'new-since'),
  entry(700, 'updated', 'changed-since'),
  entry(600, 'failed', 'never-written'),
  entry(500, 'created', 'back'),
  entry(400, 'removed', 'back'),
  entry(300, 'created', 'back'),
  entry(200, 'removed', 'gone-before'),
  entry(100, 'created', 'stays'),
];

const there = (atMs: number): string[] =>
  provenThere(log, atMs)
    .map(({ instance }) => instance)
    .sort();

describe('the copies of then', () => {
  it('are those that the nearest decision proves', () => {
    expect(there(450)).toEqual(['changed-since', 'gone-since', 'stays']);
    expect(there(550)).toEqual(['back', 'changed-since', 'gone-since', 'stays']);
    expect(there(1_000)).toEqual(['back', 'changed-since', 'new-since', 'stays']);
    expect(there(300)).toContain('back');
  });

  it('are not concluded from changes after a large import, which names no copies', () => {
    const imported = [...log.slice(0, 4), entry(550, 'imported', ''), ...log.slice(4)];
    const thereAt = (atMs: number) => provenThere(imported, atMs).map(({ instance }) => instance);
    expect(thereAt(450)).toEqual(['stays']);
    expect(thereAt(550).sort()).toEqual(there(550));
  });

  const daemonWith = (entries: readonly Activity[]) => ({
    activity: ({ limit, beforeMs = Infinity }: { limit: number; beforeMs?: number | undefined }) =>
      Promise.resolve({
        missingReplicas: [],
        entries: entries.filter(({ timeMs }) => timeMs < beforeMs).slice(0, limit),
      }),
    instances: () => {
      const row = (instanceId: string, state: string): InstanceRow =>
        ({ instanceId, state, key: { name: 'orders' } }) as InstanceRow;
      const rows = [row('stays', 'in-sync'), row('unlogged', 'in-sync'), row('own', 'native')];
      return Promise.resolve({ rows, total: rows.length, nowMs: 0 });
    },
  });
  const request = { service: 'orders', cluster: '' };

  it('are unknown where the log does not name what is here now, or does not reach so far', async () => {
    const daemon = daemonWith(log);
    expect((await copiesThen(daemon, { ...request, atMs: 1_000 }))?.unknown).toBe(1);
    expect(await copiesThen(daemon, { ...request, atMs: 99 })).toBeUndefined();
  });

  it('are unknown if a large import may have brought them back', async () => {
    const daemon = daemonWith([entry(500, 'imported', ''), entry(200, 'removed', 'stays')]);
    expect((await copiesThen(daemon, { ...request, atMs: 300 }))?.unknown).toBe(1);
    expect((await copiesThen(daemon, { ...request, atMs: 600 }))?.unknown).toBe(2);
  });

  it('are read over many pages, though many were written in one millisecond', async () => {
    const many = Array.from({ length: 2_500 }, (_, at) =>
      entry(5_000 - Math.floor(at / 900), 'created', `i-${at}`),
    );
    const found = await copiesThen(daemonWith(many), { ...request, atMs: 6_000 });
    expect(found?.there).toHaveLength(2_500);
  });
});
