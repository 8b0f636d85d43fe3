// Writes copies: the record of each, and in the same transaction the projections that consumers read. Applications'
// nodes are never written, because ours have their own names (records.ts).

import type { Instance, Service } from '../../../model/service.ts';
import { stampKeys } from '../../../model/stamp.ts';
import type { Put, Sink, Written } from '../../assemble.ts';
import { isDubboApplication } from '../../codec/dubbo/metadata.ts';
import {
  conflict,
  done,
  failedAs,
  serviceGone,
  tooLarge,
  type Failed,
} from '../../write-failure.ts';
import type { Write } from './client/protocol.ts';
import type { Content, Roots } from './content.ts';
import type { Context } from './context.ts';
import { isOutdated, tryRead, tryWrite } from './failures.ts';
import { listedBytes } from './node-index.ts';
import type { NodeSummary, Projected } from './projection.ts';
import { nodeName, recordText } from './records.ts';
import { storedServices } from './services.ts';
import { join, parentOf, type Tree, type TreeWrite } from './tree.ts';

/** Each consumer reads as much for each copy. */
const maxCopyBytes = 16_384;
/** Java clients cannot read a folder's list of names above 1 MB, and would find nothing of the service. */
const maxListingBytes = 1_000_000;

type Ids = Pick<Instance, 'serviceId' | 'instanceId'>;
/** By folder: the bytes that running writes add to its list of names. */
type Reserved = Map<string, number>;

export function createSink(context: Context): Sink<Instance> {
  const { tree, index, store, owner } = context;
  const reserved: Reserved = new Map();
  const registered = (ref: Ids): readonly Instance[] => {
    const instance = index.instance(ref);
    return instance === undefined ? [] : [instance];
  };

  return {
    get: (ref, signal) =>
      tryRead(context, signal, async () => {
        await tree.refresh();
        return registered(ref);
      }),

    // Each write names the version that it replaces, so a stale tree does no harm. Only "already gone" needs a read.
    peek(ref, intent) {
      const found = registered(ref);
      return tree.isSynced && (intent === 'put' || found.length > 0) ? found : undefined;
    },

    decode: (instance) => instance,
    put: (put, signal) => tryWrite(context, signal, () => putCopy(context, put, reserved)),

    delete: (_instance, ref, signal) =>
      tryWrite(context, signal, async () => {
        await store.write(removalOf(context, ref));
        return done;
      }),

    renew: (refs, signal) =>
      tryRead(context, signal, async () => {
        await tree.refresh();
        await owner.claim();
        return refs.filter((ref) => index.copy(ref) === undefined);
      }),

    services: storedServices(context),
    leases: {
      isOwner: (signal) =>
        tryRead(context, signal, async () => {
          await tree.refresh();
          return owner.isOwner;
        }),
    },
  };
}

async function putCopy(
  context: Context,
  { copy, confirmed }: Put<Instance>,
  reserved: Reserved,
): Promise<Written> {
  const { index, roots, store, projector, owner } = context;
  const service = index.service(copy.serviceId);
  if (service === undefined) return confirmed ? serviceGone(copy.serviceId) : 'overtaken';
  const { version } = service;
  const versioned = copy.version === version ? copy : { ...copy, version };
  const path = recordPath(roots, copy);
  const nodes = projector.nodesOf(versioned, service);
  const writes = writesFor(context, { path, copy: versioned }, service, nodes, reserved);
  if ('ok' in writes) return confirmed ? writes : 'overtaken';
  // If the record stays the same, no write names its version, and ZooKeeper could not reject a stale one.
  if (!confirmed && writes[0]?.path !== path) return 'overtaken';
  const release = reserve(
    reserved,
    writes.filter((each) => each.kind === 'create' && each.path !== path),
  );
  try {
    if (nodes.some(({ shared }) => shared === true)) await writeShared(context, nodes);
    await store.write(writes);
  } finally {
    release();
  }
  if (!owner.isOwner) await owner.claim();
  return done;
}

/** Counts the names of new nodes until the returned function is called. */
function reserve(reserved: Reserved, nodes: readonly Pick<Write, 'path'>[]): () => void {
  const names = nodes.map(({ path }) => {
    const folder = parentOf(path);
    return { folder, bytes: listedBytes(path.slice(folder.length + 1)) };
  });
  const add = (sign: 1 | -1): void => {
    for (const { folder, bytes } of names) {
      const sum = (reserved.get(folder) ?? 0) + sign * bytes;
      if (sum === 0) reserved.delete(folder);
      else reserved.set(folder, sum);
    }
  };
  add(1);
  return () => add(-1);
}

