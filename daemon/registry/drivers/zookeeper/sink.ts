// Writes copies: the syncer's own record of each, and in the same transaction the nodes that
// consumers read. Applications' nodes are never written, because ours have their own names
// (records.ts). registry/writer/instances.ts decides whether a copy may be written.

import { leaseSecondsOf, type Instance, type Service } from '../../../model/service.ts';
import { readInstanceStamp, stampKeys } from '../../../model/stamp.ts';
import {
  createCopyWriter as createWriter,
  refusalOfHostName,
  type CopyWriter,
  type Written,
} from '../../writer/instances.ts';
import { isDubboApplication } from '../../codec/dubbo.ts';
import type { LeaseSweeper } from '../../writer/lease-sweeper.ts';
import {
  conflict,
  done,
  failedAs,
  serviceGone,
  tooLarge,
  type Failed,
} from '../../http/write-failure.ts';
import type { WriteResult } from '../../driver.ts';
import type { Write } from './client/protocol.ts';
import type { Content, Roots } from './content.ts';
import { isOutdated } from './failures.ts';
import type { Context } from './context.ts';
import type { Projected } from './projection.ts';
import { nodeName, recordText } from './records.ts';
import type { Store } from './store.ts';
import { join, parentOf, type Tree } from './tree.ts';

/** Maximum size of the record of a copy, in bytes. Each consumer reads as much. */
const maxCopyBytes = 16_384;
/**
 * Maximum size of the list of the names in a folder, in bytes. Java clients cannot read answers above 1 MB, and
 * would find nothing of the service.
 */
const maxListingBytes = 1_000_000;

export interface CopyWriterParts extends Context {
  readonly sweeper: () => Pick<LeaseSweeper, 'kept'>;
}

export function createCopyWriter(parts: CopyWriterParts): CopyWriter {
  const { tree, index, store, projector, owner, sweeper, failed } = parts;
  const pathOf = (ref: Pick<Instance, 'serviceId' | 'instanceId'>): string =>
    recordPath(parts.roots, ref);

  /**
   * Returns the writes that change the existing nodes to those that the copy needs, or why that is
   * impossible.
   */
  const writesFor = (
    copy: Instance,
    service: Service,
    wanted: readonly Projected[],
  ): readonly Write[] | Failed => {
    const path = pathOf(copy);
    const there = tree.get(path);
    if (wanted.length === 0 && !isDubboApplication(copy.properties))
      return unread(copy, projector.layouts());
    const before =
      there?.value.is === 'copy' ? projector.nodesSince(there.value.copy, service) : [];
    const paths = new Set(wanted.map((each) => each.path));
    const crowded = wanted.find(
      (each) =>
        tree.get(each.path) === undefined &&
        index.bytesIn(parentOf(each.path)) + each.path.length > maxListingBytes,
    );
    if (crowded !== undefined) {
      return failedAs(
        'quota',
        `consumers could not read the list of ${parentOf(crowded.path)} any more`,
      );
    }
    const text = recordText({ is: 'copy', copy });
    const data = Buffer.from(text);
    const isSame = there?.value.is === 'copy' && recordText(there.value) === text;
    const record: readonly Write[] =
      there === undefined
        ? [{ kind: 'create', path, data }]
        : isSame
          ? []
          : [{ kind: 'set', path, data, version: there.version }];
    return [
      ...record,
      ...wanted.flatMap((each) => (each.shared === true ? [] : writeOf(tree, each))),
      ...before.flatMap((each): readonly Write[] =>
        each.shared === true || paths.has(each.path) || tree.get(each.path) === undefined
          ? []
          : [{ kind: 'delete', path: each.path }],
      ),
    ];
  };

  /** Returns `overtaken` if a node has changed since it was read. */
  const attempt = async (work: () => Promise<Written>): Promise<Written> => {
    try {
      return await work();
    } catch (error) {
      if (isOutdated(error)) return 'overtaken';
      throw error;
    }
  };
  /**
   * Returns errors of the ensemble, and missing answers, as results. Throws only for bugs and
   * aborted calls.
   */
  const settled =
    <Given extends readonly unknown[], T>(
      call: (...given: [...Given, AbortSignal]) => Promise<WriteResult<T>>,
    ) =>
    async (...given: [...Given, AbortSignal]): Promise<WriteResult<T>> => {
      try {
        return await call(...given);
      } catch (error) {
        const signal = given.at(-1) as AbortSignal;
        if (signal.aborted || error instanceof TypeError) throw error;
        return failed(error);
      }
    };

  const writer = createWriter<{ readonly key: undefined }, Instance>({
    lock: parts.lock,
    // Ids are looked up in the view, so they are not parsed.
    identityOf: () => ({ key: undefined }),
    lockOf: (_, ref) => pathOf(ref),
    stampIn: ({ properties }) => readInstanceStamp(properties),
    // Each write names the version that it replaces, so outdated results do no harm.
    remembers: true,

    async find(ref, _, { to, again }) {
      const seen = index.instance(ref);
      const isEnough = !again && tree.isSynced && (to === 'put' || seen !== undefined);
      if (!isEnough) await tree.refresh();
      return { ok: true, value: isEnough ? seen : index.instance(ref) };
    },

    writeOf(copy) {
      const refusal = refusalOf(copy);
      if (refusal !== undefined) return refusal;
      return (_there, _signal, isSure) =>
        attempt(async () => {
          const service = index.service(copy.serviceId);
          if (service === undefined) return isSure ? serviceGone(copy.serviceId) : 'overtaken';
          const full = { ...copy, version: service.version };
          const nodes = projector.nodesOf(full, service);
          const writes = writesFor(full, service, nodes);
          if ('ok' in writes) return isSure ? writes : 'overtaken';
          // If the record stays the same, no write names its version, and ZooKeeper could not refuse
          // an outdated one. So everything must be read first.
          if (!isSure && writes[0]?.path !== pathOf(copy)) return 'overtaken';
          await writeShared(store, tree, parts.roots, nodes);
          await store.write(writes);
          await owner.claim();
          return done;
        });
    },

    remove: (_there, ref) =>
      attempt(async () => {
        await store.write(removalOf(parts, pathOf(ref)));
        return done;
      }),

    async renew(refs) {
      await tree.refresh();
      await owner.claim();
      const missing = refs.filter((ref) => tree.get(pathOf(ref))?.value.is !== 'copy');
      return { ok: true, value: missing };
    },
    async read(ref) {
      await tree.refresh();
      return { ok: true, value: index.instance(ref) };
    },

    kept(ref, leaseMs) {
      const there = index.instance(ref);
      sweeper().kept(ref, leaseMs ?? (there && leaseSecondsOf(there) * 1_000));
    },
  });
  return {
    putInstance: settled(writer.putInstance),
    removeInstance: settled(writer.removeInstance),
    renew: settled(writer.renew),
    readInstance: settled(writer.readInstance),
  };
}

