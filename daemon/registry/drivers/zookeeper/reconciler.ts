// Keeps the nodes that consumers read consistent with the syncer's records when applications change.
// Copies move to the layouts that are used here, and leave a folder that another kind of
// application uses.

import type { Instance, Service } from '../../../model/service.ts';
import { readInstanceStamp, stampService } from '../../../model/stamp.ts';
import type { BuiltInEnvironment } from '../../plugin/definition.ts';
import { eachLimited } from '../../each-limited.ts';
import { ZooKeeperError, type Write } from './client/protocol.ts';
import type { Node } from './content.ts';
import { isWritten, sharedRecordPath, writeOf, writeShared } from './sink.ts';
import { isOutdated, isDenied } from './failures.ts';
import type { Context } from './context.ts';
import type { NodeSummary, Projected } from './projection.ts';
import { nodeName } from './records.ts';
import { encodeService, servicePath } from './services.ts';
import { splitIntoCalls } from './transactions.ts';
import { isLeaf } from './tree.ts';

/**
 * One of our nodes without a record may belong to a copy that is just being written or rewritten, so
 * it is only removed after this time.
 */
const orphanGraceMs = 60_000;
const foldersAtOnce = 16;

export interface Reconciler {
  /** Whether this process is the owner, and something has changed or waits for its grace period. */
  isNeeded(isImporting: boolean): boolean;
  /** Works from the tree as it was last refreshed. Rejects if the connection breaks. */
  reconcile(): Promise<void>;
}

