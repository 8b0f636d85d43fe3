import { expect, it } from 'vitest';
import type { ClusterState } from '../../proto/gen/syncer/control/v1/control.ts';
import { textOf } from '../../proto/status/health.ts';
import { candidatesOf, syncerRows, judgeReplicas } from './view.ts';

function site(statuses: readonly string[], more: Partial<ClusterState>): ClusterState {
  const replicas = statuses.map((status, at) => ({
    node: `n${at}`,
    address: '',
    version: '',
    status,
    etcd: 'started',
    self: at === 0,
    leads: more.leader === `n${at}`,
  }));
  return { mode: 'cluster', cluster: 'beijing', node: 'n0', role: 'follower', replicas, ...more };
}

const all = ['alive', 'alive', 'alive'];
const noQuorum = textOf('health.text.etcd-away');
const waits = textOf('health.text.waits-for-single', { subject: 'n1' });

it.each([
  ['safe', 'ready leads ready', true, site(all, { leader: 'n1', oneMayFail: true })],
  ['fragile', 'leads ready away', true, site(['alive', 'alive', 'failed'], { leader: 'n0' })],
  [
    'stopped',
    'runs left away',
    false,
    site(['alive', 'left', 'absent'], { leader: 'n0', trouble: noQuorum }),
  ],
  ['standby', 'waits alone waits', false, site(all, { trouble: waits })],
])('says %s, with the roles %s', (verdict, roles, handsOver, cluster) => {
  const syncers = { cluster, setup: undefined };
  const rows = syncerRows(syncers, { address: '', version: '' });
  expect(judgeReplicas(syncers)).toBe(verdict);
  expect(rows.map(({ role }) => role).join(' ')).toBe(roles);
  expect(candidatesOf(cluster).length > 0).toBe(handsOver);
});
