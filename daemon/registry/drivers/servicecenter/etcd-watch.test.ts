import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import type { EtcdEntry, EtcdWatchListener } from '../../../support/etcd/kv.ts';
import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { createEtcdWatcher } from './etcd-watch.ts';

const tenant = { domain: 'default', project: 'default' };
const instances = '/cse-sr/inst/files/default/default/';

async function setUp() {
  const clock = new VirtualClock();
  const hinted: string[] = [];
  let starts = 0;
  const listeners = new Map<string, EtcdWatchListener>();
  const revisions: number[] = [];
  const watcher = createEtcdWatcher({
    clock,
    logger: silentLogger,
    random: { next: () => 0.5 },
    tenants: [tenant],
    access: { endpoints: ['http://127.0.0.1:1'] },
    changed: (_tenant, serviceId) => hinted.push(serviceId),
    started: () => (starts += 1),
    connect: () => ({
      watch(prefix, _from, listener) {
        listeners.set(prefix, listener);
        clock.after(1, () => listener.started?.());
        return { stop: () => void listeners.delete(prefix) };
      },
      read: async (prefix) => {
        const entries = revisions.map((changedRevision, index): EtcdEntry => {
          const value = new Uint8Array();
          const key = `${prefix}i${index}`;
          return { key, value, createdRevision: 1, changedRevision, lease: '0' };
        });
        return { entries, revision: 9 };
      },
      close: () => undefined,
    }),
  });
  watcher.start();
  await clock.advanceAsync(10);
  const put = (key: string, properties: object): void => {
    const value = Buffer.from(JSON.stringify({ properties }));
    const entry = { key: instances + key, value, createdRevision: 1, changedRevision: 2 };
    listeners.get(instances)?.changed([{ type: 'put', ...entry, lease: '0' }], 2);
  };
  const remove = (key: string): void =>
    listeners
      .get(instances)
      ?.changed([{ type: 'delete', key: instances + key, changedRevision: 3 }], 3);
  const end = (): void => listeners.get(instances)?.ended({ reason: 'away', compacted: false });
  return { clock, watcher, hinted, revisions, put, remove, end, starts: () => starts };
}

it('reports changes, but not copies that are written', async () => {
  const { watcher, hinted, put, remove } = await setUp();
  put('s1/i1', { weight: '5' });
  put('s2/i1', { 'syncer-origin-cluster': 'west' });
  remove('s3/i1');
  expect(hinted).toEqual(['s1', 's3']);
  watcher.stop();
});

it('is proven only by a revision that the registry also reports', async () => {
  const { watcher, revisions } = await setUp();
  const revision = createHash('sha1').update('17.2,').digest('hex');
  revisions.push(12, 17);
  await watcher.compare(tenant, 's1', 'another');
  expect(watcher.state).toBe('open');
  await watcher.compare(tenant, 's1', revision);
  expect(watcher.state).toBe('proven');
  // It was restored from a backup, and lacks the latest changes.
  revisions.pop();
  await watcher.compare(tenant, 's1', revision);
  expect(watcher.state).toBe('open');
  watcher.stop();
});

it('is ignored if it lacks what the registry has', async () => {
  const { watcher, hinted, put } = await setUp();
  // A single time, the last instance may have been removed meanwhile.
  await watcher.compare(tenant, 's1', 'any');
  expect(watcher.state).toBe('open');
  await watcher.compare(tenant, 's1', 'any');
  expect(watcher.state).toBe('other');
  put('s1/i1', {});
  expect(hinted).toEqual([]);
  watcher.stop();
});

it('is watched again after an outage, and then requests a poll', async () => {
  const { clock, watcher, hinted, put, end, starts } = await setUp();
  expect(starts()).toBe(1);
  end();
  expect(watcher.state).toBe('away');
  await clock.advanceAsync(5_000);
  expect(starts()).toBe(2);
  put('s1/i1', {});
  expect(hinted).toEqual(['s1']);
  watcher.stop();
});
