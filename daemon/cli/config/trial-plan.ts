// What a managed machine says of a change before it is made.

import type { TrialPlan } from '../../../proto/gen/syncer/control/v1/settings.ts';
import { harmless } from '../../../proto/text/harmless.ts';
import type { Session } from '../session.ts';

export function printTrial(session: Session, trial: TrialPlan | undefined): void {
  if (trial === undefined || session.json) return;
  for (const check of trial.checks)
    session.paragraph(harmless(session.t('remote.check', { ...check })));
  session.paragraph(session.t('remote.trial', { seconds: trial.seconds }));
}

export function hasFailedCheck(trial: TrialPlan | undefined): boolean {
  return trial?.checks.some(({ result }) => result === 'failed') === true;
}
