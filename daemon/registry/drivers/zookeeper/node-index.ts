// An index of the tree's nodes in the common model: the registrations of applications, in every
// layout, and our copies. It is updated node by node, because each write uses it.

import type { Instance, Service } from '../../../model/service.ts';
import { isOfNacosSync } from '../../codec/nacos-sync.ts';
import type { Snapshot } from '../../informer/snapshot-feed.ts';
import type { Content, Node, Payload, Roots } from './content.ts';
import type { Native } from './layouts/native.ts';
import { nodeName } from './records.ts';
import { parentOf, type Tree } from './tree.ts';

/** The content of a folder with instances. */
interface Folder {
  readonly payloads: Map<Payload, number>;
  /** The size of its list of names, in bytes. */
  bytes: number;
}

export class NodeIndex {
  readonly #roots: Roots;
  /** Registrations by service and instance. There are two while a provider restarts. */
  readonly #natives = new Map<string, Map<string, readonly Native[]>>();
  readonly #services = new Map<string, Service>();
  readonly #copies = new Map<string, Node>();
  readonly #projections = new Map<string, Node>();
  readonly #folders = new Map<string, Folder>();
  /** Number of nodes by payload, of applications and of ours. */
  readonly counts = { native: new Map<Payload, number>(), ours: new Map<Payload, number>() };
  readonly #others = new Set<Node>();
  ofNacosSync = 0;
  /** Grows when applications change. */
  nativeChanges = 0;
  /**
   * The change that created the node of a native. It shows whether the instance was registered
   * again.
   */
  readonly #created = new WeakMap<Instance, bigint>();
  /** Natives of which only the names were read, so that this is unknown (creation-ids.ts). */
  readonly undated = new Set<Node>();
  #snapshot: { readonly at: number; readonly content: Snapshot } | undefined;
  readonly #tree: () => Pick<Tree<Content>, 'get' | 'children' | 'changes'>;

  constructor(tree: () => Pick<Tree<Content>, 'get' | 'children' | 'changes'>, roots: Roots) {
    this.#tree = tree;
    this.#roots = roots;
  }

  added(node: Node): void {
    this.#count(node, 1);
    const { value } = node;
    if (value.is === 'copy') this.#copies.set(node.path, node);
    if (value.is === 'projection') this.#projections.set(node.path, node);
    if (value.is === 'native' && !isOfNacosSync(value.native.instance.properties)) {
      if (node.created > 0n) this.#created.set(value.native.instance, node.created);
      else this.undated.add(node);
      this.#setNatives(value.native, (all) => [...all, value.native]);
    }
  }
  removed(node: Node): void {
    this.#count(node, -1);
    const { value } = node;
    if (value.is === 'copy') this.#copies.delete(node.path);
    if (value.is === 'projection') this.#projections.delete(node.path);
    if (value.is === 'native') {
      this.undated.delete(node);
      this.#setNatives(value.native, (all) => all.filter((each) => each !== value.native));
    }
  }
  /** Notes the change that created a node of `undated`, or 0 if we may not know it. */
  date(node: Node, created: bigint): void {
    if (!this.undated.delete(node) || node.value.is !== 'native' || created === 0n) return;
    this.#created.set(node.value.native.instance, created);
  }

