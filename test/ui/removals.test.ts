// The pages Removals and Activity, in a real Chromium against the fake host.

import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright';
import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

async function exported(page: Page): Promise<readonly Record<string, unknown>[]> {
  await page.getByRole('button', { name: 'Download', exact: true }).click();
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('menuitem', { name: /JSON/ }).click(),
  ]);
  return JSON.parse(await readFile(await download.path(), 'utf8')) as Record<string, unknown>[];
}

it('gives the facts first, and removes held copies only after their number is typed', async ({
  open,
}) => {
  const { page, complaints } = await open('loaded', 'held');
  await page
    .getByText(/^The registry of lab-1 was down from .* came back without these instances/)
    .waitFor();
  await page.getByText('9 of the 12 addresses still answer.').waitFor();
  await page.getByText('Removals from lab-1 are held at frankfurt (12).').waitFor();
  const copies = await exported(page);
  expect(copies).toHaveLength(12);

  // The filter finds a copy by its address.
  await page.locator('[data-filter]').fill(String(copies[0]?.endpoint));
  await eventually(() => page.locator('main li code').allInnerTexts()).toEqual([
    copies[0]?.endpoint,
  ]);
  expect(await axeFindings(page)).toEqual([]);
  await page.locator('main li').getByRole('button', { name: 'Keep' }).click();
  await page.getByRole('menuitem', { name: 'Keep for 1 h' }).click();
  await page.getByRole('heading', { name: '11 removals from lab-1 wait for you' }).waitFor();
  await page.locator('[data-filter]').fill('');

  const remove = page.getByRole('button', { name: 'Remove 11 …' });
  await remove.click();
  await page.getByLabel('Type 11 to confirm').fill('1');
  const confirm = page.getByRole('button', { name: 'Remove 11 copies' });
  expect(await confirm.isDisabled()).toBe(true);
  await page.keyboard.press('Escape');
  await eventually(() => page.evaluate('document.activeElement.textContent.trim()')).toBe(
    'Remove 11 …',
  );
  await remove.click();
  await page.getByLabel('Type 11 to confirm').fill('11');
  await confirm.click();
  await page.getByText('11 removals approved.').waitFor();
  await page.getByRole('heading', { name: '1 copy is kept' }).waitFor();
  await page.getByText('Removals from lab-1 are held at frankfurt (12).').waitFor();

  await page.getByRole('button', { name: 'Remove 1 …' }).first().click();
  await page.getByRole('heading', { name: 'Remove 1 kept copy from this registry?' }).waitFor();
  for (const field of await page.getByLabel('Type 1 to confirm').all()) await field.fill('1');
  await page.getByRole('button', { name: 'Remove 1 copy' }).click();
  await page.getByRole('heading', { name: 'Nothing to decide at this site' }).waitFor();
  expect(complaints).toEqual([]);
});

it('keeps the numbers of its dialog up to date', async ({ open }) => {
  const { page, url } = await open('loaded', 'held');
  await page.getByRole('button', { name: 'Remove 12 …' }).click();
  await page.getByLabel('Type 12 to confirm').fill('12');

  const other = await page.context().newPage();
  await other.goto(`${url}/#/held`);
  await other.locator('main tbody').getByRole('button').first().click();
  await other.locator('main li').getByRole('button', { name: 'Keep' }).first().click();
  await other.getByRole('menuitem', { name: 'Keep for 1 h' }).click();
  await page.bringToFront();
  await page.getByRole('heading', { name: 'Remove 11 copies from this registry?' }).waitFor();
  expect(await page.getByRole('button', { name: 'Remove 11 copies' }).isDisabled()).toBe(true);
});

it('folds changes, opens an incident to its own entries, and scrolls in one place', async ({
  open,
}) => {
  const { page, complaints } = await open('sites-5', 'activity');
  await page
    .getByText(/^\d+ added; \d+ changed; \d+ removed\.$/)
    .first()
    .waitFor();
  await page.getByRole('radio', { name: 'Incidents' }).check({ force: true });
  await page.getByText('shanghai joined').waitFor();
  expect((await exported(page)).map(({ kind }) => kind)).toEqual([
    'silent',
    'down',
    'paused',
    'joined',
  ]);
  await page.getByText('frankfurt was silent for 3 min 30 s').click();
  await eventually(() => page.locator('details .action').allInnerTexts()).toEqual([
    expect.stringContaining('Back'),
    expect.stringContaining('Silent'),
  ]);
  expect(await axeFindings(page)).toEqual([]);

  await page.getByRole('radio', { name: 'Every change' }).check({ force: true });
  await page.getByRole('button', { name: 'Show older' }).waitFor();
  expect(await exported(page)).toHaveLength(247);
  const scrolling = `[...document.querySelectorAll('html, body *')].filter((one) =>
    one.scrollHeight > one.clientHeight + 1 &&
    (one === document.documentElement || /auto|scroll/.test(getComputedStyle(one).overflowY))).length`;
  expect(await page.evaluate(scrolling)).toBe(1);
  expect(complaints).toEqual([]);
});
