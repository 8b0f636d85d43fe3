// What the instances in a registry tell about the site that it belongs to. Pure.

import { isCanary, writerOf } from '../../model/canary.ts';
import { sampleOf, shareAmong } from '../../model/registry-sample.ts';
import type { Instance } from '../../model/service.ts';
import { readInstanceStamp } from '../../model/stamp.ts';

export interface Signs {
  readonly natives: readonly Instance[];
  readonly sample: string;
  /** Returns which share of the instances in a sample are there. */
  readonly shareOf: (sample: string) => number;
  /** The other sites whose canaries are there. Each site writes only into its own registry. */
  readonly writers: ReadonlySet<string>;
  /**
   * The other sites of which there are copies without their originals, so this is not their registry. Copies beside their
   * originals say nothing: we may have written them just after a load balancer had changed to that site's registry.
   */
  readonly copied: ReadonlySet<string>;
  /** Whether there are copies of our instances without their originals. With those, they would be an echo. */
  readonly hasOurCopies: boolean;
}

/** `site` is our name. */
export function signsIn(instances: readonly Instance[], site: string): Signs {
  const natives: Instance[] = [];
  const writers = new Set<string>();
  /** By site: the ids of the instances of which there are copies. */
  const originals = new Map<string, Set<string>>();
  for (const instance of instances) {
    const stamp = readInstanceStamp(instance.properties);
    if (stamp === undefined) natives.push(instance);
    else if (isCanary(instance)) writers.add(writerOf(stamp));
    else {
      const { originCluster: origin, originInstance } = stamp;
      originals.set(origin, (originals.get(origin) ?? new Set<string>()).add(originInstance));
    }
  }
  writers.delete(site);
  const nativeIds = new Set(natives.map(({ instanceId }) => instanceId));
  const isEcho = (ids: ReadonlySet<string>): boolean =>
    [...ids].filter((id) => nativeIds.has(id)).length * 2 >= ids.size;
  const copied = new Set([...originals].flatMap(([origin, ids]) => (isEcho(ids) ? [] : origin)));
  const hasOurCopies = copied.delete(site);
  return {
    natives,
    sample: sampleOf(natives),
    shareOf: shareAmong(natives),
    writers,
    copied,
    hasOurCopies,
  };
}
