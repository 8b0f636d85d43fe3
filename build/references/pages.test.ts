import { readFile } from 'node:fs/promises';
import { expect, it } from 'vitest';
import { fileOf, generatedPages, renderPage } from './pages.ts';

it.each(generatedPages)('$path is up to date (npm run references)', async (page) => {
  expect(await readFile(fileOf(page), 'utf8')).toBe(await renderPage(page));
});
