// Registers a replica in etcd while it runs. This ensures that an etcd serves one cluster with one
// registry and at most three replicas. The entry ends with the replica's lease.

import { randomBytes } from 'node:crypto';
import { SyncerError } from '../../../proto/errors.ts';
import { ownPrefix } from '../../store/etcd/mapping.ts';
import type { EtcdEntry } from '../../support/etcd/kv.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { sleep, type Clock } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { EtcdClient } from '../../support/etcd/client.ts';
import { isSupportedEtcd } from '../etcd-member/version.ts';
import { clusterKey, replicaPrefix } from '../keys.ts';

export interface Registrant {
  readonly cluster: string;
  readonly node: string;
  readonly registry: string;
  /** Set if it runs a member. etcd admits three of those, whatever entries their predecessors have left. */
  readonly isMember?: boolean;
}

const secretKey = `${ownPrefix}replica-secret`;
const maxReplicas = 3;
/** How long a dead replica keeps its slot. */
const leaseSeconds = 30;
const renewEveryMs = 5_000;
const retryMs = 500;

type RegistrationEtcd = Pick<
  EtcdClient,
  'status' | 'get' | 'read' | 'commit' | 'grant' | 'keepAlive' | 'revoke'
>;

export interface Registration {
  /** The same at all replicas. They prove with it that they belong to this site, also in an open pool. */
  readonly secret: string;
  /** Frees the slot at once for another replica. Never rejects. */
  leave(): Promise<void>;
}

interface Entry {
  readonly lease: string;
  readonly secret: string;
}

/**
 * Registers a replica and keeps it registered until `signal` aborts. Resolves after the first
 * registration. Rejects with `etcd.unsupported`, `cluster.other-cluster`, `cluster.other-registry`
 * or `cluster.fourth-replica`. Retries while etcd does not answer.
 */
export async function register(
  etcd: RegistrationEtcd,
  who: Registrant,
  context: { readonly clock: Clock; readonly logger: Logger; readonly signal: AbortSignal },
): Promise<Registration> {
  const { clock, logger, signal } = context;
  let logged = '';
  for (;;) {
    try {
      return keepRegistered(etcd, who, await createEntry(etcd, who), context);
    } catch (error) {
      if (error instanceof SyncerError) throw error;
      const text = grpcReason(error);
      if (text !== logged) logger.warn({ error: text }, `could not register in etcd: ${text}`);
      logged = text;
    }
    await sleep(clock, retryMs, signal);
  }
}

function keepRegistered(
  etcd: RegistrationEtcd,
  who: Registrant,
  first: Entry,
  { clock, logger, signal }: Parameters<typeof register>[2],
): Registration {
  let entry = first;
  const renew = async (): Promise<void> => {
    try {
      // The lease is gone: etcd was away for longer than it lasts, or lost its data.
      if ((await etcd.keepAlive(entry.lease)) <= 0) entry = await createEntry(etcd, who);
    } catch (error) {
      logger.debug({ error: String(error) }, 'could not renew the registration in etcd');
    }
    if (!signal.aborted) clock.after(renewEveryMs, () => void renew());
  };
  clock.after(renewEveryMs, () => void renew());
  return {
    get secret() {
      return entry.secret;
    },
    leave: () => etcd.revoke(entry.lease).catch(() => undefined),
  };
}

/** Writes the replica's entry and checks the others. */
async function createEntry(etcd: RegistrationEtcd, who: Registrant): Promise<Entry> {
  const { version } = await etcd.status();
  if (version !== '' && !isSupportedEtcd(version)) {
    throw new SyncerError('etcd.unsupported', { binary: '--etcd-addr', version });
  }
  const other = await putIfAbsent(etcd, clusterKey, who.cluster);
  if (other !== who.cluster) {
    throw new SyncerError('cluster.other-cluster', { cluster: who.cluster, other });
  }
  const secret = await putIfAbsent(etcd, secretKey, randomBytes(32).toString('hex'));
  const lease = await etcd.grant(leaseSeconds);
  try {
    const { registry } = who;
    const value = JSON.stringify({ registry });
    await etcd.commit([], [{ type: 'put', key: replicaPrefix + who.node, value, lease }]);
    checkAdmissible((await etcd.read(replicaPrefix)).entries, who);
    return { lease, secret };
  } catch (error) {
    await etcd.revoke(lease).catch(() => undefined);
    throw error;
  }
}

/** Returns the value that the key has afterwards. */
async function putIfAbsent(etcd: RegistrationEtcd, key: string, value: string): Promise<string> {
  await etcd.commit([{ key, createdRevision: 0 }], [{ type: 'put', key, value }]);
  const { entry } = await etcd.get(key);
  return entry === undefined ? value : Buffer.from(entry.value).toString();
}

/** Throws if this replica may not stay. Of several that register at once, the earlier ones stay. */
function checkAdmissible(entries: readonly EtcdEntry[], who: Registrant): void {
  const own = entries.find(({ key }) => key === replicaPrefix + who.node);
  const before = entries.filter(
    (one) => own !== undefined && one.createdRevision < own.createdRevision,
  );
  const differs = before.find(({ value }) => registryOf(value) !== who.registry);
  if (differs !== undefined) {
    throw new SyncerError('cluster.other-registry', { node: nodeOf(differs) });
  }
  if (who.isMember !== true && before.length >= maxReplicas) {
    const members = before.map(nodeOf).sort().join(', ');
    throw new SyncerError('cluster.fourth-replica', { node: who.node, members });
  }
}

function nodeOf({ key }: EtcdEntry): string {
  return key.slice(replicaPrefix.length);
}

function registryOf(value: Uint8Array): string {
  try {
    return (JSON.parse(Buffer.from(value).toString()) as { registry: string }).registry;
  } catch {
    return '';
  }
}
