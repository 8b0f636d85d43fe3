// Reads the cluster: watches all objects that are needed, and combines them into one view. Rounds
// check whether the server still answers, because a watch is silent both if nothing happens and if
// the server is gone.

import { isAway, type Result, type RegistryError } from '../../result.ts';
import { conditionOfTrouble } from '../../informer/condition.ts';
import { createRoundLoop, type RoundLoop } from '../../informer/poll-loop.ts';
import { createSnapshotFeed, type ReadingTrouble } from '../../informer/snapshot-feed.ts';
import type { RegistryMemory, RegistryObserver } from '../../driver.ts';
import type { PluginEnvironment } from '../../plugin/definition.ts';
import type { Client } from './client.ts';
import {
  ingressShape,
  nodeShape,
  objectKey,
  serviceExportShape,
  serviceShape,
  sliceShape,
  type IngressObject,
  type NodeObject,
  type ServiceExportObject,
  type ServiceObject,
  type SliceObject,
} from './wire.ts';
import {
  createResourceWatch,
  type ResourceWatch,
  type ResourceWatchParts,
} from './resource-watch.ts';
import { findMultiCluster } from './service-import.ts';
import type { Settings } from './settings.ts';
import { View } from './view.ts';

type Watched = ServiceObject | SliceObject | NodeObject | IngressObject | ServiceExportObject;

export interface Reader {
  readonly view: View;
  start(observer: RegistryObserver, memory?: RegistryMemory): void;
  stop(): Promise<void>;
  readonly loop: Pick<RoundLoop, 'wake' | 'roundMs' | 'intervalMs'>;
  /** Returns some registrations, for a later run. */
  stopWaiting(): void;
  witnesses(): readonly string[];
  /** Whether everything was read and the server answers. */
  readonly isAnswering: boolean;
  /**
   * Returns the watch of a namespace. It knows our writes and removals before the server reports
   * them.
   */
  slices(namespace: string): ResourceWatch<SliceObject> | undefined;
  services(namespace: string): ResourceWatch<ServiceObject> | undefined;
  /** Services that nobody outside can call. */
  readonly unreachable: readonly string[];
  /** The version that the server reports. */
  readonly version: string;
}

