// `npm run build:manual`: builds the manual's site with VitePress, unless it is up to date.

import { createHash } from 'node:crypto';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { mkdir, rename, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { fileURLToPath } from 'node:url';
import { Command } from 'commander';
import type { SiteConfig } from 'vitepress';
import { picturesOf, readPages } from './pages.ts';

const command = new Command('npm run build:manual --')
  .description('Builds the manual as a site, into main/manual of the folder.')
  .argument('[folder]', 'below the checkout (default: dist)')
  .option('--base <path>', 'the path that the site is served at', '/manual/')
  .option('--source-url <url>', 'where links to source files lead; without, they are plain text')
  .addHelpText('after', '\nExample:\n  npm run build:manual -- dist/site --base /syncer/')
  .parse();
const { base, sourceUrl } = command.opts<{ base: string; sourceUrl?: string }>();

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = path.resolve(root, command.args[0] ?? 'dist');
const outDir = path.join(folder, 'main/manual');
const stage = path.join(folder, 'manual-stage');
const stamp = path.join(outDir, '.inputs');

const read = (file: string): Buffer => readFileSync(path.join(root, file));
const pages = readPages(root, sourceUrl);
const sources = new Map<string, string | Buffer>([
  ...pages,
  ...picturesOf(pages).map((file) => [`public/${file}`, read(file)] as const),
  ['public/icon.svg', read('renderer/icon.svg')],
  ['.vitepress/config.js', exportOf('config', 'build/manual/config.ts')],
  ['.vitepress/theme/index.js', exportOf('theme', 'renderer/manual/theme.ts')],
]);

function exportOf(name: string, file: string): string {
  const source = path.join(root, file).replaceAll('\\', '/');
  return `export { ${name} as default } from ${JSON.stringify(source)};\n`;
}

function hashOfInputs(): string {
  const hash = createHash('sha256').update(base);
  for (const [name, content] of sources) hash.update(name).update(content);
  const code = ['{build,renderer}/manual/*', '{renderer/styles,proto/locales}/*', 'package*.json'];
  for (const file of globSync(code, { cwd: root }).sort()) hash.update(read(file));
  return hash.digest('hex');
}

/** VitePress chooses light or dark with an inline script, which the content security policy of Help forbids. */
async function replaceHead({ site }: SiteConfig): Promise<void> {
  const scripts = site.head.map(([, , script]) => script);
  await writeFile(path.join(stage, 'public/head.js'), scripts.join(';\n'));
  site.head = [
    ['script', { src: path.posix.join(base, 'head.js') }],
    ['link', { rel: 'icon', href: path.posix.join(base, 'icon.svg') }],
  ];
}

const inputs = hashOfInputs();
if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== inputs) {
  for (const old of [outDir, stage]) await rm(old, { recursive: true, force: true });
  for (const [name, content] of sources) {
    await mkdir(path.dirname(path.join(stage, name)), { recursive: true });
    await writeFile(path.join(stage, name), content);
  }
  const { build } = await import('vitepress');
  await build(stage, { base, onAfterConfigResolve: replaceHead });
  // In one step, because the desktop program may already be running.
  await mkdir(path.dirname(outDir), { recursive: true });
  await rename(path.join(stage, '.vitepress/dist'), outDir);
  await writeFile(stamp, inputs);
  await rm(stage, { recursive: true });
}
