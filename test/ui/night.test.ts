// What somebody finds who was woken at night: no place contradicts another, and each leads on.

import { expect } from 'vitest';
import { it } from './support/open-page.ts';

it('keeps an answer true while it is read', async ({ open }) => {
  const { page } = await open('loaded', 'overview');
  await page.keyboard.press('Control+k');
  await page.keyboard.type('refunds 1.10');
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

it('shows the note about an action in the search, which hides the page', async ({ open }) => {
  const { page } = await open('calm', 'overview');
  await page.route('**/api/why', async (route) => {
    const response = await route.fetch();
    const action = { verb: 'ask-there', target: 'lab', command: 'syncer why nothing' };
    await route.fulfill({ response, json: { ...(await response.json()), action } });
  });
  await page.context().grantPermissions(['clipboard-write']);
  await page.keyboard.press('Control+k');
  await page.keyboard.insertText('nothing');
  await page.getByRole('option', { name: 'Why can’t I reach “nothing”?' }).click();
  const box = page.getByRole('dialog');
  await box.getByRole('button', { name: 'ask-there' }).click();
  await box.getByText('Copied: syncer why nothing. Run it at lab.').waitFor();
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
