// A sample of what a registry holds: the smallest hashes of its native instances. Two syncers compare their samples
// to find out whether they run beside the same registry. Samples of one registry are nearly equal; those of two
// registries have nothing in common.

import type { Instance } from './service.ts';

/** Hashes in a sample. More of them make the comparison more exact, and the tags longer, which have 512 bytes. */
const sampleSize = 8;
const separator = '.';
const nothing = '-';

/** Returns the sample of a registry with these native instances. */
export function sampleOf(natives: Iterable<Instance>): string {
  const smallest: number[] = [];
  for (const native of natives) {
    const hash = hashOf(native);
    const largest = smallest.at(-1);
    if (smallest.length === sampleSize && largest !== undefined && hash >= largest) continue;
    if (smallest.includes(hash)) continue;
    const at = smallest.findIndex((each) => each > hash);
    smallest.splice(at < 0 ? smallest.length : at, 0, hash);
    if (smallest.length > sampleSize) smallest.pop();
  }
  return smallest.length === 0
    ? nothing
    : smallest.map((hash) => hash.toString(36)).join(separator);
}

export type Similarity = 'same' | 'other' | undefined;

/** Compares two samples; `undefined` if they are inconclusive. */
export function compareSamples(one: string, other: string): Similarity {
  if (one === '' || other === '' || (one === nothing && other === nothing)) return undefined;
  const [left, right] = [one, other].map((sample) => new Set(hashesIn(sample)));
  if (left === undefined || right === undefined) return undefined;
  const smallest = [...new Set([...left, ...right])].sort((a, b) => a - b).slice(0, sampleSize);
  const common = smallest.filter((hash) => left.has(hash) && right.has(hash)).length;
  if (common * 2 >= smallest.length) return 'same';
  return common === 0 ? 'other' : undefined;
}

/**
 * Whether a published sample is outdated. Two samples that still share three quarters with the present one share a
 * half with each other, so a busy registry need not announce every change to the pool.
 */
export function hasDrifted(published: string, now: string): boolean {
  const known = new Set(published.split(separator));
  const hashes = now.split(separator);
  const kept = hashes.filter((hash) => known.has(hash)).length;
  return kept * 4 < Math.max(hashes.length, known.size) * 3;
}

/** Whether two samples have an instance in common, as also when one site reads only some tenants of the other. */
export function overlap(one: string, other: string): boolean {
  const hashes = hashesIn(one);
  return hashesIn(other).some((hash) => hashes.includes(hash));
}

/** Returns a function that tells which share of the instances in a sample are among these, from 0 to 1. */
export function shareAmong(natives: readonly Instance[]): (sample: string) => number {
  const all = new Set(natives.map(hashOf));
  return (sample) => {
    const hashes = hashesIn(sample);
    return hashes.filter((hash) => all.has(hash)).length / Math.max(1, hashes.length);
  };
}

/** Returns the hashes in a sample. */
export function hashesIn(sample: string): readonly number[] {
  return sample === nothing || sample === ''
    ? []
    : sample.split(separator).map((text) => Number.parseInt(text, 36));
}

/** FNV-1a, because all instances of a registry are hashed at once. */
function hashOf({ serviceId, instanceId, endpoints }: Instance): number {
  let hash = 0x811c9dc5;
  for (const text of [serviceId, instanceId, endpoints[0] ?? '']) {
    for (let at = 0; at < text.length; at++) {
      hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
    }
    hash = Math.imul(hash ^ 0x2f, 0x01000193);
  }
  return hash >>> 0;
}
