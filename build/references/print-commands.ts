// Prints the facts of all commands for json.ts. It is a process of its own, because finding the code of a command needs
// the untransformed source, which `test:watch` does not run.

import type { CommandSpec } from '../../daemon/cli/command.ts';
import { loadCommands } from '../../daemon/cli/commands.ts';
import { describeCommands } from '../interface/describe.ts';
import { openSource } from '../interface/source.ts';

/** The manual lists a command only under its current name. */
function withoutAliases(spec: CommandSpec): CommandSpec {
  return { ...spec, alias: undefined, subcommands: (spec.subcommands ?? []).map(withoutAliases) };
}

const specs = (await loadCommands()).map(withoutAliases);
process.stdout.write((await describeCommands(openSource(), specs)).join('\n'));
