// The Markdown pages that contain a generated section. A section lies between `<!-- MARK -->` and
// `<!-- end of MARK -->`; the rest of its page is written by hand.

import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { configReference, optionReference } from '../../daemon/config/reference.ts';
import { fieldsPage } from '../../daemon/registry/catalog/fields.ts';
import { createTranslator, locales, type Locale } from '../../proto/text/translate.ts';
import { formatMarkdown } from '../format-markdown.ts';
import { callersReference } from './callers.ts';
import { commandReference } from './commands.ts';
import { dataFileReference } from './data-files.ts';
import { httpApiReference } from './http-api.ts';
import { jsonReference, readCommandFacts } from './json.ts';
import { metricReference } from './metrics.ts';
import { testedVersionReference } from './tested-versions.ts';

export interface GeneratedPage {
  /** Relative to the root of the repository. */
  readonly path: string;
  readonly mark: string;
  readonly generate: () => string;
}

function manualPages(locale: Locale): readonly GeneratedPage[] {
  const folder = locale === 'en' ? 'docs' : `docs/${locale}`;
  const say = createTranslator(locale);
  return [
    {
      path: `${folder}/reference/callers.md`,
      mark: 'results',
      generate: () => callersReference(locale),
    },
    {
      path: `${folder}/reference/commands.md`,
      mark: 'commands',
      generate: () => commandReference(locale),
    },
    {
      path: `${folder}/reference/configuration.md`,
      mark: 'keys',
      generate: () => configReference(say),
    },
    {
      path: `${folder}/reference/http-api.md`,
      mark: 'methods',
      generate: () => httpApiReference(locale),
    },
    {
      path: `${folder}/reference/json.md`,
      mark: 'documents',
      generate: () => jsonReference(readCommandFacts()),
    },
    {
      path: `${folder}/reference/metrics.md`,
      mark: 'metrics',
      generate: () => metricReference(locale),
    },
    {
      path: `${folder}/reference/operations.md`,
      mark: 'files',
      generate: () => dataFileReference(locale),
    },
    {
      path: `${folder}/reference/registry-options.md`,
      mark: 'options',
      generate: () => optionReference(say, locale),
    },
    {
      path: `${folder}/reference/registry-options.md`,
      mark: 'versions',
      generate: () => testedVersionReference(locale),
    },
  ];
}

export const generatedPages: readonly GeneratedPage[] = [
  ...locales.flatMap(manualPages),
  { path: 'daemon/registry/fields.md', mark: 'fields', generate: fieldsPage },
];

export function fileOf({ path }: GeneratedPage): string {
  return fileURLToPath(new URL(`../../${path}`, import.meta.url));
}

/** Returns the formatted page with its section generated from the current source. */
export async function renderPage(page: GeneratedPage): Promise<string> {
  const { path, mark, generate } = page;
  const file = fileOf(page);
  const text = await readFile(file, 'utf8');
  const section = new RegExp(`(?<=<!-- ${mark} -->\n).*(?=<!-- end of ${mark} -->)`, 's');
  if (!section.test(text)) throw new Error(`${path} has no section “${mark}”`);
  const updated = text.replace(section, () => `\n${generate()}\n\n`);
  return formatMarkdown(updated);
}
