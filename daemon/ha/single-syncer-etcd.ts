// A single syncer with `--etcd-addr` keeps its mapping in that etcd, under a lock, unless somebody else uses the keys.

import { originalPrefix, ownPrefix } from '../store/etcd/mapping.ts';
import { MappingMirror } from '../store/etcd/mapping-mirror.ts';
import type { MappingLocation, Store } from '../store/ports.ts';
import type { StoreContext } from '../store/sqlite/buffered-store.ts';
import { Moment, sleep } from '../support/clock.ts';
import type { EtcdClient } from '../support/etcd/client.ts';
import type { EtcdEntry, EtcdGuard, EtcdKv } from '../support/etcd/kv.ts';
import { grpcReason } from '../support/grpc-reason.ts';
import { SingleSyncerRole } from '../sync/role-single.ts';
import { createSingleCoordinator } from './coordinator-single.ts';
import type { Coordinator } from './coordinator.ts';
import { clusterKey, nobodyLeads, replicaPrefix } from './keys.ts';

type Etcd = EtcdKv & Pick<EtcdClient, 'grant' | 'keepAlive' | 'revoke' | 'close'>;
type Problem = Omit<NonNullable<MappingLocation['problem']>, 'sinceMs'>;

export interface SingleEtcdOptions extends StoreContext {
  readonly site: string;
  readonly node: string;
  readonly registry: string;
  /** The names that the site had before a rename or a move. */
  readonly formerNames: readonly string[];
  readonly connect: () => Promise<Etcd>;
}

/** Names the single syncer that writes. Replicas do not read it, so it delays no election. */
const lockKey = `${ownPrefix}mapping-writer`;
/** Names the last such syncer, also while it is stopped. An unrelated site may have the same name. */
const lastWriterKey = `${ownPrefix}mapping-last-writer`;
/** How long the lock of a syncer that has crashed keeps another one out. */
const leaseSeconds = 30;
const checkEveryMs = 5_000;
const flushTimeoutMs = 1_000;

const textOf = (entry: EtcdEntry | undefined): string | undefined =>
  entry && Buffer.from(entry.value).toString();

export function createSingleWithEtcd(sqlite: Store, options: SingleEtcdOptions): Coordinator {
  const { site, node, registry, formerNames, clock, logger } = options;
  const mirror = new MappingMirror(sqlite, options);
  const single = createSingleCoordinator(mirror.store);
  const stopping = new AbortController();
  const writer = `${node} at ${registry}`;
  let etcd: Etcd | undefined;
  let lease: string | undefined;
  let problem: { readonly cause: Problem; readonly since: Moment } | undefined;

  /** Returns who else uses the keys, if anybody does. */
  const findHolder = async (
    client: Etcd,
    owner: string | undefined,
    lockedBy = writer,
  ): Promise<Problem | undefined> => {
    if (owner === undefined) {
      const { entries } = await client.read(originalPrefix, 'keys');
      return entries.length > 0 ? { reason: 'go', detail: '' } : undefined;
    }
    if (owner !== site && !formerNames.includes(owner)) return { reason: 'site', detail: owner };
    const replicas = (await client.read(replicaPrefix, 'keys')).entries;
    const names = replicas.map(({ key }) => key.slice(replicaPrefix.length));
    if (names.length > 0) return { reason: 'replicas', detail: names.join(', ') };
    if (lockedBy !== writer) return { reason: 'syncer', detail: lockedBy };
    // The site has kept its syncer or its registry, or else it has moved and has another name.
    const last = textOf((await client.get(lastWriterKey)).entry) ?? writer;
    const isOwn = last.startsWith(`${node} at `) || last.endsWith(` at ${registry}`);
    return isOwn || owner !== site ? undefined : { reason: 'namesake', detail: last };
  };

  /** Takes or renews the lock. Rejects if etcd does not answer. */
  const check = async (client: Etcd): Promise<Problem | undefined> => {
    const [{ entry: owner }, { entry: lock }] = await Promise.all([
      client.get(clusterKey),
      client.get(lockKey),
    ]);
    const holder = await findHolder(client, textOf(owner), textOf(lock));
    if (holder !== undefined) return holder;
    const isLocked = lease !== undefined && lock?.lease === lease;
    if (isLocked && mirror.hasLock && (await client.keepAlive(lock.lease)) > 0) return undefined;
    mirror.end();
    stopping.signal.throwIfAborted();
    lease = await client.grant(leaseSeconds);
    const { succeeded, revision } = await client.commit(
      [nobodyLeads, unchanged(clusterKey, owner), unchanged(lockKey, lock)],
      [
        { type: 'put', key: clusterKey, value: site },
        { type: 'put', key: lockKey, value: writer, lease },
        { type: 'put', key: lastWriterKey, value: writer },
      ],
    );
    if (!succeeded) return { reason: 'error', detail: 'another syncer has just taken the keys' };
    const guarded: EtcdKv = {
      ...client,
      commit: (guards, writes) => client.commit([...guards, nobodyLeads], writes),
    };
    await mirror.begin(guarded, {
      key: lockKey,
      createdRevision: lock?.createdRevision ?? revision,
    });
    return undefined;
  };

  const note = (found: Problem | undefined): void => {
    if (found?.reason !== problem?.cause.reason) {
      if (found === undefined) logger.info({}, 'the mapping is stored in etcd again');
      else logger.warn({ ...found }, 'the mapping is only stored in SQLite');
    }
    problem = found && { cause: found, since: problem?.since ?? new Moment(clock) };
  };

  const run = async (): Promise<never> => {
    for (;;) {
      let found: Problem | undefined;
      try {
        found = await check((etcd ??= await options.connect()));
      } catch (error) {
        found = { reason: 'error', detail: grpcReason(error) };
      }
      if (found !== undefined || stopping.signal.aborted) mirror.end();
      stopping.signal.throwIfAborted();
      mirror.repair();
      note(found ?? (mirror.error === '' ? undefined : { reason: 'error', detail: mirror.error }));
      await sleep(clock, checkEveryMs, stopping.signal);
    }
  };

  return {
    ...single,
    createRole: (deps) => new SingleSyncerRole(deps, () => mirror.verify()),
    mappingLocation: () => ({
      isInEtcd: mirror.isCurrent,
      problem: problem && { ...problem.cause, sinceMs: problem.since.dateMs },
    }),
    start(context) {
      // It only rejects when this syncer stops.
      run().catch(() => undefined);
      return single.start(context);
    },
    async stop() {
      await mirror.flushed(flushTimeoutMs);
      if (mirror.hasLock && lease !== undefined) await etcd?.revoke(lease).catch(() => undefined);
      mirror.end();
      stopping.abort();
      etcd?.close();
      await single.stop();
    },
  };
}

function unchanged(key: string, entry: EtcdEntry | undefined): EtcdGuard {
  return entry === undefined
    ? { key, createdRevision: 0 }
    : { key, changedRevision: entry.changedRevision };
}
