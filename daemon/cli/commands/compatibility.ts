// `syncer compatibility`: shows the level of the site and what another one would change, and changes over to it.

import { levelPlanText } from '../../../proto/text/compatibility-text.ts';
import { changeLevel } from '../../../proto/actions/level.ts';
import { levels } from '../../../proto/compatibility.ts';
import { exitCodes } from '../../../proto/errors.ts';
import type { CompatibilityPlan } from '../../../proto/gen/syncer/control/v1/compatibility.ts';
import type { ConfigProblem } from '../../../proto/gen/syncer/control/v1/control.ts';
import { actionCommand } from '../actions/action-command.ts';
import { runAction } from '../actions/run-action.ts';
import { yesOption, type CommandSpec } from '../command.ts';
import { sendConfirmed } from '../config/send-settings.ts';
import { errorsJson, printErrors } from '../problem-list.ts';
import { printEffects } from '../rule-effects.ts';
import { errorsFrom } from '../running-config.ts';
import type { Session } from '../session.ts';

export const compatibilityCommand: CommandSpec = {
  name: 'compatibility',
  arguments: '[level]',
  argumentChoices: levels,
  oneDaemon: true,
  about: 'cli.about.compatibility',
  examples: [
    'syncer compatibility',
    'syncer compatibility 0.5.0 --dry-run',
    'syncer compatibility 0.5.0 --yes',
  ],
  options: [{ flags: '--dry-run', about: 'cli.option.level-dry-run' }, yesOption],
  exits: ['config', 'temporary', 'io'],
  run(session, [wanted], options) {
    const dryRun = wanted === undefined || options.dryRun === true;
    const asJson = (
      plan: CompatibilityPlan,
      applied: boolean,
      problems: readonly ConfigProblem[],
    ) => ({
      ...plan,
      applied,
      problems: errorsJson(session, errorsFrom(session, problems)),
    });
    const command = actionCommand({
      action: changeLevel(wanted ?? '', !dryRun, sendConfirmed(session)),
      planJson: ({ plan }) => asJson(plan, false, []),
      resultJson: ({ problems }, { plan }) => asJson(plan, problems.length === 0, problems),
      printPlan({ plan }) {
        printPlan(session, plan);
        const { level, target } = plan;
        if (dryRun && level !== target)
          session.paragraph(session.t('compatibility.how', { target }));
      },
      refuse({ plan, problems }) {
        if (session.json) session.printJson(asJson(plan, false, problems));
        else printErrors(session, errorsFrom(session, problems));
        return exitCodes.config;
      },
      failure: ({ problems }) => (problems.length > 0 ? exitCodes.config : exitCodes.unavailable),
    });
    return runAction(session, command, { ...options, dryRun });
  },
};

function printPlan(session: Session, plan: CompatibilityPlan): void {
  const { level, target, effects } = plan;
  const newest = plan.levels.at(-1) === level ? 'yes' : 'no';
  session.line(session.t('compatibility.level', { level, newest }));
  if (level !== target) {
    const { summary, lines } = levelPlanText(plan, session.t, session.locale);
    session.line();
    session.paragraph(summary);
    for (const { text, concerns } of lines) {
      session.paragraph(text, '    ', concerns === '' ? '  - ' : '  * ');
      if (concerns !== '') session.paragraph(concerns, '    ');
    }
  }
  if (effects !== undefined && (level !== target || effects.changes.length > 0)) {
    printEffects(session, effects);
    session.line();
  }
}
