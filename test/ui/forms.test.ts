// What fields accept, and where errors stand, in a real Chromium against the fake host.

import { expect } from 'vitest';
import { eventually, it } from './support/open-page.ts';

it('reads a number as a file does, and says how', async ({ open }) => {
  const { page } = await open('calm', 'settings?section=sync');
  const row = page.locator('[data-key="guard.windowSeconds"]');
  await row.getByRole('textbox').fill('1,5');
  await row.getByText('Enter a number such as 1.5, or a duration such as 2m.').waitFor();
  await row.getByRole('textbox').fill('2m');
  await row.getByText('This is read as 120 s.').waitFor();
  const sent = page.waitForRequest('**/api/applyConfig');
  await page.getByRole('button', { name: 'Apply', exact: true }).click();
  expect((await sent).postDataJSON()).toMatchObject({
    changes: [{ key: 'guard.windowSeconds', valueJson: '120' }],
  });
});

it('shows an error at the field that has caused it, and leads there', async ({ open }) => {
  const { page, visit, complaints } = await open('calm', 'settings?section=sync');
  const objectives = page.locator('[data-key="objectives"]');
  await objectives.getByRole('textbox').fill('shanghai: fast');
  await objectives.getByText('shanghai: fast is not valid: it must be like').waitFor();
  await page.getByRole('button', { name: 'Discard' }).click();

  await visit('settings?section=pool');
  const gossip = page.locator('[data-key="gossip.bind"]');
  await gossip.getByRole('textbox').fill('0.0.0.0:30191');
  const conflict = gossip.getByText('This conflicts with “RPC address”');
  await conflict.waitFor();
  await visit('settings?section=alerts');
  await page.locator('main footer').getByRole('link', { name: 'Gossip address' }).click();
  await conflict.waitFor();
  await eventually(() => gossip.locator('input:focus').count()).toBe(1);
  expect(complaints).toEqual([]);
});

it('shows the error of a dialog in it, and leaves none on other pages', async ({ open }) => {
  const { page, visit } = await open('calm', 'settings?section=sync');
  await page.route('**/api/applyConfig', (route) => route.abort());
  const failure = 'it is unknown whether this was done';
  await page.getByLabel('Number of copies').fill('77');
  for (let attempt = 0; attempt < 2; attempt++) {
    await page.getByRole('button', { name: 'Apply', exact: true }).click();
    await eventually(() => page.getByText(failure).count()).toBe(1);
  }
  await eventually(() => page.getByRole('button', { name: 'Apply' }).isEnabled()).toBe(true);
  await visit('logs');
  await eventually(() => page.getByText(failure).count()).toBe(0);

  await visit('settings?section=sync');
  await page.getByLabel('Share of copies').fill('35');
  await page.getByRole('button', { name: 'Review and apply' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await dialog.getByText(failure).waitFor();
  await dialog.getByRole('button', { name: 'Cancel' }).click();
  await eventually(() => page.getByText(failure).count()).toBe(0);
});

it('shows an error of the wizard at its field', async ({ open }) => {
  const { page } = await open('calm', 'wizard?step=pool&open=ports');
  const gossip = page.getByLabel('Gossip address');
  await eventually(() => gossip.inputValue()).toMatch(/:\d+$/);
  await gossip.fill('0.0.0.0:30191');
  await page.locator('.field', { has: gossip }).getByText('This conflicts with').waitFor();
  expect(await page.locator('.problems').textContent()).not.toContain('30191');
});

it('says in the form why a token is refused, without a command', async ({ open }) => {
  const { page } = await open('calm', 'settings?section=people');
  const card = page.getByRole('region', { name: 'Tokens' });
  await card.getByRole('textbox').fill('a/b');
  await page.keyboard.press('Enter');
  await card.getByText('“a/b” is not valid. Expected: 1 to 64 letters').waitFor();
  await card.getByText('Correct it, and try again.').waitFor();
  await card.getByRole('textbox').fill('grafana-2');
  await page.keyboard.press('Enter');
  await page.getByRole('dialog', { name: 'The token grafana-2 was created' }).waitFor();
  expect(await card.getByRole('alert').count()).toBe(0);
});
