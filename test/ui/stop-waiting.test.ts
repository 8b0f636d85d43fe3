// A person ends the wait for applications on the page, in a real Chromium against the fake host.

import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

it('offers to stop waiting for the applications of a registry that has lost its data', async ({
  open,
}) => {
  const { page } = await open('wiped', 'overview');
  const button = page.getByRole('button', { name: 'Stop waiting' });
  await button.click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('row', { name: 'shop/invoices 4 None' }).waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await dialog.getByRole('button', { name: 'Stop waiting' }).click();
  await page.getByText('The wait has ended.').first().waitFor();
  await eventually(() => button.count()).toBe(0);
});
