// Prints the plan of a step of a move.

import type { MoveStep } from '../../../proto/gen/syncer/control/v1/move.ts';
import type { MessageKey } from '../../../proto/text/translate.ts';
import type { Session } from '../session.ts';

function textOfStep({ t }: Session, { code, texts, numbers }: MoveStep): string {
  return t(`move.plan.${code}` as MessageKey, { ...texts, ...numbers });
}

export function printPlan(session: Session, steps: readonly MoveStep[]): void {
  for (const [at, step] of steps.entries()) {
    session.paragraph(textOfStep(session, step), '     ', `  ${at + 1}. `);
  }
  session.line();
}

/** The plan for `--json`. */
export function planJson(session: Session, steps: readonly MoveStep[]) {
  return steps.map((step) => ({ ...step, text: textOfStep(session, step) }));
}
