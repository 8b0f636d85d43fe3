// Adds the manual to the built page, as plain HTML in `help`. The site of VitePress does not serve there: it takes a minute
// to build, has ten times the size, and needs a fixed path, which a reverse proxy may change.

import { readFileSync } from 'node:fs';
import path from 'node:path';
import { Marked } from 'marked';
import type { Plugin } from 'vite';
import { createTranslator, locales, type Locale } from '../../proto/text/translate.ts';
import { anchorOf, folderOf, picturesOf, readPages, type Pages } from './pages.ts';
import { sidebarOf } from './sidebar.ts';

const styles = ['renderer/styles/tokens.css', 'renderer/manual/web-help.css'];

export function webHelp(root: string): Plugin {
  const read = (file: string): Buffer => readFileSync(path.join(root, file));
  return {
    name: 'web-help',
    generateBundle() {
      const pages = readPages(root);
      const files = [
        ...htmlPagesOf(pages),
        ...[...picturesOf(pages), 'renderer/icon.svg'].map((file) => [file, read(file)] as const),
        ['help.css', Buffer.concat(styles.map(read))] as const,
      ];
      for (const [name, source] of files)
        this.emitFile({ type: 'asset', fileName: `help/${name}`, source });
    },
  };
}

/** Returns HTML by its path, such as `zh-CN/guides/rules.html`. */
export function htmlPagesOf(pages: Pages): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  for (const locale of locales) {
    const contents = sidebarOf(pages, locale).flatMap(({ text, items }) => [
      `\n**${text}**\n`,
      ...items.map((item) => `- [${item.text}](${item.link})`),
    ]);
    for (const [page, markdown] of pages) {
      if (localeOf(page) !== locale) continue;
      files.set(asHtml(page), pageOf(page, markdown, contents.join('\n')));
    }
  }
  return files;
}

const asHtml = (link: string): string => link.replace(/\.md(?=#|$)/, '.html');
const localeOf = (page: string): Locale =>
  locales.findLast((locale) => page.startsWith(folderOf(locale))) ?? 'en';

function pageOf(page: string, markdown: string, contents: string): string {
  const locale = localeOf(page);
  const t = createTranslator(locale);
  const linkTo = (target: string): string =>
    '../'.repeat(page.split('/').length - 1) + asHtml(target.slice(1));
  const marked = new Marked({
    // `<name>` is plain text in the manual.
    tokenizer: { html: () => undefined, tag: () => undefined },
    walkTokens(token) {
      if ('href' in token && String(token.href).startsWith('/'))
        token.href = linkTo(String(token.href));
    },
    renderer: {
      heading({ depth, text, tokens }) {
        return `<h${depth} id="${anchorOf(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
    },
  });
  const title = /^# (.*)/m.exec(markdown)?.[1] ?? page;
  return `<!doctype html>
<html lang="${locale}">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<link rel="icon" href="${linkTo('/renderer/icon.svg')}">
<link rel="stylesheet" href="${linkTo('/help.css')}">
<main>${marked.parse(markdown, { async: false })}</main>
<nav aria-label="${t('desktop.manual.contents')}">${marked.parse(contents, { async: false })}</nav>
</html>
`;
}
