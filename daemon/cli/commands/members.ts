// `syncer members`: lists the members of the gossip pool and their serf states.

import type { CommandSpec } from '../command.ts';
import { textOption } from '../command.ts';
import { printEmpty } from '../empty-list.ts';
import { stateCell } from '../status-view.ts';
import { hostPort } from '../../support/address.ts';

export const membersCommand: CommandSpec = {
  name: 'members',
  about: 'cli.about.members',
  examples: ['syncer members', 'syncer members --status failed', 'syncer members --output wide'],
  options: [
    {
      flags: '--status <status>',
      about: 'cli.option.member-status',
      choices: ['alive', 'leaving', 'left', 'failed'],
    },
    { flags: '--site <name>', about: 'cli.option.cluster' },
  ],
  list: true,
  async run(session, _args, options) {
    const client = await session.connect();
    const { members } = await client.call('listMembers', {
      status: textOption(options, 'status') ?? '',
      cluster: textOption(options, 'site') ?? '',
    });
    if (session.json) {
      session.printJson({ members });
      return;
    }
    if (members.length === 0) {
      await printEmpty(session, 'cli.empty.members', options);
      return;
    }
    const { t, words } = session;
    const nowMs = session.nowMs();
    session.table(members, [
      {
        title: t('cli.column.member'),
        cell: ({ name, self }) => (self ? t('cli.say.own', { name }) : name),
      },
      {
        title: t('cli.column.cluster'),
        cell: ({ cluster: name, workstation }) =>
          workstation === true ? t('cli.say.workstation', { name }) : name || '–',
      },
      { title: t('cli.column.address'), cell: ({ address, port }) => hostPort(address, port) },
      { title: t('cli.column.state'), cell: ({ status }) => stateCell(session, status) },
      {
        title: t('cli.column.round-trip'),
        align: 'right',
        cell: ({ self, status, roundTripMs }) =>
          self || status !== 'alive' ? '–' : words.duration(roundTripMs),
      },
      { title: t('cli.column.since'), cell: ({ sinceMs }) => words.ago(sinceMs, nowMs) },
      {
        title: t('cli.column.version'),
        spare: true,
        cell: ({ tags }) => tags['syncer-version'] ?? '–',
      },
      {
        title: t('cli.column.tags'),
        wide: true,
        cell: ({ tags }) =>
          Object.entries(tags)
            .map(([name, value]) => `${name}=${value}`)
            .join(' '),
      },
    ]);
  },
};
