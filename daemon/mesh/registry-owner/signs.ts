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
  /** The sites of which there are copies. None of them writes copies of its own instances. */
  readonly copied: ReadonlySet<string>;
  /** Whether there are copies of our instances without their originals. With those, they would be an echo. */
  readonly hasOurCopies: boolean;
}

/** `site` is our name. */
export function signsIn(instances: readonly Instance[], site: string): Signs {
  const natives: Instance[] = [];
  const writers = new Set<string>();
  const copied = new Set<string>();
  const originals = new Set<string>();
  for (const instance of instances) {
    const stamp = readInstanceStamp(instance.properties);
    if (stamp === undefined) natives.push(instance);
    else if (isCanary(instance)) writers.add(writerOf(stamp));
    else if (stamp.originCluster === site) originals.add(stamp.originInstance);
    else copied.add(stamp.originCluster);
  }
  writers.delete(site);
  const hasOurCopies =
    originals.size > 0 &&
    natives.filter((one) => originals.has(one.instanceId)).length * 2 < originals.size;
  return {
    natives,
    sample: sampleOf(natives),
    shareOf: shareAmong(natives),
    writers,
    copied,
    hasOurCopies,
  };
}
