// The reference of the commands, from the same table and catalogue as `--help`.

import type { CommandSpec, OptionSpec } from '../../daemon/cli/command.ts';
import { loadCommands } from '../../daemon/cli/commands.ts';
import { configOptions } from '../../daemon/cli/config/flags.ts';
import { optionsOf } from '../../daemon/cli/program.ts';
import { exitCodes, type ExitCodeName } from '../../proto/errors.ts';
import { createTranslator, type Locale, type Translate } from '../../proto/text/translate.ts';
import { code, plain, table } from './markdown.ts';

const commands = await loadCommands();

const words = {
  en: {
    head: { command: 'command', option: 'option', code: 'code', meaning: 'meaning' },
    common: 'Common options',
    exits: 'Exit codes',
    configFlags: 'Takes `--config FILE` and the [configuration flags](configuration.md#all-keys).',
  },
  'zh-CN': {
    head: { command: '命令', option: '选项', code: '退出码', meaning: '含义' },
    common: '通用选项',
    exits: '退出码',
    configFlags: '接受 `--config FILE` 和[各配置项的选项](configuration.md#全部配置项)。',
  },
} as const;

export function commandReference(locale: Locale): string {
  const say = createTranslator(locale);
  const { head, common, exits } = words[locale];
  const index = commands.map(({ name, about }) => [
    `[${code(name)}](#syncer-${name})`,
    plain(say(about)),
  ]);
  const codes = Object.entries(exitCodes).map(([name, value]) => [
    String(value),
    say(`cli.exit.${name as ExitCodeName}`),
  ]);
  // A command without options of its own has exactly the common ones.
  const commonOptions = optionsOf({ name: '', about: 'cli.about.help', examples: [], list: true });
  return [
    table([head.command, head.meaning], index),
    `## ${common}`,
    optionTable(commonOptions, locale, say),
    `## ${exits}`,
    table([head.code, head.meaning], codes),
    ...commands.flatMap((spec) => commandSection(spec, ['syncer'], locale, say)),
  ].join('\n\n');
}

function commandSection(
  spec: CommandSpec,
  parents: readonly string[],
  locale: Locale,
  say: Translate,
): string[] {
  const path = [...parents, spec.name];
  const options = spec.options ?? [];
  const takesConfig = configOptions.every((option) => options.includes(option));
  const own = takesConfig ? options.filter((option) => !configOptions.includes(option)) : options;
  const blocks = [`${'#'.repeat(path.length)} ${path.join(' ')}`, plain(say(spec.about))];
  if (spec.arguments !== undefined) {
    blocks.push(code([...path, spec.arguments].join(' ')) + choiceList(spec.argumentChoices));
  }
  if (takesConfig) blocks.push(words[locale].configFlags);
  if (own.length > 0) blocks.push(optionTable(own, locale, say));
  // A group's examples repeat those of its commands.
  if (spec.subcommands === undefined) blocks.push(['```', ...spec.examples, '```'].join('\n'));
  return blocks.concat(
    (spec.subcommands ?? []).flatMap((child) => commandSection(child, path, locale, say)),
  );
}

function optionTable(options: readonly OptionSpec[], locale: Locale, say: Translate): string {
  const { head } = words[locale];
  return table(
    [head.option, head.meaning],
    options.map(({ flags, about, choices }) => [
      code(flags) + choiceList(choices),
      plain(say(about)),
    ]),
  );
}

function choiceList(choices: readonly string[] | undefined): string {
  return choices === undefined ? '' : `: ${choices.map(code).join(', ')}`;
}
