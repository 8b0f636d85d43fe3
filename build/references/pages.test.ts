import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { fileOf, generatedPages, renderPage } from './pages.ts';

// The page about JSON needs the type checker, which is slow on a busy machine.
it.each(generatedPages)(
  '$path is up to date (npm run references)',
  { timeout: 300_000 },
  async (page) => {
    expect(await readFile(fileOf(page), 'utf8')).toBe(await renderPage(page));
  },
);
