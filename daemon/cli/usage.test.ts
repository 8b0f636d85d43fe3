// How the command line reads its words, and what it offers to someone who does not know them: help, hints, completion.

import { describe, expect, it } from 'vitest';
import stringWidth from 'string-width';
import { exitCodes } from '../../proto/errors.ts';
import { loadCommands } from './commands.ts';
import { cliFixture } from './run-cli.fixture.ts';

const commands = await loadCommands();
const { run } = cliFixture();

describe('words', () => {
  it('accepts an option whose two dashes a chat program has joined', async () => {
    expect(await run(['—version'])).toMatchObject({ code: 0, error: '' });
    expect(await run(['status', '–json'])).toMatchObject({ code: 0, error: '' });
    expect(await run(['status', '–-json'])).toMatchObject({ code: 0, error: '' });
  });

  it.each(['zh', 'ZH-cn', 'zh_CN.UTF-8'])('accepts %s as a language', async (typed) => {
    expect((await run(['status', '--lang', typed])).out).toContain('站点');
  });

  it.each([
    [['held', 'aprove', '3f1c'], 'Did you mean approve?'],
    [['sites', '--output', 'wide', 'beijing'], 'syncer sites list does not take beijing.'],
    [['--lang', 'en', 'sites', 'remove'], 'syncer sites remove needs <site>.'],
    [['sites', '--lang=en', 'remove'], 'syncer sites remove needs <site>.'],
    [['sites', '--jsno'], 'Did you mean --json?'],
    [['sites', '--at', '--lang', 'en'], 'needs --at <sites>'],
    [['daemon', 'beijing', '--node', 'a'], 'syncer daemon does not take beijing.'],
    [['daemon', 'syncer.yaml'], 'Did you mean --config syncer.yaml?'],
    [['daemon', 'my syncer.yaml'], "Did you mean --config 'my syncer.yaml'?"],
    [['config', 'check', 'sc-addr=http://a:1'], 'Did you mean --sc-addr=http://a:1?'],
    [['setup', '--registry-adr', 'x'], 'Did you mean --registry-addr?'],
    [['--json', 'status'], 'Did you mean syncer status --json?'],
    [['--sc-addr', 'http://a:1', 'config', 'check'], 'Did you mean syncer config check --sc-addr?'],
    [['--cluster-name', 'beijing'], 'Did you mean syncer daemon --cluster-name?'],
    [['status', '--lang', 'fr'], '--lang cannot be fr. Expected: en, zh-CN.'],
    [['completion', 'powershell'], '<shell> cannot be powershell. Expected: bash, zsh, fish.'],
    [['move'], 'No move is recorded'],
    [
      ['move', 'start', '--from', 'a:1', '--to', 'b:2', 'from.log.level=debug'],
      'would have no effect',
    ],
    [['move', '--from', 'beijing', '--to', 'beijing'], 'cannot be both'],
    [['pause', '--for', '0h'], '--for cannot be 0h.'],
    [['leave', '--for', '99999999d'], '--for cannot be 99999999d.'],
    [['leave', '--for', '400d'], '--for cannot be 400d. Expected: 1s … 365d.'],
  ])('names the word that is wrong in %s', async (argv, said) => {
    const { code, error } = await run(argv);
    expect(code).toBe(exitCodes.usage);
    expect(error).toContain(said);
  });
});

it.each([
  [
    'config show --sc-addr 10.0.0.1:30100 --sc-plugin eureka',
    'config show --registry-addr 10.0.0.1:30100 --registry-kind eureka',
  ],
])('takes the released “%s” for “%s”', async (released, present) => {
  const [before, now] = [await run(released.split(' ')), await run(present.split(' '))];
  const words = (text: string) => text.replaceAll(/--\S+/g, '').split(/\s+/);
  expect([before.code, now.code]).toEqual([0, 0]);
  expect(words(before.out)).toEqual(words(now.out));
});

describe('help', () => {
  it.each([
    [['nonsense', '--help'], 'There is no command nonsense.'],
    [['statsu', '-h'], 'Did you mean status?'],
    [['help', 'statsu'], 'Did you mean status?'],
    [['--lang', 'en', 'config', 'chek', '--help'], 'Did you mean check?'],
  ])('has no help for unknown commands: %s', async (argv, said) => {
    const { code, error } = await run(argv);
    expect(code).toBe(exitCodes.usage);
    expect(error).toContain(said);
  });

  it.each([[], ['config', 'set'], ['diff']])(
    'has Chinese help in 80 columns: %s',
    async (...words) => {
      const { out } = await run([...words, '--help', '--lang', 'zh-CN']);
      const lines = out.split('示例：')[0]?.split('\n') ?? [];
      for (const line of lines) expect(stringWidth(line)).toBeLessThanOrEqual(80);
      expect(out).toContain('选项：');
      expect(out).not.toContain('choices');
    },
  );

  it('has help with examples and exit codes', async () => {
    const leaves = commands.flatMap((spec) =>
      spec.subcommands === undefined
        ? [[spec.name]]
        : spec.subcommands.map((sub) => [spec.name, sub.name]),
    );
    for (const leaf of leaves) {
      const { code, out } = await run([...leaf, '--help']);
      expect(code).toBe(exitCodes.ok);
      expect(out).toContain(`syncer ${leaf.join(' ')}`);
      expect(out).toMatch(/Examples:\n {2}syncer/);
      expect(out).not.toContain('Commands:');
      expect(out).toMatch(/Exit codes:\n {4}0 {2}done/);
    }
  });

  it('shows the help of a command in a group', async () => {
    expect((await run(['help', 'config', 'set'])).out).toMatch(/^Usage: syncer config set /);
  });

  it.each(commands.filter((spec) => spec.defaultSubcommand !== undefined))(
    'shows the options and examples of what $name does by itself',
    async ({ name }) => {
      const { out } = await run([name, '--help']);
      expect(out).toMatch(/Options:.*--json.*Commands:.*Examples:\n {2}syncer.*Exit codes:/s);
    },
  );
});

describe('completion', () => {
  it.each(['bash', 'zsh', 'fish'])('knows every command in %s', async (shell) => {
    const { out } = await run(['completion', shell]);
    for (const { name } of commands) expect(out).toContain(name);
    expect(out).toContain('prune');
  });
});
