// Conditions of the rules: where the settings of a syncer are not what is in force, and why.

import type { RulesStatus } from '../../config/live/types.ts';
import { condition, type Condition } from './condition.ts';

export function rulesConditions(rules: RulesStatus): readonly Condition[] {
  const { doubt, unshared, overridden, otherFiles, withheld, changedAt } = rules;
  const found: Condition[] = [];
  if (rules.isUnreadable) found.push(condition('config-too-new'));
  if (unshared !== undefined) {
    found.push(condition('config-unshared', { values: { reason: unshared } }));
  }
  if (doubt !== undefined) {
    found.push(condition('config-doubted', { values: { doubt, node: changedAt } }));
  }
  if (withheld !== undefined) found.push(condition('config-withheld', { values: withheld }));
  if (overridden.length > 0) {
    const values = { keys: overridden.join(', '), node: changedAt };
    found.push(condition('config-differs', { values }));
  }
  if (otherFiles.length > 0) {
    found.push(condition('config-differs-there', { subject: otherFiles.join(', ') }));
  }
  return found;
}
