// Puts together our part of the Windows installer: texts from the catalogues, the task's XML, and the .nsh files here.

import { readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { taskName } from '../../../proto/service/scheduled-task.ts';
import { createTranslator, type Locale, type MessageKey } from '../../../proto/text/translate.ts';
import { taskLines } from './task.ts';

/** All rules share it, so that one command removes them. */
const firewallRuleName = 'ServiceCenter Syncer';

/** NSIS's names of the languages (installerLanguages in configuration.ts). */
const languages = [
  ['SIMPCHINESE', 'zh-CN'],
  ['ENGLISH', 'en'],
] as const satisfies readonly (readonly [string, Locale])[];

const texts = {
  syncerServiceTitle: 'package.windows.service-title',
  syncerServiceText: 'package.windows.service-text',
  syncerServiceBox: 'package.windows.service-box',
  syncerRemoveData: 'package.windows.remove-data',
  syncerUntrusted: 'package.windows.untrusted',
  syncerStepFailed: 'package.windows.step-failed',
} as const satisfies Readonly<Record<string, MessageKey>>;

const scripts = ['path.nsh', 'permissions.nsh', 'installer.nsh'];

/** Writes the include file that electron-builder's templates call by the names of its macros. */
export async function writeInstallerPart(file: string): Promise<void> {
  const parts = [
    `!define syncerTask "${taskName}"`,
    `!define syncerFirewallRule "${firewallRuleName}"`,
    ...languageMacro(),
    ...taskMacro(),
    ...(await Promise.all(
      scripts.map((name) => readFile(path.join(import.meta.dirname, name), 'utf8')),
    )),
  ];
  // NSIS reads UTF-8 only with its byte order mark.
  await writeFile(file, `\uFEFF${parts.join('\n')}`);
}

function languageMacro(): readonly string[] {
  const lines = languages.flatMap(([name, locale]) => {
    const t = createTranslator(locale);
    return Object.entries(texts).map(
      ([label, key]) => `  LangString ${label} \${LANG_${name}} "${quoted(t(key))}"`,
    );
  });
  // After the languages are loaded.
  return ['!macro customHeader', ...lines, '!macroend'];
}

function taskMacro(): readonly string[] {
  const lines = taskLines('${PROGRAM}', '${DATA}').map(
    (line, index) => `  FileWriteUTF16LE ${index === 0 ? '/BOM ' : ''}\${FILE} '${line}$\\r$\\n'`,
  );
  return ['!macro syncerWriteTask FILE PROGRAM DATA', ...lines, '!macroend'];
}

/** NSIS's own escapes: `$$` is a dollar, `$\"` a quotation mark. */
function quoted(text: string): string {
  return text.replaceAll('$', () => '$$').replaceAll('"', () => '$\\"');
}
