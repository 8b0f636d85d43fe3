// Conditions of an upgrade from afar.

import { undoneText } from '../../../proto/program/upgrade-text.ts';
import type { Member } from '../../mesh/directory/types.ts';
import { condition, type Condition } from './condition.ts';
import type { HealthInput } from './input.ts';

export function upgradeConditions({ upgrade, node }: HealthInput): readonly Condition[] {
  if (upgrade?.trial !== undefined) return [condition('upgrade-trial')];
  if (upgrade?.undone === undefined) return [];
  const values = { node, why: undoneText(upgrade.undone) };
  return [condition('upgrade-undone', { values })];
}

/** Returns the version that all syncers of another site have on trial, if any. */
export function triedVersion(site: string, members: readonly Member[] = []): string | undefined {
  const syncers = members.filter(({ info, status }) => info?.cluster === site && status !== 'left');
  return syncers.every(({ info }) => info?.isOnTrial) ? syncers[0]?.info?.version : undefined;
}
