// Turns commander's errors into ours, with a suggestion of what was meant.

import type { Command, CommanderError } from 'commander';
import { SyncerError, wrongArgument } from '../../proto/errors.ts';
import { shellWord } from '../../proto/text/typed-text.ts';
import { nearestFlag } from '../config/layers.ts';
import { nearest } from '../support/nearest.ts';
import { commandIn, flagsOf, namesOf, pathOf } from './command-tree.ts';

/** `root` has parsed `argv`. `withDaemon` is the same program, which also knows the flags of `syncer daemon`. */
export function usageError(
  error: CommanderError,
  root: Command,
  withDaemon: Command,
  argv: readonly string[],
): SyncerError {
  const named = /'([^']*)'/.exec(error.message)?.[1] ?? '';
  const command = commandIn(root, argv);
  switch (error.code) {
    case 'commander.unknownCommand':
      return new SyncerError('request.unknown-command', {
        command: named,
        nearest: nearest(named, namesOf(command)) ?? 'none',
      });
    case 'commander.unknownOption': {
      // Its value may be a secret.
      const option = named.replace(/=.*/s, '');
      return new SyncerError('request.unknown-option', {
        option,
        command: pathOf(command),
        nearest:
          flagMeant(option, flagsOf(command)) ?? behindCommand(option, withDaemon, argv) ?? 'none',
      });
    }
    case 'commander.missingArgument':
      return new SyncerError('request.missing-argument', {
        argument: `<${named}>`,
        command: pathOf(command),
      });
    case 'commander.optionMissingArgument':
      return new SyncerError('request.missing-argument', {
        argument: named,
        command: pathOf(command),
      });
    case 'commander.excessArguments': {
      const extra = command.args[command.registeredArguments.length] ?? argv.at(-1) ?? '';
      // The word after a group is not one of its commands.
      return command.commands.length > 0
        ? new SyncerError('request.unknown-command', {
            command: `${pathOf(command)} ${extra}`,
            nearest: nearest(extra, namesOf(command)) ?? 'none',
          })
        : new SyncerError('request.excess-argument', {
            argument: extra,
            command: pathOf(command),
            nearest: flagWith(extra, flagsOf(command)) ?? 'none',
          });
    }
    default: {
      const expected = /choices are (.*)\./.exec(error.message)?.[1] ?? '';
      const other = /argument '([^']*)'/.exec(error.message)?.[1] ?? '';
      // `command-argument value 'x' is invalid for argument 'shell'. Allowed choices are bash, zsh.`
      if (error.message.startsWith('error: command-argument')) {
        return wrongArgument(`<${other}>`, named, expected);
      }
      // `option '--output <form>' argument 'x' is invalid. Allowed choices are table, wide.`
      return wrongArgument(named.split(' ')[0] ?? named, other, expected);
    }
  }
}

/** Returns the closest flag. People may type a key as a flag (`--registry-addresses`). */
function flagMeant(wrong: string, flags: readonly string[]): string | undefined {
  const [byKey, byName] = [nearestFlag(wrong), nearest(wrong, flags)];
  const isOfCommand = byName !== undefined && nearestFlag(byName) !== byName;
  return !isOfCommand && byKey !== undefined && flags.includes(byKey) ? byKey : byName;
}

/**
 * Returns the command for an option that was typed before or without it:
 * `syncer --sc-addr … daemon`.
 */
function behindCommand(flag: string, root: Command, argv: readonly string[]): string | undefined {
  const names = namesOf(root);
  const from = argv.findIndex((word) => names.includes(word));
  const words = from === -1 && flag !== '--json' ? ['daemon'] : argv.slice(from);
  const command = commandIn(root, words);
  return flagsOf(command).includes(flag) ? `${pathOf(command)} ${flag}` : undefined;
}

/** The option for a value that was typed without it: `syncer.yaml`, `sc-addr=http://…`. */
function flagWith(word: string, flags: readonly string[]): string | undefined {
  if (/\.ya?ml$/i.test(word) && flags.includes('--config')) return `--config ${shellWord(word)}`;
  const [name = '', ...value] = word.split('=');
  return flags.includes(`--${name}`) ? `--${name}=${shellWord(value.join('='))}` : undefined;
}
