// Problems of a configuration, as a list for people or for programs.

import { describeConfigProblem } from '../../proto/text/config-problem.ts';
import { SyncerError } from '../../proto/errors.ts';
import type { ConfigProblem as RenderedProblem } from '../../proto/gen/syncer/control/v1/control.ts';
import type { ConfigError } from '../config/live/types.ts';
import { describeProblem, type ConfigProblem, type Message } from '../config/problems.ts';
import type { Session } from './session.ts';

/** Returns the problems with their texts. */
export function problemsJson(session: Session, problems: readonly ConfigProblem[]): unknown {
  return problems.map((problem) => ({
    code: problem.code,
    ...describeProblem(problem, session.t),
  }));
}

/** Returns the errors of an edit with their texts and arguments. */
export function errorsJson(session: Session, errors: readonly ConfigError[]): unknown {
  return errors.map((configError) => ({
    ...configError,
    ...describeProblem(configError, session.t),
  }));
}

/** Prints errors of an edit to standard error. */
export function printErrors(session: Session, errors: readonly ConfigError[]): void {
  for (const configError of errors) printProblem(session, describeProblem(configError, session.t));
}

/** Prints problems to standard error. */
export function printConfigProblems(session: Session, problems: readonly ConfigProblem[]): void {
  for (const problem of problems) {
    printProblem(session, describeProblem(problem, session.t));
  }
}

/** Prints the problems of a configuration that a command cannot begin with, and returns the error that ends it. */
export function refused(session: Session, problems: readonly ConfigProblem[]): SyncerError {
  if (session.json) session.printJson({ problems: problemsJson(session, problems) });
  else printConfigProblems(session, problems);
  return new SyncerError('config.invalid', { count: problems.length });
}

/** Prints notices to standard error. */
export function printNotices(session: Session, notices: readonly Message[]): void {
  for (const { key, parameters } of notices) {
    session.io.error(`! ${session.t(key, parameters)}\n`);
  }
}

/** Prints the problems that a daemon reports. */
export function printProblems(session: Session, problems: readonly RenderedProblem[]): void {
  for (const problem of problems) {
    const { text, remedy } = describeConfigProblem(problem, session.t, session.nowMs());
    session.paragraph(text, '  ', '✗ ');
    session.paragraph(remedy, '    ', '  → ');
  }
}

function printProblem(
  session: Session,
  message: { readonly text: string; readonly remedy: string },
): void {
  session.io.error(`✗ ${message.text}\n  → ${message.remedy}\n`);
}
