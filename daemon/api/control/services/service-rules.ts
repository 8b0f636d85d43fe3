// What the rules of this site decide about one service, from the same counts as its cells in the matrix.

import type { RuleDecision } from '../../../../proto/gen/syncer/control/v1/service_matrix.ts';
import type { Presence, ServicePresence } from '../../../model/service-presence.ts';
import { isOfferedTo } from '../../../sync/rules/rules.ts';

/** Returns one decision for each direction and rule, the export first. */
export function ruleDecisions(
  versions: readonly ServicePresence[],
  { site: own, peers }: Pick<Presence, 'site' | 'peers'>,
): RuleDecision[] {
  const decisions = new Map<string, RuleDecision>();
  for (const { key, origins } of versions) {
    for (const { site, rule, registered, leftOut, offeredTo } of origins) {
      if (registered === 0) continue;
      const direction = site === own ? 'export' : 'import';
      const id = `${direction} ${rule}`;
      const decision = decisions.get(id) ?? {
        direction,
        rule,
        allowed: [],
        denied: [],
        leftOut: 0,
        versions: [],
      };
      decisions.set(id, decision);
      addOnce(decision.versions, key.version);
      if (leftOut < registered) decision.leftOut += leftOut;
      for (const other of site === own ? peers : [site]) {
        const isAllowed = leftOut < registered && isOfferedTo(other, offeredTo);
        addOnce(isAllowed ? decision.allowed : decision.denied, other);
      }
    }
  }
  return [...decisions.values()].sort((a, b) => a.direction.localeCompare(b.direction));
}

function addOnce(list: string[], item: string): void {
  if (!list.includes(item)) list.push(item);
}
