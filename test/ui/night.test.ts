// What somebody finds who was woken at night: no place contradicts another, and each leads on.

import { expect } from 'vitest';
import { eventually, itWithPage } from './support/open-page.ts';

const it = itWithPage();

it('says why a site is silent where its notification leads, and nothing wrong about our own', async ({
  open,
}) => {
  const { page, visit } = await open('loaded', 'clusters?cluster=guangzhou');
  const trouble = page.getByText(/^guangzhou has been silent for/);
  await trouble.click();
  await page.getByText('Check that the syncer of guangzhou is running').waitFor();
  await visit('clusters?cluster=shanghai');
  await eventually(() => trouble.count()).toBe(0);
  await visit('clusters?cluster=beijing');
  await page.getByText(/^1 site, /).waitFor();
  expect(await page.getByText('No other site yet').count()).toBe(0);
});

it('says what is wrong with a link on its page, and what to do', async ({ open }) => {
  const { page, visit } = await open('loaded', 'link?from=guangzhou&to=beijing');
  const trouble = page.getByText(/^guangzhou has been silent for/);
  await trouble.click();
  await page.getByText('Check that the syncer of guangzhou is running').waitFor();
  await visit('link?from=shanghai&to=beijing');
  await eventually(() => trouble.count()).toBe(0);
});

it('offers to pause a link only where that is what it does', async ({ open }) => {
  const { page, visit } = await open('calm', 'link?from=shanghai&to=beijing');
  const pause = page.getByRole('button', { name: 'Pause', exact: true });
  await pause.waitFor();
  await visit('link?from=beijing&to=shanghai');
  await page.getByRole('heading', { name: 'beijing → shanghai' }).waitFor();
  expect(await pause.count()).toBe(0);
});

it('calls no site connected while the daemon is away', async ({ open }) => {
  const { page, visit, cut } = await open('calm', 'link?from=shanghai&to=beijing');
  await page.getByText('shanghai → beijing: Connected for').waitFor();
  expect(await page.title()).toBe('shanghai → beijing · beijing');
  await page.route('**/api/*', (route) => route.abort());
  cut();
  await page.getByText('shanghai → beijing: Unknown for').waitFor();
  await visit('clusters');
  await page.getByRole('row', { name: /^shanghai Unknown/ }).waitFor();
  expect(await page.getByText(/^(Connected|Alive)$/).count()).toBe(0);
});

it('keeps an answer true while it is read', async ({ open }) => {
  const { page } = await open('loaded', 'overview');
  await page.keyboard.press('Control+k');
  await page.keyboard.type('payments');
  await page.keyboard.press('Enter');
  const box = page.getByRole('dialog');
  await box.getByText('Who has it').waitFor();
  await page.waitForRequest('**/api/why');
  // Also when it is opened again.
  await page.keyboard.press('Escape');
  const again = page.waitForRequest('**/api/why');
  await page.keyboard.press('Control+k');
  await again;
});

it('opens the service that a link names, however far down it is', async ({ open }) => {
  const { page, visit } = await open('crowded', 'services');
  await page.locator('[role=row][data-index="0"]').waitFor();
  await page.evaluate("document.querySelector('.table').scrollTop = 32 * 3_000");
  const row = page.locator('[role=row][data-index="3000"]');
  await row.getByRole('gridcell').nth(1).waitFor();
  await row.click();
  await page.locator('aside').waitFor();
  const address = page.url().split('#/')[1] ?? '';
  const name = await page.locator('aside h2').innerText();
  await visit('overview');
  await page.reload();
  await visit(address);
  await eventually(() => page.locator('aside h2').innerText()).toBe(name);
});

it('finds a removal by the address that it shows', async ({ open }) => {
  const { page } = await open('loaded', 'held');
  const addresses = page.locator('main li code');
  const [address = ''] = await addresses.first().allInnerTexts();
  await page.locator('[data-filter]').fill(address);
  await eventually(() => addresses.count()).toBe(1);
});

it('shows a new token with nothing to cancel', async ({ open }) => {
  const { page } = await open('calm', 'settings?section=people');
  await page.getByRole('textbox', { name: 'Name' }).fill('grafana');
  await page.getByRole('button', { name: 'Create token' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Copy' }).waitFor();
  expect(await dialog.getByRole('button', { name: 'Cancel' }).count()).toBe(0);
  await dialog.getByRole('button', { name: 'Close' }).click();
  await page.getByRole('row', { name: /^grafana/ }).waitFor();
});
