// Conditions of copies that no application here can see.

import type { InvisibleServices } from '../../model/consumer-view.ts';
import { condition, type Condition } from './condition.ts';

/** `syncer diff` lists the others. */
const maxNamed = 5;

export function visibilityConditions(sites: readonly InvisibleServices[]): readonly Condition[] {
  return sites.map(({ cluster: subject, names, sinceMs, ...remedy }) => {
    const values = {
      ...remedy,
      service: names[0] ?? '',
      others: names.length - 1,
      services: names.slice(0, maxNamed).join(', '),
      more: Math.max(0, names.length - maxNamed),
      time: { atMs: sinceMs },
    };
    return condition('invisible-copies', { subject, sinceMs, values });
  });
}
