// An index of the tree's nodes in the common model: the registrations of applications, in every
// layout, and our copies. It is updated node by node, because each write uses it.

import type { Instance, Service } from '../../../model/service.ts';
import type { Tools } from '../../assemble.ts';
import type { Content, Node, Payload } from './content.ts';
import { RuleIndex } from './dubbo/rule-index.ts';
import type { Native } from './layouts/native.ts';
import { isLeaf, parentOf } from './tree.ts';

type CopyNode = Node & { readonly value: { readonly is: 'copy' } };
type Ids = Pick<Instance, 'serviceId' | 'instanceId'>;

/** The content of a folder with instances. */
interface Folder {
  readonly payloads: Map<Payload, number>;
  /** The size of its list of names, in bytes. */
  bytes: number;
}

const ofApplications = new Set<Content['is']>([
  'native',
  'dubbo-application',
  'text',
  'rule',
  'other',
]);

export class NodeIndex {
  /** Registrations by service and instance. There are two while a provider restarts. */
  readonly #natives = new Map<string, Map<string, readonly Native[]>>();
  /** Derived from `#natives` when needed. */
  readonly #nativeServices = new Map<string, Service>();
  readonly #serviceRecords = new Map<string, Service>();
  /** The records of copies, by service and instance. */
  readonly #copies = new Map<string, Map<string, CopyNode>>();
  #changedServices = new Set<string>();
  readonly #projections = new Map<string, Node>();
  readonly #folders = new Map<string, Folder>();
  /** Number of nodes by payload, of applications and of ours. */
  readonly counts = { native: new Map<Payload, number>(), ours: new Map<Payload, number>() };
  readonly #others = new Set<Node>();
  /** What other sync tools have written, by service. */
  readonly #toolCopies = new Map<string, Map<Native, string>>();
  readonly #tools: Pick<Tools, 'of'>;
  readonly rules = new RuleIndex();
  /** Number of Dubbo's providers by `host:port`. */
  readonly #providerAddresses = new Map<string, number>();
  /** Grows when applications or rules change. */
  nativeChanges = 0;
  /**
   * The change that created the node of a native. It shows whether the instance was registered
   * again.
   */
  readonly #created = new WeakMap<Instance, bigint>();
  /** Natives of which only the names were read, so that this is unknown (creation-ids.ts). */
  readonly undated = new Set<Node>();

  constructor(tools: Pick<Tools, 'of'>) {
    this.#tools = tools;
  }

  added(node: Node): void {
    this.#count(node, 1);
    const { value } = node;
    if (value.is === 'copy') this.#setCopy(value.copy, node as CopyNode);
    if (value.is === 'service') this.#setService(value.service.serviceId, value.service);
    if (value.is === 'projection') this.#projections.set(node.path, node);
    if (value.is === 'rule') this.rules.added(value.rule);
    if (value.is !== 'native') return;
    // The nodes of our copies are projections.
    const tool = this.#tools.of(value.native.instance.properties, () => false);
    if (tool !== undefined) this.#setToolCopy(value.native, tool);
    else {
      if (node.created > 0n) this.#created.set(value.native.instance, node.created);
      else this.undated.add(node);
      this.#setNatives(value.native, (all) => [...all, value.native]);
    }
  }
  removed(node: Node): void {
    this.#count(node, -1);
    const { value } = node;
    if (value.is === 'copy') this.#setCopy(value.copy, undefined);
    if (value.is === 'service') this.#setService(value.service.serviceId, undefined);
    if (value.is === 'projection') this.#projections.delete(node.path);
    if (value.is === 'rule') this.rules.removed(value.rule);
    if (value.is === 'native') {
      this.undated.delete(node);
      this.#setToolCopy(value.native, undefined);
      this.#setNatives(value.native, (all) => all.filter((each) => each !== value.native));
    }
  }
  /** Notes the change that created a node of `undated`, or 0 if we may not know it. */
  date(node: Node, created: bigint): void {
    if (!this.undated.delete(node) || node.value.is !== 'native' || created === 0n) return;
    const { instance } = node.value.native;
    this.#created.set(instance, created);
    this.#changedServices.add(instance.serviceId);
  }
  creationIdOf(instance: Instance): string | undefined {
    return this.#created.get(this.rules.originalOf(instance))?.toString();
  }
  /** Returns the ids of the services in which something has changed since the last call. */
  takeChangedServices(): ReadonlySet<string> {
    const changed = this.#changedServices;
    this.#changedServices = new Set();
    const hasOtherRules = this.rules.takeChanges();
    if (hasOtherRules === undefined) return changed;
    for (const [serviceId, members] of this.#natives) {
      const natives = [...members.values()].flat();
      if (natives.some(({ url }) => url !== undefined && hasOtherRules(url)))
        changed.add(serviceId);
    }
    return changed;
  }

