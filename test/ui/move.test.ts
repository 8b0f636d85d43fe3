// The page Move in a real Chromium, against the fake host.

import { readFile } from 'node:fs/promises';
import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

it('starts a move, lists what is left, and goes back after a warning', async ({ open }) => {
  const { page } = await open('calm', 'move');
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const headline = () => page.locator('main h1').innerText();
  await button('Start a move …').press('Enter');
  const address = page.getByLabel('Address of the new registry');
  await address.fill('http://127.0.0.1:1');
  await address.press('Enter');
  await page.getByRole('dialog').getByRole('alert').waitFor();

  await address.fill('http://127.0.0.1:8848');
  await page.getByLabel('Password').fill('secret');
  const sent = page.waitForRequest('**/api/startMove');
  await button('Start the move').click();
  expect((await sent).postDataJSON()).toMatchObject({
    kind: 'nacos',
    settings: [{ key: 'registry.credentials.password', valueJson: '"secret"' }],
  });
  await eventually(headline).toBe('Do not switch ServiceCenter off yet');
  expect(await button('Finish the move …').isDisabled()).toBe(true);
  expect(await page.getByRole('rowheader').count()).toBe(9);
  expect(await axeFindings(page)).toEqual([]);
  await button('24 services').press('Enter');
  expect(await page.getByRole('rowheader').count()).toBe(33);

  await button('Save the list').click();
  const download = page.waitForEvent('download');
  await page.getByRole('menuitem', { name: /^JSON/ }).click();
  expect(JSON.parse(await readFile(await (await download).path(), 'utf8'))).toHaveLength(32);

  await button('More actions').click();
  await page.getByRole('menuitem', { name: /^Go back/ }).click();
  await page.getByLabel('Type beijing-2 to confirm').fill('beijing-2');
  await button('Go back anyway').click();
  await eventually(headline).toBe('Move to another registry');
});

it('finishes a move although the restart takes the answer with it', async ({ open }) => {
  const { page, cut } = await open('move-ready', 'move');
  await page.getByRole('button', { name: 'Finish the move …', disabled: false }).click();
  await page.getByRole('list', { name: 'Plan' }).waitFor();
  const finish = page.getByRole('button', { name: 'Finish the move', exact: true });
  expect(await finish.isDisabled()).toBe(true);
  await page.route('**/api/finishMove', async (route) => {
    await route.fetch();
    cut();
    await route.abort();
  });
  await page.getByLabel('Type beijing to confirm').fill('beijing');
  await finish.click();
  await page.getByRole('heading', { name: 'The move to Nacos is finished' }).waitFor();
  expect(await page.getByRole('alert').count()).toBe(0);
});

it('shows a viewer the verdict, and no way to end the move', async ({ open }) => {
  const { page } = await open('move-ready', 'move', { viewer: true });
  await page.getByText('needs the role Administrator').waitFor();
  expect(await page.getByRole('button', { name: /^Finish/ }).count()).toBe(0);
  await page.getByRole('button', { name: 'More actions' }).click();
  expect(await page.getByRole('menuitem').allInnerTexts()).toEqual(['Choose other sites']);
});

it('finishes without force once what the old registry also holds is accepted', async ({ open }) => {
  const { page } = await open('move-ready', 'move');
  const place = 'other-configuration:config/';
  await page.route('**/api/move', async (route) => {
    const obstacles = [
      { code: 'other-configuration', site: 'beijing', count: 1, names: ['config/'] },
    ];
    const isAccepted = route.request().postData()?.includes(place) === true;
    const report = (await (await route.fetch()).json()) as object;
    await route.fulfill({
      json: isAccepted ? report : { ...report, verdict: 'unknown', obstacles },
    });
  });
  const finish = (disabled: boolean) =>
    page.getByRole('button', { name: 'Finish the move …', disabled });
  await finish(true).waitFor();
  await page.getByLabel('config/ (configuration or locks)').check();
  expect(await axeFindings(page)).toEqual([]);
  const sent = page.waitForRequest('**/api/finishMove');
  await finish(false).click();
  expect((await sent).postDataJSON()).toMatchObject({ force: false, except: [place] });
  await page.unrouteAll({ behavior: 'wait' });
});
