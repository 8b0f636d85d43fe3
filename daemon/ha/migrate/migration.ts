// Copies the mapping, and then the held removals, between SQLite and etcd in atomic batches. An
// interrupted run can be repeated and writes only what differs. The site may keep running and
// changing.

import { isDeepStrictEqual } from 'node:util';
import { SyncerError } from '../../../proto/errors.ts';
import type { EtcdKv } from '../../support/etcd/kv.ts';
import { mappingCodec, toWrite } from '../../store/etcd/mapping.ts';
import { batchSize } from '../../store/etcd/pending-writes.ts';
import { markerWrite } from '../../store/etcd/replicated-map.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import { readMappings } from '../../store/etcd/mapping-snapshot.ts';
import { mappingDifference, type MappingDifference } from '../../store/etcd/mapping-difference.ts';
import type { MappingChange } from '../../store/sqlite/operations.ts';
import { heldPrefix, heldWrites, readHeldEntries } from '../../store/etcd/held-value.ts';
import type { HeldRemoval, Mapping } from '../../store/ports.ts';
import { clusterKey, leaderKey, nobodyLeads } from '../keys.ts';
import { singleSyncerWrite } from '../single-syncer-watch.ts';

export interface MigrationStore {
  /** Rejects with `cluster.*` or `store.*` errors. */
  read(): Promise<{ readonly mappings: readonly Mapping[]; readonly unreadable: number }>;
  /** Makes the store writable. Rejects if this store may not be written to now. */
  prepare(changes: number): Promise<void>;
  /** Writes all of these changes or none. */
  write(changes: readonly MappingChange[]): Promise<void>;
  readonly changesPerWrite: number;
  /** Returns the held removals with the decisions of people. */
  readHeld(): Promise<readonly HeldRemoval[]>;
  /** Replaces the held removals. */
  writeHeld(held: readonly HeldRemoval[]): Promise<void>;
}

export interface MigrationResult {
  readonly plan: Pick<MappingDifference, 'puts' | 'deletes' | 'equal'>;
  readonly unreadable: number;
  readonly written: number;
  /** Mappings in the target at the end. */
  readonly total: number;
  /** Changes that are still missing because the source kept changing, normally 0. */
  readonly differing: number;
}

export interface MigrationOptions {
  /** Only reports the plan. */
  readonly planOnly: boolean;
  readonly planned: (plan: MigrationResult['plan'], unreadable: number) => void;
  readonly progress: (done: number, total: number) => void;
  readonly signal: AbortSignal;
}

/** How often the two are compared and the difference written, because a running site changes meanwhile. */
const passes = 3;

/** Makes `to` equal to `from`. Rejects with the errors of the stores, or with `request.cancelled`. */
export async function migrateMapping(
  from: MigrationStore,
  to: MigrationStore,
  options: MigrationOptions,
): Promise<MigrationResult> {
  let written = 0;
  let plan: MigrationResult['plan'] | undefined;
  for (let pass = 1; ; pass += 1) {
    const [source, target] = [await from.read(), await to.read()];
    const { changes, ...counts } = mappingDifference(source.mappings, target.mappings);
    const unreadable = source.unreadable + target.unreadable;
    if (plan === undefined) options.planned(counts, unreadable);
    plan ??= counts;
    if (options.planOnly || changes.length === 0 || pass > passes) {
      if (!options.planOnly) await migrateHeld(from, to, pass > 1);
      const total = target.mappings.length;
      return { plan, unreadable, written, total, differing: changes.length };
    }
    if (pass === 1) await to.prepare(changes.length);
    for (let at = 0; at < changes.length; at += to.changesPerWrite) {
      if (options.signal.aborted) throw new SyncerError('request.cancelled');
      const part = changes.slice(at, at + to.changesPerWrite);
      await to.write(part);
      written += part.length;
      options.progress(at + part.length, changes.length);
    }
  }
}

async function migrateHeld(
  from: MigrationStore,
  to: MigrationStore,
  isPrepared: boolean,
): Promise<void> {
  const byId = (held: readonly HeldRemoval[]): unknown => new Map(held.map((one) => [one.id, one]));
  const [source, target] = [await from.readHeld(), await to.readHeld()];
  if (isDeepStrictEqual(byId(source), byId(target))) return;
  if (!isPrepared) await to.prepare(source.length);
  await to.writeHeld(source);
}

/** Returns etcd as a store. It can only be written to while no replica leads, and only by its own cluster. */
export function etcdMigrationStore(etcd: EtcdKv, cluster: string): MigrationStore {
  const refuse = async (count: number): Promise<void> => {
    const node = await leaderIn(etcd);
    if (node !== undefined) throw new SyncerError('cluster.leads', { node, count });
  };
  return {
    changesPerWrite: batchSize,
    async read() {
      const { entry } = await orUnavailable(etcd.get(clusterKey));
      const other = entry === undefined ? cluster : Buffer.from(entry.value).toString();
      if (other !== cluster) throw new SyncerError('cluster.other-cluster', { cluster, other });
      const { mappings, unreadable } = await orUnavailable(readMappings(etcd));
      return { mappings, unreadable: unreadable.length };
    },
    async prepare(changes) {
      await refuse(changes);
      const absent = { key: clusterKey, createdRevision: 0 };
      await orUnavailable(
        etcd.commit([absent], [{ type: 'put', key: clusterKey, value: cluster }]),
      );
    },
    async write(changes) {
      const writes = mappingCodec.encode(changes.map(toWrite));
      const { succeeded } = await orUnavailable(etcd.commit([nobodyLeads], writes));
      if (!succeeded) await refuse(changes.length);
    },
    async readHeld() {
      const { entries } = await orUnavailable(etcd.read(heldPrefix));
      return readHeldEntries(entries);
    },
    async writeHeld(held) {
      const { entries } = await orUnavailable(etcd.read(heldPrefix));
      const writes = heldWrites(entries, held);
      for (let at = 0; at < writes.length; at += batchSize) {
        const part = writes.slice(at, at + batchSize);
        const { succeeded } = await orUnavailable(
          etcd.commit([nobodyLeads], [markerWrite(heldPrefix), ...part]),
        );
        if (!succeeded) await refuse(writes.length);
      }
    },
  };
}

/**
 * Records in etcd that `node` runs in single mode, so that no replica wins a term until it has
 * left. Rejects with `cluster.two-writers` if a replica leads already.
 */
export async function announceSingle(etcd: EtcdKv, node: string): Promise<void> {
  const { succeeded } = await orUnavailable(etcd.commit([nobodyLeads], [singleSyncerWrite(node)]));
  if (succeeded) return;
  const leader = await leaderIn(etcd);
  throw new SyncerError('cluster.two-writers', { node: leader ?? '?', single: node });
}

async function leaderIn(etcd: EtcdKv): Promise<string | undefined> {
  const { entry } = await orUnavailable(etcd.get(leaderKey));
  if (entry === undefined) return undefined;
  return (JSON.parse(Buffer.from(entry.value).toString()) as { node: string }).node;
}

async function orUnavailable<T>(request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (cause) {
    const reason = grpcReason(cause);
    throw new SyncerError('cluster.etcd-away', { reason }, cause);
  }
}
