// Lists behave as in other tools, in any number of windows.

import { readFile } from 'node:fs/promises';
import type { Locator, Page } from 'playwright';
import { expect } from 'vitest';
import { compareNames } from '../../proto/text/compare-names.ts';
import { eventually, it } from './support/open-page.ts';

const heading = (page: Page | Locator, name: string) =>
  page.getByRole('columnheader', { name, exact: true }).first();
const descending = (names: readonly string[]) => names.toSorted((a, b) => compareNames(b, a));

async function exported(page: Page): Promise<Record<string, string | string[]>[]> {
  const download = page.waitForEvent('download');
  await page.locator('main [aria-haspopup=menu]').first().click();
  await page.getByRole('menuitem', { name: /JSON/ }).click();
  return JSON.parse(await readFile(await (await download).path(), 'utf8'));
}

it.for([
  ['services', 'Service', 'service', '[role=rowheader] .medium'],
  ['instances', 'Endpoint', 'endpoints', '[role=gridcell] code'],
  ['clusters', 'Site', 'site', 'tbody th a'],
] as const)('has the order of %s in its link and its export', async (row, { open }) => {
  const [address, column, field, cell] = row;
  const { page } = await open('sites-14', address, { viewer: true });
  await heading(page, column).getByRole('button').click();
  await heading(page, column).getByRole('button').click();
  await page.reload();
  await eventually(() => heading(page, column).getAttribute('aria-sort')).toBe('descending');
  const names = (await exported(page)).map((each) => String([each[field]].flat()[0]));
  expect(new Set(names).size).toBeGreaterThan(5);
  expect(names).toEqual(descending(names));
  await eventually(() => page.locator(cell).first().textContent()).toBe(names[0]?.split('?')[0]);
  await heading(page, column).getByRole('button').click();
  expect(page.url()).not.toContain('sort=');
});

it('keeps the blank after a word of a filter', async ({ open }) => {
  const { page } = await open('calm', 'instances');
  const filter = page.locator('[data-filter]');
  await filter.pressSequentially('site x');
  await filter.press('Backspace');
  await filter.pressSequentially('lab');
  expect(await filter.inputValue()).toBe('site lab');
  expect(page.url()).toContain('text=site+lab');
});

it('answers in more windows than a browser has connections', async ({ open }) => {
  const { page, url } = await open('calm', 'logs', { viewer: true });
  let last = page;
  for (let count = 0; count < 4; count++) {
    last = await page.context().newPage();
    await last.goto(`${url}/#/logs`);
    await last.locator('header > .measured').waitFor({ state: 'attached' });
  }
  const lines = last.locator('main time');
  await lines.first().waitFor();
  const stored = await lines.count();
  for (let look = 0; look < 3; look++) await last.waitForResponse('**/api/logs');
  expect(await lines.count()).toBe(stored);
  await last.goto(`${url}/#/instances`);
  await last.locator('[role=row][data-index="0"]').waitFor();
});

it('opens the manual from a browser, at the page for what is shown', async ({ open }) => {
  const { page } = await open('calm', 'rules', { viewer: true });
  const opened = page.waitForEvent('popup');
  await page.keyboard.press('Control+K');
  await page.keyboard.type('help');
  await page.getByRole('option', { name: /^Help/, selected: true }).waitFor();
  await page.keyboard.press('Enter');
  const help = await opened;
  await help.getByRole('heading', { name: 'Rules', level: 1 }).waitFor();
  await help.getByRole('navigation').getByRole('link', { name: 'Held removals' }).click();
  await help.getByRole('heading', { name: 'Held removals', level: 1 }).waitFor();
});
