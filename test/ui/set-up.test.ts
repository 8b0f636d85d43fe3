// Setting up sites in the browser, with the mistakes that people make, against the fake host.

import { expect } from 'vitest';
import { eventually, itWithPage } from './support/open-page.ts';

const it = itWithPage();
const code = '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-71VFG';

it('joins with the syncer that has the new answers, not with the one before', async ({ open }) => {
  const { page, visit } = await open('empty', 'wizard?step=pool');
  const asked: string[] = [];
  await page.route(/api\/(version|joinPool)$/, async (route) => {
    asked.push(route.request().url().replace(/.*\//, ''));
    // The one before answers twice more after the order to restart.
    if (asked.at(-1) === 'version') {
      await route.fulfill({ json: { startedMs: asked.length > 3 ? 2 : 1 } });
    } else await route.fallback();
  });
  await page.getByRole('radio', { name: 'Join a pool' }).check();
  const field = page.getByLabel('Address or invitation');
  await field.fill(code.slice(0, -9));
  await page.getByText('The invitation is incomplete: it has 42 of 50').waitFor();
  await field.fill(code);
  await page.getByText('An invitation. The syncer joins with it').waitFor();
  await page.getByLabel('Name of this site').fill('上海。');
  await visit('wizard?step=summary');
  await page.getByText('--cluster-name 上海').waitFor();
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  await eventually(() => asked.join()).toBe('version,version,version,version,joinPool');
  // Whoever joins need not invite.
  expect(await page.getByText('You can invite one').count()).toBe(0);
});

it('leads back to the answers after a join that was refused', async ({ open }) => {
  const { page, visit } = await open('empty', 'wizard?step=pool');
  let startedMs = 0;
  await page.route('**/api/version', (route) =>
    route.fulfill({ json: { startedMs: ++startedMs } }),
  );
  await page.route('**/api/joinPool', (route) =>
    route.fulfill({
      status: 500,
      json: { code: 'invite.own-name', parameters: { site: 'beijing' }, message: '' },
    }),
  );
  await page.getByRole('radio', { name: 'Join a pool' }).check();
  await page.getByLabel('Address or invitation').fill(code);
  await visit('wizard?step=summary');
  const start = page.getByRole('button', { name: 'Start', exact: true });
  await start.click();
  const said = page.locator('.checked', { hasText: 'This site has the same name' });
  await said.waitFor();
  expect(await start.isEnabled()).toBe(true);
  await said.getByRole('link', { name: 'Pool' }).click();
  await page.getByLabel('Name of this site').waitFor();
});

it('names what is no number, and goes on watching a change on other pages', async ({ open }) => {
  const { page, visit } = await open('calm', 'settings?section=rules');
  const field = page.locator('.field', { hasText: 'guard.count' }).locator('input');
  await field.fill('many');
  await page.getByText('many is not valid: it must be a number.').waitFor();
  await field.fill('８０');
  await page.getByRole('button', { name: 'Apply', exact: true }).click();
  await page.getByText(/another (?:2[0-7]|1?\d) s/).waitFor();
  await visit('logs');
  const watching = await page.getByText(/another \d+ s/).innerText();
  expect(Number(/(\d+) s/.exec(watching)?.[1])).toBeLessThan(28);
});

it('begins again with what is in force, not with what was when it was first opened', async ({
  open,
}) => {
  const { page, visit } = await open('calm', 'wizard?step=pool');
  const listens = page.getByLabel('Where this syncer listens for others');
  await eventually(() => listens.inputValue()).toMatch(/:\d+$/);
  await visit('settings?section=pool');
  await page.locator('.field', { hasText: 'gossip.bind' }).locator('input').fill('0.0.0.0:7946');
  await page.getByRole('button', { name: 'Review and apply' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Apply' }).click();
  await page.getByText('waiting for a restart: gossip.bind').waitFor();
  await visit('wizard?step=pool');
  await eventually(() => listens.inputValue()).toBe('0.0.0.0:7946');
});
