// Sends edited rules to the daemon.

import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { language } from '../lib/language.svelte.ts';
import { noteFailure } from '../lib/order.ts';
import { toasts } from '../lib/toasts.svelte.ts';
import { changeWatch } from '../settings/change-watch.svelte.ts';
import { describeProblem } from '../settings/problem.ts';

const { t } = language;

/** Returns whether the rules are in force now. If so, they can be undone for a while; otherwise a note says why. */
export async function applyRules(
  daemon: DaemonClient,
  expectedVersion: string,
  rules: string,
): Promise<boolean> {
  try {
    const [problem] = (await daemon.applyRules({ expectedVersion, rules })).problems;
    if (problem === undefined) {
      changeWatch.begin();
      return true;
    }
    const { text, remedy } = describeProblem(problem, t);
    toasts.failed(text, remedy);
  } catch (error) {
    noteFailure(error, t);
  }
  return false;
}

/** Says why the rules cannot be changed. */
export function lockedText(lockedBy: string): string {
  return t('ui.rules.locked', { source: lockedBy === 'no-file' ? 'none' : lockedBy });
}
