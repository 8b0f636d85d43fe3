// All known nodes, and the ring in which they are probed (serf.md §4). The ring is shuffled after
// each round, and new nodes are inserted at a random position.

import { randomInt, type Random } from '../../../support/random.ts';
import { formatAddress, socketAddress, type Node, type NodeStatus } from './node.ts';
import type { Suspicion } from './suspicion.ts';

export interface Entry {
  /** What others see of the node. Replaced, never changed. */
  node: Node;
  incarnation: number;
  /** When `node.state` last changed, monotonic. */
  stateChangeMs: number;
  suspicion: Suspicion | undefined;
}

export function isDeadOrLeft(state: NodeStatus): boolean {
  return state === 'dead' || state === 'left';
}

export class NodeTable {
  readonly #random: Random;
  readonly #byName = new Map<string, Entry>();
  /** Nodes per `host:port`. Two may have the same one while the older is dead. */
  readonly #byAddress = new Map<string, number>();
  #ring: Entry[] = [];
  #next = 0;

  constructor(random: Random) {
    this.#random = random;
  }

  get size(): number {
    return this.#byName.size;
  }

  get(name: string): Entry | undefined {
    return this.#byName.get(name);
  }

  /** Returns all nodes in the order of the ring. */
  all(): readonly Entry[] {
    return this.#ring;
  }

  /** Returns whether a known node has this address. */
  hasAddress(address: string): boolean {
    return this.#byAddress.has(address);
  }

  /** Adds a node at a random position in the ring. */
  add(entry: Entry): void {
    this.#byName.set(entry.node.name, entry);
    this.#countAddress(entry.node, 1);
    const index = randomInt(this.#random, this.#ring.length + 1);
    this.#ring.push(entry);
    const last = this.#ring.length - 1;
    const displaced = this.#ring[index];
    if (displaced !== undefined) this.#ring[last] = displaced;
    this.#ring[index] = entry;
  }

  /** Changes what others see of a node. Its name stays. */
  update(entry: Entry, changes: Partial<Omit<Node, 'name'>>): void {
    this.#countAddress(entry.node, -1);
    entry.node = { ...entry.node, ...changes };
    this.#countAddress(entry.node, 1);
  }

  /**
   * Returns the next node in the ring for which `wanted` returns true, or `undefined` after a whole
   * round without one. At the end of a round, `expired` nodes are removed and the ring is shuffled.
   */
  nextInRing(
    wanted: (entry: Entry) => boolean,
    expired: (entry: Entry) => boolean,
  ): Entry | undefined {
    for (let checked = this.#ring.length; checked > 0; checked -= 1) {
      if (this.#next >= this.#ring.length) {
        this.#next = 0;
        this.#forget(expired);
        this.#shuffle();
      }
      const entry = this.#ring[this.#next++];
      if (entry !== undefined && wanted(entry)) return entry;
    }
    return undefined;
  }

  /** Returns up to `count` different random nodes for which `wanted` returns true. */
  pick(count: number, wanted: (entry: Entry) => boolean): Entry[] {
    const ring = this.#ring;
    const picked: Entry[] = [];
    // Like memberlist, this limits the number of draws, and so may find fewer nodes than there are.
    for (let draws = 3 * ring.length; draws > 0 && picked.length < count; draws -= 1) {
      const entry = ring[randomInt(this.#random, ring.length)];
      if (entry !== undefined && wanted(entry) && !picked.includes(entry)) picked.push(entry);
    }
    return picked;
  }

  #forget(expired: (entry: Entry) => boolean): void {
    this.#ring = this.#ring.filter((entry) => {
      if (!expired(entry)) return true;
      entry.suspicion?.cancel();
      this.#byName.delete(entry.node.name);
      this.#countAddress(entry.node, -1);
      return false;
    });
  }

  #shuffle(): void {
    const ring = this.#ring;
    for (let index = ring.length - 1; index > 0; index -= 1) {
      const other = randomInt(this.#random, index + 1);
      const [left, right] = [ring[index], ring[other]];
      if (left === undefined || right === undefined) continue;
      ring[index] = right;
      ring[other] = left;
    }
  }

  #countAddress(node: Node, delta: number): void {
    const key = formatAddress(socketAddress(node));
    const count = (this.#byAddress.get(key) ?? 0) + delta;
    if (count > 0) this.#byAddress.set(key, count);
    else this.#byAddress.delete(key);
  }
}
