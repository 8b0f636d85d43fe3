// The pages Services and Instances in a real Chromium, over the fake host.

import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright';
import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

const rowAt = (page: Page, index: number) => page.locator(`[role=row][data-index="${index}"]`);
const focused = (page: Page) => page.locator(':focus');

async function exported(page: Page, format: 'CSV' | 'JSON'): Promise<string> {
  await page.getByRole('button', { name: 'Download', exact: true }).click();
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('menuitem', { name: format }).click(),
  ]);
  return readFile(await download.path(), 'utf8');
}

it('leads from a service with no healthy instance to its instances, which have no tick', async ({
  open,
}) => {
  const { page, complaints } = await open('loaded', 'services');
  await page.getByRole('heading', { name: '1 service has no healthy instance: refunds' }).waitFor();
  await page.getByText('1 service runs only at guangzhou, which has been silent for').waitFor();
  expect(await rowAt(page, 0).innerText()).toMatch(/^refunds[^]*0 of 6 up[^]*0\/6 up/);
  expect(await rowAt(page, 1).innerText()).toMatch(/^tax[^]*Unknown[^]*4 kept/);
  await page.getByRole('radio', { name: 'Need attention 4' }).check();
  await eventually(() => page.locator('[data-index]').count()).toBe(4);
  const services = JSON.parse(await exported(page, 'JSON')) as readonly { health: string }[];
  expect(services.map(({ health }) => health)).toEqual(['down', 'unknown', 'doubtful', 'partial']);

  await rowAt(page, 0).getByRole('gridcell', { name: '0/6 up' }).click();
  await page.getByRole('heading', { level: 1, name: 'refunds', exact: true }).waitFor();
  await page.locator('.chip').getByText('0 of 6 up').waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await page.getByRole('link', { name: 'Show the instances', exact: true }).click();
  await page.getByRole('heading', { name: '6 of 6 instances are not up' }).waitFor();
  await rowAt(page, 0).click();
  await page.locator('aside').getByText('lists this instance as DOWN').waitFor();
  expect(await page.locator('main [data-tone=good]:is([role=grid] *, .chip)').count()).toBe(0);
  const lines = (await exported(page, 'CSV')).trimEnd().split('\r\n');
  expect(lines).toHaveLength(7);
  expect(lines[1]).toContain('refunds,bank,"=""1.10""",production,default/default,DOWN,rest://');

  await page.getByRole('button', { name: 'Only refunds' }).click();
  await page.getByRole('combobox', { name: 'Status' }).selectOption('STARTING');
  await page.getByRole('heading', { name: '1 instance', exact: true }).waitFor();
  expect(complaints).toEqual([]);
});

it('is used with the keyboard alone, under fixed names, among 5,000 services and 40 sites', async ({
  open,
}) => {
  const { page, visit, complaints } = await open('crowded', 'services');
  const name = rowAt(page, 0).getByRole('rowheader');
  await name.focus();
  const before = await name.boundingBox();
  await page.keyboard.press('Control+End');
  await eventually(() => focused(page).getAttribute('aria-colindex')).toBe('43');
  const lastName = page.locator('[aria-busy=false]:focus-within [role=rowheader]');
  await lastName.waitFor();
  expect((await lastName.boundingBox())?.x).toBe(before?.x);
  expect(await page.locator('[role=gridcell]').count()).toBeLessThan(400);

  // The site of the cell is shown, however far down the list it is.
  await page.keyboard.press('Enter');
  await page.locator('tr[aria-current]').waitFor();
  const title = await page.locator('h1').innerText();
  const address = page.url().split('#/')[1] ?? '';
  await visit('logs');
  await visit(address);
  await page.locator('tr[aria-current]').waitFor();
  expect(await page.locator('h1').innerText()).toBe(title);
  expect(complaints).toEqual([]);
});

it('sorts by the column of a site, also in the link and the export', async ({ open }) => {
  const { page, complaints } = await open('loaded', 'services');
  const heading = page.getByRole('columnheader', { name: /^shanghai/ });
  await heading.getByRole('button').click();
  await eventually(() => heading.getAttribute('aria-sort')).toBe('ascending');
  await heading.press('Enter');
  await page.reload();
  await eventually(() => heading.getAttribute('aria-sort')).toBe('descending');
  const rows = JSON.parse(await exported(page, 'JSON')) as readonly Record<string, string>[];
  const counts = rows.map((row) => Number(/(\d+)\D*$/.exec(row['site:shanghai']!)?.[1] ?? 0));
  expect(new Set(counts).size).toBeGreaterThan(2);
  expect(counts).toEqual(counts.toSorted((a, b) => b - a));
  expect(await rowAt(page, 0).getByRole('rowheader').innerText()).toContain(rows[0]!.service);
  expect(await axeFindings(page)).toEqual([]);

  await heading.locator('> :last-child').click();
  await page.getByRole('heading', { level: 1, name: 'shanghai' }).waitFor();
  expect(complaints).toEqual([]);
});

