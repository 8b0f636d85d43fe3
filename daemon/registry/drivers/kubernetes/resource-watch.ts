// Reads all objects of one kind: lists them page by page, then watches them from that version on.

import { setImmediate as turn } from 'node:timers/promises';
import * as z from 'zod';
import { backoff } from '../../../support/backoff.ts';
import { sleep, type Clock } from '../../../support/clock.ts';
import type { Random } from '../../../support/random.ts';
import { RecentWrites } from '../../assemble.ts';
import { badAnswer, type Result, type RegistryError } from '../../result.ts';
import { rejectionIn, type Client } from './client.ts';
import { objectKey } from './wire.ts';

/** As in client-go. */
const pageSize = 500;
/**
 * The server ends a watch after this time, in seconds. Another server of a cluster can then
 * continue it.
 */
const watchSeconds = 1_800;
/** If a watch ends sooner than this, the next one starts only after a pause. */
const shortWatchMs = 1_000;
/** The server asks for up to 30 s while it builds its cache. A proxy must not stop the reading for hours. */
const maxPauseMs = 120_000;
/** No list is that old when it ends: the server expires its pages after five minutes. */
const maxWriteAgeMs = 600_000;

export interface Named {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly resourceVersion: string;
  };
}

export interface ResourceWatchOptions<T extends Named> {
  readonly client: Client;
  readonly clock: Clock;
  readonly random: Random;
  /**
   * `/api/v1/services`, or the same with a namespace. A function if the cluster has to be asked for
   * the path.
   */
  readonly path: string | (() => Promise<Result<string>>);
  readonly shape: z.ZodType<T>;
  /** Called when an object was added or changed, or with `undefined` when it was removed. */
  changed(key: string, object: T | undefined): void;
  /** Called when `synced` or `error` may have changed. */
  statusChanged(): void;
  /** Called before a list is applied that has none of the known objects, so may be from another cluster. */
  readonly replaced?: () => void;
}

export interface WatchState {
  /** Empty while the cluster has not been asked for it. */
  readonly path: string;
  start(): void;
  stop(): Promise<void>;
  /** Whether everything was read at least once. */
  readonly synced: boolean;
  /** How often everything was read. Until the next time, the server reports every change. */
  readonly lists: number;
  /** Why the objects may be outdated. `undefined` if they are current. */
  readonly error: RegistryError | undefined;
}

export interface ResourceWatch<T extends Named> extends WatchState {
  /** Adds the result of our own write, before the watch reports it. */
  wrote(object: T): void;
  /** Drops an object that we removed, before the watch reports it. */
  removed(object: T): void;
  get(key: string): T | undefined;
  /** Reads an object in an answer, or throws. */
  parse(raw: unknown): T;
}

const listShape = z.object({
  metadata: z.object({ resourceVersion: z.string(), continue: z.string().optional() }),
  items: z.array(z.unknown()).nullable(),
});
const eventShape = z.object({ type: z.string(), object: z.unknown() });
const bookmarkShape = z.object({ metadata: z.object({ resourceVersion: z.string() }) });

