// Prints the plan of a step of a move.

import type { MoveStep } from '../../../proto/gen/syncer/control/v1/move.ts';
import { textOfStep } from '../../../proto/actions/end-move.ts';
import type { Session } from '../session.ts';

export function printPlan(session: Session, steps: readonly MoveStep[]): void {
  for (const [at, step] of steps.entries()) {
    session.paragraph(textOfStep(step, session.t), '     ', `  ${at + 1}. `);
  }
  session.line();
}

/** The plan for `--json`. */
export function planJson(session: Session, steps: readonly MoveStep[]) {
  return steps.map((step) => ({ ...step, text: textOfStep(step, session.t) }));
}
