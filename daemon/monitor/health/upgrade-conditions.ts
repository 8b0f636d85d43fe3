// Conditions of an upgrade from afar.

import { undoneText } from '../../../proto/program/upgrade-text.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput } from './input.ts';

export function upgradeConditions({ upgrade, node }: HealthInput): readonly Condition[] {
  if (upgrade?.trial !== undefined) return [condition('upgrade-trial', { subject: '' })];
  if (upgrade?.undone === undefined) return [];
  const values = { node, why: undoneText(upgrade.undone) };
  return [condition('upgrade-undone', { subject: '', values })];
}
