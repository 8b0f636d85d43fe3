// Which parts of a site's health (upgrade/health.ts) a change of its settings can break, and so has to keep.

import type { Part } from '../../upgrade/health.ts';
import { affectsReach } from './diff.ts';

/** How the site is reached. The other keys of `affectsReach` choose its pool, its name or who is trusted. */
const pathKey = /^(?:gossip\.(?:bind|advertise|profile)$|rpc\.|peers\.relay)/;

export function partsOf({
  keys,
  isLocal = false,
}: {
  readonly keys: readonly string[];
  readonly isLocal?: boolean | undefined;
}): readonly Part[] {
  const ofReach = keys.filter(affectsReach);
  // A person who changes keys or certificates goes from machine to machine, and they cannot connect until that is done.
  const mayCutOff = isLocal && !ofReach.every((key) => pathKey.test(key));
  // A site that goes back to one syncer loses the others on purpose, and an undo would leave it waiting for them.
  const ofPath = keys.includes('mode') ? (['manager'] as const) : (['pool', 'manager'] as const);
  return [
    ...(keys.some((key) => key.startsWith('registry.')) ? (['registry'] as const) : []),
    ...(ofReach.length > 0 && !mayCutOff ? ofPath : []),
  ];
}