export function createReconciler(
  context: Context,
  { background, clock, logger }: Pick<BuiltInEnvironment, 'background' | 'clock' | 'logger'>,
): Reconciler {
  const { tree, index, roots, store, projector, owner } = context;
  /** When each unnecessary node of ours was first seen. */
  let orphans = new Map<string, number>();
  /** Dubbo's empty folders that were made to stay. */
  const keptFolders = new Set<string>();
  let reconciledAt = -1;
  const changesOfOthers = (): number => tree.changes - tree.ownChanges + index.nativeChanges;
  let reconciledOthersAt = -1;

  /**
   * Returns how many writes succeeded. If others change the same nodes at the same time, the next run checks them
   * again. A quota, or a folder of another user, may reject a write.
   */
  const attempt = async (writes: readonly Write[], signal: AbortSignal): Promise<number> => {
    signal.throwIfAborted();
    try {
      await store.write(writes);
      return writes.length;
    } catch (error) {
      if (isOutdated(error)) reconciledAt = -1;
      else if (!(error instanceof ZooKeeperError)) throw error;
    }
    // One of them makes the whole call fail, so they are tried one by one.
    let count = 0;
    if (writes.length > 1) for (const write of writes) count += await attempt([write], signal);
    return count;
  };

  const keepFolders = async (signal: AbortSignal): Promise<void> => {
    for (const path of keptFolders) if (tree.get(path) === undefined) keptFolders.delete(path);
    const empty = [...tree.children(roots.dubbo)].flatMap(({ path }) => {
      const folder = tree.get(`${path}/providers`);
      return folder !== undefined && isLeaf(folder) && !keptFolders.has(folder.path)
        ? [folder.path]
        : [];
    });
    await eachLimited(empty, foldersAtOnce, async (path) => {
      signal.throwIfAborted();
      keptFolders.add(path);
      await store.keepFolder(path).catch((error: unknown) => {
        if (isDenied(error)) return;
        keptFolders.delete(path);
        // A provider has come, and may leave again.
        if (!isOutdated(error)) throw error;
      });
    });
  };

  /**
   * Returns the record that the service of a copy still needs. While applications are in the service,
   * nobody reads it. Without it, the copies would disappear with the last application.
   */
  const missingServiceRecord = ({ serviceId, properties }: Instance): Write | undefined => {
    const path = servicePath(roots, serviceId);
    const service = index.service(serviceId);
    const origin = readInstanceStamp(properties)?.originCluster;
    if (service === undefined || origin === undefined || tree.get(path) !== undefined)
      return undefined;
    const data = encodeService({
      ...service,
      properties: stampService(service.properties, origin),
    });
    return 'ok' in data ? undefined : { kind: 'create', path, data };
  };

  /** Returns the nodes of a copy, and adds those that need a write to `unwritten`. */
  const nodesOf = (
    copy: Instance,
    service: Service,
    unwritten: Map<string, Projected>,
  ): readonly NodeSummary[] => {
    const last = projector.lastNodesOf(copy, service);
    if (last?.every((node) => isWritten(context, node)) === true) return last;
    const nodes = projector.nodesOf(copy, service);
    for (const node of nodes) if (!isWritten(context, node)) unwritten.set(node.path, node);
    return nodes;
  };

  const align = async (signal: AbortSignal): Promise<void> => {
    const wanted = new Set<string>();
    const unwritten = new Map<string, Projected>();
    const sharedRecords = new Set<string>();
    const copies = new Set<string>();
    const serviceRecords = new Map<string, Write>();
    const nowMs = clock.monotonicMs();
    const next = new Map<string, number>();
    const surplus: Write[] = [];
    const isPastGrace = ({ path }: Node): boolean => {
      const sinceMs = orphans.get(path) ?? nowMs;
      next.set(path, sinceMs);
      return nowMs - sinceMs > orphanGraceMs;
    };
    for (const node of index.copies()) {
      const { copy } = node.value;
      copies.add(nodeName(copy.instanceId));
      const record = serviceRecords.has(copy.serviceId) ? undefined : missingServiceRecord(copy);
      if (record !== undefined) serviceRecords.set(copy.serviceId, record);
      const service = index.service(copy.serviceId);
      // The informer does not list a copy without a service, so its lease would never end.
      if (service === undefined && isPastGrace(node)) {
        surplus.push({ kind: 'delete', path: node.path, version: node.version });
      }
      for (const each of service === undefined ? [] : nodesOf(copy, service, unwritten)) {
        if (each.shared === true) sharedRecords.add(sharedRecordPath(roots.own, each.path));
        wanted.add(each.path);
      }
    }
    for (const node of index.projections()) {
      if (node.value.is !== 'projection' || wanted.has(node.path)) continue;
      // A misplaced projection of an existing copy is in the way of consumers, so it gets no grace period.
      if (isPastGrace(node) || copies.has(node.value.of)) {
        surplus.push({ kind: 'delete', path: node.path });
      }
    }
    orphans = next;
    for (const { path, name } of tree.children(`${roots.own}/metadata`)) {
      if (!sharedRecords.has(path)) {
        surplus.push({ kind: 'delete', path }, { kind: 'delete', path: decodeURIComponent(name) });
      }
    }
    // Remove what could mislead consumers before writing anything.
    let count = 0;
    for (const writes of splitIntoCalls(surplus, (each) => [each]))
      count += await attempt(writes, signal);
    const missing = [...unwritten.values()].flatMap((each) =>
      each.shared === true ? [] : writeOf(tree, each),
    );
    missing.push(...serviceRecords.values());
    signal.throwIfAborted();
    await writeShared(context, [...unwritten.values()]);
    for (const writes of splitIntoCalls(missing, (each) => [each]))
      count += await attempt(writes, signal);
    if (count > 0) logger.info({ count }, 'copies were brought in line with the applications here');
  };

  return {
    isNeeded(isImporting) {
      // An import writes each copy as it should be, so one check at its end is enough.
      if (isImporting && reconciledAt >= 0 && reconciledOthersAt === changesOfOthers())
        return false;
      return owner.isOwner && (reconciledAt !== tree.changes || orphans.size > 0);
    },
    async reconcile() {
      reconciledAt = tree.changes;
      reconciledOthersAt = changesOfOthers();
      try {
        const result = await background.run(async ({ signal }) => {
          await align(signal);
          await keepFolders(signal);
        });
        if (result === 'fenced') reconciledAt = -1;
      } catch (error) {
        // A rejected write shows nothing about the reads. The next change leads to another attempt.
        if (!(error instanceof ZooKeeperError)) throw error;
        logger.warn({ err: error }, 'some copies could not be adapted to the applications here');
      }
    },
  };
}