/** Returns the writes that change the existing nodes to those that the copy needs, or why that is impossible. */
function writesFor(
  { tree, index, projector }: Context,
  { path, copy }: { readonly path: string; readonly copy: Instance },
  service: Service,
  wanted: readonly Projected[],
  reserved: Reserved,
): readonly Write[] | Failed {
  if (wanted.length === 0 && !isDubboApplication(copy.properties)) {
    return unreadable(copy, projector.layouts());
  }
  const bytesIn = (folder: string): number => index.bytesIn(folder) + (reserved.get(folder) ?? 0);
  const crowded = wanted.find(
    (node) =>
      bytesIn(parentOf(node.path)) + node.path.length > maxListingBytes &&
      tree.get(node.path) === undefined,
  );
  if (crowded !== undefined) {
    const folder = parentOf(crowded.path);
    return failedAs('quota', `consumers could not read the list of ${folder} any more`);
  }
  const existing = tree.get(path);
  const before = existing?.value.is === 'copy' ? existing.value.copy : undefined;
  const value = { is: 'copy', copy } as const;
  const text = recordText(value);
  const data = Buffer.from(text);
  if (data.length > maxCopyBytes) {
    return tooLarge(`${copy.instanceId} takes ${data.length} bytes; the limit is ${maxCopyBytes}`);
  }
  const writes: TreeWrite<Content>[] = [];
  if (existing === undefined) writes.push({ kind: 'create', path, data, value });
  else if (before === undefined || recordText({ is: 'copy', copy: before }) !== text) {
    writes.push({ kind: 'set', path, data, value, version: existing.version });
  }
  for (const node of wanted) if (node.shared !== true) writes.push(...writeOf(tree, node));
  if (before === undefined) return writes;
  const paths = new Set(wanted.map((node) => node.path));
  const obsolete = projector.nodesSince(before, service).filter((node) => !paths.has(node.path));
  return [...writes, ...deletionsOf(tree, obsolete)];
}

function recordPath({ own }: Roots, { serviceId, instanceId }: Ids): string {
  return [own, 'copies', nodeName(serviceId), nodeName(instanceId)].join('/');
}

/** Returns the writes that remove a copy with its projections. */
function removalOf({ tree, index, roots, projector }: Context, ref: Ids): readonly Write[] {
  const path = recordPath(roots, ref);
  const existing = tree.get(path);
  if (existing?.value.is !== 'copy') return [];
  const service = index.service(ref.serviceId);
  const nodes = service === undefined ? [] : projector.nodesSince(existing.value.copy, service);
  return [{ kind: 'delete', path, version: existing.version }, ...deletionsOf(tree, nodes)];
}

/** Shared nodes are left to the reconciler. */
function deletionsOf(tree: Tree<Content>, nodes: readonly Projected[]): readonly Write[] {
  return nodes
    .filter(({ path, shared }) => shared !== true && tree.get(path) !== undefined)
    .map(({ path }) => ({ kind: 'delete', path }));
}

/** Returns the writes that one of our nodes needs to get this content. */
export function writeOf(tree: Tree<Content>, node: Projected): readonly TreeWrite<Content>[] {
  const { path, data, value } = node;
  const there = tree.get(path);
  if (there === undefined) return [{ kind: 'create', path, data, value }];
  return hasContent(tree, node) ? [] : [{ kind: 'set', path, data, version: there.version }];
}

function hasContent(tree: Tree<Content>, { path, hash }: NodeSummary): boolean {
  const there = tree.get(path)?.value;
  return there?.is === 'projection' && there.hash === hash;
}

/** Whether one of our nodes needs no write. */
export function isWritten({ tree, roots }: Context, node: NodeSummary): boolean {
  return node.shared === true
    ? tree.get(sharedRecordPath(roots.own, node.path)) !== undefined
    : hasContent(tree, node);
}

/**
 * Writes the nodes that several copies share, before these copies. The driver does not read the
 * folders of these nodes, so a record next to the copies marks them as ours.
 */
export async function writeShared(
  { store, tree, roots }: Context,
  nodes: readonly Projected[],
): Promise<void> {
  for (const { path, data, shared } of nodes) {
    if (shared !== true) continue;
    const record = sharedRecordPath(roots.own, path);
    if (tree.get(record) !== undefined) continue;
    const writes: readonly Write[] = [
      { kind: 'create', path: record, data: Buffer.alloc(0) },
      { kind: 'create', path, data },
    ];
    // Another copy has written the same node at the same time.
    await store.write(writes).catch((error: unknown) => {
      if (!isOutdated(error)) throw error;
    });
  }
}

/** Returns the path of the record for a shared node. */
export function sharedRecordPath(own: string, path: string): string {
  return join(`${own}/metadata`, encodeURIComponent(path));
}

/** Returns the failure for a copy that no application here could read. */
function unreadable(copy: Instance, layouts: readonly string[]): Failed {
  const where = copy.properties[stampKeys.originCluster] ?? '';
  return conflict(
    `nobody could read the copy of ${where}/${copy.properties[stampKeys.originInstance] ?? ''}: ` +
      `copies are written for ${layouts.join(', ')} (registry.options.layouts)`,
  );
}
