// Renders the manual as HTML for the desktop program's Help, which must work offline. Paths stay as in the
// repository, so that the links between pages do.

import { cp, glob, mkdir, readFile, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { Marked } from 'marked';

const stylesheet = `
:root { color-scheme: light dark; font: 15px/1.6 system-ui, sans-serif; }
body { max-width: 52rem; margin: 0 auto; padding: 1rem 2rem 3rem; }
img { max-width: 100%; }
code { font: 0.9em ui-monospace, monospace; overflow-wrap: anywhere; }
pre { padding: 0.75rem; overflow-x: auto; background: #8882; }
table { border-collapse: collapse; }
th, td { padding: 0.3rem 0.7rem; border: 1px solid #8885; text-align: start; }
`;

/** Writes every page of `docs`, and the pictures, below `folder`. */
export async function writeManual(root: string, folder: string): Promise<void> {
  const pages = new Set<string>();
  for await (const page of glob('docs/**/*.md', { cwd: root }))
    pages.add(page.replaceAll('\\', '/'));
  for (const page of pages) {
    const file = path.join(folder, page.replace(/\.md$/, '.html'));
    await mkdir(path.dirname(file), { recursive: true });
    await writeFile(file, renderPage(page, await readFile(path.join(root, page), 'utf8'), pages));
  }
  await writeFile(path.join(folder, 'manual.css'), stylesheet);
  await cp(path.join(root, 'build/pictures'), path.join(folder, 'build/pictures'), {
    recursive: true,
    filter: (file) => !file.endsWith('.ts'),
  });
}

function renderPage(page: string, markdown: string, pages: ReadonlySet<string>): string {
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }) {
        return `<h${depth} id="${anchorOf(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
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
  return `<!doctype html>
<html lang="${page.includes('/zh-CN/') ? 'zh-CN' : 'en'}">
<meta charset="utf-8">
<title>${/^# (.*)$/m.exec(markdown)?.[1] ?? page}</title>
<link rel="stylesheet" href="/manual/manual.css">
<main>${marked.parse(markdown, { async: false })}</main>
`;
}

/** The same anchors as on GitHub. */
function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}
