// Conditions of the rules: where the settings of a syncer are not what is in force, and why.

import type { RulesStatus } from '../../config/live/types.ts';
import { condition, type Condition } from './condition.ts';

export function rulesConditions(rules: RulesStatus): readonly Condition[] {
  const { doubt, unshared, overridden, otherFiles, withheld, changedAt } = rules;
  const found: Condition[] = [];
  const subject = '';
  if (rules.isUnreadable) found.push(condition('config-too-new', { subject }));
  if (unshared !== undefined) {
    found.push(condition('config-unshared', { subject, values: { reason: unshared } }));
  }
  if (doubt !== undefined) {
    found.push(condition('config-doubted', { subject, values: { doubt, node: changedAt } }));
  }
  if (withheld !== undefined)
    found.push(condition('config-withheld', { subject, values: withheld }));
  if (overridden.length > 0) {
    const values = { keys: overridden.join(', '), node: changedAt };
    found.push(condition('config-differs', { subject, values }));
  }
  if (otherFiles.length > 0) {
    found.push(condition('config-differs-there', { subject: otherFiles.join(', ') }));
  }
  return found;
}
