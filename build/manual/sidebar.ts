// The site's navigation. Its only source is the README's table of pages, where a name in the first column begins a group.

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
  const groups = (readme.match(/^\| [^ |].*(?:\r?\n\| +\|.*)*/gm) ?? [])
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

function groupOf(rows: string): Group {
  const [, heading = ''] = rows.split('|');
  const links = rows.matchAll(/\[([^\]]+)\]\((\/[^)]+)\)/g);
  return {
    text: heading.trim(),
    items: Array.from(links, ([, text = '', link = '']) => ({ text, link })),
  };
}
