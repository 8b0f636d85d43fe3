// What the pages say while the daemon does not answer, starts, or has ended the session.

import { expect } from 'vitest';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import { addresses } from './support/every-page.ts';
import { eventually, it } from './support/open-page.ts';

it('says that its session has ended, and continues with a new one', async ({ open }) => {
  const { page, cut } = await open('calm', 'services');
  await page.getByText('In sync').first().waitFor();
  const failure = { code: 'ui.no-session', parameters: {}, message: '' };
  await page.route('**/api/*', (route) => route.fulfill({ status: 401, json: failure }));
  // As when the daemon has restarted: what was open is closed.
  cut();
  await page.getByText('The session of this page has ended').waitFor();
  await page.getByText('Run “syncer ui”').first().waitFor();
  await page.unroute('**/api/*');
  await eventually(() => page.getByText('The session of this page has ended').count()).toBe(0);
});

it('says once that the daemon does not answer, and not again for each list', async ({ open }) => {
  const { page, visit, cut } = await open('calm', 'overview');
  await page.getByText('In sync').first().waitFor();
  await page.route('**/api/*', (route) => route.abort());
  cut();
  await visit('services');
  await page.getByText('No connection to the daemon since').waitFor();
  await page.locator('.table').getByText('the daemon does not answer').waitFor();
  expect(await page.locator('.notice').count()).toBe(1);
});

it('says in place of a list since when the daemon is away, and what to do', async ({ open }) => {
  const { page, visit } = await open('calm');
  await page.route('**/api/*', (route) => route.abort());
  await visit('services');
  const list = page.locator('.table');
  await list.getByText(/^Unknown since \d\d:\d\d:\d\d: the daemon does not answer/).waitFor();
  await list.getByText('Check that it is running').waitFor();
  await page.getByRole('button', { name: '中文' }).click();
  await list.getByText('请检查它是否在运行').waitFor();
  // From here on, requests stay open, like those to a machine that is off.
  await page.route('**/api/*', () => undefined);
  for (const address of addresses) {
    await visit(address);
    // Neither that it is on its way, nor that there is none.
    expect(await page.locator('main').innerText(), address).not.toMatch(/正在(?:获取|读取)|尚无/);
  }
  // No button asks for what nobody would hear.
  await visit('clusters');
  expect(await page.getByRole('button', { name: '邀请站点' }).isDisabled()).toBe(true);
});

it.for([
  ['starting', 'The syncer is starting.'],
  ['stopping', 'Stopping …'],
] as const)(
  'does not call a %s daemon one that cannot be reached',
  async ([state, hasText], { open }) => {
    const process: DaemonProcess = {
      state,
      pid: undefined,
      sinceMs: 0,
      restarts: 0,
      reason: '',
      lastLines: [],
    };
    const { page, visit } = await open('calm', undefined, { process });
    await page.route('**/api/*', (route) => route.abort());
    await visit('overview');
    await page.locator('.notice', { hasText }).waitFor();
    expect(await page.getByRole('alert').count()).toBe(0);
  },
);

it('shows no rows of an earlier filter while the daemon is away', async ({ open }) => {
  const { page, cut } = await open('calm', 'services');
  await page.locator('[role=row][data-index="0"]').waitFor();
  await page.route('**/api/*', (route) => route.abort());
  cut();
  await page.getByText('No connection to the daemon since').waitFor();
  expect(await page.locator('[role=row][data-index="0"]').count()).toBe(1);
  await page.locator('[data-filter]').fill('payments');
  await page.locator('.table').getByText('the daemon does not answer').waitFor();
  expect(await page.locator('[role=row][data-index="0"]').count()).toBe(0);
});
