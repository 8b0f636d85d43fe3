// Incoming datagrams. They are limited per source, wait in two bounded queues (members before unknown sources), and are handled in slices short enough for timers to run in between.

import type { Clock } from '../../../support/clock.ts';
import { boundedMap } from '../../../support/expiring-map.ts';
import type { Address } from '../transport/transport.ts';
import type { Limits } from './config.ts';
import type { Counters } from './counters.ts';
import { formatAddress } from './node.ts';
import type { InputErrorLog } from './input-errors.ts';

/** How many sources have their own rate. The oldest is forgotten first. */
const maxBuckets = 1024;
/** All unknown sources together may send this many times the rate of one. */
const allUnknownSourcesFactor = 4;

interface Bucket {
  tokens: number;
  atMs: number;
}

interface QueuedDatagram {
  readonly bytes: Uint8Array;
  readonly from: Address;
}

export interface ReceptionOptions {
  readonly limits: Limits;
  readonly clock: Clock;
  readonly counters: Counters;
  readonly inputErrors: InputErrorLog;
  readonly isMember: (address: string) => boolean;
  readonly defer: (run: () => void) => void;
  readonly handle: (bytes: Uint8Array, from: Address) => void;
}

export class Reception {
  readonly #options: ReceptionOptions;
  readonly #buckets = boundedMap<string, Bucket>(maxBuckets);
  readonly #unknownSources: Bucket;
  readonly #memberQueue: QueuedDatagram[] = [];
  readonly #unknownSourceQueue: QueuedDatagram[] = [];
  #sliceMs = -1;
  #handledInSlice = 0;
  #draining = false;

  constructor(options: ReceptionOptions) {
    this.#options = options;
    const burst = allUnknownSourcesFactor * options.limits.unknownSourceRate;
    this.#unknownSources = { tokens: burst, atMs: options.clock.monotonicMs() };
  }

  /** Number of waiting datagrams. */
  get waiting(): number {
    return this.#memberQueue.length + this.#unknownSourceQueue.length;
  }

  /** Handles a datagram now or later, or drops and counts it. */
  offer(bytes: Uint8Array, from: Address): void {
    const { limits, counters, inputErrors, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    const address = formatAddress(from);
    const known = this.#options.isMember(address);
    if (!this.#admit(known, known ? address : from.host, nowMs)) {
      counters.add('datagramsOverRate');
      inputErrors.note(
        'flood',
        from.host,
        'more datagrams than its rate allows; the rest is dropped',
      );
      return;
    }
    if (!this.#draining && this.#slotInSlice(nowMs)) {
      this.#options.handle(bytes, from);
      return;
    }
    const queue = known ? this.#memberQueue : this.#unknownSourceQueue;
    if (queue.length >= limits.handoffQueueDepth) {
      counters.add('datagramsDropped');
      return;
    }
    queue.push({ bytes, from });
    this.#drainSoon();
  }

  /** Drops all waiting datagrams. */
  close(): void {
    this.#memberQueue.length = 0;
    this.#unknownSourceQueue.length = 0;
  }

  #drainSoon(): void {
    if (this.#draining) return;
    this.#draining = true;
    this.#options.defer(() => this.#drain());
  }

  #drain(): void {
    const { datagramsPerSlice } = this.#options.limits;
    const members = this.#memberQueue.splice(0, datagramsPerSlice);
    const unknownSources = this.#unknownSourceQueue.splice(0, datagramsPerSlice - members.length);
    for (const { bytes, from } of members) this.#options.handle(bytes, from);
    for (const { bytes, from } of unknownSources) this.#options.handle(bytes, from);
    this.#draining = false;
    if (this.waiting > 0) this.#drainSoon();
  }

  /** The first datagrams of each millisecond need not wait. */
  #slotInSlice(nowMs: number): boolean {
    const sliceMs = Math.floor(nowMs);
    if (sliceMs !== this.#sliceMs) {
      this.#sliceMs = sliceMs;
      this.#handledInSlice = 0;
    }
    this.#handledInSlice += 1;
    return this.#handledInSlice <= this.#options.limits.datagramsPerSlice;
  }

  #admit(known: boolean, key: string, nowMs: number): boolean {
    const { memberRate, unknownSourceRate } = this.#options.limits;
    const rate = known ? memberRate : unknownSourceRate;
    let bucket = this.#buckets.peek(key);
    if (bucket === undefined) {
      bucket = { tokens: rate, atMs: nowMs };
      this.#buckets.set(key, bucket);
    }
    if (!takeToken(bucket, rate, nowMs)) return false;
    return (
      known || takeToken(this.#unknownSources, allUnknownSourcesFactor * unknownSourceRate, nowMs)
    );
  }
}

/** Takes a token from a bucket that gains `rate` tokens per second and holds at most `rate`. */
function takeToken(bucket: Bucket, rate: number, nowMs: number): boolean {
  bucket.tokens = Math.min(rate, bucket.tokens + ((nowMs - bucket.atMs) * rate) / 1000);
  bucket.atMs = nowMs;
  if (bucket.tokens < 1) return false;
  bucket.tokens -= 1;
  return true;
}
