// Settings, Diagnostics and Logs in a real Chromium, against the fake host.

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Page } from 'playwright';
import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

async function exportedJson(page: Page): Promise<readonly Record<string, string>[]> {
  await page.getByRole('button', { name: 'Download', exact: true }).click();
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByRole('menuitem', { name: 'JSON' }).click(),
  ]);
  return JSON.parse(await readFile(await download.path(), 'utf8')) as Record<string, string>[];
}

it('shows a manager what is locked, and what the machine finds at a new address', async ({
  open,
}) => {
  const { page, visit } = await open('calm');
  const address = 'http://other.test:30100';
  const checks = [{ key: 'registry.addresses', address, result: 'failed', detail: 'ENOTFOUND' }];
  await page.route('**/api/{config,validateConfig}', async (route) => {
    const response = await route.fetch();
    const body = (await response.text())
      .replace('"key":"registry.tls.ca"', '"localOnly":"file",$&')
      .replace('"trial"', '"replacedTrial"')
      .replace('"restartKeys"', `"trial":${JSON.stringify({ seconds: 120, checks })},$&`);
    await route.fulfill({ response, body });
  });
  await visit('settings?key=registry.tls.ca');
  await page.getByText('Change this on that machine: it names a file').waitFor();
  await page.locator('[data-key="registry.pollMinMs"] input').fill('77');
  await page.getByRole('button', { name: 'Review and apply' }).click();
  await page.getByRole('button', { name: 'Apply anyway' }).waitFor();
  const review = await page.getByRole('dialog').textContent();
  expect(review).toContain(`The syncer cannot use ${address}: there is no such host`);
  expect(review).toContain('120 s after the restart');
});

it.for(['logs', 'overview'])(
  'names the field of an undone change on %s, and dismisses that',
  async (address, { open }) => {
    const { page } = await open('calm', address, { hasUndoneChange: true });
    const warning = page.getByText('the change of “Relays” to lab-3 by alice@ops was undone');
    await warning.first().waitFor();
    await page.getByRole('button', { name: 'Dismiss' }).click();
    await eventually(() => warning.count()).toBe(0);
  },
);

it('checks a setting while it is typed, applies it, and undoes it', async ({ open }) => {
  const { page } = await open('calm', 'settings?key=guard.count');
  const field = page.getByLabel('Number of copies');
  await eventually(() => field.evaluate((input) => input.matches(':focus'))).toBe(true);
  await field.fill('many');
  await page.getByText('Enter a number').waitFor();
  // In a low and narrow window, too, nothing is beside the page or behind the bar with the buttons.
  await page.setViewportSize({ width: 700, height: 480 });
  await field.fill('');
  await field.fill('-6');
  const wrong = page.getByText('-6 is not valid');
  await eventually(async () => {
    const [said, bar] = [
      await wrong.boundingBox(),
      await page.locator('main footer').boundingBox(),
    ];
    return (said?.y ?? 0) + (said?.height ?? 0) - (bar?.y ?? 0);
  }).toBeLessThan(0);
  const beyond =
    "document.querySelector('main').scrollWidth - document.querySelector('main').clientWidth";
  expect(await page.evaluate(beyond)).toBe(0);
  await field.fill('８０');
  await page.getByRole('button', { name: 'Apply', exact: true }).click();
  await page.getByText(/^Applied\./).waitFor();
  expect(await field.inputValue()).toBe('80');
  await page.getByRole('button', { name: 'Undo', exact: true }).click();
  await eventually(() => field.inputValue()).toBe('50');
});

/** Changes a setting as another person would. */
async function setElsewhere(page: Page, key: string, value: unknown): Promise<void> {
  const changes = JSON.stringify([{ key, valueJson: JSON.stringify(value) }]);
  await page.evaluate(`(async () => {
    const call = async (name, body) => (await fetch('api/' + name, {
      method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body),
    })).json();
    const config = await call('config', {});
    await call('applyConfig', { expectedVersion: config.version, changes: ${changes} });
  })()`);
}

