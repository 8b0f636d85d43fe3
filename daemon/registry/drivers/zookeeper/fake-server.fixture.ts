// A ZooKeeper in memory, with the calls that the driver uses.

import {
  errors,
  openAcl,
  ZooKeeperError,
  type Acl,
  type NodeEvent,
  type Stat,
  type Write,
  type Written,
} from './client/protocol.ts';
import type { Calls } from './session.ts';
import { parentOf } from './tree.ts';

interface Held {
  data: Buffer;
  version: number;
  readonly created: bigint;
  readonly mode?: 'persistent' | 'ephemeral' | 'container' | undefined;
}

/** `jute.maxbuffer`, in bytes. */
const maxRequestBytes = 0xfffff;

export class FakeServer implements Calls {
  #nodes = new Map<string, Held>([['/', { data: Buffer.alloc(0), version: 0, created: 0n }]]);
  #last = 0n;
  #isCut = false;
  /** Behaves like a server before 3.6, where each watch reports one change of one node. */
  isLegacy = false;
  /** The permissions in each folder. */
  permissions: readonly Acl[] = openAcl;
  /** Whether a quota allows no more nodes. */
  isFull = false;
  /**
   * Nodes of another user, who lets us neither read nor change them. Like a server since 3.8.4, this
   * one does not report their changes.
   */
  readonly denied = new Set<string>();
  readonly #watches = { node: new Set<string>(), children: new Set<string>() };
  /** Called for each change that a watch reports. */
  onEvent: (event: NodeEvent) => void = () => undefined;
  /** Called after a new connection. */
  connected: () => void = () => undefined;

  /** All existing paths, sorted. */
  get paths(): readonly string[] {
    return [...this.#nodes.keys()].sort();
  }
  /** Returns the paths below a folder, relative to it. */
  below(folder: string): readonly string[] {
    const prefix = `${folder}/`;
    return this.paths.flatMap((path) => (path.startsWith(prefix) ? path.slice(prefix.length) : []));
  }
  text(path: string): string {
    return this.#at(path).data.toString();
  }
  /** Creates or changes a node, with the folders above it, as an application does. */
  put(path: string, data: string): void {
    if (!this.#nodes.has(parentOf(path))) this.put(parentOf(path), '');
    this.#last += 1n;
    this.#do(
      this.#nodes.has(path)
        ? { kind: 'set', path, data: Buffer.from(data) }
        : { kind: 'create', path, data: Buffer.from(data) },
    );
  }
  remove(path: string): void {
    this.#do({ kind: 'delete', path });
  }
  /** Removes empty containers, as a server does once a minute. */
  sweep(): void {
    for (const path of [...this.paths].reverse()) {
      const isEmpty = !this.paths.some((each) => parentOf(each) === path);
      if (isEmpty && this.#nodes.get(path)?.mode === 'container') this.remove(path);
    }
  }

  async children(path: string, watch = false): Promise<readonly string[]> {
    if (this.#isCut) {
      this.#isCut = false;
      this.connected();
      throw new Error('the server closed the connection');
    }
    this.#allow(path);
    if (watch) this.#watches.children.add(path);
    return this.paths
      .filter((each) => each !== '/' && parentOf(each) === path)
      .map((each) => each.slice(each.lastIndexOf('/') + 1));
  }
  async get(path: string, watch = false): Promise<{ data: Buffer; stat: Stat }> {
    this.#allow(path);
    if (watch) this.#watches.node.add(path);
    return { data: this.#at(path).data, stat: this.#statOf(path) };
  }
  async exists(path: string, watch = false): Promise<Stat | undefined> {
    if (this.#nodes.has(path)) this.#allow(path);
    if (watch) this.#watches.node.add(path);
    return this.#nodes.has(path) ? this.#statOf(path) : undefined;
  }
  async acl(): Promise<readonly Acl[]> {
    return this.permissions;
  }
  sync = async (): Promise<void> => undefined;
  async watchTree(): Promise<void> {
    if (!this.isLegacy) return;
    // It closes the connection of a client that asks for what it does not know.
    this.#isCut = true;
    throw new ZooKeeperError(errors.unimplemented, 'watch');
  }

  async write(...writes: readonly Write[]): Promise<Written> {
    const bytes = writes.reduce(
      (sum, write) => sum + write.path.length + ('data' in write ? write.data.length : 0),
      0,
    );
    if (bytes > maxRequestBytes) throw new Error('the server closed the connection');
    const before = new Map([...this.#nodes].map(([path, held]) => [path, { ...held }]));
    const events: NodeEvent[] = [];
    this.#last += 1n;
    try {
      for (const write of writes) {
        const owned = write.kind === 'set' ? write.path : parentOf(write.path);
        if (this.#nodes.has(owned)) this.#allow(owned);
        if (write.kind === 'create' && this.isFull) {
          throw new ZooKeeperError(errors.quota, write.path);
        }
        this.#do(write, (event) => events.push(event));
      }
    } catch (error) {
      // Either all writes succeed or none.
      this.#nodes = before;
      throw error;
    }
    for (const event of events) this.#tell(event);
    return { change: this.#last };
  }

  #tell(event: NodeEvent): void {
    const { type, path } = event;
    if (this.denied.has(path)) return;
    if (!this.isLegacy) {
      this.onEvent(event);
      return;
    }
    if (this.#watches.node.delete(path)) this.onEvent(event);
    const folder = parentOf(path);
    if (type !== 'changed' && this.#watches.children.delete(folder)) {
      this.onEvent({ type: 'children', path: folder });
    }
  }

  #do(write: Write, tell = (event: NodeEvent): void => this.#tell(event)): void {
    const { kind, path } = write;
    if (kind === 'create') {
      this.#at(parentOf(path));
      if (this.#nodes.has(path)) throw new ZooKeeperError(errors.nodeExists, path);
      const data = Buffer.from(write.data);
      this.#nodes.set(path, { data, version: 0, created: this.#last, mode: write.mode });
      tell({ type: 'created', path });
      return;
    }
    const held = this.#at(path);
    if ((write.version ?? held.version) !== held.version) {
      throw new ZooKeeperError(errors.badVersion, path);
    }
    if (kind === 'set') {
      held.data = Buffer.from(write.data);
      held.version += 1;
      tell({ type: 'changed', path });
    } else if (kind === 'delete') {
      this.#nodes.delete(path);
      tell({ type: 'deleted', path });
    }
  }
  #allow(path: string): void {
    this.#at(path);
    if (this.denied.has(path)) throw new ZooKeeperError(errors.noAuth, path);
  }
  #at(path: string): Held {
    const held = this.#nodes.get(path);
    if (held === undefined) throw new ZooKeeperError(errors.noNode, path);
    return held;
  }
  #statOf(path: string): Stat {
    const { version, created, mode } = this.#at(path);
    const owner = mode === 'ephemeral' ? 1n : 0n;
    const children = this.paths.filter((each) => each !== '/' && parentOf(each) === path).length;
    return { created, modified: created, createdMs: 0, version, owner, children };
  }
}
