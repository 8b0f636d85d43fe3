import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { it } from './support/open-page.ts';

it('requests, allows, shows and revokes calls through the pool', async ({ open }) => {
  const { page, visit, complaints } = await open('calls', 'overview');
  const dialog = page.getByRole('dialog');
  const confirm = async (name: string, shown: string) => {
    await dialog.getByText(shown).waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await dialog.getByRole('button', { name }).click();
    await dialog.waitFor({ state: 'detached' });
  };
  await page.getByRole('button', { name: /^Call through the pool.*lab-1/ }).click();
  await confirm('Call through the pool', 'out of service until lab-1 allows');
  await page.getByRole('button', { name: /^Allow calls.*shenzhen/ }).click();
  await dialog.getByText('Allow all that this site exports').click();
  await dialog.getByRole('textbox').fill('127.0.0.0/8:8000-8999');
  await dialog.getByText('On loopback: 127.0.0.0/8:8000-8999.').waitFor();
  await confirm('Allow calls', 'Networks and ports that are opened');

  await visit('site?name=lab-1');
  const card = page.getByRole('region', { name: 'Calls to lab-1' });
  await card.getByText('beijing → shanghai → lab-1').waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await card.getByRole('link').first().click();
  await page.getByRole('list', { name: 'Path' }).getByText('192.168.1.7:8080 fails').waitFor();

  await page.keyboard.press('Control+k');
  await dialog.getByRole('combobox').fill('revoke calls');
  await dialog.getByRole('option', { name: 'Revoke calls from shenzhen' }).click();
  await confirm('Revoke calls', 'This ends 2 open calls');

  await visit('settings?key=calls.ports');
  await page.locator('[data-key="calls.ports"]').getByRole('textbox').fill('22000-22999');
  await page.getByRole('button', { name: /^Review/ }).click();
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await page.getByRole('button', { name: 'Restart now' }).click();
  await confirm('Restart now', 'This ends 7 open calls');
  expect(complaints).toEqual([]);
});

it('shows calls to a viewer without buttons', async ({ open }) => {
  const { page } = await open('calls', 'site?name=shenzhen', { viewer: true });
  await page.getByRole('region', { name: 'Calls relayed for shenzhen' }).waitFor();
  expect(await page.getByRole('button', { name: /^(Allow|Revoke) calls/ }).count()).toBe(0);
});
