// The results of the suite in test/interop/frameworks.

import type { Locale } from '../../proto/text/translate.ts';
import {
  ages,
  placements,
  readResults,
  type Cause,
  type Failures,
} from '../../test/interop/frameworks/results.ts';
import { situationNames, situations } from '../../test/interop/frameworks/situations.ts';
import { code, table, type Localized } from './markdown.ts';

const both = (en: string, chinese: string): Localized => ({ en, 'zh-CN': chinese });

const words = {
  atServiceCenter: both('Callers at a ServiceCenter', 'ServiceCenter 上的调用方'),
  elsewhere: both('Callers at other registries', '其他注册中心上的调用方'),
  everyNo: both('Where calls fail', '调用失败的情形'),
  causes: both('Causes and remedies', '原因与解决办法'),
  situation: both('situation', '情形'),
  framework: both('framework', '框架'),
  cause: both('cause', '原因'),
  meaning: both('meaning', '含义'),
  remedy: both('remedy that the suite has tried', '测试已验证的解决办法'),
  alone: both('without a local instance', '没有本地实例'),
  beside: both('with a local instance', '有本地实例'),
  running: both('the running caller', '持续运行的调用方'),
  new: both('a new caller', '新启动的调用方'),
  all: both('both callers', '两个调用方'),
  yes: both('yes', '是'),
  no: both('**no**', '**否**'),
};

const contract = both(
  "register the contract at the caller's ServiceCenter, and restart the caller",
  '在调用方的 ServiceCenter 注册契约，然后重启调用方',
);

const causes: Readonly<Record<Cause, readonly [meaning: Localized, remedy: Localized]>> = {
  'no-contract': [both('it needs a contract', '框架需要契约'), contract],
  'contract-from-instance': [
    both(
      'it needs a contract, which only its own providers give',
      '框架需要契约，而只有同一框架的提供者才会给出',
    ),
    contract,
  ],
  'fixed-contract': [
    both(
      'it does not start if its version has another contract',
      '同一版本已有不同的契约时，应用无法启动',
    ),
    both('`action: exclude` in an import rule', '在导入规则中设置 `action: exclude`'),
  ],
};

export function callersReference(locale: Locale): string {
  const say = (word: keyof typeof words): string => words[word][locale];
  const results = readResults();
  const titles = Object.keys(results).sort();
  const isServiceComb = (title: string): boolean => /chassis|Huawei/.test(title);

  const verdict = (failures: Failures | undefined): string =>
    failures === undefined ? '–' : say(Object.keys(failures).length === 0 ? 'yes' : 'no');
  const matrix = (columns: readonly string[]): string =>
    table(
      [say('situation'), ...columns],
      situationNames
        .filter((name) => columns.some((title) => results[title]?.[name]))
        .map((name) => [
          situations[name].title[locale],
          ...columns.map((title) => verdict(results[title]?.[name])),
        ]),
    );

  const failing = titles.flatMap((title) =>
    situationNames.flatMap((name) => {
      const failures = results[title]?.[name] ?? {};
      return Array.from(new Set(Object.values(failures)), (cause) => ({
        title,
        name,
        failures,
        cause,
      }));
    }),
  );
  const rows = failing.map(({ title, name, failures, cause }) => {
    const callers = placements.map((placement) => {
      const [first, second] = ages.filter((age) => failures[`${placement}, ${age}`] === cause);
      return first === undefined ? '' : say(second === undefined ? first : 'all');
    });
    return [title, situations[name].title[locale], ...callers, code(cause)];
  });
  const seen = [...new Set(failing.map(({ cause }) => cause))].sort();

  return [
    `## ${say('atServiceCenter')}`,
    matrix(titles.filter(isServiceComb)),
    `## ${say('elsewhere')}`,
    matrix(titles.filter((title) => !isServiceComb(title))),
    `## ${say('everyNo')}`,
    table([say('framework'), say('situation'), ...placements.map(say), say('cause')], rows),
    `## ${say('causes')}`,
    table(
      [say('cause'), say('meaning'), say('remedy')],
      seen.map((cause) => [code(cause), ...causes[cause].map((text) => text[locale])]),
    ),
  ].join('\n\n');
}
