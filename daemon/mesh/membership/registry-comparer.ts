// Judges whether two syncers use the same registry, by its contents. An address proves little: `reg` or 10.0.0.10 may
// be another machine at each site, and one registry may have several addresses. Each syncer publishes a sample of the
// contents in its tags (model/registry-sample.ts).

import type { PoolMember } from '../gossip/pool.ts';
import { hashesIn, compareSamples, type Similarity } from '../../model/registry-sample.ts';
import type { Clock } from '../../support/clock.ts';
import { readTags } from '../directory/tags.ts';

/**
 * Different samples mean two registries only after both have been unchanged for this long. If one registry changes,
 * one syncer reports it sooner than the other.
 */
const steadyMs = 15_000;

/** Compares the members of one pool, and remembers its findings while their samples are inconclusive. */
export class RegistryComparer {
  readonly #clock: Clock;
  readonly #samples = new Map<string, { readonly sample: string; readonly sinceMs: number }>();
  /** The members whose samples have a hash. */
  #holders = new Map<number, string[]>();
  /** The last conclusive finding about two members, under the names of both. */
  readonly #verdicts = new Map<string, Map<string, Similarity>>();
  #comparedMs = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Takes in the current samples of the members. */
  see(members: readonly PoolMember[]): void {
    const nowMs = this.#clock.monotonicMs();
    this.#comparedMs = nowMs;
    const names = new Set(members.map(({ name }) => name));
    for (const name of this.#samples.keys()) if (!names.has(name)) this.#samples.delete(name);
    for (const name of this.#verdicts.keys()) if (!names.has(name)) this.#verdicts.delete(name);
    for (const member of members) {
      const sample = readTags(member)?.holds ?? '';
      if (this.#samples.get(member.name)?.sample === sample) continue;
      this.#samples.set(member.name, { sample, sinceMs: nowMs });
    }
    this.#holders = new Map();
    for (const [name, { sample }] of this.#samples) {
      for (const hash of hashesIn(sample)) {
        const holders = this.#holders.get(hash);
        if (holders === undefined) this.#holders.set(hash, [name]);
        else holders.push(name);
      }
    }
  }

  /**
   * Returns the members that may use the same registry as the given member: their samples have a hash in common, or were alike
   * before. In a large pool, comparing each member with all others would take too long.
   */
  similarTo(name: string): ReadonlySet<string> {
    const hashes = hashesIn(this.#samples.get(name)?.sample ?? '');
    const similar = new Set(hashes.flatMap((hash) => this.#holders.get(hash) ?? []));
    for (const [other, verdict] of this.#verdicts.get(name) ?? []) {
      if (verdict === 'same') similar.add(other);
    }
    similar.delete(name);
    return similar;
  }

  /** Whether a sample has settled since `see`, so that another comparison may find more. */
  get isDue(): boolean {
    const steadySinceMs = this.#clock.monotonicMs() - steadyMs;
    return [...this.#samples.values()].some(
      ({ sinceMs }) => sinceMs <= steadySinceMs && sinceMs > this.#comparedMs - steadyMs,
    );
  }

  /** Compares the registries of two members, by name. */
  compare(one: string, other: string): Similarity {
    const found = this.#evaluate(one, other);
    if (found === undefined) return this.#verdicts.get(one)?.get(other);
    this.#keep(one, other, found);
    this.#keep(other, one, found);
    return found;
  }

  #keep(one: string, other: string, verdict: Similarity): void {
    const known = this.#verdicts.get(one) ?? new Map<string, Similarity>();
    this.#verdicts.set(one, known.set(other, verdict));
  }

  #evaluate(one: string, other: string): Similarity {
    const [left, right] = [this.#samples.get(one), this.#samples.get(other)];
    if (left === undefined || right === undefined) return undefined;
    const similarity = compareSamples(left.sample, right.sample);
    const isSteady = Math.max(left.sinceMs, right.sinceMs) + steadyMs <= this.#clock.monotonicMs();
    return similarity === 'other' && !isSteady ? undefined : similarity;
  }
}
