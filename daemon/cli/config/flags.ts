// The flags for the keys of the configuration. A command lists them without loading the schema.

import { flagsByKey, goSyncerFlags } from '../../../proto/flags.ts';
import type { MessageKey } from '../../../proto/text/translate.ts';
import { camelCase, type OptionSpec, type OptionValues } from '../command.ts';

/** `--config` and a flag for every key that has one, also under its name in the Go syncer 1.4. */
export const configOptions: readonly OptionSpec[] = [
  { flags: '--config <file>', about: 'cli.option.config' },
  ...Object.entries(flagsByKey).flatMap(([key, { names, argument }]) =>
    names.toReversed().map((flag, at): OptionSpec => ({
      flags: `--${flag} <${argument}>`,
      about: at === 0 ? (`config.about.${key}` as MessageKey) : 'cli.option.same-flag',
    })),
  ),
  ...goSyncerFlags.map(({ flag, argument }) => ({
    flags: `--${flag} <${argument}>`,
    about: `cli.option.go-syncer.${flag}` as const,
  })),
];

const flagNames = new Set(
  configOptions.map(({ flags }) => camelCase(flags.slice(2, flags.indexOf(' ')))),
);

/** Returns those of the options that are flags of the configuration. */
export function configFlags(options: OptionValues): Readonly<Record<string, string | undefined>> {
  return Object.fromEntries(
    Object.entries(options).filter(
      (entry): entry is [string, string] => flagNames.has(entry[0]) && typeof entry[1] === 'string',
    ),
  );
}
