// Prints the `--json` facts of all commands for json.ts. It is a process of its own, because finding the code of a command
// needs the untransformed source, which `test:watch` does not run.

import type { CommandSpec } from '../../daemon/cli/command.ts';
import { loadCommands } from '../../daemon/cli/commands.ts';
import { runWithAt } from '../../daemon/cli/fleet/at-sites.ts';
import { commandCodeFacts, type RunnableCommand } from './command-code.ts';
import { openSource } from './source.ts';

function runnablesOf(spec: CommandSpec, before = ''): readonly RunnableCommand[] {
  const name = before + spec.name;
  const isPlanned =
    spec.options?.some(({ about }) => about === 'cli.option.yes-at-sites') === true ||
    name.startsWith('managers ');
  return [
    ...[spec.run, spec.actionOf].flatMap((run) => (run ? { name, run } : [])),
    // The reference has the plans of these commands under one name.
    ...(isPlanned && spec.actionOf ? [{ name: '--dry-run', run: spec.actionOf }] : []),
    ...(spec.subcommands ?? []).flatMap((sub) => runnablesOf(sub, `${name} `)),
  ];
}

const commands = (await loadCommands()).flatMap((spec) => runnablesOf(spec));
const facts = await commandCodeFacts(openSource(), [
  ...commands,
  { name: '--at all', run: runWithAt },
]);
process.stdout.write(facts.join('\n'));
