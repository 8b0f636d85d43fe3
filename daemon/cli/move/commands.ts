// The commands that start, finish and cancel a move, and that let another site's move go on.

import { dryRunOption, yesOption, type CommandSpec } from '../command.ts';
import { runEnd } from './end.ts';

export const moveStepCommands: readonly CommandSpec[] = [
  {
    name: 'start',
    arguments: '[settings...]',
    about: 'cli.about.move-start',
    examples: [
      'syncer move start --from http://10.0.0.1:8761/eureka --to http://10.0.0.2:8848',
      'syncer move start --to http://10.0.0.2:8848 --account syncer --password-file nacos.txt',
      'syncer move start --to http://10.0.0.2:8848 registry.options.namespace=prod',
      'syncer move start --from guangzhou --to guangzhou-2',
    ],
    options: [
      { flags: '--from <address|site>', about: 'cli.option.move-start-from' },
      { flags: '--to <address|site>', about: 'cli.option.move-start-to' },
      { flags: '--name <site>', about: 'cli.option.move-name' },
      { flags: '--kind <name>', about: 'cli.option.move-kind' },
      { flags: '--from-kind <name>', about: 'cli.option.move-from-kind' },
      { flags: '--account <name>', about: 'cli.option.move-account' },
      { flags: '--password-file <file>', about: 'cli.option.move-password-file' },
      { flags: '--from-account <name>', about: 'cli.option.move-from-account' },
      { flags: '--from-password-file <file>', about: 'cli.option.move-from-password-file' },
      dryRunOption,
    ],
    exits: ['notFound', 'config'],
    // Loaded here, so that the other commands start without the drivers.
    run: async (session, words, options) =>
      (await import('./start.ts')).runStart(session, words, options),
  },
  {
    name: 'grant',
    arguments: '<site>',
    about: 'cli.about.move-grant',
    examples: ['syncer move grant guangzhou-2 --dry-run', 'syncer move grant guangzhou-2 --calls'],
    options: [{ flags: '--calls', about: 'cli.option.move-grant-calls' }, dryRunOption],
    exits: ['notFound', 'config'],
    run: async (session, words, options) =>
      (await import('./grant.ts')).runGrant(session, words, options),
  },
  {
    name: 'finish',
    about: 'cli.about.move-finish',
    examples: ['syncer move finish', 'syncer move finish --dry-run', 'syncer move finish --yes'],
    options: [
      yesOption,
      { flags: '--except <names>', about: 'cli.option.move-except' },
      { flags: '--force', about: 'cli.option.move-finish-force' },
      dryRunOption,
    ],
    exits: ['notFound'],
    ...runEnd('finish'),
  },
  {
    name: 'cancel',
    about: 'cli.about.move-cancel',
    examples: ['syncer move cancel', 'syncer move cancel --yes'],
    options: [yesOption, { flags: '--force', about: 'cli.option.move-cancel-force' }, dryRunOption],
    exits: ['notFound'],
    ...runEnd('cancel'),
  },
];