it('shows the plan again after a change by somebody else, and keeps the edits', async ({
  open,
}) => {
  const { page } = await open('calm', 'settings?key=guard.count');
  const dialog = page.getByRole('dialog');
  await page.getByLabel('Number of copies').fill('80');
  await page.getByLabel('Share of copies').fill('35');
  await page.getByRole('button', { name: 'Review and apply' }).click();
  await dialog.getByText('Number of copies').waitFor();
  await setElsewhere(page, 'guard.count', 66);
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await dialog.getByText('changed in the meantime').waitFor();
  await dialog.getByText('66').waitFor();
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await page.getByText(/^Applied\./).waitFor();
  expect(await page.getByLabel('Number of copies').inputValue()).toBe('80');
});

it('undoes the change beside the button, and not a later one', async ({ open }) => {
  const { page, visit } = await open('calm', 'settings?key=guard.count');
  const count = page.getByLabel('Number of copies');
  const undo = page.getByRole('button', { name: 'Undo', exact: true });
  const sent: string[] = [];
  page.on('request', (request) => sent.push(request.url()));
  await count.fill('80');
  await page.getByRole('button', { name: 'Apply', exact: true }).click();
  await undo.waitFor();
  await setElsewhere(page, 'guard.share', 0.9);
  await undo.click();
  await page.getByRole('dialog').getByText('Later changes stay').waitFor();
  await page.getByRole('dialog').getByRole('button', { name: 'Undo' }).click();
  await eventually(() => count.inputValue()).toBe('50');

  await setElsewhere(page, 'registry.pollMinMs', 77);
  await setElsewhere(page, 'guard.count', 70);
  const banner = page.locator('.pinned', { hasText: 'waiting for a restart' });
  await banner.getByRole('button', { name: 'Undo' }).click();
  await page.getByText('What waited for a restart is undone').waitFor();
  await eventually(() => count.inputValue()).toBe('70');
  expect(await page.getByLabel('Share of copies').inputValue()).toBe('90');
  await visit('settings?key=registry.pollMinMs');
  expect(await page.locator('[data-key="registry.pollMinMs"] input').inputValue()).not.toBe('77');
  expect(sent.join()).not.toContain('api/restart');
});