  /**
   * The number of nodes that are unreadable, or from unknown kinds of applications. Folders are not:
   * they are part of a name with slashes.
   */
  get others(): number {
    return [...this.#others].filter(({ children }) => children.size === 0).length;
  }
  /** Returns the syncer's records of its copies. */
  copies(): Iterable<Node> {
    return this.#copies.values();
  }
  /** Returns the nodes that consumers read of the copies. */
  projections(): Iterable<Node> {
    return this.#projections.values();
  }
  isNative(serviceId: string): boolean {
    return this.#natives.has(serviceId);
  }
  service(serviceId: string): Service | undefined {
    const natives = this.#natives.get(serviceId);
    if (natives === undefined) {
      const note = this.#tree().get(`${this.#roots.own}/services/${nodeName(serviceId)}`)?.value;
      return note?.is === 'service' ? note.service : undefined;
    }
    const known = this.#services.get(serviceId);
    if (known !== undefined) return known;
    // The content of a service is that of one instance: one that sets it explicitly if possible,
    // and of several the newest.
    const members = [...natives.values()].flat();
    const representative = members.reduce((best, each) =>
      takesPrecedence(each, best) ? each : best,
    );
    const service = { ...representative.key, serviceId, ...representative.service };
    this.#services.set(serviceId, service);
    return service;
  }
  instance(ref: Pick<Instance, 'serviceId' | 'instanceId'>): Instance | undefined {
    const natives = this.#natives.get(ref.serviceId)?.get(ref.instanceId);
    if (natives !== undefined) return newest(natives);
    const copy = this.#copyFolder(ref.serviceId)?.children.get(nodeName(ref.instanceId))?.value;
    return copy?.is === 'copy' ? copy.copy : undefined;
  }
  hasInstances(serviceId: string): boolean {
    return this.isNative(serviceId) || (this.#copyFolder(serviceId)?.children.size ?? 0) > 0;
  }
  /** Returns true if everything in a folder has this payload. */
  holdsOnly(folder: string, payload: Payload): boolean {
    const { payloads } = this.#folders.get(folder) ?? {};
    return payloads === undefined || [...payloads.keys()].every((each) => each === payload);
  }
  /** Returns the size of the names in a folder, in bytes. */
  bytesIn(folder: string): number {
    return this.#folders.get(folder)?.bytes ?? 0;
  }

  /** Returns everything. This is the same object until something changes. */
  get snapshot(): Snapshot {
    const at = this.#tree().changes;
    if (this.#snapshot?.at !== at) this.#snapshot = { at, content: this.#read() };
    return this.#snapshot.content;
  }

  #read(): Snapshot {
    const services = new Map<string, Service>();
    const instances: Instance[] = [];
    for (const { value } of this.#tree().children(`${this.#roots.own}/services`)) {
      if (value.is === 'service') services.set(value.service.serviceId, value.service);
    }
    for (const [serviceId, members] of this.#natives) {
      const service = this.service(serviceId);
      if (service !== undefined) services.set(serviceId, service);
      for (const natives of members.values()) instances.push(newest(natives));
    }
    for (const { value } of this.#copies.values()) {
      if (value.is !== 'copy' || !services.has(value.copy.serviceId)) continue;
      const { serviceId, instanceId } = value.copy;
      if (this.#natives.get(serviceId)?.has(instanceId) !== true) instances.push(value.copy);
    }
    const registered = (instance: Instance): string | undefined =>
      this.#created.get(instance)?.toString();
    return { services: [...services.values()], instances, registered };
  }

  #copyFolder(serviceId: string): Node | undefined {
    return this.#tree().get(`${this.#roots.own}/copies/${nodeName(serviceId)}`);
  }

  #setNatives(
    { instance: { serviceId, instanceId } }: Native,
    change: (all: readonly Native[]) => readonly Native[],
  ): void {
    const members = this.#natives.get(serviceId) ?? new Map<string, readonly Native[]>();
    const next = change(members.get(instanceId) ?? []);
    if (next.length === 0) members.delete(instanceId);
    else members.set(instanceId, next);
    if (members.size === 0) this.#natives.delete(serviceId);
    else this.#natives.set(serviceId, members);
    this.#services.delete(serviceId);
  }

  #count(node: Node, by: 1 | -1): void {
    const { path, name, value } = node;
    if (value.is === 'native' || value.is === 'dubbo-application' || value.is === 'text') {
      this.nativeChanges += 1;
    }
    if (value.is === 'other' && by === 1) this.#others.add(node);
    else this.#others.delete(node);
    if (value.is === 'native' && isOfNacosSync(value.native.instance.properties)) {
      this.ofNacosSync += by;
    }
    if (!('payload' in value)) return;
    add(value.is === 'projection' ? this.counts.ours : this.counts.native, value.payload, by);
    const at = parentOf(path);
    const folder = this.#folders.get(at) ?? { payloads: new Map<Payload, number>(), bytes: 0 };
    add(folder.payloads, value.payload, by);
    folder.bytes += by * (4 + name.length);
    if (folder.payloads.size === 0) this.#folders.delete(at);
    else this.#folders.set(at, folder);
  }
}

function add(counts: Map<Payload, number>, payload: Payload, by: number): void {
  const next = (counts.get(payload) ?? 0) + by;
  if (next === 0) counts.delete(payload);
  else counts.set(payload, next);
}

function newest(natives: readonly Native[]): Instance {
  return natives.reduce((best, each) => (each.sinceMs >= best.sinceMs ? each : best)).instance;
}

function takesPrecedence(one: Native, other: Native): boolean {
  if (one.declaresService !== other.declaresService) return one.declaresService;
  if (one.sinceMs !== other.sinceMs) return one.sinceMs > other.sinceMs;
  return one.instance.instanceId < other.instance.instanceId;
}
