// The files of the data directory, grouped by what an operator needs to know about them.

import { dataFileNames, dataFiles } from '../../daemon/store/data-dir/table.ts';
import type { Locale } from '../../proto/text/translate.ts';
import { code, table } from './markdown.ts';

const texts = {
  en: {
    head: ['files and folders', 'owner', 'backup', 'if damaged'],
    site: 'site',
    machine: 'machine',
    needed: 'needed',
    optional: 'optional',
    never: '**leave out**',
    ignore: 'counts as missing',
    restrict: 'denies until `syncer accept`',
    'set-aside': 'renamed, and started anew',
    fail: 'no start',
  },
  'zh-CN': {
    head: ['文件和目录', '属于', '备份', '损坏时'],
    site: '站点',
    machine: '机器',
    needed: '需要',
    optional: '可选',
    never: '**不要备份**',
    ignore: '视为不存在',
    restrict: '执行 `syncer accept` 之前保持拒绝',
    'set-aside': '改名保留，并重新创建',
    fail: '拒绝启动',
  },
};

export function dataFileReference(locale: Locale): string {
  const text = texts[locale];
  const groups = Map.groupBy(dataFileNames, (name) => {
    const { owner, backup, ifDamaged } = dataFiles[name];
    return [text[owner], text[backup ?? 'needed'], ifDamaged ? text[ifDamaged] : ''].join('\t');
  });
  const rows = [...groups].map(([cells, names]) => [
    names.map(code).join(', '),
    ...cells.split('\t'),
  ]);
  return table(text.head, rows);
}