export function createResourceWatch<T extends Named>(
  options: ResourceWatchOptions<T>,
): ResourceWatch<T> {
  const { client, clock, shape } = options;
  let path = typeof options.path === 'string' ? options.path : '';
  const objects = new Map<string, T>();
  /** By uid. A list may be older than these writes, and the watch may still report states from before a deletion. */
  const writes = new RecentWrites<true>(clock, maxWriteAgeMs);
  const stopping = new AbortController();
  const retries = backoff({ initialMs: 200, maxMs: 5_000, factor: 1.6 }, options.random);
  /** The version from which the watch continues. `undefined` if everything has to be listed. */
  let version: string | undefined;
  let lists = 0;
  let lastError: RegistryError | undefined;
  let running: Promise<void> | undefined;

  const writeOf = ({ metadata }: T) => writes.get('', metadata.uid);
  const isDeleted = (object: T): boolean => {
    const write = writeOf(object);
    return write !== undefined && write.value === undefined;
  };
  const put = (object: T): void => {
    const key = objectKey(object.metadata);
    const existing = objects.get(key);
    if (isDeleted(object)) return;

    if (existing !== undefined && (isOlder(object, existing) || isSame(object, existing))) return;
    objects.set(key, object);
    options.changed(key, object);
  };
  /** The answer to our write and its event have the same object, which is parsed only once. */
  const known = (raw: unknown): T | undefined => {
    const { metadata } = (raw ?? {}) as Partial<Named>;
    const existing = metadata && objects.get(objectKey(metadata));
    return metadata && existing && isSame({ metadata }, existing) ? existing : undefined;
  };
  const drop = (key: string): void => {
    if (objects.delete(key)) options.changed(key, undefined);
  };
  const setError = (next: RegistryError | undefined): void => {
    lastError = next;
    options.statusChanged();
  };

  /** Lists all objects. Returns why that failed, if it did. An incomplete list is ignored. */
  const list = async (): Promise<RegistryError | undefined> => {
    if (typeof options.path !== 'string') {
      const found = await options.path();
      if (!found.ok) return found.error;
      path = found.value;
    }
    writes.confirmBefore('', clock.monotonicMs());
    const listed = await listAll(client, path, shape, stopping.signal);
    if (!listed.ok) return listed.error;
    const { found } = listed.value;
    version = listed.value.version;
    const hasSurvivor = [...objects].some(
      ([key, { metadata }]) => found.get(key)?.metadata.uid === metadata.uid,
    );
    if (objects.size > 0 && !hasSurvivor) options.replaced?.();
    for (const [key, object] of objects) {
      const isNewer =
        writeOf(object) !== undefined && Number(object.metadata.resourceVersion) > Number(version);
      if (!found.has(key) && !isNewer) drop(key);
    }
    for (const [key, object] of found) {
      if (writeOf(object) !== undefined) {
        put(object);
        continue;
      }
      // This may be another registry, or an older state of this one, so the list counts.
      if (objects.get(key)?.metadata.resourceVersion === object.metadata.resourceVersion) continue;
      objects.set(key, object);
      options.changed(key, object);
    }
    lists += 1;
    return undefined;
  };

  const follow = async (from: string): Promise<RegistryError | undefined> => {
    let error: RegistryError | undefined;
    const query = `?watch=1&allowWatchBookmarks=true&timeoutSeconds=${watchSeconds}&resourceVersion=${from}`;
    const ended = await client.watch(
      path + query,
      (value) => {
        const event = eventShape.safeParse(value);
        if (!event.success) {
          error = badAnswer(`a watch of ${path} gave no event`);
          return;
        }
        const { type, object } = event.data;
        if (type === 'ERROR') {
          const { code } = (object ?? {}) as { readonly code?: number };
          error = rejectionIn(code ?? 500, JSON.stringify(object));
          return;
        }
        const mark = bookmarkShape.safeParse(object);
        if (mark.success) version = mark.data.metadata.resourceVersion;
        if (type === 'BOOKMARK') return;
        const data = known(object);
        const read = data ? ({ success: true, data } as const) : shape.safeParse(object);
        if (!read.success) {
          error = badAnswer(`a watch of ${path}: ${read.error.issues[0]?.message}`);
          return;
        }
        const { metadata } = read.data;
        if (type === 'DELETED' || !isDeleted(read.data)) writes.confirm('', metadata.uid);
        if (type !== 'DELETED') put(read.data);
        else {
          // Another object with this name may exist by now.
          const key = objectKey(metadata);
          if (objects.get(key)?.metadata.uid === metadata.uid) drop(key);
        }
      },
      stopping.signal,
    );
    return error ?? ended;
  };

  const isStopping = (): boolean => stopping.signal.aborted;
  const run = async (): Promise<void> => {
    while (!isStopping()) {
      const beganMs = clock.monotonicMs();
      const from = lastError === undefined ? version : undefined;
      const found = from === undefined ? await list() : await follow(from);
      if (isStopping()) return;
      const isOld = found?.kind === 'refused' && found.status === 410;
      // After a gap or a rejection, this may be another registry, so everything is listed again.
      if (found !== undefined) version = undefined;
      if (!isOld && (found !== undefined || lastError !== undefined || from === undefined))
        setError(found);
      if (found === undefined && from === undefined) continue;
      const refusal = found?.kind === 'refused' && !isOld ? found : undefined;
      // A list proves little: a server that builds its cache answers lists, and refuses watches.
      const hasLasted =
        from !== undefined &&
        refusal === undefined &&
        clock.monotonicMs() - beganMs >= shortWatchMs;
      if (hasLasted) retries.reset();
      if (hasLasted && (found === undefined || isOld)) continue;
      const askedMs = Math.min(refusal?.retryAfterMs ?? 0, maxPauseMs);
      await sleep(clock, Math.max(askedMs, retries.nextMs()), stopping.signal);
    }
  };

  return {
    start() {
      running ??= run().catch((error: unknown) => {
        if (!stopping.signal.aborted)
          setError(badAnswer(`the watch of ${path} broke: ${String(error)}`));
      });
    },
    async stop() {
      stopping.abort(new Error('the driver stops'));
      await running;
    },
    get synced() {
      return lists > 0;
    },
    get lists() {
      return lists;
    },
    get path() {
      return path;
    },
    get error() {
      return lastError;
    },
    wrote(object) {
      if (isDeleted(object)) return;
      writes.recordPut('', object.metadata.uid, true);
      put(object);
    },
    removed(object) {
      writes.recordDelete('', object.metadata.uid);
      const key = objectKey(object.metadata);
      if (objects.get(key)?.metadata.uid === object.metadata.uid) drop(key);
    },
    get: (key) => objects.get(key),
    parse: (raw) => known(raw) ?? shape.parse(raw),
  };
}

