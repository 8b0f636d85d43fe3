import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { it } from './support/open-page.ts';

it('takes the copies of a silent site out of service, and puts them back', async ({ open }) => {
  const { page } = await open('sites-14', 'site?name=singapore');
  const start = page.getByRole('button', { name: 'Take out of service …' }).first();
  await start.click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('no other instance up here').waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await dialog.getByRole('button', { name: 'Take out of service' }).click();
  await page.getByRole('button', { name: 'Put back in service' }).first().click();
  await start.waitFor();
});
