// Problems of a configuration, as a list for people or for programs.

import { describeConfigProblem } from '../../proto/config-problem.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { ConfigProblem as ToldProblem } from '../../proto/gen/syncer/control/v1/control.ts';
import type { ConfigMistake } from '../config/live/types.ts';
import { describeProblem, type ConfigProblem, type Message } from '../config/problems.ts';
import type { Session } from './session.ts';

/** Returns the problems with their texts. */
export function problemsJson(session: Session, problems: readonly ConfigProblem[]): unknown {
  return problems.map((problem) => ({
    code: problem.code,
    ...describeProblem(problem, session.say),
  }));
}

/** Returns the mistakes of an edit with their texts and arguments. */
export function mistakesJson(session: Session, mistakes: readonly ConfigMistake[]): unknown {
  return mistakes.map((mistake) => ({ ...mistake, ...describeProblem(mistake, session.say) }));
}

/** Prints mistakes of an edit to standard error. */
export function tellMistakes(session: Session, mistakes: readonly ConfigMistake[]): void {
  for (const mistake of mistakes) tell(session, describeProblem(mistake, session.say));
}

/** Prints problems to standard error. */
export function tellProblems(session: Session, problems: readonly ConfigProblem[]): void {
  for (const problem of problems) {
    tell(session, describeProblem(problem, session.say));
  }
}

/** Prints the problems of a configuration that a command cannot begin with, and returns the error that ends it. */
export function refused(session: Session, problems: readonly ConfigProblem[]): SyncerError {
  if (session.json) session.printJson({ problems: problemsJson(session, problems) });
  else tellProblems(session, problems);
  return new SyncerError('config.invalid', { count: problems.length });
}

/** Prints notices to standard error. */
export function tellNotices(session: Session, notices: readonly Message[]): void {
  for (const { key, parameters } of notices) {
    session.io.error(`! ${session.say(key, parameters)}\n`);
  }
}

/** Prints the problems that a daemon reports. */
export function sayProblems(session: Session, problems: readonly ToldProblem[]): void {
  for (const problem of problems) {
    const { text, remedy } = describeConfigProblem(problem, session.say, session.nowMs());
    session.paragraph(text, '  ', '✗ ');
    session.paragraph(remedy, '    ', '  → ');
  }
}

function tell(session: Session, said: { readonly text: string; readonly remedy: string }): void {
  session.io.error(`✗ ${said.text}\n  → ${said.remedy}\n`);
}
