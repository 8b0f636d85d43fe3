// What the page says about the syncers of this site: a row for each, whether one may fail, and the headline.

import type { ClusterState, Replica } from '../../proto/gen/syncer/control/v1/control.ts';
import type { ReplicaSetup } from '../../proto/gen/syncer/control/v1/replicas.ts';
import { machineRole } from '../../proto/status/replica-checks.ts';
import type { Tone } from '../components/tone.ts';

export const siteSize = 3;

export const roleTones = {
  alone: 'good',
  leads: 'good',
  ready: 'good',
  runs: 'warn',
  noEtcd: 'warn',
  waits: 'good',
  joining: 'busy',
  away: 'silent',
  left: 'off',
  invited: 'busy',
  empty: 'unknown',
  unknown: 'unknown',
} as const satisfies Record<string, Tone>;

export const quorumTones = {
  yes: 'good',
  no: 'warn',
  single: 'off',
  none: 'bad',
  standby: 'busy',
  unknown: 'unknown',
} as const satisfies Record<string, Tone>;

export interface SyncerRow {
  /** Empty for a machine that has not joined. */
  readonly node: string;
  readonly address: string;
  readonly version: string;
  readonly isSelf: boolean;
  readonly role: keyof typeof roleTones;
}

export interface SiteSyncers {
  readonly cluster: ClusterState;
  readonly setup: ReplicaSetup | undefined;
}

/** Returns the single syncer that the replicas wait for. */
export function awaitedSingle({ trouble }: ClusterState): string | undefined {
  if (trouble?.key.endsWith('.waits-for-single') !== true) return undefined;
  const value = trouble.arguments.find(({ name }) => name === 'subject')?.value;
  return value?.$case === 'text' ? value.text : undefined;
}

function roleOf(cluster: ClusterState, { node, status, leads, etcd }: Replica): SyncerRow['role'] {
  if (status === 'left' || status === 'leaving') return 'left';
  if (status !== 'alive') return 'away';
  const single = awaitedSingle(cluster);
  if (single !== undefined) return node === single ? 'alone' : 'waits';
  if (etcd === 'silent' || etcd === 'damaged') return 'noEtcd';
  if (cluster.trouble !== undefined) return 'runs';
  if (leads) return 'leads';
  return etcd === 'started' || etcd === 'foreign' ? 'ready' : 'joining';
}

/** Returns the syncers that exist. `own` has what a single syncer's `ClusterState` lacks. */
export function syncerRows(
  { cluster, setup }: SiteSyncers,
  own: Pick<SyncerRow, 'address' | 'version'>,
): readonly SyncerRow[] {
  if (cluster.mode === 'cluster' && cluster.replicas.length > 0) {
    return cluster.replicas.map((one) => {
      const { node, address, version, self: isSelf } = one;
      return { node, address, version, isSelf, role: roleOf(cluster, one) };
    });
  }
  const role = cluster.mode === 'single' ? 'alone' : 'runs';
  const others = (setup?.machines ?? []).map((one) => {
    const { node, address, version } = one;
    return { node, address, version, isSelf: false, role: machineRole(one) };
  });
  return [{ ...own, node: cluster.node, isSelf: true, role }, ...others];
}

/** Adds a place for each machine that is missing. */
export function withPlaces(rows: readonly SyncerRow[], invited: number): readonly SyncerRow[] {
  const places = Array.from({ length: Math.max(0, siteSize - rows.length) }, (_, at): SyncerRow => {
    const role = at < invited ? 'invited' : 'empty';
    return { node: '', address: '', version: '', isSelf: false, role };
  });
  return [...rows, ...places];
}

export function quorumOf(cluster: ClusterState): keyof typeof quorumTones {
  if (cluster.mode === 'single') return 'single';
  if (awaitedSingle(cluster) !== undefined) return 'standby';
  if (cluster.leader === undefined || cluster.trouble !== undefined) return 'none';
  if (cluster.toleranceUnknown === true) return 'unknown';
  return cluster.oneMayFail === true ? 'yes' : 'no';
}

/** Returns the replicas that can take over, this machine first. */
export function candidatesOf(cluster: ClusterState): readonly Replica[] {
  return cluster.replicas
    .filter((one) => roleOf(cluster, one) === 'ready')
    .sort((a, b) => Number(b.self) - Number(a.self));
}

const replicaVerdicts = {
  single: 'alone',
  standby: 'standby',
  yes: 'safe',
  no: 'fragile',
  none: 'stopped',
  unknown: 'unknown',
} as const;

export const verdictTones = {
  alone: 'good',
  inviting: 'busy',
  checking: 'busy',
  blocked: 'warn',
  ready: 'good',
  switching: 'busy',
  standby: 'busy',
  safe: 'good',
  fragile: 'warn',
  stopped: 'bad',
  unknown: 'unknown',
} as const satisfies Record<string, Tone>;

/** Returns the key of the headline. */
export function judgeReplicas({ cluster, setup }: SiteSyncers): keyof typeof verdictTones {
  if (setup?.phase === 'switching' || setup?.phase === 'ready') return setup.phase;
  if (setup?.phase !== 'preparing') return replicaVerdicts[quorumOf(cluster)];
  if (setup.checks.some(({ state }) => state === 'failed')) return 'blocked';
  return missingMachines(setup) > 0 ? 'inviting' : 'checking';
}

export function missingMachines({ machines }: ReplicaSetup): number {
  return Math.max(0, siteSize - 1 - machines.filter(({ state }) => state === 'arrived').length);
}
