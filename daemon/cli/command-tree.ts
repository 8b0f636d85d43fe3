// Finds commands, names and flags in commander's tree.

import type { Command } from 'commander';

/** The command that a group runs if none is named. Commander keeps that private. */
export const defaultCommands = new WeakMap<Command, Command>();

/** Returns the innermost command on the command line. */
export function commandIn(root: Command, argv: readonly string[]): Command {
  let command = root;
  for (const word of withoutLanguage(argv)) {
    if (word.startsWith('-')) return defaultCommands.get(command) ?? command;
    const next = subcommand(command, word);
    if (next === undefined) break;
    command = next;
  }
  return command;
}

/** Commander takes `--lang` anywhere, also between the words of a command. */
export function withoutLanguage(argv: readonly string[]): readonly string[] {
  return argv.filter((word, at) => !/^--lang(?:=|$)/.test(word) && argv[at - 1] !== '--lang');
}

export function subcommand(command: Command, word: string): Command | undefined {
  return command.commands.find((one) => one.name() === word);
}

export function pathOf(command: Command): string {
  const parent = command.parent === null ? '' : `${pathOf(command.parent)} `;
  return `${parent}${command.name()}`;
}

export function namesOf(command: Command): readonly string[] {
  return command.commands.map((candidate) => candidate.name());
}

export function flagsOf(command: Command): readonly string[] {
  return command.options.flatMap(({ long }) => (long === undefined ? [] : [long]));
}
