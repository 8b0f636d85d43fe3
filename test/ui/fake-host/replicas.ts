// The syncers of the fake daemon's own site, and its way from one to three.

import { switchChecks } from '../../../daemon/ha/guide/checks.ts';
import type { ClusterState, State } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { ReplicaSetup } from '../../../proto/gen/syncer/control/v1/replicas.ts';
import { textOf } from '../../../proto/health.ts';
import type { DaemonHandlers } from '../../../proto/ipc/contract.ts';
import { ownCluster } from './sites.ts';

type Handlers = Pick<
  DaemonHandlers,
  | 'cluster'
  | 'transferLeader'
  | 'replicaSetup'
  | 'inviteReplicas'
  | 'switchToCluster'
  | 'cancelReplicas'
>;

/** What happens on the other machines. A test changes it. */
export const others = { arrived: 0, hasFirewall: false, failsToSwitch: false };

const nodes = [1, 2, 3].map((number) => `${ownCluster}-${number}`);
const [own = ''] = nodes;
const codes = [
  '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-71VFG',
  '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1H4K-9C2MQ-7XB0N-PD5WR',
];
const ids = ['first', 'second'];
const addressOf = (node: string): string => `10.0.0.1${nodes.indexOf(node) + 1}:30191`;

export function fakeReplicas(state: () => Pick<State, 'identity'>): Handlers {
  let isInvited = false;
  let chosen: string | undefined;
  let failure: ReplicaSetup['failure'];
  const leaderNow = (): string | undefined => chosen ?? state().identity?.leader;
  const version = (): string => state().identity?.version ?? '';

  const cluster = (): ClusterState => {
    const leader = leaderNow();
    const names = { cluster: ownCluster, node: own };
    if (leader === undefined) return { ...names, mode: 'single', role: 'leader', replicas: [] };
    const encryptedText = textOf('health.encryption', { state: 'encrypted' });
    return {
      ...names,
      mode: 'cluster',
      role: leader === own ? 'leader' : 'follower',
      leader,
      replicas: nodes.map((node) => ({
        node,
        address: addressOf(node),
        status: 'alive',
        self: node === own,
        leads: node === leader,
        etcd: 'started',
        version: version(),
      })),
      etcd: {
        state: 'answering',
        detail: '',
        version: '3.5.21',
        members: 3,
        bytes: 1_200_000,
        encryptedText,
      },
      oneMayFail: true,
    };
  };

  const setup = (): ReplicaSetup => {
    const none = { machines: [], openInvitations: [], checks: [], obstacle: '' };
    if (leaderNow() !== undefined) return { ...none, phase: 'replica' };
    if (!isInvited) return { ...none, phase: 'alone' };
    const machines = nodes
      .slice(1, 1 + others.arrived)
      .map((node) => ({ node, address: addressOf(node), state: 'arrived', version: version() }));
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
      version: version(),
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
    cluster: async () => cluster(),
    replicaSetup: async () => setup(),
    async transferLeader() {
      const from = leaderNow() ?? own;
      chosen = nodes[(nodes.indexOf(from) + 1) % nodes.length] ?? own;
      return { from, to: chosen };
    },
    async inviteReplicas() {
      isInvited = true;
      const expiresMs = Date.now() + 86_400_000;
      return { codes, ids, expiresMs, addresses: [addressOf(own)], restarts: false };
    },
    async switchToCluster() {
      if (others.failsToSwitch) failure = { atMs: Date.now(), reason: 'etcd', detail: '' };
      else chosen = nodes[1];
      return {};
    },
    async cancelReplicas() {
      isInvited = false;
      return { dismissed: nodes.slice(1, 1 + others.arrived), unreached: [], restarts: false };
    },
  };
}
