// Watches the objects that the driver needs, and joins them in one view. Nodes, Ingresses and ServiceExports are only
// watched once a Service needs them, because each kind requires another permission.

import { Emitter } from '../../../../proto/system/emitter.ts';
import type { DriverEnvironment } from '../../driver.ts';
import type { Client } from './client.ts';
import { leftOut } from './exporting/left-out.ts';
import {
  createResourceWatch,
  type ResourceWatch,
  type ResourceWatchOptions,
  type WatchState,
  type Named,
} from './resource-watch.ts';
import { findMultiCluster } from './services/service-import.ts';
import type { Settings } from './settings.ts';
import { SliceHistory } from './slice-history.ts';
import { View } from './view.ts';
import {
  ingressShape,
  nodeShape,
  objectKey,
  serviceExportShape,
  serviceShape,
  sliceShape,
  type ServiceObject,
  type SliceObject,
} from './wire.ts';

const nodesPath = '/api/v1/nodes';

type Target<T extends Named> = Pick<ResourceWatchOptions<T>, 'path' | 'shape'>;

export class ClusterWatches {
  readonly view: View;
  /** An object, or the state of a watch, has changed. */
  readonly changed = new Emitter();
  /** The Service with this key, or one of its slices, has changed. */
  readonly groupChanged = new Emitter<[key: string]>();
  /** A new list has none of the objects of the last one. */
  readonly replaced = new Emitter();
  readonly history = new SliceHistory();
  readonly #client: Client;
  readonly #settings: Settings;
  readonly #environment: DriverEnvironment;
  readonly #all: WatchState[] = [];
  /** By scope. */
  readonly #services = new Map<string, ResourceWatch<ServiceObject>>();
  readonly #slices = new Map<string, ResourceWatch<SliceObject>>();
  readonly #exports: () => ReadonlyMap<string, unknown>;
  #isStarted = false;

  constructor(client: Client, settings: Settings, environment: DriverEnvironment) {
    const { scopes, options } = settings;
    this.#client = client;
    this.#settings = settings;
    this.#environment = environment;
    this.#exports = this.#onDemand(
      scopes.map((scope) => ({
        shape: serviceExportShape,
        async path() {
          const api = await findMultiCluster(client);
          return api.ok ? { ok: true, value: `${api.value}${scope}/serviceexports` } : api;
        },
      })),
    );
    this.view = new View({
      interpret: settings.interpret,
      selection: settings.selection,
      leftOut: (service) => leftOut(service, settings.selection, () => this.hasExport(service)),
      addressContext: {
        mode: options.address,
        nodeAddress: options.nodeAddress,
        nodes: this.#onDemand([{ path: nodesPath, shape: nodeShape }]),
        ingresses: this.#onDemand(
          scopes.map((scope) => ({
            path: `/apis/networking.k8s.io/v1${scope}/ingresses`,
            shape: ingressShape,
          })),
        ),
      },
    });
    for (const scope of scopes) this.#watchScope(scope);
  }

  /** Grows when the view first needs another kind of object. */
  get all(): readonly WatchState[] {
    return this.#all;
  }

  get nodes(): WatchState | undefined {
    return this.#all.find(({ path }) => path === nodesPath);
  }

  /** Returns `undefined` for a namespace that is not watched. */
  services(namespace: string): ResourceWatch<ServiceObject> | undefined {
    return this.#services.get(this.#settings.scopeOf(namespace));
  }

  slices(namespace: string): ResourceWatch<SliceObject> | undefined {
    return this.#slices.get(this.#settings.scopeOf(namespace));
  }

  /** Whether the Service has a ServiceExport. */
  hasExport({ metadata }: ServiceObject): boolean {
    return this.#exports().has(objectKey(metadata));
  }

  start(): void {
    this.#isStarted = true;
    for (const watch of this.#all) watch.start();
  }

  async stop(): Promise<void> {
    this.#isStarted = false;
    await Promise.all(this.#all.map((watch) => watch.stop()));
  }

  #watchScope(scope: string): void {
    const services = { path: `/api/v1${scope}/services`, shape: serviceShape };
    const slices = { path: `/apis/discovery.k8s.io/v1${scope}/endpointslices`, shape: sliceShape };
    this.#services.set(
      scope,
      this.#watch(services, (key, service) => {
        this.view.setService(key, service);
        this.groupChanged.emit(key);
      }),
    );
    this.#slices.set(
      scope,
      this.#watch(slices, (key, slice) => {
        if (slice !== undefined) this.history.saw(slice);
        this.groupChanged.emit(this.view.setSlice(key, slice));
      }),
    );
  }

  /** Returns a function that returns the objects by key, and starts to watch them at its first call. */
  #onDemand<T extends Named>(targets: readonly Target<T>[]): () => ReadonlyMap<string, T> {
    let objects: Map<string, T> | undefined;
    const update = (key: string, object: T | undefined): void => {
      if (object === undefined) objects?.delete(key);
      else objects?.set(key, object);
      this.view.invalidateNatives();
    };
    return () => {
      if (objects !== undefined) return objects;
      objects = new Map();
      for (const target of targets) this.#watch(target, update);
      return objects;
    };
  }

  #watch<T extends Named>(
    target: Target<T>,
    update: ResourceWatchOptions<T>['changed'],
  ): ResourceWatch<T> {
    const { clock, random } = this.#environment;
    const watch = createResourceWatch<T>({
      ...target,
      client: this.#client,
      clock,
      random,
      changed: (key, object) => {
        update(key, object);
        this.changed.emit();
      },
      replaced: this.replaced.emit,
      statusChanged: this.changed.emit,
    });
    this.#all.push(watch);
    if (this.#isStarted) watch.start();
    return watch;
  }
}
