// The table of the registry versions at which the conformance suite has passed.

import { testedVersions } from '../../daemon/registry/catalog/tested-versions.ts';
import type { Locale } from '../../proto/text/translate.ts';
import { code, table } from './markdown.ts';

const heads = { en: ['kind', 'tested versions'], 'zh-CN': ['类型', '已测试的版本'] };

export function testedVersionReference(locale: Locale): string {
  const rows = Object.entries(testedVersions).map(([kind, versions]) => [
    code(kind),
    versions.join(', '),
  ]);
  return table(heads[locale], rows);
}
