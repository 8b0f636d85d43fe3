// What a command adds to its action: its JSON, its tables, and its exit codes.

import type { Action } from '../../../proto/actions/action.ts';

export interface ActionCommand<Plan = unknown, Result = unknown> {
  readonly action: Action<Plan, Result>;
  /** The site that it is about. Among several, that one has nothing to do. */
  readonly subject?: string | undefined;
  /** For a plan that is not carried out. */
  planJson(plan: Plan, isDryRun: boolean): unknown;
  resultJson(result: Result, plan: Plan): unknown;
  /** Takes the place of the summary's `lines`. */
  printPlan?(plan: Plan): void;
  /** Takes the place of the report. */
  printResult?(result: Result, plan: Plan): Promise<void> | void;
  /** Prints why a plan is refused, and returns the exit code. */
  refuse?(plan: Plan): number;
  /** For a result that is incomplete. */
  failure?(result: Result): number;
  readonly question?: { readonly text: string; readonly answers?: readonly string[] };
  /** Thrown if nobody agrees. */
  readonly unconfirmed?: Error;
}

/** Infers the types of a command's functions from its action. */
export function actionCommand<Plan, Result>(command: ActionCommand<Plan, Result>): ActionCommand {
  return command;
}
