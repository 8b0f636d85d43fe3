// The list of sites and the page of one site in a real Chromium, against the fake host.

import { readFile } from 'node:fs/promises';
import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

it('lists problems first, and leads to the page that says what to do', async ({ open }) => {
  const { page, visit } = await open('loaded', 'clusters');
  const names = page.getByRole('rowheader').getByRole('link');
  await page.getByRole('heading', { level: 1, name: /other sites need attention$/ }).waitFor();
  expect((await names.allInnerTexts()).at(-1)).toBe('shanghai');
  const own = page.getByRole('region', { name: 'This site' });
  await own.getByRole('button', { name: 'Stop for maintenance …' }).waitFor();

  await page.locator('[data-filter]').fill('OFFLINE');
  await eventually(() => names.allInnerTexts()).toEqual(['guangzhou']);
  await page.getByRole('button', { name: 'Download', exact: true }).click();
  const download = page.waitForEvent('download');
  await page.getByRole('menuitem', { name: /JSON/ }).click();
  const exported: unknown = JSON.parse(await readFile(await (await download).path(), 'utf8'));
  expect(exported).toMatchObject([{ site: 'guangzhou', state: 'silent' }]);

  await page.getByRole('row', { name: /^guangzhou/ }).click();
  const problem = page.getByText(/^guangzhou has been silent for/);
  await problem.click();
  await page.getByText('Check that the syncer of guangzhou is running').waitFor();
  expect(await page.getByText('Leave the pool').count()).toBe(0);

  await page.getByRole('button', { name: 'More actions for guangzhou' }).click();
  await page.getByRole('menuitem', { name: /^Retire …/ }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText(/^This would remove \d+ copies of guangzhou/).waitFor();
  expect(await dialog.getByRole('button', { name: 'Retire' }).isDisabled()).toBe(true);
  await dialog.getByLabel('Type guangzhou to confirm').fill('guangzhou');
  await page.keyboard.press('Enter');
  await page.getByText('guangzhou is retired.').waitFor();

  await visit('clusters?text=shanghai');
  await eventually(() => names.allInnerTexts()).toEqual(['shanghai']);
  await visit('site?name=shanghai');
  await page.getByRole('heading', { level: 1, name: 'shanghai' }).waitFor();
  expect(await problem.count()).toBe(0);
});

it('shows the history of a site in strips, charts and words', async ({ open }) => {
  const { page, visit, complaints } = await open('calm', 'site?name=shanghai');
  await page.getByText('In sync for 5 h 16 min').waitFor();
  expect(await page.title()).toBe('shanghai · beijing');
  const day = page.getByRole('group', { name: 'Last 24 hours' });
  expect(await day.innerText()).toMatch(/1 silence, 1 pause.*99\.74%/s);
  await day
    .getByRole('listitem')
    .getByText(/: Silent 3\smin 40\ss$/)
    .waitFor({ state: 'attached' });

  const delay = page.getByRole('region', { name: 'Delay', exact: true });
  // The chart is drawn anew for its width, and may move when another card has loaded.
  await eventually(async () => {
    await delay.getByRole('img').hover();
    return (await delay.locator('.tooltip').allInnerTexts()).join();
  }).toMatch(/To beijing\s+\d+ ms/);
  await delay.getByRole('button', { name: 'Delay as a table' }).press('Enter');
  await delay
    .getByRole('row', { name: /– \d+ ms Paused$/ })
    .first()
    .waitFor();
  await page.getByRole('row', { name: 'Copies 214 120' }).waitFor();
  await page.getByRole('button', { name: 'More details' }).click();
  await page.getByRole('row', { name: /^Connection opened by/ }).waitFor();
  expect(await axeFindings(page)).toEqual([]);

  await visit('site?name=beijing');
  await page.getByText('Copies here').waitFor();
  await page.getByRole('button', { name: 'More actions for beijing' }).click();
  await page.getByRole('menuitem', { name: /^Stop for maintenance …/ }).waitFor();
  await page.keyboard.press('Escape');
  await visit('site?name=shangai');
  await page.getByText('No site of this name is in the pool.').waitFor();
  expect(
    await page
      .locator('main')
      .getByRole('button', { name: /Pause|More/ })
      .count(),
  ).toBe(0);
  expect(complaints).toEqual([]);
});

it('expels a site after showing what becomes of its copies', async ({ open }) => {
  const { page } = await open('calm', 'site?name=shanghai');
  // Half a screen has room for it, too.
  await page.setViewportSize({ width: 700, height: 700 });
  await page.getByRole('button', { name: 'More actions for shanghai' }).click();
  expect(await page.getByRole('menuitem', { name: /^Retire …/ }).isDisabled()).toBe(true);
  await page.getByRole('menuitem', { name: /^Expel …/ }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText(/^Its 214 copies are removed: 214 at beijing/).waitFor();
  await dialog.getByRole('row', { name: /^orders 1\S* \d+$/ }).waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await dialog.getByLabel('Type shanghai to confirm').fill('shanghai');
  await page.keyboard.press('Enter');
  await page.getByText('shanghai is out of the pool.').waitFor();
});

it('renames this site', async ({ open }) => {
  const { page } = await open('calm', 'site?name=beijing');
  await page.getByRole('button', { name: 'More actions for beijing' }).click();
  await page.getByRole('menuitem', { name: /^Rename …/ }).click();
  await page.getByRole('dialog').getByLabel('New name').fill('north');
  expect(await axeFindings(page)).toEqual([]);
  await page.keyboard.press('Enter');
  await page.getByText('beijing is now north.').waitFor();
});

it('calls no site in sync while the daemon is away', async ({ open }) => {
  const { page, visit, cut } = await open('calm', 'site?name=shanghai');
  const claims = page.locator('main').getByText(/^\s*(In sync|Identical|Alive)/);
  await claims.first().waitFor();
  await page.route('**/api/*', (route) => route.abort());
  cut();
  await eventually(() => claims.count()).toBe(0);
  await visit('clusters');
  await page.getByRole('row', { name: /^shanghai Unknown/ }).waitFor();
  expect(await claims.count()).toBe(0);
});
