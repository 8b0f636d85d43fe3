// A peer, a status, an instance and a member as tests need them: healthy, and changed by `more`.

import { withInfo } from '../../mesh/directory/members.ts';
import type { Member } from '../../mesh/directory/types.ts';
import type { InstanceRow, PeerStatus, SyncStatus } from '../../sync/types.ts';

export const startedMs = Date.UTC(2026, 0, 2, 3, 4, 5);

export const lag = {
  windowSeconds: 300,
  samples: 40,
  p50Ms: 84,
  p99Ms: 290,
  worstMs: 310,
  p50ErrorMs: 4,
  p99ErrorMs: 20,
  worstErrorMs: 30,
  lastSampleMs: Date.now(),
};

/** Returns a peer in sync that was just heard. */
export function peerStatus(more: Partial<PeerStatus> = {}): PeerStatus {
  const nowMs = Date.now();
  return {
    cluster: 'shanghai',
    link: 'connected',
    linkReason: '',
    sinceMs: nowMs - 60_000,
    lastHeardMs: nowMs,
    originHealth: 'healthy',
    originReason: '',
    provenEqualMs: nowMs - 2_000,
    clockOffsetMs: 3,
    roundTripMs: 12,
    services: 4,
    instances: 212,
    copies: 212,
    pending: 0,
    held: 0,
    expiresAtMs: undefined,
    paused: false,
    lag,
    ...more,
  };
}

export function syncStatus(more: Partial<SyncStatus> = {}): SyncStatus {
  return {
    cluster: 'beijing',
    role: 'leader',
    registry: {
      kind: 'servicecenter',
      address: 'http://127.0.0.1:30100',
      version: '1.4.8',
      findings: { 'batch-heartbeat': '1.x' },
      roundMs: 12,
      intervalMs: 120,
    },
    condition: { state: 'answering' },
    conditionSinceMs: startedMs,
    pausedAll: false,
    nativeServices: 3,
    nativeInstances: 1_204,
    foreignServices: 4,
    foreignInstances: 212,
    exportedServices: 3,
    exportedInstances: 1_204,
    exportEpoch: 'e1',
    exportRevision: 812,
    queue: { waiting: 0, inFlight: 0, writesPerSecond: 0, etaMs: undefined },
    leases: { kept: 212, inTimeShare: 1, lastRoundMs: startedMs },
    peers: [peerStatus()],
    conflicts: 0,
    storeProblem: undefined,
    ...more,
  };
}

/** Returns the row with number `index` of a large registry. */
export function instanceRow(index: number, more: Partial<InstanceRow> = {}): InstanceRow {
  const id = `i-${String(index).padStart(6, '0')}`;
  const serviceId = `s-${String(index % 500).padStart(3, '0')}`;
  return {
    key: {
      domain: 'default',
      project: 'default',
      environment: '',
      app: 'shop',
      name: `svc-${String(index % 500).padStart(3, '0')}`,
      version: '1.0.0',
    },
    instance: {
      serviceId,
      instanceId: id,
      endpoints: [`rest://10.0.${index % 250}.7:${8_000 + (index % 1_000)}`],
      hostName: `host-${index}`,
      status: 'UP',
      properties: { zone: 'a' },
      healthCheck: { mode: 'push', port: 0, interval: 30, times: 3, url: '' },
      dataCenterInfo: undefined,
      version: '1.0.0',
    },
    originCluster: index % 3 === 0 ? 'beijing' : 'shanghai',
    originServiceId: serviceId,
    originInstanceId: `o-${index}`,
    state: index % 3 === 0 ? 'native' : 'in-sync',
    stateReason: undefined,
    leaseUntilMs: undefined,
    expiresAtMs: undefined,
    sinceMs: startedMs + index,
    ...more,
  };
}

export function poolMember(name: string, site: string, more: Partial<Member> = {}): Member {
  return withInfo({
    name,
    address: '10.0.0.10',
    port: 30_190,
    status: 'alive',
    tags: {
      'syncer-cluster-name': site,
      'syncer-rpc-port': '30191',
      'syncer-cluster-port': '30192',
      'syncer-tls-enabled': 'false',
      'syncer-api': '1',
      'syncer-version': '0.5.0',
    },
    roundTripMs: 1.5,
    sinceMs: startedMs,
    ...more,
  });
}
