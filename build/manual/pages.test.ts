import { readFileSync } from 'node:fs';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { manualPageOf, manualPages } from '../../proto/text/manual-pages.ts';
import { locales, type Locale } from '../../proto/text/translate.ts';
import { anchorOf, picturesOf, readPages } from './pages.ts';
import { sidebarOf } from './sidebar.ts';
import { htmlPagesOf } from './web-help.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const site = readPages(root);
const listed = (locale: Locale): readonly string[] =>
  sidebarOf(site, locale).flatMap(({ items }) => items.map(({ link }) => link.slice(1)));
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

it('has only links that arrive, as plain HTML', () => {
  const files = htmlPagesOf(site);
  const links = [...files].flatMap(([page, html]) =>
    Array.from(html.matchAll(/<a href="(?!\w+:)([^"#]*)(?:#([^"]*))?"/g), ([, to, anchor]) => ({
      page,
      to: to ? path.posix.join(page, '..', to) : page,
      id: anchor ? `id="${decodeURI(anchor)}"` : '',
    })),
  );
  expect(links.length).toBeGreaterThan(1_000);
  expect(links.filter(({ to, id }) => files.get(to)?.includes(id) !== true)).toEqual([]);
  expect(files.get('zh-CN/guides/rules.html')).toContain('<html lang="zh-CN">');
});

it.each(locales)(
  'leads from every route to a heading of a page in the contents, in %s',
  (locale) => {
    const broken = routes
      .map((route) => manualPageOf(route, locale))
      .filter((target) => {
        const [page = '', anchor] = target.replace('.html', '.md').split('#');
        const anchors = (site.get(page)?.match(/(?<=^#+ ).*/gm) ?? []).map(anchorOf);
        return (
          !listed(locale).includes(page) || (anchor !== undefined && !anchors.includes(anchor))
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

it('lists every page of the five parts once in the sidebar', () => {
  const parts = /(?:start|guides|registries|concepts|reference)\//;
  expect(locales.flatMap(listed).sort()).toEqual(
    [...site.keys()].filter((page) => parts.test(page)).sort(),
  );
});

it('makes a group of each part in the table of the README', () => {
  const names = sidebarOf(site, 'en').map(({ text }) => text);
  expect(names.slice(0, -1)).toEqual(['Start', 'Guides', 'Registries', 'Concepts', 'Reference']);
});

it('links to source files only if they are published', () => {
  expect(site.get('index.md')).toContain('\nApache-2.0. ');
  expect(readPages(root, 'https://source.example').get('index.md')).toContain(
    '[Apache-2.0](https://source.example/LICENSE)',
  );
});

it('finds the pictures', () => {
  expect(picturesOf(site)).toContain('build/pictures/tray.png');
});
