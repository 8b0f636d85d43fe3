// `syncer retire` removes the copies of a closed site from the registry, `syncer withdraw` all copies.
// `syncer quarantine` only takes those of a silent site out of service.

import { quarantine } from '../../../proto/actions/quarantine.ts';
import { reopen, retire } from '../../../proto/actions/retire.ts';
import { wrongArgument } from '../../../proto/errors.ts';
import type { CloseSiteResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import { serviceTitle } from '../../model/service.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atAnySites, atOneSite } from '../actions/run-action.ts';
import {
  dryRunOption,
  yesOption,
  type ActionOf,
  type CommandSpec,
  type OptionSpec,
} from '../command.ts';
import type { Session } from '../session.ts';

/** Services that a plan names; `--json` has all. */
const shownServices = 20;

const options: readonly OptionSpec[] = [
  yesOption,
  dryRunOption,
  { flags: '--undo', about: 'cli.option.undo' },
];

/** Without a site, it is about all copies. */
const closing: ActionOf = (session, [site = ''], given) => {
  if (given.undo !== true) {
    return actionCommand({
      action: retire(site),
      subject: site,
      planJson: (plan) => ({ done: false, ...plan }),
      resultJson: ({ left, isUnread }, planned) => ({
        done: left.services.length === 0 && !isUnread,
        planned,
        left,
      }),
      printPlan: (plan) => printServices(session, plan),
    });
  }
  if (given.dryRun === true && session.target === undefined)
    throw wrongArgument('--dry-run', '--undo', '--dry-run | --undo');
  return actionCommand({
    action: reopen(site),
    subject: site,
    planJson: () => ({ action: 'reopen', subject: site }),
    resultJson: () => ({ reopened: true }),
  });
};

export const retireCommand: CommandSpec = {
  name: 'retire',
  arguments: '<site>',
  about: 'cli.about.retire',
  examples: ['syncer retire shanghai', 'syncer retire shanghai --yes'],
  options,
  exits: ['notFound'],
  ...atAnySites(closing),
};

export const withdrawCommand: CommandSpec = {
  name: 'withdraw',
  about: 'cli.about.withdraw',
  examples: ['syncer withdraw', 'syncer withdraw --yes', 'syncer withdraw --undo'],
  options,
  ...atOneSite(closing),
};

function printServices(session: Session, plan: CloseSiteResponse): void {
  const { t, words } = session;
  if (plan.services.length === 0) return;
  session.table(plan.services.slice(0, shownServices), [
    {
      title: t('cli.column.service'),
      cell: ({ key }) => (key === undefined ? '' : serviceTitle(key)),
    },
    { title: t('cli.column.copies'), align: 'right', cell: ({ copies }) => words.count(copies) },
    { title: t('cli.column.removed'), cell: (service) => (service.removed ? '✓' : '–') },
  ]);
  const more = plan.services.length - shownServices;
  if (more > 0) session.line(`… + ${words.count(more)}`);
  session.line();
}

export const quarantineCommand: CommandSpec = {
  name: 'quarantine',
  arguments: '<site>',
  about: 'cli.about.quarantine',
  examples: [
    'syncer quarantine shanghai --dry-run',
    'syncer quarantine shanghai',
    'syncer quarantine shanghai --undo',
  ],
  options: [dryRunOption, { flags: '--undo', about: 'cli.option.undo' }],
  exits: ['notFound'],
  ...atOneSite((_session, [site = ''], given) => {
    const action = given.undo === true ? 'end' : 'start';
    return actionCommand({
      action: quarantine(site, action),
      planJson: (plan) => ({ action: 'plan', ...plan }),
      resultJson: (result) => ({ action, ...result }),
    });
  }),
};
