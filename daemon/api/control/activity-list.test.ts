import { expect, it } from 'vitest';
import { because } from '../../model/reason.ts';
import type { AuditFilter } from '../../store/ports.ts';
import { readActivity } from './activity-list.ts';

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
