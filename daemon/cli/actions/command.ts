// Makes a command of an action.

import type { CommandSpec, OptionValues } from '../command.ts';
import type { Session } from '../session.ts';
import { runAction, type ActionCommand } from './run-action.ts';

/** `isPlanned`: the command was given `--dry-run`, or several sites. */
export type ActionOf<Plan = unknown, Result = unknown> = (
  session: Session,
  args: readonly string[],
  options: OptionValues,
  isPlanned: boolean,
) => ActionCommand<Plan, Result> | Promise<ActionCommand<Plan, Result>>;

/** Infers the types of a command's functions from its action. */
export function actionCommand<Plan, Result>(command: ActionCommand<Plan, Result>): ActionCommand {
  return command;
}

export function atOneSite(actionOf: ActionOf): Pick<CommandSpec, 'run' | 'actionOf'> {
  return {
    actionOf,
    run: async (session, args, options) =>
      runAction(session, await actionOf(session, args, options, options.dryRun === true), options),
  };
}

export function atAnySites(
  actionOf: ActionOf,
): ReturnType<typeof atOneSite> & { allowsSeveralSites: true } {
  return { ...atOneSite(actionOf), allowsSeveralSites: true };
}
