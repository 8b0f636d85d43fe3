// `syncer managers`: which members of the pool may manage this site.

import { allowManager, revokeManager } from '../../../proto/actions/managers.ts';
import { roles } from '../../../proto/control/roles.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { actionCommand } from '../actions/action-command.ts';
import { atAnySites } from '../actions/run-action.ts';
import {
  dryRunOption,
  textOption,
  yesOption,
  type CommandSpec,
  type OptionValues,
} from '../command.ts';
import type { Session } from '../session.ts';
import { siteOf } from './targets.ts';

const listCommand: CommandSpec = {
  name: 'list',
  about: 'cli.about.managers-list',
  examples: ['syncer managers', 'syncer managers --at lab-3'],
  list: true,
  async run(session) {
    const { t, words } = session;
    const { managers } = await (await session.connect()).call('listManagers', {});
    if (session.json) session.printJson({ managers });
    else if (managers.length === 0) session.paragraph(t('cli.fleet.no-managers'));
    else {
      session.table(managers, [
        {
          title: t('cli.column.name'),
          cell: ({ site, inPool, isSuspended }) => {
            if (!inPool) return t('cli.fleet.not-in-pool', { site });
            return isSuspended ? t('cli.state.suspended', { name: site }) : site;
          },
        },
        { title: t('cli.column.role'), cell: ({ role }) => role },
        { title: t('cli.column.since'), cell: ({ createdMs }) => words.time(createdMs) },
        { title: t('cli.column.by'), cell: ({ by }) => by?.name ?? '' },
        { title: t('cli.fleet.key'), wide: true, cell: ({ key }) => key },
      ]);
    }
  },
};

const allowCommand: CommandSpec = {
  name: 'allow',
  arguments: '<member>',
  about: 'cli.about.managers-allow',
  examples: [
    'syncer managers allow ops --role admin',
    'syncer managers allow ops-2 --role viewer --at all',
  ],
  options: [
    { flags: '--role <role>', about: 'cli.option.manager-role', choices: [...roles, 'admin'] },
    { flags: '--key <id>', about: 'cli.option.manager-key' },
    yesOption,
    dryRunOption,
  ],
  exits: ['notFound', 'io'],
  ...atAnySites(async (session, [member = ''], options) => {
    const grant = { role: roleOption(options), key: textOption(options, 'key') ?? '' };
    return actionCommand({
      action: allowManager({ ...grant, member, isSender: await isSender(session, member) }),
      subject: member,
      planJson: ({ manager }) => ({ done: false, manager }),
      resultJson: (manager) => ({ done: true, manager }),
    });
  }),
};

const revokeCommand: CommandSpec = {
  name: 'revoke',
  arguments: '<member>',
  about: 'cli.about.managers-revoke',
  examples: ['syncer managers revoke ops'],
  options: [yesOption, dryRunOption],
  exits: ['notFound', 'io'],
  ...atAnySites(async (session, [member = '']) => {
    const isOwn = await isSender(session, member);
    return actionCommand({
      action: revokeManager({ member, isSender: isOwn }),
      subject: member,
      planJson: ({ isManager }) =>
        isManager ? { action: isOwn ? 'resign' : 'revoke', subject: member } : {},
      resultJson: () => ({ revoked: member }),
      unconfirmed: new SyncerError('manage.own-grant', { site: session.target?.site ?? '' }),
    });
  }),
};

export const managersCommand: CommandSpec = {
  name: 'managers',
  about: 'cli.about.managers',
  examples: [],
  subcommands: [listCommand, allowCommand, revokeCommand],
  defaultSubcommand: 'list',
};

async function isSender(session: Session, member: string): Promise<boolean> {
  return session.target !== undefined && member === (await siteOf(session.at(undefined)));
}

export function roleOption(options: OptionValues): string {
  const role = textOption(options, 'role');
  if (role !== undefined) return role === 'admin' ? 'administrator' : role;
  const missing = { argument: '--role <role>', command: 'syncer managers allow' };
  throw new SyncerError('request.missing-argument', missing);
}