it('finds settings, offers a control that suits each, and reviews them in words', async ({
  open,
}) => {
  const { page, visit, complaints } = await open('calm', 'settings?section=security');
  await page.getByRole('region', { name: 'In force now' }).getByText('Mutual TLS').waitFor();
  await page.getByRole('button', { name: /^Choose … ?CA of the pool/ }).click();
  const authority = page.getByRole('textbox', { name: 'CA of the pool' });
  await eventually(() => authority.inputValue()).toBe('/etc/syncer/chosen.pem');
  // The daemon refuses a CA without a certificate and its key.
  await page.locator('[data-key="tls.cert"]').getByRole('textbox').fill('/etc/syncer/own.pem');
  await page.locator('[data-key="tls.key"]').getByRole('textbox').fill('/etc/syncer/own.key');
  await page.getByRole('switch', { name: 'Require a closed pool' }).check();

  await page.getByRole('searchbox', { name: 'Search settings' }).fill('copies');
  await page.getByLabel('Share of copies').fill('35');
  await page.getByLabel('When a site is silent').selectOption('Remove its copies later');
  await page.getByLabel('Remove after').pressSequentially(' 1,5');
  await page.getByText('Enter a duration with its unit').waitFor();
  await page.getByLabel('Remove after').fill('10 hours');
  expect(await axeFindings(page)).toEqual([]);

  // The mode has no field: choosing `cluster` before two more machines run would stop the synchronisation.
  await visit('settings?key=mode');
  const mode = page.locator('[data-key=mode]');
  expect(await mode.getByRole('link').getAttribute('href')).toBe('#/replicas');
  expect(await mode.locator('input, select').count()).toBe(0);

  await page.getByRole('button', { name: 'Review and apply' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.locator('dd').first().waitFor();
  const review = (await dialog.locator('dd').allInnerTexts()).map((text) =>
    text.replace(/\s+/g, ' '),
  );
  expect(review).toEqual([
    'Before: Not set After: /etc/syncer/chosen.pem',
    'Before: Not set After: /etc/syncer/own.pem',
    'Before: Not set After: /etc/syncer/own.key',
    'Before: Off After: On',
    'Before: 20 % After: 35 %',
    'Before: Keep its copies After: Remove its copies after 10 h',
  ]);
  expect(await dialog.getByText('Needs a restart').count()).toBe(4);
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await page.getByText('waiting for a restart').waitFor();

  await page.getByRole('link', { name: /^Not the default/ }).click();
  await page.getByRole('button', { name: 'Reset to 20 %' }).click();
  expect(await page.getByLabel('Share of copies').inputValue()).toBe('20');
  expect(complaints).toEqual([]);
});

it('accepts a policy that removes copies only after their number was typed', async ({ open }) => {
  const { page } = await open('calm', 'settings?key=rules.absence');
  await page.getByLabel('When a site is silent').selectOption('Remove its copies at once');
  await page.getByRole('button', { name: 'Review and apply' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByRole('row', { name: 'shop/orders 1.0.0 (production) shanghai 12' }).waitFor();
  expect(await dialog.getByRole('button', { name: 'Apply' }).isDisabled()).toBe(true);
  await dialog.getByLabel('This removes 12 copies. Type 12').fill('12');
  await dialog.getByRole('button', { name: 'Apply' }).click();
  await page.getByText(/^Applied\./).waitFor();
});

it('leads from a failed check to its setting, and keeps the log at its newest line', async ({
  open,
}) => {
  const { page, visit, complaints } = await open('loaded', 'diagnostics');
  await page.getByRole('heading', { level: 1, name: /failed|attention/ }).waitFor();
  const headings = await page.locator('main h2').allInnerTexts();
  expect(headings[0]).toBe('At risk now without guangzhou');
  expect(headings.find((text) => !text.startsWith('At risk'))).toBe('Needs attention');
  expect((await exportedJson(page))[0]?.status).toMatch(/fail|warn/);
  const row = page.getByRole('listitem').filter({ hasText: 'Advertised address' });
  await row.getByRole('link', { name: 'Open the setting' }).click();
  await page.locator('[data-key="gossip.advertise"] input:focus').waitFor();

  await visit('logs');
  const log = page.getByRole('log');
  const isNewestInView = () =>
    log.evaluate((list) => {
      const last =
        list.querySelector('.line:last-child')?.getBoundingClientRect().bottom ?? Infinity;
      return (
        list.scrollHeight - list.clientHeight > 100 && last <= list.getBoundingClientRect().bottom
      );
    });
  await eventually(isNewestInView).toBe(true);
  expect(await log.innerText()).not.toContain('{"');
  // A key would start an animation, which could pause the log again after Resume.
  await log.evaluate((list) => list.scrollBy({ top: -100, behavior: 'instant' }));
  await page.getByText('since the pause').waitFor();
  await page.getByRole('button', { name: 'Resume', exact: true }).first().click();
  await page.getByText('Live', { exact: true }).waitFor();
  await eventually(isNewestInView).toBe(true);
  await page.getByRole('searchbox', { name: 'Search', exact: true }).fill('peer=guangzhou silent');
  const messages = new Set((await exportedJson(page)).map(({ message }) => message));
  expect([...messages]).toEqual(['the peer has been silent']);
  expect(complaints).toEqual([]);
});

it('tests webhooks before they are applied, and shows each result without its secret', async ({
  open,
}) => {
  await using server = createServer(({ url = '' }, response) => {
    response.writeHead(url === '/good' ? 200 : 404, { connection: 'close' }).end(url);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { page } = await open('calm', 'settings?section=alerts');
  const field = page.getByLabel('Webhook URLs');
  await field.fill(`${origin}/good,${origin}/secret-token`);
  await page.getByRole('button', { name: 'Send a test' }).click();
  await page.getByText('#1 accepted the message').waitFor();
  const refusal = page.getByText('#2 did not accept the message');
  expect(await refusal.innerText()).toMatch(/404(?!.*secret-token)/);
  await field.fill('');
  await refusal.waitFor({ state: 'detached' });
});

it('leads from a flag in the search to its field, which shows the flag', async ({ open }) => {
  const { page } = await open('calm', 'overview');
  await page.keyboard.press('Control+k');
  await page.getByRole('combobox').fill('sc-addr');
  await eventually(() => page.getByRole('option').first().innerText()).toContain('--sc-addr');
  await page.keyboard.press('Enter');
  await page.locator('.sought').getByText('registry.addresses · --sc-addr').waitFor();
});
