// Builds commander's commands from the specs, in the reader's language, and runs one.

import { Argument, Command, CommanderError, Help, Option } from 'commander';
import { exitCodes, SyncerError, type ExitCodeName } from '../../proto/errors.ts';
import type { Locale, Translate } from '../../proto/text/translate.ts';
import { nearest } from '../support/nearest.ts';
import {
  commandIn,
  defaultCommands,
  flagsOf,
  namesOf,
  pathOf,
  subcommand,
  withoutLanguage,
} from './command-tree.ts';
import {
  type CommandEntry,
  type CommandSpec,
  type OptionSpec,
  type OptionValues,
} from './command.ts';
import { withPresentName } from './fleet/renamed-site.ts';
import type { CliIo } from './io.ts';
import { createSession } from './session.ts';
import { stringWidth, wrap } from './width.ts';

/** Exit codes that every command can end with. */
const commonExits: readonly ExitCodeName[] = [
  'ok',
  'failure',
  'usage',
  'unavailable',
  'permission',
];

const jsonOption: OptionSpec = { flags: '--json', about: 'cli.option.json' };
const langOption: OptionSpec = {
  flags: '--lang <language>',
  about: 'cli.option.lang',
  choices: ['en', 'zh-CN'],
};
const outputOption: OptionSpec = {
  flags: '--output <form>',
  about: 'cli.option.output',
  choices: ['table', 'wide'],
};
const atOption: OptionSpec = { flags: '--at <sites>', about: 'cli.option.at', repeats: true };
const daemonOptions: readonly OptionSpec[] = [
  { flags: '--data-dir <directory>', about: 'cli.option.data-dir' },
  { flags: '--socket <path>', about: 'cli.option.socket' },
  { flags: '--url <address>', about: 'cli.option.url' },
  atOption,
];

export interface ProgramOptions {
  readonly io: CliIo;
  readonly t: Translate;
  readonly locale: Locale;
  readonly version: string;
}

/** Runs one command line (without node and script). Returns the exit code; throws `SyncerError`. */
export async function runProgram(
  entries: readonly CommandEntry[],
  typed: readonly string[],
  parts: ProgramOptions,
): Promise<number> {
  // Commander's `help` reads only one word.
  const [first, ...rest] = withoutLanguage(typed);
  const argv = first === 'help' ? [...rest, '--help'] : typed;
  let exitCode = 0;
  const done = (code: number): void => void (exitCode = code);
  const root = await buildRoot(entries, argv, parts, done);
  refuseHelpOfNothing(root, argv);
  refuseFlagAsValue(root, argv);
  try {
    await root.parseAsync([...argv], { from: 'user' });
    return exitCode;
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return 0;
    // Help that was shown because there was nothing to run.
    if (error.code === 'commander.help') return exitCodes.usage;
    // Loaded here, because its suggestions need the schema of the configuration.
    const { usageError } = await import('./usage-error.ts');
    const withDaemon = await buildRoot(entries, [...argv, 'daemon'], parts, done);
    throw usageError(error, root, withDaemon, argv);
  }
}

/** Loads the commands whose names are among `words`. The others cannot run, so they are only listed. */
async function buildRoot(
  entries: readonly CommandEntry[],
  words: readonly string[],
  parts: ProgramOptions,
  done: (code: number) => void,
): Promise<Command> {
  const root = dress(new Command('syncer'), parts)
    .description(parts.t('cli.about.syncer'))
    .version(parts.version, '-V, --version', parts.t('cli.option.version'))
    .addOption(optionFrom(langOption, parts.t))
    .addHelpText('after', () => `\n${removalTable(parts.t)}\n\n${parts.t('cli.help.more')}`);
  const usages = new Map(entries.map(({ name, usage }) => [name, usage]));
  root.configureHelp({
    ...root.configureHelp(),
    subcommandTerm(command) {
      // Without `[options]`, which nearly every command has, the summaries fit their lines.
      const usage = usages.get(command.name()) ?? '[command]';
      return `${command.name()} ${usage}`.replace(' [options]', '').trimEnd();
    },
  });
  for (const { name, about, heading, load } of entries) {
    const spec = words.includes(name) ? await load() : { name, about, examples: [] };
    root.commandsGroup(parts.t(heading)).addCommand(build(spec, parts, done));
  }
  // Again, so that it is in the last group.
  return root.helpCommand('help [command]', parts.t('cli.about.help'));
}

