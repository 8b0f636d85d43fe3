// The syncers of our own site, and its way from one to three.

import type { ControlBackend } from '../../../daemon/api/control/ports.ts';
import { switchChecks } from '../../../daemon/ha/guide/checks.ts';
import type { ReplicaGuide } from '../../../daemon/ha/guide/guide.ts';
import type { ClusterOperations, ClusterView } from '../../../daemon/ha/operations.ts';
import type { ReplicaSetup } from '../../../proto/gen/syncer/control/v1/replicas.ts';
import { version } from './peers.ts';
import { hasReplicas, ownSiteName } from './sites.ts';
import type { Situation } from './situation.ts';

/** What happens on the other machines. A test changes it. */
export const others = { arrived: 0, hasFirewall: false, failsToSwitch: false };

const nodes = [1, 2, 3].map((number) => `${ownSiteName}-${number}`);
const [own = ''] = nodes;
const codes = [
  '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-71VFG',
  '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1H4K-9C2MQ-7XB0N-PD5WR',
];
const ids = ['first', 'second'];
const addressOf = (node: string): string => `10.0.0.1${nodes.indexOf(node) + 1}:30191`;

const viewUnder = (leader: string): ClusterView => ({
  leader: { node: leader, epoch: 12, lease: '1', createdRevision: 3 },
  replicas: nodes.map((node) => ({
    node,
    address: addressOf(node),
    status: 'alive',
    self: node === own,
    leads: node === leader,
    etcd: 'started',
    version,
  })),
  etcd: { state: 'answering', detail: '', version: '3.5.21', members: 3, bytes: 1_200_000 },
  encryption: { encrypted: true, reason: 'none', nodes: [] },
  mapping: { state: 'following', detail: '', revision: 812, waiting: 0, unreadable: [] },
  problem: undefined,
  spare: { type: 'yes' },
  leaderlessMs: undefined,
});

export function replicasOf(
  { scenario, clock }: Situation,
  join: ReplicaGuide['join'],
): Pick<ControlBackend, 'replicas' | 'guide'> {
  let isInvited = false;
  let leader = hasReplicas(scenario) ? own : undefined;
  let failure: ReplicaSetup['failure'];

  const operations: ClusterOperations = {
    view: () => viewUnder(leader ?? own),
    async transferLeader(to) {
      const from = leader ?? own;
      leader = to ?? nodes[(nodes.indexOf(from) + 1) % nodes.length] ?? own;
      return { from, to: leader };
    },
    remove: () => Promise.reject(new Error('no scenario removes a replica')),
  };

  const setup = (): ReplicaSetup => {
    const none = { machines: [], openInvitations: [], checks: [], obstacle: '' };
    if (leader !== undefined) return { ...none, phase: 'replica' };
    if (!isInvited) return { ...none, phase: 'alone' };
    const machines = nodes
      .slice(1, 1 + others.arrived)
      .map((node) => ({ node, address: addressOf(node), state: 'arrived', version }));
    const readiness = {
      etcd: others.arrived < 2 ? 'forming' : 'answering',
      etcdDetail: '',
      reachesEtcdPort: !others.hasFirewall,
      registryError: '',
      hasReadRegistry: true,
      follows: true,
      sites: [],
    };
    const checks = switchChecks({
      node: own,
      version,
      etcd: { port: 30_192, version: '3.5.21' },
      settings: undefined,
      sites: [],
      machines: machines.map((one) => ({ ...one, etcdVersion: '3.5.21', readiness })),
    });
    const phase = checks.every((one) => one.state === 'ok') ? 'ready' : 'preparing';
    return {
      ...none,
      phase,
      machines,
      checks,
      failure,
      openInvitations: ids.slice(others.arrived),
    };
  };

  return {
    get replicas() {
      return leader === undefined ? undefined : operations;
    },
    guide: {
      setup: async () => setup(),
      join,
      async invite() {
        isInvited = true;
        const expiresMs = clock.nowMs() + 86_400_000;
        return { codes, ids, expiresMs, addresses: [addressOf(own)], restarts: false };
      },
      async switchMode() {
        if (others.failsToSwitch) failure = { atMs: clock.nowMs(), reason: 'etcd', detail: '' };
        else leader = nodes[1];
      },
      dismiss: (node) => operations.remove(node, false),
      leaveSite: async () => undefined,
      async cancel() {
        isInvited = false;
        return { dismissed: nodes.slice(1, 1 + others.arrived), unreached: [], restarts: false };
      },
    },
  };
}
