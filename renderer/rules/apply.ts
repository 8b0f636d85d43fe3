// Sends edited rules to the daemon.

import type { RuleEffects } from '../../proto/gen/syncer/control/v1/rules.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { language } from '../lib/language.svelte.ts';
import { applyChange } from '../settings/apply-change.ts';

const { t } = language;

/** Returns whether the rules are in force now. If so, they can be undone for a while; otherwise a note says why. */
export function applyRules(
  daemon: DaemonClient,
  expectedVersion: string,
  rules: string,
  effects: RuleEffects | undefined,
): Promise<boolean> {
  return applyChange(daemon.applyRules({ expectedVersion, rules }), effects);
}

/** Says why the rules cannot be changed. */
export function lockedText(lockedBy: string): string {
  return t('ui.rules.locked', { source: lockedBy === 'no-file' ? 'none' : lockedBy });
}