/** Rejects help for unknown commands. For `syncer nonsense --help`, commander would print the general help. */
function refuseHelpOfNothing(root: Command, argv: readonly string[]): void {
  const words = withoutLanguage(argv);
  if (!words.some((word) => word === '--help' || word === '-h')) return;
  let command = root;
  for (const word of words) {
    // The next word may be the value of this option.
    if (word.startsWith('-') || command.commands.length === 0) return;
    const next = subcommand(command, word);
    if (next === undefined) {
      throw new SyncerError('request.unknown-command', {
        command: command === root ? word : `${pathOf(command)} ${word}`,
        nearest: nearest(word, namesOf(command)) ?? 'none',
      });
    }
    command = next;
  }
}

/**
 * Rejects a flag as the value of another flag, as in `--sc-addr $UNSET --node a`. Commander would
 * accept it.
 */
function refuseFlagAsValue(root: Command, argv: readonly string[]): void {
  const command = commandIn(root, argv);
  const flags = new Set(flagsOf(command));
  for (const [at, word] of argv.entries()) {
    if (word === '--') return;
    const option = command.options.find(({ long, required }) => required && long === word);
    if (option === undefined || !flags.has(argv[at + 1] ?? '')) continue;
    throw new SyncerError('request.missing-argument', {
      argument: option.flags,
      command: pathOf(command),
    });
  }
}

function build(spec: CommandSpec, parts: ProgramOptions, done: (code: number) => void): Command {
  const command = dress(new Command(spec.name), parts).description(parts.t(spec.about));
  if (spec.arguments !== undefined) {
    const list = spec.arguments.split(' ').map((name) => new Argument(name));
    if (spec.argumentChoices !== undefined) list[0]?.choices([...spec.argumentChoices]);
    for (const argument of list) command.addArgument(argument);
  }
  for (const sub of spec.subcommands ?? []) {
    const [built, isDefault] = [build(sub, parts, done), sub.name === spec.defaultSubcommand];
    command.addCommand(built, { isDefault });
    if (!isDefault) continue;
    defaultCommands.set(command, built);
    command.addHelpText('after', () => helpEnd(sub, parts.t));
  }
  const { run } = spec;
  if (run === undefined) return command;
  for (const option of optionsOf(spec)) command.addOption(optionFrom(option, parts.t));
  for (const flags of retiredFlagsOf(spec)) {
    const retired = new Option(flags).hideHelp();
    const notice = parts.t('cli.say.retired-flag', { flag: `--${retired.name()}` });
    command.addOption(retired).on(`option:${retired.name()}`, () => parts.io.error(`${notice}\n`));
  }
  command.addHelpText('after', () => helpEnd(spec, parts.t));
  return command.action(async (...received: unknown[]) => {
    // Commander gives the arguments, then the options, then the command.
    const own = command.args;
    const options = received.at(-2) as OptionValues;
    if (parts.io.ownsProcess === true) await guardProcess(pathOf(command), options);
    // A list has nothing to clean up, and its answer may take long.
    if (spec.list === true && options.watch !== true) parts.io.endAtSignal?.();
    const session = createSession(
      parts.io,
      parts,
      {
        json: options.json === true,
        wide: options.output === 'wide',
        socket: text(options.socket),
        dataDir: text(options.dataDir),
        url: text(options.url),
        oneDaemon: spec.oneDaemon === true,
      },
      parts.version,
    );
    try {
      await spec.before?.(session, own, options);
      if (options.at === undefined) done((await run(session, own, options)) ?? 0);
      else {
        const { runWithAt } = await import('./fleet/at-sites.ts');
        const actionOf = spec.allowsSeveralSites === true ? spec.actionOf : undefined;
        done(
          await runWithAt(session, { path: pathOf(command), run, actionOf, args: own, options }),
        );
      }
    } catch (error) {
      throw await withPresentName(session, error);
    } finally {
      session.close();
    }
  });
}

async function guardProcess(path: string, options: OptionValues): Promise<void> {
  const { guardRoot } = await import('../config/service-user.ts');
  // Only root may be able to read a file of changes.
  const readsSettings = /^syncer (?:config|doctor)\b/.test(path) && options.changes === undefined;
  const upgrade = readsSettings ? await import('./config/follow-upgrade.ts') : undefined;
  guardRoot(path === 'syncer daemon', () => upgrade?.followUpgrade(process.argv.slice(2)));
}

