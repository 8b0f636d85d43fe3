// `syncer token`: access for people and programs on other machines.

import { roles } from '../../../proto/control/roles.ts';
import type { Token } from '../../../proto/gen/syncer/control/v1/control.ts';
import { timeOfDay } from '../../../proto/status/health.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { durationFrom } from '../duration.ts';

const createCommand: CommandSpec = {
  name: 'create',
  about: 'cli.about.token-create',
  examples: [
    'syncer token create --role viewer --name grafana --for 90d',
    'syncer token create --role operator --name night-shift > token',
  ],
  options: [
    { flags: '--name <name>', about: 'cli.option.token-name' },
    { flags: '--role <role>', about: 'cli.option.token-role', choices: roles },
    { flags: '--for <duration>', about: 'cli.option.token-for' },
  ],
  async run(session, _args, options) {
    const name = required(textOption(options, 'name'), '--name');
    const role = required(textOption(options, 'role'), '--role');
    const validity = textOption(options, 'for');
    const forMs = validity === undefined ? undefined : durationFrom('--for', validity);
    const client = await session.connect();
    const { token, secret } = await client.call('createToken', { name, role, forMs });
    if (session.json) {
      session.printJson({ token, secret });
      return;
    }
    const { t, io } = session;
    // Only the secret goes to standard output, so that it can be piped.
    session.line(secret);
    const end = token?.expiresMs;
    const until = end === undefined ? 'none' : timeOfDay(end, t, session.nowMs());
    io.error(`${t('cli.say.token-made', { name, until })}\n`);
  },
};

const listCommand: CommandSpec = {
  name: 'list',
  about: 'cli.about.token-list',
  examples: ['syncer token list'],
  list: true,
  async run(session) {
    const client = await session.connect();
    const { tokens } = await client.call('listTokens', {});
    const { t, words } = session;
    if (session.json) session.printJson({ tokens });
    else if (tokens.length === 0) session.line(t('cli.empty.tokens'));
    else {
      const nowMs = session.nowMs();
      const time = (timeMs: number | undefined, none: string): string =>
        timeMs === undefined ? none : words.time(timeMs);
      const end = ({ expiresMs }: Token): string =>
        expiresMs !== undefined && expiresMs <= nowMs
          ? t('cli.state.token-over')
          : time(expiresMs, t('cli.state.token-endless'));
      session.table(tokens, [
        {
          title: t('cli.column.name'),
          cell: ({ name, isSuspended }) =>
            isSuspended ? t('cli.state.suspended', { name }) : name,
        },
        { title: t('cli.column.role'), cell: ({ role }) => role },
        { title: t('cli.column.ends'), cell: end },
        {
          title: t('cli.column.used'),
          cell: ({ usedMs }) => time(usedMs, t('cli.state.token-unused')),
        },
        { title: t('cli.column.made'), wide: true, cell: ({ createdMs }) => time(createdMs, '') },
        { title: t('cli.column.by'), wide: true, cell: ({ by }) => by?.name ?? '' },
      ]);
    }
  },
};

const withdrawCommand: CommandSpec = {
  name: 'revoke',
  arguments: '<name>',
  about: 'cli.about.token-withdraw',
  examples: ['syncer token revoke grafana'],
  exits: ['notFound'],
  async run(session, [name = '']) {
    const client = await session.connect();
    await client.call('withdrawToken', { name });
    if (session.json) session.printJson({ withdrawn: name });
    else session.line(session.t('cli.say.token-withdrawn', { name }));
  },
};

export const tokenCommand: CommandSpec = {
  name: 'token',
  about: 'cli.about.token',
  examples: [],
  subcommands: [listCommand, createCommand, withdrawCommand],
  defaultSubcommand: 'list',
};

function required(value: string | undefined, argument: string): string {
  if (value !== undefined) return value;
  throw new SyncerError('request.missing-argument', { argument, command: 'syncer token create' });
}