/** Returns the reader. It calls `touched` when a Service or its slices have changed. */
export function createReader(
  client: Client,
  settings: Settings,
  environment: PluginEnvironment,
  touched: (place: string) => void,
): Reader {
  const { clock, random, logger } = environment;
  const watches: ResourceWatch<never>[] = [];
  const serviceWatches = new Map<string, ResourceWatch<ServiceObject>>();
  const sliceWatches = new Map<string, ResourceWatch<SliceObject>>();
  const nodes = new Map<string, NodeObject>();
  const ingresses = new Map<string, IngressObject>();
  const exports = new Map<string, ServiceExportObject>();
  const extra = new Set<string>();
  let started = false;
  let answers = false;
  let unreachable: readonly string[] = [];
  let lastCallMs = -Infinity;
  let listsSeen = 0;
  let pinged: RegistryError | undefined;
  let nodeWatch: Pick<ResourceWatch<NodeObject>, 'trouble'> | undefined;
  /** The instances that the last run exported, until the first reading. */
  let exported: readonly string[] = [];
  let version = 'unknown';

  const watch = <T extends Watched>(
    given: Pick<ResourceWatchParts<T>, 'path' | 'shape' | 'changed'>,
  ): ResourceWatch<T> => {
    const made = createResourceWatch<T>({
      ...given,
      client,
      clock,
      random,
      changed(key, object) {
        given.changed(key, object);
        loop.wake();
      },
      statusChanged: () => loop.wake(),
    });
    watches.push(made as unknown as ResourceWatch<never>);
    if (started) made.start();
    return made;
  };
  /**
   * Watches a kind of object only if a Service needs it, because each kind requires another right.
   */
  const need = <T extends Watched>(
    name: string,
    objects: Map<string, T>,
    begin: () => void,
  ): ReadonlyMap<string, T> => {
    if (!extra.has(name)) {
      extra.add(name);
      begin();
    }
    return objects;
  };
  const keep =
    <T>(objects: Map<string, T>) =>
    (key: string, object: T | undefined): void => {
      if (object === undefined) objects.delete(key);
      else objects.set(key, object);
      view.surroundingsChanged();
    };

  const view = new View({
    isExported: (service) =>
      settings.isExported(service, () =>
        need('serviceexports', exports, () => {
          for (const part of settings.scopes) {
            watch<ServiceExportObject>({
              async path() {
                const api = await findMultiCluster(client);
                return api.ok ? { ok: true, value: `${api.value}${part}/serviceexports` } : api;
              },
              shape: serviceExportShape,
              changed: keep(exports),
            });
          }
        }).has(objectKey(service.metadata)),
      ),
    addressContext: {
      mode: settings.options.address,
      nodeAddress: settings.options.nodeAddress,
      nodes: () =>
        need('nodes', nodes, () => {
          nodeWatch = watch({ path: '/api/v1/nodes', shape: nodeShape, changed: keep(nodes) });
        }),
      ingresses: () =>
        need('ingresses', ingresses, () => {
          for (const part of settings.scopes) {
            const path = `/apis/networking.k8s.io/v1${part}/ingresses`;
            watch({ path, shape: ingressShape, changed: keep(ingresses) });
          }
        }),
    },
  });
  const changed = (place: string): void => {
    feed.told();
    touched(place);
  };
  for (const part of settings.scopes) {
    const services = watch<ServiceObject>({
      path: `/api/v1${part}/services`,
      shape: serviceShape,
      changed(key, object) {
        view.setService(key, object);
        changed(key);
      },
    });
    const slices = watch<SliceObject>({
      path: `/apis/discovery.k8s.io/v1${part}/endpointslices`,
      shape: sliceShape,
      changed: (key, object) => changed(view.setSlice(key, object)),
    });
    serviceWatches.set(part, services);
    sliceWatches.set(part, slices);
  }

  const feed = createSnapshotFeed({
    clock,
    logger,
    address: () => settings.context.server,
    ownersWaitMs: settings.options.ownersWaitMs,
    again: () => loop.wake(),
  });
  const fail = (trouble: RegistryError): void => {
    answers = false;
    feed.failed(readingTroubleOf(trouble, environment));
  };
  /**
   * Reads one object. The duration shows the load of the server, and the answer shows that its
   * store works too.
   */
  const ask = async (): Promise<Result<unknown>> => {
    const [part = ''] = settings.scopes;
    const answer = await client.ask(`/api/v1${part}/services?limit=1`);
    // From the answer on, or each round would wait for a slow server again.
    lastCallMs = clock.monotonicMs();
    return answer;
  };
  const askVersion = async (): Promise<void> => {
    const answer = await client.ask('/version');
    const said = answer.ok ? (answer.value as { readonly gitVersion?: unknown }).gitVersion : '';
    version = typeof said === 'string' && said !== '' ? said : 'unknown';
  };
  /**
   * Returns whether everything else can be synced without this watch: it is that of the nodes, which
   * we were never allowed to read. They are only necessary for Services that have no other address.
   */
  const isDispensable = (each: ResourceWatch<never>): boolean => {
    const { trouble, synced } = each;
    const isForbidden = trouble?.kind === 'refused' && trouble.status === 403;
    if (each !== nodeWatch || synced || !isForbidden) return false;
    if (exported.length === 0) return true;
    const without = new Set(view.snapshot().unreachable);
    return !exported.some((key) => without.has(key.split(/[:/]/, 2).join('/')));
  };
  const tellUnreachable = (places: readonly string[]): void => {
    const isNew = places.some((place) => !unreachable.includes(place));
    unreachable = places;
    if (!isNew) return;
    const refusal = nodeWatch?.trouble;
    const nodes = refusal?.kind === 'refused' ? { nodes: refusal.message } : {};
    logger.warn(
      { count: places.length, services: places.slice(0, 10), ...nodes },
      'Services without an address outside of the cluster are not offered to other sites: set registry.options.address to pod where these have a route to the pods',
    );
  };
  const loop = createRoundLoop({
    clock,
    random,
    logger,
    pollMinMs: settings.options.everyMs,
    async round() {
      const beganMs = clock.monotonicMs();
      if (pinged !== undefined || beganMs - lastCallMs >= settings.options.everyMs / 2) {
        const answer = await ask();
        pinged = answer.ok ? undefined : answer.error;
        if (answer.ok && (version === 'unknown' || !answers)) await askVersion();
      }
      const askedMs = clock.monotonicMs();
      const needed = watches.filter((each) => !isDispensable(each));
      const trouble = pinged ?? needed.find((each) => each.trouble !== undefined)?.trouble;
      if (trouble !== undefined) {
        loop.failed();
        fail(trouble);
        return;
      }
      const snapshot = view.snapshot();
      // The snapshot may have started more watches, which have to be read first.
      if (watches.every((each) => each.synced || isDispensable(each))) {
        answers = true;
        exported = [];
        tellUnreachable(snapshot.unreachable);
        const lists = watches.reduce((sum, each) => sum + each.lists, 0);
        feed.seen({ ...snapshot, lossless: lists === listsSeen });
        listsSeen = lists;
      }
      // A round for a change reads only memory, so a slow server is no reason to delay it.
      const endMs = clock.monotonicMs();
      loop.succeeded(endMs - beganMs, { mostMs: endMs - askedMs });
    },
    broke: (detail) => feed.failed({ reason: 'bad-answer', detail, interrupts: false }),
  });

  return {
    view,
    start(observer, memory) {
      feed.start(observer, memory);
      exported = memory?.exported ?? [];
      started = true;
      for (const each of watches) each.start();
      loop.start();
    },
    async stop() {
      feed.stop();
      await Promise.all([loop.stop(), ...watches.map((each) => each.stop())]);
    },
    loop,
    stopWaiting: () => feed.stopWaiting(),
    witnesses: () => feed.witnesses(),
    get isAnswering() {
      return answers;
    },
    services: (namespace) => serviceWatches.get(settings.scopeOf(namespace)),
    slices: (namespace) => sliceWatches.get(settings.scopeOf(namespace)),
    get unreachable() {
      return unreachable;
    },
    get version() {
      return version;
    },
  };
}

/** Converts the trouble of a call to that of a reading, with a solution if there is one. */
function readingTroubleOf(
  trouble: RegistryError,
  { errorText }: PluginEnvironment,
): ReadingTrouble {
  const condition = conditionOfTrouble(trouble);
  if (condition.state === 'answering') throw new Error('a trouble is no answer');
  const { reason } = condition;
  const interrupts = trouble.kind === 'failed' ? trouble.failure.interrupts : isAway(trouble);
  const detail =
    trouble.kind === 'refused' && trouble.message !== '' ? trouble.message : condition.detail;
  const code =
    reason === 'refused-rights'
      ? trouble.kind === 'refused' && trouble.status === 401
        ? 'login'
        : 'rights'
      : undefined;
  return { reason, detail: code === undefined ? detail : errorText(code, detail), interrupts };
}
