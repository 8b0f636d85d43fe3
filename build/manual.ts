// Builds the manual for the desktop program's Help, which must work offline. Paths stay as in the
// repository, so that the links between pages do.

import { cp, glob, mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { build } from 'esbuild';
import { locales, type Locale } from '../proto/text/translate.ts';
import { frame, localeOf, renderPage, type ContentsEntry } from './manual-page.ts';

/** Writes every page of `docs`, the pictures, and the search below `folder`. */
export async function writeManual(root: string, folder: string): Promise<void> {
  for (const [name, text] of await renderManual(root)) {
    const file = path.join(folder, name);
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, text);
  }
  await build({
    absWorkingDir: root,
    entryPoints: { manual: 'renderer/manual/main.ts' },
    outdir: folder,
    bundle: true,
    format: 'esm',
    loader: { '.woff2': 'file' },
    logLevel: 'warning',
  });
  await cp(path.join(root, 'build/pictures'), path.join(folder, 'build/pictures'), {
    recursive: true,
    filter: (file) => !file.endsWith('.ts'),
  });
}

/** Returns the pages and the index of the search, by their paths. */
export async function renderManual(root: string): Promise<ReadonlyMap<string, string>> {
  const pages = new Set<string>();
  for await (const page of glob('docs/**/*.md', { cwd: root }))
    pages.add(page.replaceAll('\\', '/'));
  const files = new Map<string, string>();
  const sections = [];
  for (const locale of locales) {
    const contents = await readContents(root, locale);
    for (const page of [...pages].filter((name) => localeOf(name) === locale).sort()) {
      const rendered = renderPage(page, await readFile(path.join(root, page), 'utf8'), pages);
      files.set(page.replace(/\.md$/, '.html'), frame(rendered, contents));
      // The protocols are for developers.
      if (!page.includes('/protocols/')) sections.push(...rendered.sections);
    }
  }
  // A script, because the content security policy lets a page fetch nothing else.
  return files.set('sections.js', `export default ${JSON.stringify(sections)};\n`);
}

/** The contents are the first column of the README's table of pages. */
async function readContents(root: string, locale: Locale): Promise<readonly ContentsEntry[]> {
  const readme = await readFile(
    path.join(root, locale === 'en' ? 'README.md' : `README.${locale}.md`),
    'utf8',
  );
  const cells = readme.match(/^\| \[[^|]*/gm)?.join() ?? '';
  return Array.from(
    cells.matchAll(/\[([^\]]+)\]\((docs\/[^)#]+)\)/g),
    ([, title = '', page = '']) => ({
      title: title.charAt(0).toUpperCase() + title.slice(1),
      page,
    }),
  );
}
