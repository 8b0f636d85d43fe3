// `syncer keys`: the keyring of the pool. A key comes from an argument or, better, from a file.

import { exitCodes, SyncerError } from '../../../proto/errors.ts';
import type { KeysResponse } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { MessageKey } from '../../../proto/text/translate.ts';
import { withoutQuotes } from '../../../proto/text/typed-text.ts';
import { textOption, type CommandSpec } from '../command.ts';
import { readGiven } from '../read-file.ts';
import type { Session } from '../session.ts';

const listCommand: CommandSpec = {
  name: 'list',
  about: 'cli.about.keys-list',
  examples: ['syncer keys list'],
  list: true,
  run: (session) => operate(session, 'list', ''),
};

export const keysCommand: CommandSpec = {
  name: 'keys',
  about: 'cli.about.keys',
  examples: [],
  subcommands: [
    listCommand,
    changeCommand('install', 'cli.about.keys-install'),
    changeCommand('use', 'cli.about.keys-use'),
    changeCommand('remove', 'cli.about.keys-remove'),
  ],
  defaultSubcommand: 'list',
};

function changeCommand(name: string, about: MessageKey): CommandSpec {
  return {
    name,
    arguments: '[key]',
    about,
    examples: [`syncer keys ${name} --key-file new.key`],
    options: [{ flags: '--key-file <file>', about: 'cli.option.key-file' }],
    exits: ['notFound'],
    async run(session, [key], options) {
      const file = textOption(options, 'keyFile');
      return operate(session, name, key ?? readKey(file));
    },
  };
}

async function operate(session: Session, operation: string, key: string): Promise<number> {
  const client = await session.connect();
  const outcome = await client.call('keys', { operation, key });
  const failed = Object.entries(outcome.errors);
  // A member that did not answer still has its old keys, so the rotation is incomplete.
  const code =
    failed.length > 0 || outcome.answered < outcome.asked ? exitCodes.failure : exitCodes.ok;
  if (session.json) {
    session.printJson(outcome);
    return code;
  }
  const { t } = session;
  const { asked, answered } = outcome;
  session.line(t('cli.say.keys-answered', { asked, answered }));
  for (const [member, detail] of failed) session.line(t('cli.say.keys-failed', { member, detail }));
  if (operation === 'list') printKeys(session, outcome);
  return code;
}

function printKeys(session: Session, { keys, primaryKeys }: KeysResponse): void {
  const { t, words } = session;
  session.table(Object.entries(keys), [
    { title: t('cli.column.key'), cell: ([key]) => key },
    { title: t('cli.column.members'), align: 'right', cell: ([, count]) => words.count(count) },
    {
      title: t('cli.column.primary'),
      align: 'right',
      cell: ([key]) => words.count(primaryKeys[key] ?? 0),
    },
  ]);
}

function readKey(file: string | undefined): string {
  if (file === undefined) {
    throw new SyncerError('request.missing-argument', {
      argument: '[key] | --key-file',
      command: 'syncer keys',
    });
  }
  return withoutQuotes(readGiven(file));
}
