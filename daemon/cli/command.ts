// A command consists of plain data and one function. `program.ts` turns it into a commander
// command, and `completion-tree.ts` into shell completions, so both always cover all commands.

import type { ExitCodeName } from '../../proto/errors.ts';
import type { MessageKey } from '../../proto/text/translate.ts';
import type { ActionCommand } from './actions/action-command.ts';
import type { Session } from './session.ts';

export interface OptionSpec {
  /** In commander's syntax: `--limit <number>`, `-w, --watch`. */
  readonly flags: string;
  readonly about: MessageKey;
  readonly choices?: readonly string[];
  /** It may be given several times. */
  readonly repeats?: boolean;
}

export const dryRunOption: OptionSpec = { flags: '--dry-run', about: 'cli.option.move-dry-run' };

export const yesOption: OptionSpec = { flags: '--yes', about: 'cli.option.yes' };

/** For a command that only asks if it runs at several sites. */
export const planOptions: readonly OptionSpec[] = [
  { flags: '--yes', about: 'cli.option.yes-at-sites' },
  dryRunOption,
];

/** Option values by commander's camel-case names. */
export type OptionValues = Readonly<Record<string, string | string[] | boolean | undefined>>;

/** `isPlanned`: the command was given `--dry-run`, or several sites. */
export type ActionOf = (
  session: Session,
  args: readonly string[],
  options: OptionValues,
  isPlanned: boolean,
) => ActionCommand | Promise<ActionCommand>;

export interface CommandSpec {
  readonly name: string;
  /** In commander's syntax: `<subject>`, `[site]`, `[ids...]`. */
  readonly arguments?: string;
  /** The allowed values of its argument. */
  readonly argumentChoices?: readonly string[];
  readonly about: MessageKey;
  /** Whole command lines, for `--help`. */
  readonly examples: readonly string[];
  readonly options?: readonly OptionSpec[];
  /** Flags that no longer exist, in commander's syntax. They are ignored with a notice. */
  readonly retiredFlags?: readonly string[];
  /** It prints a table, so it takes `--output wide`. */
  readonly list?: boolean;
  /** It needs no daemon, so it takes no `--socket`. */
  readonly local?: boolean;
  /** It defines `--data-dir` and the like itself. */
  readonly ownDataDir?: boolean;
  /** It takes `--at` despite `ownDataDir`. */
  readonly allowsAt?: boolean;
  /** It changes one daemon and not its site, so of several replicas on this machine one must be named. */
  readonly oneDaemon?: boolean;
  /** Exit codes in addition to those of every command. */
  readonly exits?: readonly ExitCodeName[];
  readonly subcommands?: readonly CommandSpec[];
  /** What a group does when none of its commands is named. */
  readonly defaultSubcommand?: string;
  /** Returns the exit code; none means 0. A group that only holds commands has no `run`. */
  readonly run?: (
    session: Session,
    args: readonly string[],
    options: OptionValues,
  ) => Promise<number> | Promise<void>;
  /** Runs once, before `run` or `actionOf` is called for any site. */
  readonly before?: (
    session: Session,
    args: readonly string[],
    options: OptionValues,
  ) => Promise<unknown>;
  /** Set if it runs an action. */
  readonly actionOf?: ActionOf;
  readonly allowsSeveralSites?: boolean;
}

/** What `syncer --help` lists of a command, which is known without its code. A test compares it with the spec. */
export interface CommandEntry extends Pick<CommandSpec, 'name' | 'about'> {
  readonly heading: MessageKey;
  /** What follows the name in the list: `[options] <site>`. Empty for a group. */
  readonly usage: string;
  readonly load: () => Promise<CommandSpec>;
}

/** An option that takes a text. */
export function textOption(options: OptionValues, name: string): string | undefined {
  const value = options[name];
  return typeof value === 'string' ? value : undefined;
}

/** Returns all values of an option that `repeats`. */
export function repeatedOption(options: OptionValues, name: string): string[] {
  const value = options[name];
  return Array.isArray(value) ? value : [];
}

/** Returns the words of an option that are separated by commas. */
export function listOption(options: OptionValues, name: string): string[] {
  return (textOption(options, name) ?? '').split(',').flatMap((word) => word.trim() || []);
}

/** As commander names its options. */
export function camelCase(flag: string): string {
  return flag.replaceAll(/-([a-z])/g, (_, letter: string) => letter.toUpperCase());
}