/** Returns the path of a copy's record. */
export function recordPath(
  { own }: Roots,
  { serviceId, instanceId }: Pick<Instance, 'serviceId' | 'instanceId'>,
): string {
  return [own, 'copies', nodeName(serviceId), nodeName(instanceId)].join('/');
}

/** Returns the writes that remove a copy, with everything that consumers read of it. */
export function removalOf(
  { tree, index, projector }: Pick<Context, 'tree' | 'index' | 'projector'>,
  path: string,
): readonly Write[] {
  const there = tree.get(path);
  if (there?.value.is !== 'copy') return [];
  const { copy } = there.value;
  const service = index.service(copy.serviceId);
  const nodes = service === undefined ? [] : projector.nodesSince(copy, service);
  return [
    { kind: 'delete', path, version: there.version },
    ...nodes.flatMap((each): readonly Write[] =>
      each.shared === true || tree.get(each.path) === undefined
        ? []
        : [{ kind: 'delete', path: each.path }],
    ),
  ];
}

/** Returns the writes that one of our nodes needs to get this content. */
export function writeOf(tree: Tree<Content>, { path, data }: Projected): readonly Write[] {
  const there = tree.get(path);
  if (there === undefined) return [{ kind: 'create', path, data: Buffer.from(data) }];
  const isSame = there.value.is === 'projection' && there.value.text === data;
  return isSame ? [] : [{ kind: 'set', path, data: Buffer.from(data), version: there.version }];
}

/**
 * Writes the nodes that several copies share, before these copies. The driver does not read the
 * folders of these nodes, so a record next to the copies marks them as ours.
 */
export async function writeShared(
  store: Store,
  tree: Tree<Content>,
  { own }: Roots,
  nodes: readonly Projected[],
): Promise<void> {
  for (const { path, data, shared } of nodes) {
    const note = sharedRecordPath(own, path);
    if (shared !== true || tree.get(note) !== undefined) continue;
    const writes: readonly Write[] = [
      { kind: 'create', path: note, data: Buffer.alloc(0) },
      { kind: 'create', path, data: Buffer.from(data) },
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

function refusalOf(copy: Instance): Failed | undefined {
  const bytes = Buffer.byteLength(recordText({ is: 'copy', copy }));
  const isLong = bytes > maxCopyBytes;
  const size = `${copy.instanceId} takes ${bytes} bytes; ${maxCopyBytes} are taken`;
  return refusalOfHostName(copy) ?? (isLong ? tooLarge(size) : undefined);
}

/** Returns the failure for a copy that no application here could read. */
function unread(copy: Instance, layouts: readonly string[]): Failed {
  const where = copy.properties[stampKeys.originCluster] ?? '';
  return conflict(
    `nobody could read the copy of ${where}/${copy.properties[stampKeys.originInstance] ?? ''}: ` +
      `copies are written for ${layouts.join(', ')} (registry.options.layouts)`,
  );
}
