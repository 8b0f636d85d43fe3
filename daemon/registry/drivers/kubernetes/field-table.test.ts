import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { fieldTable } from './field-table.ts';

it('the table in README.md matches the code', async () => {
  const page = readFileSync(new URL('README.md', import.meta.url), 'utf8');
  const { format } = await import('prettier');
  const table = await format(fieldTable(), { parser: 'markdown', printWidth: 100 });
  expect(page).toContain(table);
});