/** Every option of a command, its own first. */
export function optionsOf(spec: CommandSpec): readonly OptionSpec[] {
  return [
    ...(spec.options ?? []),
    jsonOption,
    ...(spec.list === true ? [outputOption] : []),
    langOption,
    ...(spec.local === true || spec.ownDataDir === true ? [] : daemonOptions),
    ...(spec.allowsAt === true ? [atOption] : []),
  ];
}

function retiredFlagsOf({ options = [], retiredFlags = [] }: CommandSpec): readonly string[] {
  const takesConfig = options.some(({ about }) => about === 'cli.option.config');
  return takesConfig ? [...retiredFlags, '--compatibility <version>'] : retiredFlags;
}

function optionFrom(spec: OptionSpec, t: Translate): Option {
  const option = new Option(spec.flags, t(spec.about));
  const { choices, repeats = false } = spec;
  if (repeats)
    return option.argParser((typed, before: string[] | undefined) => [...(before ?? []), typed]);
  if (choices === undefined) return option;
  const parse = option.choices([...choices]).parseArg;
  return option.argParser((typed, before) => parse?.(choiceMeant(typed, choices), before));
}

/** Finds `wide` for `Wide`, and a language for `zh` or `zh_CN.UTF-8`. */
function choiceMeant(typed: string, choices: readonly string[]): string {
  const plain = typed.toLowerCase().replace('_', '-');
  const isMeant = (choice: string): boolean =>
    [plain, plain.replace(/[.@].*$/, ''), plain.split('-')[0]].includes(choice.toLowerCase()) ||
    choice.toLowerCase().startsWith(`${plain}-`);
  return choices.find(isMeant) ?? typed;
}

function dress(command: Command, { io, t }: ProgramOptions): Command {
  return (
    command
      .exitOverride()
      // We print the errors ourselves, in the reader's language or as JSON.
      .configureOutput({ writeOut: io.out, writeErr: io.error, outputError: () => undefined })
      .configureHelp({
        helpWidth: Math.min(io.columns, 100),
        // Chinese characters take two columns, and have no blanks in between.
        displayWidth: stringWidth,
        // Without the English word that commander puts before the choices.
        optionDescription: ({ description, argChoices: choices }) =>
          choices === undefined ? description : `${description} (${choices.join(', ')})`,
        boxWrap: (text, width) => wrap(text, width).join('\n'),
        // Commander would list `help` even for a command without subcommands.
        visibleCommands: (of) => (of.commands.length === 0 ? [] : new Help().visibleCommands(of)),
        visibleOptions: (of) => new Help().visibleOptions(defaultCommands.get(of) ?? of),
        subcommandTerm: (of) => new Help().subcommandTerm(of).replace(/\|\S+/, ''),
        styleTitle: (title) => titleIn(title, t),
      })
      .helpOption('-h, --help', t('cli.option.help'))
      .helpCommand('help [command]', t('cli.about.help'))
      .showSuggestionAfterError(false)
  );
}

/** Translates commander's headings. There is no other hook for them. */
function titleIn(title: string, t: Translate): string {
  switch (title) {
    case 'Usage:':
      return t('cli.help.usage');
    case 'Arguments:':
      return t('cli.help.arguments');
    case 'Options:':
      return t('cli.help.options');
    case 'Commands:':
      return t('cli.help.commands');
    default:
      return title;
  }
}

/** The commands that are easily confused, with what each one stops and removes. */
function removalTable(t: Translate): string {
  const names = ['leave', 'force-leave', 'replicas forget', 'expel', 'retire', 'withdraw'];
  const row = (name: string): string =>
    `  ${name.padEnd(17)}${t('cli.help.removes', { command: name.replace(/\W/, '_') })}`;
  return [t('cli.help.removals'), ...names.map(row)].join('\n');
}

function helpEnd(spec: CommandSpec, t: Translate): string {
  const exits = [...new Set([...commonExits, ...(spec.exits ?? [])])]
    .map((name) => ({ code: exitCodes[name], text: t(`cli.exit.${name}`) }))
    .sort((a, b) => a.code - b.code)
    .map(({ code, text: meaning }) => `  ${String(code).padStart(3)}  ${meaning}`);
  const examples = spec.examples.map((example) => `  ${example}`);
  return ['', t('cli.help.examples'), ...examples, '', t('cli.help.exits'), ...exits].join('\n');
}

function text(value: OptionValues[string]): string | undefined {
  return typeof value === 'string' ? value : undefined;
}
