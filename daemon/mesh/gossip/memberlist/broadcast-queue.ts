// Messages waiting to be gossiped, each a limited number of times (serf.md §7). memberlist has one
// queue for states, serf one each for intents, queries and events.

export interface Broadcast {
  readonly message: Uint8Array;
  /** A later broadcast with the same key replaces this one. serf's broadcasts have no key. */
  readonly key?: string | undefined;
  /** Called once when the broadcast leaves the queue: sent often enough, replaced or pruned. */
  readonly finished?: () => void;
}

interface QueuedBroadcast {
  readonly broadcast: Broadcast;
  readonly id: number;
  transmits: number;
}

/** Returns how often a broadcast is sent in a pool of `nodes`: RetransmitMult × ⌈log10(n + 1)⌉. */
export function retransmitLimit(retransmitMult: number, nodes: number): number {
  return retransmitMult * Math.ceil(Math.log10(nodes + 1));
}

/**
 * A queue that returns the least sent messages first, then the longest, then the newest. A message
 * is dropped after `retransmitLimit` transmissions.
 */
export class TransmitLimitedQueue {
  readonly #numNodes: () => number;
  readonly #retransmitMult: number;
  readonly #queued: () => void;
  /**
   * By number of transmissions. Each tier is sorted by length, longest first, then newest first.
   */
  readonly #tiers = new Map<number, QueuedBroadcast[]>();
  readonly #byKey = new Map<string, QueuedBroadcast>();
  /** Broadcasts that were never sent, oldest first. */
  readonly #unsent = new Set<QueuedBroadcast>();
  #nextId = 0;
  #size = 0;

  constructor(options: {
    readonly numNodes: () => number;
    readonly retransmitMult: number;
    /** Called for each broadcast that is added. */
    readonly queued: () => void;
  }) {
    this.#numNodes = options.numNodes;
    this.#retransmitMult = options.retransmitMult;
    this.#queued = options.queued;
  }

  get numQueued(): number {
    return this.#size;
  }

  /** Adds a broadcast and removes the one with the same key. */
  queue(broadcast: Broadcast): void {
    const { key } = broadcast;
    const waiting: QueuedBroadcast = { broadcast, id: this.#nextId++, transmits: 0 };
    if (key !== undefined) {
      const old = this.#byKey.get(key);
      if (old !== undefined) this.#drop(old);
      this.#byKey.set(key, waiting);
    }
    this.#insert(waiting);
    this.#unsent.add(waiting);
    this.#queued();
  }

  /**
   * Returns messages that were never sent, oldest first, with the same limits as `getBroadcasts`.
   * This is not counted as a transmission, so a new message is repeated as often as any other.
   */
  takeUnsent(overhead: number, limit: number): Uint8Array[] {
    const messages: Uint8Array[] = [];
    let free = limit;
    for (const waiting of this.#unsent) {
      const { message } = waiting.broadcast;
      const fits = overhead + message.length <= free;
      // A message too long even for an empty packet must not hold up the others.
      if (!fits && overhead + message.length <= limit) break;
      this.#unsent.delete(waiting);
      if (!fits) continue;
      free -= overhead + message.length;
      messages.push(message);
    }
    return messages;
  }

  /**
   * Returns the messages for one packet and counts a transmission for each. Each costs its length +
   * `overhead`, and all together at most `limit` bytes.
   */
  getBroadcasts(overhead: number, limit: number): Uint8Array[] {
    if (this.#size === 0) return [];
    const most = retransmitLimit(this.#retransmitMult, this.#numNodes());
    const messages: Uint8Array[] = [];
    const again: QueuedBroadcast[] = [];
    let free = limit;
    for (const transmits of [...this.#tiers.keys()].sort((left, right) => left - right)) {
      const tier = this.#tiers.get(transmits) ?? [];
      let index = 0;
      while (free > overhead && index < tier.length) {
        index = firstThatFits(tier, free - overhead, index);
        const waiting = tier[index];
        if (waiting === undefined) break;
        const { message } = waiting.broadcast;
        free -= overhead + message.length;
        messages.push(message);
        this.#remove(waiting);
        if (waiting.transmits + 1 >= most) this.#finish(waiting);
        else again.push(waiting);
      }
    }
    for (const waiting of again) {
      waiting.transmits += 1;
      this.#insert(waiting);
    }
    return messages;
  }

  /** Drops the most transmitted messages until at most `maxRetain` are left. */
  prune(maxRetain: number): void {
    while (this.#size > maxRetain) {
      const last = this.#tiers.get(Math.max(...this.#tiers.keys()))?.at(-1);
      if (last === undefined) return;
      this.#drop(last);
    }
  }

  reset(): void {
    this.prune(0);
  }

  #insert(waiting: QueuedBroadcast): void {
    const tier = this.#tiers.get(waiting.transmits);
    if (tier === undefined) this.#tiers.set(waiting.transmits, [waiting]);
    else tier.splice(position(tier, waiting), 0, waiting);
    this.#size += 1;
  }

  #remove(waiting: QueuedBroadcast): void {
    this.#unsent.delete(waiting);
    const tier = this.#tiers.get(waiting.transmits);
    if (tier?.[position(tier, waiting)] !== waiting) return;
    tier.splice(position(tier, waiting), 1);
    if (tier.length === 0) this.#tiers.delete(waiting.transmits);
    this.#size -= 1;
  }

  #drop(waiting: QueuedBroadcast): void {
    this.#remove(waiting);
    this.#finish(waiting);
  }

  #finish({ broadcast, id }: QueuedBroadcast): void {
    const { key } = broadcast;
    if (key !== undefined && this.#byKey.get(key)?.id === id) this.#byKey.delete(key);
    broadcast.finished?.();
  }
}

/** Returns where `waiting` is or belongs in its tier. */
function position(tier: readonly QueuedBroadcast[], waiting: QueuedBroadcast): number {
  const { length } = waiting.broadcast.message;
  return lowerBound(
    tier,
    (other) =>
      other.broadcast.message.length > length ||
      (other.broadcast.message.length === length && other.id > waiting.id),
  );
}

function firstThatFits(tier: readonly QueuedBroadcast[], room: number, from: number): number {
  return Math.max(
    from,
    lowerBound(tier, (other) => other.broadcast.message.length > room),
  );
}

/** Returns the first index for which `isBefore` is false. */
function lowerBound(
  tier: readonly QueuedBroadcast[],
  isBefore: (other: QueuedBroadcast) => boolean,
): number {
  let low = 0;
  let high = tier.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const other = tier[middle];
    if (other !== undefined && isBefore(other)) low = middle + 1;
    else high = middle;
  }
  return low;
}
