// Turns the repository's Markdown, which is written to be read on GitHub, into the pages of the site.

import { globSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { locales, type Locale } from '../../proto/text/translate.ts';

/** Markdown by its path in the site, such as `zh-CN/guides/rules.md`. */
export type Pages = ReadonlyMap<string, string>;

export const folderOf = (locale: Locale): string => (locale === 'en' ? '' : `${locale}/`);

/**
 * Returns the READMEs as home pages, and all of `docs`. Links to other files lead to `sourceUrl`. Without one they
 * become plain text, because the desktop program does not have those files.
 */
export function readPages(root: string, sourceUrl?: string): Pages {
  const pageOfFile = new Map<string, string>();
  for (const locale of locales)
    pageOfFile.set(
      `README${locale === 'en' ? '' : `.${locale}`}.md`,
      `${folderOf(locale)}index.md`,
    );
  for (const found of globSync('**/*.md', { cwd: path.join(root, 'docs') }).sort()) {
    const page = found.replaceAll('\\', '/');
    pageOfFile.set(`docs/${page}`, page);
  }

  const linkTo = (file: string, text: string, href: string): string => {
    const [relative = '', hash = ''] = href.split(/(?=#)/);
    const target = path.posix.join(path.posix.dirname(file), relative);
    if (text.startsWith('!')) return `${text}(/${target})`;
    const page = pageOfFile.get(target);
    if (page !== undefined) return `${text}(/${page}${hash})`;
    return sourceUrl === undefined ? text.slice(1, -1) : `${text}(${sourceUrl}/${target}${hash})`;
  };
  const convert = (file: string): string =>
    readFileSync(path.join(root, file), 'utf8')
      // The site has a menu of languages.
      .replace(/^\[(?:中文|English)\]\(.*?\)$/m, '')
      .replace(/(?:中文说明：|English: )\[README.*?\)/, '')
      .replaceAll(/^<!--.*-->$/gm, '')
      .replaceAll(
        /(`+).*?\1|(!?\[[^[\]]*\])\((?!#|\w+:)([^)]+)\)/gs,
        (whole, code: string | undefined, text: string, href: string) =>
          code === undefined ? linkTo(file, text, href) : whole,
      );
  return new Map([...pageOfFile].map(([file, page]) => [page, convert(file)]));
}

/** Returns the paths of the pictures, which are the same in the repository and the site. */
export function picturesOf(pages: Pages): readonly string[] {
  return [...new Set([...pages.values()].join().match(/(?<=!\[[^\]]*\]\(\/)[^)]+/g))];
}

/** The same anchors as on GitHub. */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}
