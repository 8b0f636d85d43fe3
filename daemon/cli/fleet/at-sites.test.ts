import { expect, it } from 'vitest';
import { loadCommands } from '../commands.ts';
import { optionsOf } from '../program.ts';
import { reads } from './at-sites.ts';

it('names only commands that take --at, and each action takes --yes and --dry-run', async () => {
  const commands = await loadCommands();
  const flagsOf = (path: string) => {
    const [first, second] = path.split(' ');
    const command = commands.find(({ name }) => name === first);
    const spec = second ? command?.subcommands?.find(({ name }) => name === second) : command;
    return spec && optionsOf(spec).map(({ flags }) => flags);
  };
  for (const path of reads) expect(flagsOf(path), path).toContain('--at <sites>');
  const actions = commands
    .flatMap((one) => one.subcommands ?? one)
    .filter((one) => one.allowsSeveralSites);
  expect(actions).toHaveLength(15);
  for (const spec of actions) {
    const flags = optionsOf(spec).map((option) => option.flags);
    expect(flags, spec.name).toEqual(
      expect.arrayContaining(['--at <sites>', '--yes', '--dry-run']),
    );
  }
});
