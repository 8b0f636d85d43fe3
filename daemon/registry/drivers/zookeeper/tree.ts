// A cache of the nodes that the driver needs, like Curator's TreeCache. Watches keep it up to date: one for a
// whole tree if the server supports that, and otherwise one for each node. After a lost connection,
// everything is read again.

import { eachLimited } from '../../each-limited.ts';
import { createSharedRead } from '../../../support/single-flight.ts';
import type { ZooKeeperClient } from './client/client.ts';
import {
  errors,
  lacksTreeWatches,
  ZooKeeperError,
  type NodeEvent,
  type Write,
  type Written,
} from './client/protocol.ts';

/**
 * Parallel requests per folder. The limit keeps other clients of the server from waiting.
 */
const parallel = 64;
/**
 * How often `refresh` reads what has changed meanwhile. Without a limit, it would not end during an import.
 */
const maxPasses = 3;
/** Folders that `markUnwatchedDirty` lists. */
const maxRelistedFolders = 500;

/** A node as it was last read. */
export interface TreeNode<T> {
  readonly path: string;
  readonly name: string;
  /** The version of its data. */
  readonly version: number;
  /** Differs from that of a later node with the same path. */
  readonly created: bigint;
  readonly value: T;
  /** `undefined` until it has any. Most nodes are leaves, and an empty map is larger than they are. */
  children: Map<string, TreeNode<T>> | undefined;
}

/**
 * The part of a node that matters: the nodes in it, its data, both, or only its existence.
 */
export type Interest = 'folder' | 'data' | 'data-and-folder' | 'name';

/** With `value`, the tree need not parse the data that we have just made of it. */
export type TreeWrite<T> = Write & { readonly value?: T | undefined };

export interface TreeOptions<T> {
  readonly client: Pick<ZooKeeperClient, 'children' | 'get' | 'exists' | 'sync' | 'watchTree'>;
  /** The highest nodes that matter. They need not exist. */
  readonly roots: readonly string[];
  /** Returns `undefined` if neither the node nor anything below it matters. */
  readonly interestIn: (path: string) => Interest | undefined;
  /** Whether a node may belong to somebody who does not let us read it. The rest is read anyway. */
  readonly mayBeDenied: (path: string) => boolean;
  /** Called once for each version of a node. `data` is empty if only the name matters. */
  readonly read: (path: string, data: Buffer) => T;
  /** Called if there is something to read. */
  onDirty(): void;
  /** Called if a node was added or removed. Both are called for a changed node. */
  added(node: TreeNode<T>): void;
  removed(node: TreeNode<T>): void;
}

export class Tree<T> {
  readonly #options: TreeOptions<T>;
  readonly #nodes = new Map<string, TreeNode<T>>();
  #changed = new Set<string>();
  /**
   * Nodes that we may not read, and whether we could before. Their last known content stays, because
   * it may still be there.
   */
  readonly denied = new Map<string, boolean>();
  /** Folders in which only names matter. The one that was listed last is at the end. */
  readonly #nameFolders = new Set<string>();
  /** True after a new connection, when there are no watches yet. */
  #isUnwatched = true;
  /**
   * Whether the server has no recursive watches. An old one closes the connection of a client that
   * asks for one, so the driver asks only once.
   */
  #watchesEachNode = false;
  /** Whether the server is older than 3.6, and may have no containers. */
  isLegacy = false;
  #isWhole = false;
  /** Grows with every change. */
  changes = 0;
  /** How many of them are known to be our own writes. */
  ownChanges = 0;
  /**
   * Reads all changes that the ensemble had when this was called. Rejects if the connection breaks.
   */
  readonly refresh: () => Promise<void>;