it('keeps the columns in the order of their names while a site is silent', async ({ open }) => {
  const { page } = await open('loaded', 'services');
  await page.setViewportSize({ width: 1_600, height: 800 });
  await page.getByRole('columnheader', { name: /^shanghai/ }).waitFor();
  const [, ...others] = await page.locator('[role=columnheader] b').allInnerTexts();
  expect(others).toEqual(others.toSorted());
});

it('opens a service from a link, and tries its addresses', async ({ open }) => {
  const { page, visit, complaints } = await open(
    'loaded',
    'service?app=bank&name=refunds&environment=production',
  );
  await page.getByRole('row', { name: /^shanghai.*6 copies.*bank\/refunds/ }).waitFor();
  await page.getByRole('button', { name: 'Try its addresses now' }).press('Enter');
  await page.getByText(/0 of \d+ addresses accepted a connection/).waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await visit('service?name=paymnets');
  await page.getByText('No site that answers offers paymnets.').waitFor();
  expect(complaints).toEqual([]);
});

it('answers for a healthy service too, and says when Enter has taken another name', async ({
  open,
}) => {
  const { page, complaints } = await open('calm', 'overview');
  await page.keyboard.press('Control+k');
  await page.keyboard.insertText('orde');
  await page.keyboard.press('Enter');
  await page.getByText('No service here is called “orde”. This is orders.').waitFor();
  await page.getByText(/orders.* is here and UP/).waitFor();
  expect(await axeFindings(page)).toEqual([]);
  expect(complaints).toEqual([]);
});

it('names the services at risk without a silent site, and tries them', async ({ open }) => {
  const { page, complaints } = await open('loaded', 'site?name=guangzhou');
  const risk = page.getByRole('region', { name: 'At risk now without guangzhou' });
  await risk.getByText(/0 of \d+ addresses accepted a connection/).waitFor();
  expect(await page.getByText('If this site fails').count()).toBe(0);
  await risk.getByRole('link', { name: /^tax/ }).click();
  await page.getByText('Registered only at guangzhou').waitFor();
  expect(complaints).toEqual([]);
});

it('offers to share what a rule keeps from a site, and to stop what is shared', async ({
  open,
}) => {
  const { page } = await open('loaded', 'services?text=refunds');
  await page.setViewportSize({ width: 1_280, height: 800 });
  await rowAt(page, 0).getByRole('gridcell', { name: 'Left out' }).first().click();
  await page.getByRole('link', { name: 'Rule bank' }).waitFor();
  await page.getByText(/^Withheld from /).waitFor();
  await page.getByText('Offered to shanghai').waitFor();
  await page.locator('tr[aria-current]').getByRole('button').click();
  await page.getByRole('menuitem', { name: /^Share with / }).waitFor();
  await page.keyboard.press('Escape');
  await page.getByRole('button', { name: 'Sharing at shanghai' }).click();
  const [request] = await Promise.all([
    page.waitForRequest((each) => each.postData()?.includes('"sharing"') === true),
    page.getByRole('menuitem', { name: 'shanghai would have none left' }).click(),
  ]);
  expect(request.postDataJSON()).toMatchObject({
    sharing: { direction: 'export', site: 'shanghai', share: false, name: 'refunds', app: 'bank' },
  });
});

it('draws only the instances in view, and exports all 20,000', async ({ open }) => {
  const { page } = await open('instances-20000', 'instances');
  await page.getByRole('heading', { name: '20,000 instances' }).waitFor();
  await page.evaluate("document.querySelector('.table').scrollTop = 330_000");
  await rowAt(page, 10_000).getByRole('gridcell').nth(1).waitFor();
  expect(await page.locator('[role=row]').count()).toBeLessThan(80);
  const all = JSON.parse(await exported(page, 'JSON')) as readonly { instanceId: string }[];
  expect([all.length, new Set(all.map(({ instanceId }) => instanceId)).size]).toEqual([
    20_000, 20_000,
  ]);
  await page.locator('[data-filter]').fill('payments-1');
  await eventually(() => page.locator('h1').innerText()).not.toContain('20,000');
  await rowAt(page, 0).getByText('payments-1').first().waitFor();
});
