// The overview in a real Chromium against the fake host.

import type { Page } from 'playwright';
import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

const headlineOf = (page: Page) => eventually(() => page.locator('h1').innerText());
const pictureOf = (page: Page) => page.getByRole('group', { name: 'Sites and links' });
/** Returns the places of all boxes. */
const placesOf = (page: Page): Promise<string[]> =>
  page.evaluate("[...document.querySelectorAll('.map .box')].map((box) => box.style.cssText)");
/** Returns the texts of boxes whose content is cut off. */
const overflowing = (page: Page): Promise<string[]> =>
  page.evaluate(`[...document.querySelectorAll('.map .box')]
    .filter((box) => box.scrollWidth > box.clientWidth || box.scrollHeight > box.clientHeight)
    .map((box) => box.innerText)`);

it('shows a problem on its site, moves nothing when it ends, and has the same facts as a table', async ({
  open,
}) => {
  const { page, complaints, cut } = await open('sites-14', 'overview');
  await headlineOf(page).toBe('180 removals from guangzhou wait for you');
  expect(await page.locator('main .button.main').allInnerTexts()).toEqual([
    expect.stringContaining('Review removals'),
  ]);
  await page
    .getByRole('link', { name: /^Sites in sync 11 of 14; 1 held, 1 silent, 1 paused/ })
    .waitFor();
  const picture = pictureOf(page);
  await picture.getByRole('link', { name: /^guangzhou .* 180 removals held in 112 ms/ }).waitFor();
  await picture
    .getByRole('link', { name: /^singapore 3 syncers, 3 do not answer Offline since \d\d:\d\d/ })
    .waitFor();
  expect(await picture.locator('path.line').count()).toBe(14);
  expect(await picture.locator('path.dashed').count()).toBe(1);
  // One silence has one beginning.
  const times = (await page.locator('main').innerText()).match(/(?<=ffline since )\d\d:\d\d/g);
  expect(times).toEqual([times?.[0], times?.[0]]);
  await eventually(() => overflowing(page)).toEqual([]);
  expect(await axeFindings(page)).toEqual([]);

  const places = await placesOf(page);
  await page.getByRole('button', { name: 'Resume lab-1' }).press('Enter');
  await picture.getByRole('link', { name: /^lab-1 .* In sync/ }).waitFor();
  expect(await placesOf(page)).toEqual(places);

  await page.getByRole('button', { name: 'Table', exact: true }).press('Enter');
  const table = page.getByRole('table', { name: 'Sites and links' });
  await table
    .getByRole('row', { name: /^guangzhou Eureka 180 removals held 1 syncer 214 112 ms 123 ms$/ })
    .waitFor();
  await table
    .getByRole('row', { name: /^plant-wuxi ZooKeeper · Through shanghai In sync/ })
    .waitFor();
  await page.getByRole('button', { name: 'Topology', exact: true }).press('Enter');
  await picture.waitFor();
  await page.setViewportSize({ width: 700, height: 700 });
  await table.waitFor();
  expect(await axeFindings(page)).toEqual([]);
  expect(complaints).toEqual([]);

  await page.route('**/api/*', (route) => route.abort());
  cut();
  await headlineOf(page).toBe('The state is unknown');
  expect(await table.innerText()).not.toMatch(/In sync|\d ms|Survives/);
});

it('shows 180 sites as squares, and names those with a problem', async ({ open }) => {
  const { page, complaints } = await open('sites-180', 'overview');
  const picture = pictureOf(page);
  await picture.getByRole('link', { name: /^Through shanghai 94 of 96 in sync/ }).waitFor();
  expect(await picture.locator('.squares a').count()).toBe(176);
  await eventually(() => overflowing(page)).toEqual([]);
  expect(await axeFindings(page)).toEqual([]);
  await picture
    .getByRole('link', { name: 'store-071 The registry does not answer' })
    .press('Enter');
  await eventually(() => page.url()).toContain('#/site?name=store-071');
  expect(complaints).toEqual([]);
});

it('lists a service with nothing up as open, although its copies are right', async ({ open }) => {
  const { page } = await open('loaded', 'overview');
  const row = page.getByRole('listitem').filter({ hasText: 'Service down' });
  await row.getByText(/bank\/refunds.*: 0 of 6 up since .*\d\d:\d\d/).waitFor();
  expect(await row.getByRole('link').getAttribute('href')).toContain(
    '#/service?app=bank&name=refunds',
  );
  await row.getByRole('button', { name: 'Dismiss' }).press('Enter');
  const dialog = page.getByRole('dialog', { name: 'Dismiss refunds?' });
  await dialog.waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await dialog.getByRole('button', { name: 'Dismiss' }).press('Enter');
  await eventually(() => page.getByText('0 of 6 up').count()).toBe(0);
});

it('offers what a remedy advises as a button', async ({ open }) => {
  const { page } = await open('loaded', 'overview');
  const row = page
    .getByRole('listitem')
    .filter({ hasText: 'retiring it removes its copies' })
    .first();
  await row.locator('summary').press('Enter');
  await row.getByRole('button', { name: 'Retire' }).press('Enter');
  await page.getByRole('dialog', { name: /^Retire/ }).waitFor();
});

it('offers an invitation in the empty place, and a pause that says what it stops', async ({
  open,
}) => {
  const alone = await open('empty', 'overview');
  await headlineOf(alone.page).toBe('No other site is in the pool');
  await pictureOf(alone.page).getByRole('button', { name: 'Invite a site' }).click();
  await alone.page.getByRole('dialog').waitFor();

  const { page } = await open('sites-5', 'overview');
  await page.setViewportSize({ width: 1_280, height: 800 });
  await headlineOf(page).toBe('In sync with all 5 sites');
  await pictureOf(page)
    .getByRole('link', { name: /^shanghai Relay Nacos · 638 copies In sync/ })
    .waitFor();
  await eventually(() => overflowing(page)).toEqual([]);
  await page.getByRole('button', { name: 'Pause', exact: true }).click();
  await page.getByRole('menuitem', { name: 'Import, for 1 hour' }).click();
  await headlineOf(page).toBe('Import is paused');
  await page.locator('summary', { hasText: 'changes here still go out' }).click();
  await page.getByRole('combobox', { name: 'What is paused' }).selectOption('both directions');
  await headlineOf(page).toBe('Both directions are paused');
  await page.getByRole('link', { name: /^Sites in sync 0 of 5; 5 paused/ }).waitFor();
  await page.getByRole('button', { name: 'Resume' }).first().click();
  await headlineOf(page).toBe('In sync with all 5 sites');
});

it('shows one cause at three sites as one incident, which opens to the button of each', async ({
  open,
}) => {
  const { page } = await open('sites-5', 'overview');
  await headlineOf(page).toBe('In sync with all 5 sites');
  for (const cluster of ['shanghai', 'guangzhou', 'frankfurt']) {
    const request = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ cluster }),
    };
    expect(
      await page.evaluate(async (init) => (await fetch('api/pause', init)).status, request),
    ).toBe(200);
  }
  const incidents = page.getByRole('region', { name: 'Incidents' });
  await incidents.getByText('3 sites', { exact: true }).waitFor();
  expect(await incidents.getByRole('listitem').count()).toBe(1);
  await incidents.getByRole('button', { name: 'Show each' }).click();
  await incidents.getByRole('button', { name: 'Resume frankfurt' }).click();
  await headlineOf(page).toBe('In sync with 3 of 5 sites');
});
