// From one syncer to three on the page, in a real Chromium against the fake host.

import { expect } from 'vitest';
import { others } from './fake-host/replicas.ts';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

it('guides from one syncer to three, with the switch last, and hands over the lead', async ({
  open,
}) => {
  Object.assign(others, { arrived: 0, hasFirewall: true, failsToSwitch: true });
  const { page, complaints } = await open('calm', 'replicas');
  // The fake host stores no program, and so has to have it already.
  await page.route('**/api/offerInstaller', (route) => route.fulfill({ json: { ranges: [] } }));
  const headline = () => page.locator('main h1').innerText();
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const codes = page.locator('main code');
  await eventually(headline).toBe('beijing has one syncer');
  expect(await button('Switch to three syncers').isDisabled()).toBe(true);

  await button('Make two invitations').press('Enter');
  await eventually(() => codes.count()).toBe(2);
  await button('Stay with one …').click();
  await button('Stay with one').click();
  await eventually(() => codes.count()).toBe(0);
  await button('Make two invitations').click();
  await eventually(headline).toBe('Waiting for 2 machines');

  others.arrived = 1;
  await eventually(() => codes.count()).toBe(1);
  await page.getByText('beijing-2 cannot connect to port 30192 of this syncer').waitFor();
  expect(await button('Switch to three syncers').isDisabled()).toBe(true);
  expect(await axeFindings(page)).toEqual([]);

  Object.assign(others, { arrived: 2, hasFirewall: false });
  await eventually(headline).toBe('beijing has one syncer, and two machines stand by');
  await button('Switch to three syncers').click();
  await page.getByText('The last switch was undone').waitFor();

  others.failsToSwitch = false;
  await button('Switch to three syncers').click();
  await eventually(headline).toBe('beijing survives the loss of one machine');
  await button('Hand over …').click();
  await button('Hand over').click();
  await eventually(() => page.getByRole('row', { name: /Leads/ }).innerText()).toContain(
    'beijing-3',
  );
  await button('Hand over …').click();
  await page.getByLabel('Next leader').selectOption('beijing-2');
  await button('Hand over').click();
  await eventually(() => page.getByRole('row', { name: /Leads/ }).innerText()).toContain(
    'beijing-2',
  );
  const table = page.getByRole('region', { name: 'Syncers of this site' });
  const byName = table.getByRole('columnheader').first().getByRole('button');
  await byName.click();
  await byName.click();
  await eventually(() => table.getByRole('rowheader').allInnerTexts()).toEqual(
    ['beijing-3', 'beijing-2', 'beijing-1'].map((name) => expect.stringContaining(name)),
  );
  expect(page.url()).toContain('syncers=-node');
  expect(await axeFindings(page)).toEqual([]);
  expect(complaints).toEqual([]);
});
