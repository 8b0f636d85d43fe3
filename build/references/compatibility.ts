// The table of what each compatibility level changes (docs/reference/older-versions.md).

import { changes, type Change } from '../../proto/compatibility.ts';
import type { Locale } from '../../proto/text/translate.ts';
import { plain, table } from './markdown.ts';

const heads: Readonly<Record<Locale, readonly string[]>> = {
  en: ['from level', 'change', 'defaults below that level'],
  'zh-CN': ['起始级别', '变化', '更低级别的默认值'],
};

export function compatibilityReference(locale: Locale): string {
  const rows = Object.values<Change>(changes).map(({ since, about, formerDefaults = {} }) => [
    since,
    plain(about[locale]),
    Object.entries(formerDefaults)
      .map(([key, value]) => `\`${key}: ${JSON.stringify(value)}\``)
      .join(', '),
  ]);
  return table(heads[locale], rows);
}
