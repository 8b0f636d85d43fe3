// Tables for the manual: all keys (docs/reference/configuration.md), and the options of each kind of registry
// (docs/reference/registry-options.md).

import type { Locale, Translate } from '../../proto/text/translate.ts';
import { kinds } from '../registry/catalog/kinds.ts';
import { describeOption } from '../registry/plugin/definition.ts';
import { aboutKey, configKeys } from './keys.ts';

/** Returns a Markdown table with one row per key: path, flag, variable, default, meaning. */
export function configReference(translate: Translate): string {
  const rows = configKeys.map((key) => [
    // One column, because three with such long names leave no room for the meaning.
    [
      `**\`${key.path}\`**`,
      ...key.flags.map((flag) => `\`--${flag}\``),
      key.variable === undefined ? translate('config.reference.yaml-alone') : `\`${key.variable}\``,
    ].join(', '),
    key.defaultValue === undefined ? '' : `\`${JSON.stringify(key.defaultValue)}\``,
    translate(aboutKey(key.path)) +
      (key.words.length === 0 ? '' : ` (${key.words.map((word) => `\`${word}\``).join(', ')})`),
  ]);
  return tableOf(translate('config.reference.head'), rows);
}

/** Returns a Markdown table with one row per option, and the kinds of registry that have it. */
export function optionReference(translate: Translate, locale: Locale): string {
  const kindsOf = new Map<string, string[]>();
  for (const [kind, { options }] of Object.entries(kinds)) {
    for (const [name, option] of Object.entries(options)) {
      const fallback = option.default === undefined ? '' : `\`${JSON.stringify(option.default)}\``;
      const row = [`\`${name}\``, fallback, describeOption(option, locale)].join(' | ');
      kindsOf.set(row, [...(kindsOf.get(row) ?? []), kind]);
    }
  }
  const rows = [...kindsOf].map(([row, having]) => [row, having.join(', ')]);
  return tableOf(translate('config.reference.option-head'), rows);
}

function tableOf(titles: string, rows: readonly (readonly string[])[]): string {
  const head = titles.split(', ');
  return [head, head.map(() => '---'), ...rows].map((row) => `| ${row.join(' | ')} |`).join('\n');
}
