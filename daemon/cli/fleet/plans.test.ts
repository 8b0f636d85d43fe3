import { expect, it } from 'vitest';
import { loadCommands } from '../commands.ts';
import { optionsOf } from '../program.ts';
import { plans, reads } from './plans.ts';

it('names only commands that take --at, and --yes where it asks', async () => {
  const commands = await loadCommands();
  const flagsOf = (path: string) => {
    const [first, second] = path.split(' ');
    const command = commands.find(({ name }) => name === first);
    const spec = second ? command?.subcommands?.find(({ name }) => name === second) : command;
    return spec && optionsOf(spec).map(({ flags }) => flags);
  };
  for (const path of [...reads, ...Object.keys(plans)])
    expect(flagsOf(path), path).toContain('--at <sites>');
  for (const path of Object.keys(plans)) expect(flagsOf(path), path).toContain('--yes');
});
