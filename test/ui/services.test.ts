// The pages Services and Instances in a real Chromium, over the fake host.

import { readFile } from 'node:fs/promises';
import type { Page } from 'playwright';
import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

const rowAt = (page: Page, index: number) => page.locator(`[role=row][data-index="${index}"]`);
const focused = (page: Page) => page.locator(':focus');

async function exported(page: Page, format: 'CSV' | 'JSON'): Promise<string> {
  await page.getByRole('button', { name: 'CSV or JSON' }).click();
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('menuitem', { name: format }).click(),
  ]);
  return readFile(await download.path(), 'utf8');
}

it('leads from a service with nothing up to its instances, which have no tick', async ({
  open,
}) => {
  const { page, complaints } = await open('loaded', 'services');
  await page.getByRole('heading', { name: '1 service has nothing up: refunds' }).waitFor();
  await page.getByText('1 service runs only at guangzhou, which has been silent for').waitFor();
  expect(await rowAt(page, 0).innerText()).toMatch(/^refunds[^]*0 of 6 up[^]*0\/6 up/);
  expect(await rowAt(page, 1).innerText()).toMatch(/^tax[^]*Unknown[^]*4 kept/);
  await page.getByRole('radio', { name: 'Need attention 3' }).check();
  await eventually(() => page.locator('[data-index]').count()).toBe(3);
  const services = JSON.parse(await exported(page, 'JSON')) as readonly { health: string }[];
  expect(services.map(({ health }) => health)).toEqual(['down', 'unknown', 'partial']);

  await rowAt(page, 0).getByRole('gridcell', { name: '0/6 up' }).click();
  const popover = page.getByRole('dialog', { name: 'refunds at beijing' });
  await popover.getByText('0 of 6 up').waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await popover.getByRole('link', { name: 'Show the instances' }).click();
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

  await page.keyboard.press('Enter');
  await page
    .getByRole('dialog')
    .getByText(/^From /)
    .first()
    .waitFor();
  await page.keyboard.press('Escape');
  await eventually(() => focused(page).getAttribute('aria-colindex')).toBe('43');

  // A link opens the service, however far down it is.
  await page.keyboard.press('Home');
  await eventually(() => focused(page).getAttribute('aria-colindex')).toBe('1');
  await page.keyboard.press('Enter');
  const title = await page.locator('aside h2').innerText();
  const address = page.url().split('#/')[1] ?? '';
  await visit('logs');
  await visit(address);
  await page
    .locator('aside')
    .getByRole('link', { name: `Show the instances of ${title} in` })
    .first()
    .waitFor();
  expect(complaints).toEqual([]);
});

it('keeps the popover of a cell that is opened right after the key that scrolls to it', async ({
  open,
}) => {
  const { page } = await open('crowded', 'services');
  await rowAt(page, 0).getByRole('rowheader').getByText(/./).first().waitFor();
  await rowAt(page, 0).getByRole('rowheader').focus();
  // Both keys within one task, so that the second comes before the event `scroll`.
  await page.evaluate(`(async () => {
    const scrolled = new Promise((resolve) => addEventListener('scroll', resolve, { capture: true }));
    for (const key of ['End', 'Enter']) {
      document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
      for (let step = 0; step < 100; step++) await Promise.resolve();
    }
    await scrolled;
  })()`);
  await page.getByRole('dialog').waitFor();
});

it('offers to share what a rule keeps from a site, and to stop what is shared', async ({
  open,
}) => {
  const { page } = await open('loaded', 'services?text=refunds');
  await page.setViewportSize({ width: 1_280, height: 800 });
  await rowAt(page, 0).getByRole('gridcell', { name: 'Left out' }).first().click();
  await page.getByRole('link', { name: 'Rule bank' }).waitFor();
  await page.getByRole('button', { name: /^Share with / }).waitFor();
  await page.keyboard.press('Escape');
  await rowAt(page, 0).getByRole('gridcell', { name: '6 down' }).click();
  const [request] = await Promise.all([
    page.waitForRequest((each) => each.postData()?.includes('"sharing"') === true),
    page.getByRole('button', { name: 'shanghai would have none left' }).click(),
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
