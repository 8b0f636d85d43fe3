import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { manualPageOf, manualPages } from '../main/window/manual-pages.ts';
import { locales } from '../proto/text/translate.ts';
import { excerptOf, searchManual, type Section } from '../renderer/manual/search.ts';
import { renderManual } from './manual.ts';

const root = fileURLToPath(new URL('..', import.meta.url));
const files = await renderManual(root);
const sections = JSON.parse(/\[.*\]/s.exec(files.get('sections.js')!)![0]) as Section[];
const routes = manualPages.map(([route]) => route);

it('has an entry for every page of the window', () => {
  // The router itself only loads in a browser.
  const router = readFileSync(`${root}renderer/lib/router.svelte.ts`, 'utf8');
  const pages = router
    .match(/ages = \[[^\]]*/g)!
    .join()
    .match(/[\w-]+(?=')/g)!;
  expect(pages).toEqual(expect.arrayContaining(['overview', 'wizard']));
  expect(pages.filter((page) => !routes.includes(page))).toEqual([]);
});

it.each(locales)(
  'leads from every route to a heading of a page in the contents, in %s',
  (locale) => {
    const broken = routes
      .map((route) => manualPageOf(route, locale))
      .filter((target) => {
        const [file = '', anchor] = target.split('#');
        const html = files.get(file) ?? '';
        return (
          !html.includes('aria-current') ||
          (anchor !== undefined && !html.includes(`id="${anchor}"`))
        );
      });
    expect(broken).toEqual([]);
  },
);

it.each([
  ['', 'overview'],
  ['rules?tab=yaml', 'rules'],
  ['settings?text=&key=notify.urls', 'settings?section=alerts'],
  ['settings?section=advanced', 'settings'],
])('explains “%s” like %s', (route, like) => {
  expect(manualPageOf(route, 'en')).toBe(manualPageOf(like, 'en'));
});

it.each([
  ['WEBHOOK', 'en', 'en Webhook'],
  ['ｗｅｂｈｏｏｋ', 'zh-CN', 'zh-CN Webhook'],
  ['restore backup', 'en', 'en Backup and restore'],
  ['首次启动', 'en', 'zh-CN 首次启动'],
  ['webhook (((', 'en', undefined],
  [' ', 'en', undefined],
])('searches for “%s” in %s', (query, locale, best) => {
  const [first] = searchManual(sections, query, locale);
  expect(first && `${first.locale} ${first.heading}`).toBe(best);
});

it('shows the match in its text', () => {
  expect(excerptOf('Set the PATH first.', 'other path')).toEqual(['Set the ', 'PATH', ' first.']);
});
