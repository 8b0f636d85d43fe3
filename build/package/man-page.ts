// Generates the manual page of `syncer` in one language from the command table.

import type { CommandSpec, OptionSpec } from '../../daemon/cli/command.ts';
import { loadCommands } from '../../daemon/cli/commands.ts';
import { optionsOf } from '../../daemon/cli/program.ts';
import { exitCodes, type ExitCodeName } from '../../proto/errors.ts';
import { createTranslator, type Locale, type Translate } from '../../proto/text/translate.ts';

const commands = await loadCommands();

/** Returns the page in troff's `man` macros, UTF-8. */
export function manPage(locale: Locale, version: string): string {
  const t = createTranslator(locale);
  const title = t('cli.about.syncer').replace(/[.。]$/, '');
  return [
    `.TH SYNCER 1 "" "ServiceCenter Syncer ${plain(version)}"`,
    section(t('package.man.name')),
    `syncer \\- ${plain(title)}`,
    section(t('package.man.synopsis')),
    '.B syncer',
    '.I command',
    '[\\fIoptions\\fR]',
    section(t('package.man.description')),
    plain(t('package.description')),
    section(t('package.man.commands')),
    ...commands.flatMap((spec) => commandLines(spec, 'syncer', t)),
    section(t('package.man.exits')),
    ...Object.entries(exitCodes).flatMap(([name, code]) =>
      item(`\\fB${code}\\fR`, t(`cli.exit.${name as ExitCodeName}`)),
    ),
    section(t('package.man.environment')),
    ...item('\\fBSYNCER_SOCKET\\fR', t('package.man.socket')),
    ...item('\\fBSYNCER_DATA_DIR\\fR', t('package.man.data-dir')),
    ...item('\\fBSYNCER_LANG\\fR', t('package.man.language')),
    ...item('\\fBSYNCER_…\\fR', t('package.man.keys')),
    section(t('package.man.files')),
    ...item('\\fI/etc/syncer/syncer.yaml\\fR', t('package.man.file-config')),
    ...item('\\fI/var/lib/syncer\\fR', t('package.man.file-state')),
    '',
  ].join('\n');
}

function commandLines(spec: CommandSpec, parent: string, t: Translate): readonly string[] {
  const path = `${parent} ${spec.name}`;
  const below = (spec.subcommands ?? []).flatMap((sub) => commandLines(sub, path, t));
  if (spec.run === undefined) return below;
  const words = spec.arguments === undefined ? '' : ` \\fI${plain(spec.arguments)}\\fR`;
  return [
    `.SS "${path}${words}"`,
    plain(t(spec.about)),
    ...optionsOf(spec).flatMap((option) => optionLines(option, t)),
    '.PP',
    '.nf',
    ...spec.examples.map((example) => `    ${plain(example)}`),
    '.fi',
    ...below,
  ];
}

function optionLines({ flags, about, choices }: OptionSpec, t: Translate): readonly string[] {
  const values = choices === undefined ? '' : ` (${choices.join(', ')})`;
  return item(`\\fB${plain(flags)}\\fR`, `${t(about)}${values}`);
}

function section(title: string): string {
  return `.SH "${plain(title)}"`;
}

function item(tag: string, text: string): readonly string[] {
  return ['.TP', tag, plain(text)];
}

/** Escapes text for troff, so that it is printed unchanged and hyphens can be copied. */
function plain(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll('"', '\\(dq')
    .replace(/^(?=[.'])/, '\\&');
}
