// Refuses what would get in the way of going back: a version on trial must leave nothing that its predecessor cannot read.

import type { ControlMethod } from '../../../../proto/control/requests.ts';
import { SyncerError } from '../../../../proto/errors.ts';
import type { ControlBackend } from '../ports.ts';

/** Decisions about copies, and whatever takes access away, must stay possible. */
const refused = new Set<ControlMethod>([
  'applyConfig',
  'rollBackConfig',
  'applyRules',
  'changeCalls',
  'restart',
  'accept',
  'joinPool',
  'takeOver',
  'secure',
  'renameSite',
  'startMove',
  'inviteReplicas',
  'switchToCluster',
]);

export function checkDuringUpgrade(
  { upgrades }: Pick<ControlBackend, 'upgrades'>,
  method: ControlMethod,
): void {
  if (refused.has(method) && (upgrades.isSwitching || upgrades.trial !== undefined))
    throw new SyncerError('upgrade.on-trial');
}
