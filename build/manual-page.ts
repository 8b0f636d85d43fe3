// One page of the manual as HTML. Its styles and its script are in renderer/manual.

import path from 'node:path';
import { Marked } from 'marked';
import { createTranslator, type Locale } from '../proto/text/translate.ts';
import type { Section } from '../renderer/manual/search.ts';

export interface ContentsEntry {
  readonly title: string;
  /** Such as `docs/guides/rules.md`. */
  readonly page: string;
}

interface RenderedPage extends ContentsEntry {
  readonly html: string;
  readonly sections: readonly Section[];
}

export const localeOf = (page: string): Locale => (page.includes('/zh-CN/') ? 'zh-CN' : 'en');
const urlOf = (page: string): string => `/manual/${page.replace(/\.md$/, '.html')}`;

export function renderPage(
  page: string,
  markdown: string,
  pages: ReadonlySet<string>,
): RenderedPage {
  const anchors: string[] = [];
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }) {
        const anchor = anchorOf(text);
        const repeats = anchors.filter((other) => other === anchor).length;
        anchors.push(anchor);
        const id = repeats === 0 ? anchor : `${anchor}-${repeats}`;
        return `<h${depth} id="${id}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const text = this.parser.parseInline(tokens);
        const [file = ''] = href.split('#');
        if (href.startsWith('https://') || file === '') return `<a href="${href}">${text}</a>`;
        // Source files are not part of the program.
        if (!pages.has(path.posix.join(path.posix.dirname(page), file))) return text;
        return `<a href="${href.replace('.md', '.html')}">${text}</a>`;
      },
    },
  });
  const html = marked
    .parse(markdown, { async: false })
    // These scroll sideways, also by keyboard.
    .replaceAll('<pre>', '<pre tabindex="0">')
    .replaceAll('<table>', '<div class="scroll-x" tabindex="0"><table>')
    .replaceAll('</table>', '</table></div>');
  const title = /^# (.*)$/m.exec(markdown)?.[1] ?? page;
  const sections = Array.from(
    html.matchAll(/<h\d id="(.*?)">(.*?)<\/h\d>(.*?)(?=<h\d id=|$)/gs),
    ([, id = '', heading = '', body = '']) => ({
      locale: localeOf(page),
      url: `${urlOf(page)}#${id}`,
      title,
      heading: textOf(heading),
      text: textOf(body).replace(/^(?:中文|English) /, ''),
    }),
  );
  return { page, title, html, sections };
}

/** Puts the contents and the search around a page. */
export function frame(
  { page, title, html }: RenderedPage,
  contents: readonly ContentsEntry[],
): string {
  const t = createTranslator(localeOf(page));
  const headings = Array.from(
    html.matchAll(/<h2 id="(.*?)">(.*?)<\/h2>/g),
    ([, id = '', heading = '']) => `<li><a href="#${id}">${withoutTags(heading)}</a>`,
  );
  const entries = contents.map((entry) =>
    entry.page === page
      ? `<li><a href="${urlOf(page)}" aria-current="page">${entry.title}</a><ul>${headings.join('')}</ul>`
      : `<li><a href="${urlOf(entry.page)}">${entry.title}</a>`,
  );
  const search = t('desktop.manual.search');
  // The contents come last, so that the keyboard need not pass them.
  return `<!doctype html>
<html lang="${localeOf(page)}">
<meta charset="utf-8">
<title>${title} · ${t('desktop.menu.manual')}</title>
<link rel="stylesheet" href="/manual/manual.css">
<script type="module" src="/manual/manual.js"></script>
<form role="search"><input type="search" aria-label="${search}" placeholder="${search}" aria-keyshortcuts="Control+K Control+F /" autocomplete="off"></form>
<main>
<section id="search-results" hidden>
<h1>${t('desktop.manual.results')}</h1>
<p role="status" data-none="${t('desktop.manual.none')}"></p>
<ol></ol>
</section>
<article tabindex="0">${html}</article>
</main>
<nav aria-label="${t('desktop.manual.contents')}"><ul>${entries.join('\n')}</ul></nav>
`;
}

const entities: Readonly<Record<string, string>> = {
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  '#39': "'",
};
const withoutTags = (html: string): string => html.replaceAll(/<[^>]*>/g, '');

function textOf(html: string): string {
  return withoutTags(html)
    .replaceAll(/&(#?\w+);/g, (whole, name: string) => entities[name] ?? whole)
    .replaceAll(/\s+/g, ' ')
    .trim();
}

/** The same anchors as on GitHub. */
function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}