/**
 * Versions increase with each write to the cluster's store. After a restore they may be lower,
 * which `list` handles.
 */
function isOlder(left: Named, right: Named): boolean {
  return Number(left.metadata.resourceVersion) < Number(right.metadata.resourceVersion);
}

function isSame({ metadata: left }: Named, { metadata: right }: Named): boolean {
  return left.uid === right.uid && left.resourceVersion === right.resourceVersion;
}

/** Reads all pages of a list. Returns the objects by key, and the version that they show. */
export async function listAll<T extends Named>(
  client: Client,
  path: string,
  shape: ResourceWatchOptions<T>['shape'],
  signal: AbortSignal,
): Promise<Result<{ readonly found: ReadonlyMap<string, T>; readonly version: string }>> {
  const found = new Map<string, T>();
  for (let next = ''; ;) {
    const query = `?limit=${pageSize}${next === '' ? '' : `&continue=${encodeURIComponent(next)}`}`;
    const answer = await client.call('GET', path + query, undefined, signal);
    if (!answer.ok) {
      // All pages show the same moment, which is too long ago by now. So start again with the first page.
      const isOld = answer.error.kind === 'refused' && answer.error.status === 410;
      return isOld && next !== '' ? listAll(client, path, shape, signal) : answer;
    }
    const page = listShape.safeParse(answer.value);
    if (!page.success) return { ok: false, error: badAnswer(`${path} gave no list`) };
    for (const item of page.data.items ?? []) {
      const object = shape.safeParse(item);
      if (!object.success) {
        return { ok: false, error: badAnswer(`${path}: ${object.error.issues[0]?.message}`) };
      }
      found.set(objectKey(object.data.metadata), object.data);
    }
    const { metadata } = page.data;
    next = metadata.continue ?? '';
    // Let other work run, because a list may be long.
    await turn();
    if (next === '') return { ok: true, value: { found, version: metadata.resourceVersion } };
  }
}
