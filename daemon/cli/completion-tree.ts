// Commands and options by path, for shell completion.

import type { Translate } from '../../proto/text/translate.ts';
import type { CommandSpec } from './command.ts';
import { optionsOf } from './program.ts';

export interface CompletionNode {
  /** `syncer keys install`. */
  readonly path: string;
  readonly commands: readonly { readonly name: string; readonly about: string }[];
  readonly options: readonly { readonly flag: string; readonly about: string }[];
}

/** Returns the root and every command below it. */
export function completionTree(
  specs: readonly CommandSpec[],
  t: Translate,
): readonly CompletionNode[] {
  const visit = (spec: CommandSpec, parent: string): readonly CompletionNode[] => {
    const path = `${parent} ${spec.name}`;
    const subcommands = spec.subcommands ?? [];
    const node: CompletionNode = {
      path,
      commands: subcommands.map(({ name, about }) => ({ name, about: t(about) })),
      options: (spec.run === undefined ? [] : optionsOf(spec)).map(({ flags, about }) => ({
        flag: longFlag(flags),
        about: t(about),
      })),
    };
    return [node, ...subcommands.flatMap((sub) => visit(sub, path))];
  };
  const root: CompletionNode = {
    path: 'syncer',
    commands: specs.map(({ name, about }) => ({ name, about: t(about) })),
    options: [
      { flag: '--help', about: t('cli.option.help') },
      { flag: '--version', about: t('cli.option.version') },
    ],
  };
  return [root, ...specs.flatMap((spec) => visit(spec, 'syncer'))];
}

function longFlag(flags: string): string {
  return /--[a-z-]+/.exec(flags)?.[0] ?? flags;
}
