// The site's navigation. Its only source is the README, where each table of pages is a group.

import { createTranslator, type Locale } from '../../proto/text/translate.ts';
import { folderOf, type Pages } from './pages.ts';

interface Group {
  readonly text: string;
  readonly collapsed?: boolean;
  readonly items: { readonly text: string; readonly link: string }[];
}

/** The reference pages that the README leaves out form the last group. */
export function sidebarOf(pages: Pages, locale: Locale): Group[] {
  const readme = pages.get(`${folderOf(locale)}index.md`) ?? '';
  const groups = (readme.match(/(?:^\|.*\r?\n)+/gm) ?? [])
    .map(groupOf)
    .filter(({ items }) => items.length > 0);
  const listed = new Set(groups.flatMap(({ items }) => items.map(({ link }) => link)));
  const items = [...pages]
    .map(([page, markdown]) => ({ text: /^# (.*)/m.exec(markdown)?.[1] ?? page, link: `/${page}` }))
    .filter(({ link }) => link.startsWith(`/${folderOf(locale)}reference/`) && !listed.has(link))
    .sort((a, b) => a.text.localeCompare(b.text, locale));
  const t = createTranslator(locale);
  return [...groups, { text: t('desktop.manual.more'), collapsed: true, items }];
}

function groupOf(table: string): Group {
  const [heading = '', ...cells] = table.match(/(?<=^\|)[^|]*/gm) ?? [];
  const links = cells.join().matchAll(/\[([^\]]+)\]\((\/[^)]+)\)/g);
  return {
    text: heading.trim(),
    items: Array.from(links, ([, text = '', link = '']) => ({ text, link })),
  };
}
