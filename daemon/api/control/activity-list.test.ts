import { expect, it } from 'vitest';
import { because } from '../../model/reason.ts';
import type { AuditFilter } from '../../store/ports.ts';
import { listActivity, readActivity } from './activity-list.ts';
import type { ControlBackend } from './ports.ts';

const reason = because('imported', { count: 2 });
const log = ['created', 'imported', 'removed', 'created', 'imported']
  .map((action, timeMs) => ({ timeMs, action, cluster: 'b', service: 's', instance: '', reason }))
  .reverse();
const audit = {
  read: async ({ action, limit }: AuditFilter) =>
    log.filter((entry) => entry.action === action).slice(0, limit),
};

it.each([
  ['created', 9, [4, 3, 1, 0]],
  ['created', 3, [4, 3, 1]],
  ['imported', 9, [4, 1]],
  ['removed', 9, [2]],
])('lists for %s, at most %i, the entries of the times %j', async (action, limit, times) => {
  const entries = await readActivity(audit, { action, limit });
  expect(entries.map(({ timeMs }) => timeMs)).toEqual(times);
});

it('lists the same at each replica, and names one that does not answer', async () => {
  const request = { cluster: '', service: '', instance: '', action: 'imported', limit: 3 };
  const replicas = ['c', 'b', 'a'].map((node) => ({ node, status: 'alive', etcd: 'started' }));
  const call = async (node: string) => {
    if (node === 'c') throw new Error('no answer');
    return { entries: await audit.read(request) };
  };
  const at = (node: string) => {
    const parts = {
      audit,
      engine: {},
      identity: { node },
      replicas: { view: () => ({ replicas }) },
      replicaCalls: { call },
    };
    return listActivity(parts as unknown as ControlBackend, request);
  };
  const answer = await at('a');
  expect(answer.entries.map(({ node, timeMs }) => `${node} ${timeMs}`)).toEqual([
    'a 4',
    'b 4',
    'a 1',
  ]);
  expect(answer.missingReplicas).toEqual(['c']);
  expect(await at('b')).toEqual(answer);
});

it('leaves out what a machine has recorded before it joined the site', async () => {
  const request = { cluster: '', service: '', instance: '', action: 'created', limit: 9 };
  const parts = { audit, engine: { memberSinceMs: 2 } };
  const { entries } = await listActivity(parts as unknown as ControlBackend, request);
  expect(entries.map(({ timeMs }) => timeMs)).toEqual([4, 3]);
});