  /**
   * The number of nodes that are unreadable, or from unknown kinds of applications. Folders are not:
   * they are part of a name with slashes.
   */
  get others(): number {
    return [...this.#others].filter(isLeaf).length;
  }
  /** Returns the syncer's records of its copies. */
  *copies(): Iterable<CopyNode> {
    for (const members of this.#copies.values()) yield* members.values();
  }
  /** Returns the nodes that consumers read of the copies. */
  projections(): Iterable<Node> {
    return this.#projections.values();
  }
  hasProviderAt(host: string, port: number): boolean {
    return this.#providerAddresses.has(`${host}:${port}`);
  }
  isNative(serviceId: string): boolean {
    return this.#natives.has(serviceId);
  }
  service(serviceId: string): Service | undefined {
    const natives = this.#natives.get(serviceId);
    if (natives === undefined) return this.#serviceRecords.get(serviceId);
    const known = this.#nativeServices.get(serviceId);
    if (known !== undefined) return known;
    // The content of a service is that of one instance: one that sets it explicitly if possible,
    // and of several the newest.
    const members = [...natives.values()].flat();
    const representative = members.reduce((best, each) =>
      takesPrecedence(each, best) ? each : best,
    );
    const service = { ...representative.key, serviceId, ...representative.service };
    this.#nativeServices.set(serviceId, service);
    return service;
  }
  serviceIds(): ReadonlySet<string> {
    return new Set([...this.#serviceRecords.keys(), ...this.#natives.keys()]);
  }
  /** An application's instance hides a copy with the same id. */
  instance(ref: Ids): Instance | undefined {
    const natives = this.#natives.get(ref.serviceId)?.get(ref.instanceId);
    return natives === undefined ? this.copy(ref) : this.rules.apply(newest(natives));
  }
  copy({ serviceId, instanceId }: Ids): Instance | undefined {
    return this.#copies.get(serviceId)?.get(instanceId)?.value.copy;
  }
  /** Omits the copies of a service that does not exist, because they have no projections. */
  *instancesOf(serviceId: string): Iterable<Instance> {
    const natives = this.#natives.get(serviceId);
    if (natives === undefined && !this.#serviceRecords.has(serviceId)) return;
    for (const registrations of natives?.values() ?? [])
      yield this.rules.apply(newest(registrations));
    for (const [instanceId, { value }] of this.#copies.get(serviceId) ?? []) {
      if (natives?.has(instanceId) !== true) yield value.copy;
    }
  }
  /** Returns the copies of other tools in a service, each with its tool. */
  toolCopiesOf(serviceId: string): Iterable<readonly [Native, string]> {
    return this.#toolCopies.get(serviceId) ?? [];
  }
  hasInstances(serviceId: string): boolean {
    return this.isNative(serviceId) || this.#copies.has(serviceId);
  }
  /** Returns true if everything in a folder has this payload. */
  holdsOnly(folder: string, payload: Payload): boolean {
    const { payloads } = this.#folders.get(folder) ?? {};
    return payloads === undefined || (payloads.size === 1 && payloads.has(payload));
  }
  /** Returns the size of the names in a folder, in bytes. */
  bytesIn(folder: string): number {
    return this.#folders.get(folder)?.bytes ?? 0;
  }

  #setService(serviceId: string, service: Service | undefined): void {
    if (service === undefined) this.#serviceRecords.delete(serviceId);
    else this.#serviceRecords.set(serviceId, service);
    this.#changedServices.add(serviceId);
  }

  #setCopy({ serviceId, instanceId }: Ids, node: CopyNode | undefined): void {
    const members = this.#copies.get(serviceId) ?? new Map<string, CopyNode>();
    if (node === undefined) members.delete(instanceId);
    else members.set(instanceId, node);
    if (members.size === 0) this.#copies.delete(serviceId);
    else this.#copies.set(serviceId, members);
    this.#changedServices.add(serviceId);
  }

  #setToolCopy(copy: Native, tool: string | undefined): void {
    const { serviceId } = copy.instance;
    const members = this.#toolCopies.get(serviceId) ?? new Map<Native, string>();
    if (tool === undefined) members.delete(copy);
    else members.set(copy, tool);
    if (members.size === 0) this.#toolCopies.delete(serviceId);
    else this.#toolCopies.set(serviceId, members);
    this.#changedServices.add(serviceId);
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
    this.#nativeServices.delete(serviceId);
    this.#changedServices.add(serviceId);
  }

  #count(node: Node, by: 1 | -1): void {
    const { path, name, value } = node;
    if (ofApplications.has(value.is)) this.nativeChanges += 1;
    const url = value.is === 'native' ? value.native.url : undefined;
    if (url !== undefined) add(this.#providerAddresses, `${url.host}:${url.port}`, by);
    if (value.is === 'other' && by === 1) this.#others.add(node);
    else this.#others.delete(node);
    if (!('payload' in value)) return;
    add(value.is === 'projection' ? this.counts.ours : this.counts.native, value.payload, by);
    const at = parentOf(path);
    const folder = this.#folders.get(at) ?? { payloads: new Map<Payload, number>(), bytes: 0 };
    const kinds = folder.payloads.size;
    add(folder.payloads, value.payload, by);
    // One of our own nodes, too, can close a folder for copies of another class.
    const mayClose =
      Math.max(kinds, folder.payloads.size) > 1 || value.payload === 'dubbo-application';
    if (mayClose && kinds !== folder.payloads.size) this.nativeChanges += 1;
    folder.bytes += by * listedBytes(name);
    if (folder.payloads.size === 0) this.#folders.delete(at);
    else this.#folders.set(at, folder);
  }
}

function add<Key>(counts: Map<Key, number>, key: Key, by: number): void {
  const next = (counts.get(key) ?? 0) + by;
  if (next === 0) counts.delete(key);
  else counts.set(key, next);
}

function newest(natives: readonly Native[]): Native {
  return natives.reduce((best, each) => (each.sinceMs >= best.sinceMs ? each : best));
}

function takesPrecedence(one: Native, other: Native): boolean {
  if (one.declaresService !== other.declaresService) return one.declaresService;
  if (one.sinceMs !== other.sinceMs) return one.sinceMs > other.sinceMs;
  return one.instance.instanceId < other.instance.instanceId;
}

/** Returns what a name adds to the list of its folder. */
export function listedBytes(name: string): number {
  return 4 + name.length;
}
