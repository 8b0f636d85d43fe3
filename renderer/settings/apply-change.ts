// Follows a change of the configuration that was confirmed with its plan.

import type { ApplyConfigResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import type { RuleEffects } from '../../proto/gen/syncer/control/v1/rules.ts';
import { language } from '../lib/language.svelte.ts';
import { noteFailure } from '../lib/order.ts';
import { toasts } from '../lib/toasts.svelte.ts';
import { changeWatch } from './change-watch.svelte.ts';
import { describeProblem } from './problem.ts';

const { t } = language;

/** Returns whether the change is in force now. If so, it can be undone for a while; otherwise a note says why. */
export async function applyChange(
  request: Promise<ApplyConfigResponse>,
  effects?: RuleEffects,
): Promise<boolean> {
  try {
    const [problem] = (await request).problems;
    if (problem === undefined) {
      watchChange(effects);
      return true;
    }
    const { text, remedy } = describeProblem(problem, t);
    toasts.failed(text, remedy);
  } catch (error) {
    noteFailure(error, t);
  }
  return false;
}

/** Offers Undo for a change that has come into force. */
export function watchChange(effects?: RuleEffects): void {
  changeWatch.begin(effects);
  // The note with Undo is at the top of the page.
  document.querySelector('main')?.scrollTo(0, 0);
}
