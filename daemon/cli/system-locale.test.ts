import { expect, it } from 'vitest';
import { pickLocale } from '../../proto/text/translate.ts';
import { firstAppleLanguage, systemLocale } from './system-locale.ts';

it('is used only if neither a flag nor a variable names a language', () => {
  const chinese = (): string => 'zh-Hans-CN';
  expect(pickLocale(undefined, {}, chinese)).toBe('zh-CN');
  expect(pickLocale(undefined, { LANG: '' }, chinese)).toBe('zh-CN');
  expect(pickLocale(undefined, { LANG: 'C' }, chinese)).toBe('en');
  expect(pickLocale(undefined, { SYNCER_LANG: 'en' }, chinese)).toBe('en');
  expect(pickLocale('en', {}, chinese)).toBe('en');
});

it('is unknown on Linux, so scripts without variables get English', { tags: 'linux' }, () => {
  expect(systemLocale()).toBeUndefined();
});

it.each([
  ['(\n    "zh-Hans-CN",\n    "en-CN"\n)\n', 'zh-Hans-CN'],
  ['(\n    en,\n    "zh-Hans"\n)\n', 'en'],
  ['(\n)\n', undefined],
])('on macOS is the first of %j', (list, language) => {
  expect(firstAppleLanguage(list)).toBe(language);
});
