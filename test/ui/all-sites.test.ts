import type { Page } from 'playwright';
import { expect } from 'vitest';
import { SyncerError } from '../../proto/errors.ts';
import type { DesktopHandlers } from '../../proto/ipc/contract.ts';
import { seriousFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

const asManager = { isManager: true };
const rowOf = (page: Page, site: string) =>
  page.getByRole('row').filter({ has: page.getByRole('rowheader', { name: site }) });
const stepOf = (page: Page, site: string) =>
  page.getByRole('dialog').getByRole('listitem').filter({ hasText: site }).innerText();

it('shows trouble first, agrees with the other pages, and knows nothing without its daemon', async ({
  open,
}) => {
  const { page, visit, cut, complaints } = await open('sites-14', 'all-sites', asManager);
  await page.getByRole('heading', { name: /^singapore is offline since/ }).waitFor();
  const remedy = page.locator('tbody').getByRole('link', { name: 'Change the address' });
  expect(await remedy.getAttribute('href')).toBe('#/settings?key=registry.addresses&at=xian');
  const names = await page.locator('tbody th').allInnerTexts();
  expect([...names.slice(0, 2), names.at(-1)]).toEqual([
    expect.stringContaining('singapore'),
    expect.stringContaining('xian'),
    expect.stringContaining('partner-a'),
  ]);
  expect(await rowOf(page, 'singapore').innerText()).toMatch(/Offline since.*min ago/s);
  expect(await rowOf(page, 'nanjing').innerText()).toContain('behind');
  expect(await seriousFindings(page, ['all-sites'])).toEqual([]);
  for (const width of [390, 700, 1_000]) {
    await page.setViewportSize({ width, height: 700 });
    await eventually(() =>
      page.locator('main').evaluate((main) => main.scrollWidth - main.clientWidth),
    ).toBe(0);
  }

  for (const address of ['clusters', 'overview', 'site?name=xian']) {
    await visit(address);
    await page.getByText('The registry of xian does not answer').first().waitFor();
    await page.getByText('The registry does not answer', { exact: true }).waitFor();
  }
  expect(complaints).toEqual([]);

  await visit('all-sites');
  await rowOf(page, 'hangzhou').getByText('Healthy, affected by singapore').waitFor();
  await page.route('**/api/**', (route) => route.abort());
  cut();
  await rowOf(page, 'hangzhou').getByText('Unknown; had a problem').waitFor();
  await eventually(() => page.locator('main [data-tone=good]').count()).toBe(0);
});

it('decides held removals and a setting for many sites, with a result for each', async ({
  open,
}) => {
  const { page, visit, complaints } = await open('sites-14', 'held', asManager);
  await page.getByRole('button', { name: 'Decide at 4 sites' }).click();
  await page.getByRole('menuitem', { name: 'Remove' }).click();
  await page.getByRole('checkbox', { name: 'chengdu' }).uncheck();
  await page.getByLabel('Type 360 to confirm').fill('360');
  await page.getByRole('button', { name: 'Remove at 2 sites' }).click();
  await page.getByRole('heading', { name: 'Done at 2 of 4 sites' }).waitFor();
  expect(await stepOf(page, 'shanghai')).toContain('180 removals approved');
  expect(await stepOf(page, 'singapore')).toContain('Not done. singapore is away');
  expect(await stepOf(page, 'frankfurt')).toContain('the role viewer, and this needs operator');
  await page.keyboard.press('Escape');

  await visit('all-sites');
  for (const site of ['chengdu', 'shanghai']) await rowOf(page, site).getByRole('checkbox').check();
  await page.getByRole('button', { name: 'Change a setting' }).click();
  await page.getByLabel('New value').selectOption('debug');
  await page.getByRole('button', { name: 'Show the plan' }).click();
  await page.getByRole('button', { name: 'Apply at 2 sites' }).click();
  // Each has three syncers, and the log belongs to one machine.
  await page.getByRole('heading', { name: 'Done at 0 of 2 sites' }).waitFor();
  expect(await stepOf(page, 'chengdu')).toMatch(
    /Changed at \S+ Not done at \S+, \S+ This setting belongs to one machine/,
  );
  await page.keyboard.press('Escape');

  await page.getByRole('button', { name: 'Change a setting' }).click();
  const keys = page.getByLabel('Setting', { exact: true });
  expect(await keys.innerText()).not.toContain('cluster.etcdBinary');
  await keys.selectOption('guard.count');
  await page.getByLabel('New value').fill('77');
  await page.getByRole('button', { name: 'Show the plan' }).click();
  await page.getByRole('button', { name: 'Apply at 2 sites' }).click();
  await page.getByRole('heading', { name: 'Done at 2 of 2 sites' }).waitFor();
  expect(complaints).toEqual([]);
});

it('follows the removals of many sites while their dialog is open', async ({ open }) => {
  const { page, url } = await open('sites-14', 'held', asManager);
  await page.getByRole('button', { name: 'Decide at 4 sites' }).click();
  await page.getByRole('menuitem', { name: 'Remove' }).click();
  await page.getByRole('checkbox', { name: 'chengdu' }).uncheck();
  await page.getByLabel('Type 360 to confirm').fill('360');

  const other = await page.context().newPage();
  await other.goto(`${url}/#/held?at=shanghai`);
  await other.getByRole('button', { name: 'Keep' }).first().click();
  await other.getByRole('menuitem').first().click();

  await page.getByLabel('Type 180 to confirm').waitFor();
  expect(await page.getByRole('button', { name: 'Remove at 1 site' }).isDisabled()).toBe(true);
  expect(await page.getByRole('checkbox', { name: 'chengdu' }).isChecked()).toBe(false);
});

it('adds a rule at many sites, and removes it again', async ({ open }) => {
  const { page, complaints } = await open('sites-14', 'all-sites', asManager);
  for (const site of ['chengdu', 'shanghai']) await rowOf(page, site).getByRole('checkbox').check();
  const dialog = page.getByRole('dialog');
  const begin = async (name: RegExp) => {
    await page.getByRole('button', { name: 'Rules' }).click();
    await page.getByRole('menuitem', { name }).click();
  };
  const carryOut = async (verb: string) => {
    await dialog.getByRole('button', { name: 'Show the plan' }).click();
    await dialog
      .getByText(/^It (keeps its|has no other)/)
      .nth(1)
      .waitFor();
    await dialog.getByRole('button', { name: `${verb} at 2 sites` }).click();
    await page.getByRole('heading', { name: 'Done at 2 of 2 sites' }).waitFor();
    await page.keyboard.press('Escape');
  };
  await begin(/^Add a rule/);
  await dialog.locator('[data-slot="match.service"]').click();
  await page.keyboard.type('debug-*');
  await page.keyboard.press('Enter');
  await carryOut('Add');
  await begin(/^Remove a rule/);
  await dialog.locator('.sentence').waitFor();
  const option = dialog.getByRole('option', { name: /debug-\*.*at 2 sites/ });
  await dialog.getByLabel('Rule').selectOption(await option.getAttribute('value'));
  await carryOut('Remove');
  expect(complaints).toEqual([]);
});

it('shows the causes among 100 sites without scrolling, and finds the topology', async ({
  open,
}) => {
  const { page } = await open('sites-180', 'all-sites?view=table', asManager);
  await page.setViewportSize({ width: 1_280, height: 772 });
  await page.keyboard.press('Control+k');
  await page.keyboard.type('topology');
  await page.getByRole('option', { name: 'Show the topology' }).click();
  await page.getByRole('heading', { name: 'Topology' }).waitFor();
  await page.locator('main').evaluate((main) => main.scrollTo(0, 0));
  const incidents = await page.locator('[aria-labelledby=incidents]').boundingBox();
  expect(incidents!.y + incidents!.height).toBeLessThan(772);
});

it('says how to manage a first site', async ({ open }) => {
  const { page } = await open('calm', 'all-sites');
  await page.getByRole('heading', { name: 'No site is managed from here yet' }).waitFor();
  expect(await page.locator('main code').innerText()).toBe(
    'syncer managers allow beijing --role admin',
  );
});

it('asks for the passphrase before it plans to go back', async ({ open }) => {
  const answers: Partial<DesktopHandlers> = {
    upgradeKey: async () => ({ publicKey: 'ed25519:key' }),
    async signOrder({ passphrase }) {
      if (passphrase === 'right') return { key: '', signature: '' };
      throw new SyncerError('upgrade.passphrase', { why: 'wrong', count: 0 });
    },
  };
  const { page } = await open('sites-14', 'all-sites', { ...asManager, answers });
  await rowOf(page, 'chengdu').getByRole('checkbox').check();
  await page.getByRole('button', { name: 'Go back …' }).click();
  const enter = async (passphrase: string) => {
    await page.getByLabel('Passphrase of the key').fill(passphrase);
    await page.keyboard.press('Enter');
  };
  await enter('wrong');
  await page.getByText('The passphrase is wrong').waitFor();
  await enter('right');
  await eventually(() => stepOf(page, 'chengdu')).toContain('no former version');
});
