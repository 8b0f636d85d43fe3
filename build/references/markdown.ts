// Markdown building blocks for the generated references.

import type { Locale } from '../../proto/text/translate.ts';

/** A text in both languages. */
export type Localized = Readonly<Record<Locale, string>>;

export function code(text: string): string {
  return `\`${text}\``;
}

/** Escapes plain text, such as a message of the catalogue. */
export function plain(text: string): string {
  return text.replaceAll(/[*<]/g, '\\$&');
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => '---'), ...rows]
    .map((row) => `| ${row.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');
}
