// `syncer managers`: which members of the pool may manage this site.

import { roles } from '../../../proto/control/roles.ts';
import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { ControlClient } from '../../../proto/control/client.ts';
import type { Manager } from '../../../proto/gen/syncer/control/v1/control.ts';
import { namesakeError } from '../../../proto/setup/earlier-manager.ts';
import { planOnlyOption, textOption, type CommandSpec, type OptionValues } from '../command.ts';
import { isConfirmed } from '../confirm.ts';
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
          cell: ({ site, inPool }) => (inPool ? site : t('cli.fleet.not-in-pool', { site })),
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
    { flags: '--yes', about: 'cli.option.yes' },
    planOnlyOption,
  ],
  exits: ['notFound', 'io'],
  async run(session, [site = ''], options) {
    const { t, json } = session;
    const role = roleOption(options);
    const client = await session.connect();
    const planned = await planGrant(client, site, options);
    const { key } = planned;
    if (!json) session.paragraph(t('cli.fleet.consent', { site, role, key }));
    if (options.yes !== true && !(await isConfirmed(session, t('cli.say.move-ask')))) {
      if (json) session.printJson({ done: false, manager: planned });
      else session.line(t('cli.say.move-needs-yes'));
      return exitCodes.failure;
    }
    const manager = await client.call('allowManager', { site, role, dryRun: false, key });
    if (json) session.printJson({ done: true, manager });
    else session.line(t('cli.fleet.allowed', { site }));
    return exitCodes.ok;
  },
};

const revokeCommand: CommandSpec = {
  name: 'revoke',
  arguments: '<member>',
  about: 'cli.about.managers-revoke',
  examples: ['syncer managers revoke ops'],
  options: [{ flags: '--yes', about: 'cli.option.yes' }, planOnlyOption],
  exits: ['notFound', 'io'],
  async run(session, [site = ''], options) {
    const { t, target } = session;
    const client = await session.connect();
    const locksOut = target !== undefined && site === (await siteOf(session.at(undefined)));
    if (
      locksOut &&
      options.yes !== true &&
      !(await isConfirmed(session, t('cli.fleet.revoke-own-ask')))
    ) {
      throw new SyncerError('manage.own-grant', { site: target.site });
    }
    await client.call('revokeManager', { site });
    if (session.json) session.printJson({ revoked: site });
    else session.line(t('cli.fleet.revoked', { site }));
  },
};

export const managersCommand: CommandSpec = {
  name: 'managers',
  about: 'cli.about.managers',
  examples: [],
  subcommands: [listCommand, allowCommand, revokeCommand],
  defaultSubcommand: 'list',
};

/** Rejects unless `--key` confirms a member that has the name of another manager. */
export async function planGrant(
  client: Pick<ControlClient, 'call'>,
  site: string,
  options: OptionValues,
): Promise<Manager> {
  const key = textOption(options, 'key') ?? '';
  const planned = await client.call('allowManager', {
    site,
    role: roleOption(options),
    dryRun: true,
    key,
  });
  const { managers } = await client.call('listManagers', {});
  const refusal = key === '' ? namesakeError(managers, planned) : undefined;
  if (refusal !== undefined) throw refusal;
  return planned;
}

export function roleOption(options: OptionValues): string {
  const role = textOption(options, 'role');
  if (role !== undefined) return role === 'admin' ? 'administrator' : role;
  const missing = { argument: '--role <role>', command: 'syncer managers allow' };
  throw new SyncerError('request.missing-argument', missing);
}