  constructor(options: TreeOptions<T>) {
    this.#options = options;
    this.refresh = createSharedRead(() => this.#refresh());
  }

  get(path: string): TreeNode<T> | undefined {
    return this.#nodes.get(path);
  }
  children(path: string): Iterable<TreeNode<T>> {
    return this.#nodes.get(path)?.children?.values() ?? [];
  }
  /** Whether everything was read, and watches report changes. */
  get isSynced(): boolean {
    return this.#isWhole;
  }
  /** How changes are reported, for people. */
  get watching(): string {
    return this.#watchesEachNode ? 'a watch for each node' : 'a watch for each tree';
  }

  /** Marks everything as dirty, because no watch has reported the changes before a new connection. */
  reconnected(): void {
    this.#isUnwatched = true;
    this.#isWhole = false;
    this.#options.onDirty();
  }
  onEvent({ type, path }: NodeEvent): void {
    const interest = this.#options.interestIn(path);
    if (interest === undefined || (interest === 'folder' && type === 'changed')) return;
    this.#changed.add(path);
    this.#options.onDirty();
  }
  /**
   * Reads in the next call what no watch reports: changes of permissions, and since 3.8.4 changes of
   * nodes that we may not read, although we may read their names.
   */
  markUnwatchedDirty(): void {
    for (const path of this.denied.keys()) this.#changed.add(path);
    let count = this.#watchesEachNode ? 0 : maxRelistedFolders;
    for (const path of this.#nameFolders) {
      if (count === 0) break;
      count -= 1;
      this.#changed.add(path);
    }
  }
  /**
   * Applies our own writes, so that they need not be read. A `set` without a version is read
   * anyway.
   */
  wrote(writes: readonly TreeWrite<T>[], { change }: Written): void {
    if (this.#watchesEachNode || this.#isUnwatched) return;
    const before = this.changes;
    for (const write of writes) {
      const { path } = write;
      const matters = write.value !== undefined || this.#options.interestIn(path) !== undefined;
      if (write.kind === 'check' || !matters) continue;
      if (write.kind === 'set' && write.version === undefined) continue;
      // The event of this write arrived before its answer, and no later one has arrived yet.
      this.#changed.delete(path);
      if (!('data' in write)) {
        this.#forget(path);
        continue;
      }
      const value = write.value ?? this.#options.read(path, Buffer.from(write.data));
      const known = this.#nodes.get(path);
      const isSet = write.kind === 'set' && known !== undefined;
      this.#keep(
        isSet
          ? nodeAt(path, value, (write.version ?? 0) + 1, known.created)
          : nodeAt(path, value, 0, change),
      );
    }
    this.ownChanges += this.changes - before;
  }

  async #refresh(): Promise<void> {
    const { client, roots, mayBeDenied } = this.#options;
    // The answer arrives after the events of all earlier changes.
    await client.sync();
    const isNew = this.#isUnwatched;
    if (isNew && !(await this.#isThere('/'))) {
      // Anything written there would create a folder that nobody reads.
      throw new ZooKeeperError(errors.noNode, 'look for the folder that registry.addresses names');
    }
    if (isNew && !this.#watchesEachNode) await this.#watchTrees();
    this.#isUnwatched = false;
    try {
      if (isNew) {
        this.#changed.clear();
        for (const root of roots) await this.#fetch(root, true);
      }
      // The rest is for the next call, because `onEvent` has asked for one.
      for (let pass = 0; pass < maxPasses && this.#changed.size > 0; pass += 1) {
        const changed = this.#changed;
        this.#changed = new Set();
        await eachLimited([...changed], parallel, (path) => this.#fetch(path, false));
      }
      const ofOthers = roots.filter((root) => mayBeDenied(root) && this.#nodes.has(root));
      if (ofOthers.length > 0 && ofOthers.every((root) => this.denied.has(root))) {
        throw new ZooKeeperError(errors.noAuth, `list ${ofOthers.join(', ')}`);
      }
      this.#isWhole = true;
    } catch (error) {
      // Only a part was read, so the next call reads everything.
      this.#isUnwatched = true;
      this.#isWhole = false;
      throw error;
    }
  }

  async #watchTrees(): Promise<void> {
    try {
      for (const root of this.#options.roots) await this.#options.client.watchTree(root);
    } catch (error) {
      if (!(error instanceof ZooKeeperError) || !lacksTreeWatches(error.code)) throw error;
      this.#watchesEachNode = true;
      this.isLegacy = error.code === errors.unimplemented;
    }
  }

  /** Reads a node, and everything in it. `again` includes nodes that were read before. */
  async #fetch(path: string, again: boolean): Promise<void> {
    const { client, interestIn, read } = this.#options;
    const watch = this.#watchesEachNode;
    try {
      switch (interestIn(path)) {
        case 'folder':
          await this.#list(path, await client.children(path, watch), again);
          break;
        case 'data':
        case 'data-and-folder': {
          const { data, stat } = await client.get(path, watch);
          const known = this.#nodes.get(path);
          if (known?.created === stat.created && known.version === stat.version) this.#keep(known);
          else this.#keep(nodeAt(path, read(path, data), stat.version, stat.created));
          // An ephemeral node never has others in it. Elsewhere, a watch of the list may be necessary.
          const isFolder = stat.children > 0 || (watch && stat.owner === 0n);
          if (isFolder && interestIn(path) === 'data-and-folder') {
            await this.#list(path, await client.children(path, watch), again);
          }
          break;
        }
        case 'name':
          if (await this.#isThere(path)) this.#keepName(path);
          else this.#forget(path);
          break;
        case undefined:
      }
      this.denied.delete(path);
    } catch (error) {
      if (!(error instanceof ZooKeeperError)) throw error;
      if (error.code === errors.noAuth && this.#options.mayBeDenied(path)) {
        await this.#deny(path, again);
        return;
      }
      if (error.code !== errors.noNode) throw error;
      this.#forget(path);
      // No other watch reports that a root was created.
      const isRoot = this.#options.roots.includes(path);
      if (watch && isRoot && (await this.#isThere(path, true))) this.#changed.add(path);
    }
  }

  /** Keeps what is known of a node that we may not read. Its children may have left all the same. */
  async #deny(path: string, again: boolean): Promise<void> {
    if (!this.denied.has(path)) this.denied.set(path, this.#nodes.has(path));
    this.#keepName(path);
    const children = [...this.children(path)];
    await eachLimited(children, parallel, (child) => this.#fetch(child.path, again));
  }

  /** Since 3.8.4, servers reject to say this of a node that we may not read, but only if it exists. */
  async #isThere(path: string, watch = false): Promise<boolean> {
    try {
      return (await this.#options.client.exists(path, watch)) !== undefined;
    } catch (error) {
      if (error instanceof ZooKeeperError && error.code === errors.noAuth) return true;
      throw error;
    }
  }

  async #list(path: string, names: readonly string[], again: boolean): Promise<void> {
    this.#keepName(path);
    this.#nameFolders.delete(path);
    if (this.#options.interestIn(join(path, 'any')) === 'name') this.#nameFolders.add(path);
    const children = this.#nodes.get(path)?.children;
    const there = new Set(names);
    for (const name of [...(children?.keys() ?? [])]) {
      if (!there.has(name)) this.#forget(join(path, name));
    }
    await eachLimited(names, parallel, async (name) => {
      if (!again && children?.has(name) === true) return;
      const child = join(path, name);
      if (this.#options.interestIn(child) === 'name') this.#keepName(child);
      else await this.#fetch(child, again);
    });
  }

  #keepName(path: string): void {
    this.#keep(
      this.#nodes.get(path) ?? nodeAt(path, this.#options.read(path, Buffer.alloc(0)), 0, 0n),
    );
  }

  #keep(node: TreeNode<T>): void {
    const parent = this.#nodes.get(parentOf(node.path));
    if (parent !== undefined) (parent.children ??= new Map()).set(node.name, node);
    const before = this.#nodes.get(node.path);
    if (before === node) return;
    this.changes += 1;
    if (before !== undefined) this.#options.removed(before);
    this.#nodes.set(node.path, node);
    this.#options.added(node);
  }

  #forget(path: string): void {
    const node = this.#nodes.get(path);
    if (node === undefined) return;
    this.changes += 1;
    for (const child of [...this.children(path)]) this.#forget(child.path);
    this.#nodes.delete(path);
    this.denied.delete(path);
    this.#nameFolders.delete(path);
    this.#nodes.get(parentOf(path))?.children?.delete(node.name);
    this.#options.removed(node);
  }
}

function nodeAt<T>(path: string, value: T, version: number, created: bigint): TreeNode<T> {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return { path, name, version, created, value, children: undefined };
}

export function isLeaf({ children }: TreeNode<unknown>): boolean {
  return children === undefined || children.size === 0;
}

/** Returns the path of a node in a folder. */
export function join(folder: string, name: string): string {
  return folder === '/' ? `/${name}` : `${folder}/${name}`;
}

/** Returns the folder that a node is in. */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}
