// What people do with the page in a real Chromium, against the fake host.

import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

it('shows on every page what is paused, until when, and what waits', async ({ open }) => {
  const { page, visit } = await open('calm', 'clusters');
  await page
    .getByRole('group', { name: 'shanghai' })
    .getByRole('button', { name: 'Pause' })
    .click();
  await page.getByRole('menuitem', { name: 'Import, until I resume' }).click();
  const line = page.getByText(/^The import from shanghai has been paused since \d\d:\d\d/);
  await line.waitFor();
  await page.getByRole('combobox', { name: 'End of the pause' }).selectOption('for 1 hour');
  await page
    .getByText(/^The import from shanghai has been paused since \d\d:\d\d and resumes at /)
    .waitFor();
  await visit('settings?section=pool');
  await line.waitFor();
  await page.locator('.field', { hasText: 'gossip.bind' }).locator('input').fill('0.0.0.0:7946');
  await page.getByRole('button', { name: 'Review and apply' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Apply' }).click();
  await visit('logs');
  await page.getByText('waiting for a restart: gossip.bind').waitFor();
  await page.getByRole('button', { name: 'Undo' }).click();
  await eventually(() => page.getByText('waiting for a restart').count()).toBe(0);
  await page.getByRole('button', { name: 'Resume' }).first().click();
  await eventually(() => line.count()).toBe(0);
});

it('says why something cannot be reached, from the table where it is missing', async ({ open }) => {
  // A similar name is only suggested while all sites answer.
  const { page } = await open('calm', 'instances?text=paymnets');
  await page.getByRole('button', { name: 'Why can’t I reach “paymnets”?' }).click();
  const box = page.getByRole('dialog');
  await box.getByText('No site offers paymnets; the nearest name is payments.').waitFor();
  await box.getByRole('button', { name: 'Ask about payments' }).click();
  await page.getByRole('heading', { level: 1, name: 'payments' }).waitFor();
  expect(await axeFindings(page)).toEqual([]);
});

it('finds sites, pages, settings and services', async ({ open }) => {
  const { page, complaints } = await open('loaded', 'logs');
  const search = async (text: string, first: string | RegExp): Promise<void> => {
    await page.keyboard.press('Control+k');
    await page.keyboard.type(text);
    await page.getByRole('option', { name: first, selected: true }).waitFor();
  };
  await search('diagn', 'Diagnostics');
  expect(await axeFindings(page)).toEqual([]);
  await page.keyboard.press('Enter');
  await eventually(() => page.url()).toContain('#/diagnostics');
  await search('log.level', /level/i);
  await page.keyboard.press('Enter');
  await eventually(() => page.url()).toContain('#/settings?key=log.level');
  await search('guangz', 'guangzhou');
  await page.keyboard.press('Enter');
  await eventually(() => page.url()).toContain('#/site?name=guangzhou');
  await search('paym', /^payments /);
  await page.getByRole('option', { name: 'Services that match “paym”' }).click();
  await eventually(() => page.url()).toContain('#/services?text=paym');
  expect(complaints).toEqual([]);
});

it('takes the best match with Enter, also an action', async ({ open }) => {
  const { page, complaints } = await open('calm', 'logs');
  const enter = async (text: string): Promise<void> => {
    await page.keyboard.press('Control+k');
    await page.keyboard.insertText(text);
    await page.keyboard.press('Enter');
  };
  await enter('webhook');
  await eventually(() => page.url()).toContain('#/settings?key=notify.');
  await enter('orders');
  await eventually(() => page.url()).toContain('#/service?name=orders');
  await enter('dark');
  await page.locator('html[data-theme=dark]').waitFor();
  await enter('pause shanghai');
  await page.getByRole('button', { name: /^Resume/ }).waitFor();
  await enter('resume');
  await page.getByText('has resumed').waitFor();
  await enter('chinese');
  await page.locator('html[lang=zh-CN]').waitFor();
  await enter('邀请');
  await page.getByRole('dialog', { name: '邀请站点' }).waitFor();
  expect(complaints).toEqual([]);
});

it('offers a viewer no action that needs more rights', async ({ open }) => {
  const { page } = await open('calm', 'logs', { viewer: true });
  await page.keyboard.press('Control+k');
  for (const text of ['pause', 'invite']) {
    await page.getByRole('dialog').getByRole('combobox').fill(text);
    await page.getByRole('option', { name: `Why can’t I reach “${text}”?` }).waitFor();
    expect(await page.getByRole('option', { name: /Action$/ }).count()).toBe(0);
  }
});

it('stays open when it is opened right after it has led to another page', async ({ open }) => {
  const { page } = await open('loaded', 'logs');
  await page.keyboard.press('Control+k');
  await page.keyboard.type('diagnostics');
  await page.getByRole('option', { name: 'Diagnostics', selected: true }).waitFor();
  // Both keys within one task, so that the second comes before the events `close` and `hashchange`.
  await page.evaluate(`(async () => {
    const late = Promise.all([
      new Promise((resolve) => addEventListener('hashchange', resolve)),
      new Promise((resolve) => addEventListener('close', resolve, { capture: true })),
    ]);
    const press = (key) =>
      document.activeElement.dispatchEvent(
        new KeyboardEvent('keydown', { ...key, bubbles: true }),
      );
    press({ key: 'Enter' });
    for (let step = 0; step < 100; step++) await Promise.resolve();
    press({ key: 'k', ctrlKey: true });
    await late;
  })()`);
  await page.keyboard.type('guangz');
  await page.getByRole('option', { name: 'guangzhou', selected: true }).waitFor();
});

it('finds a site although the search was opened before the state had come', async ({ open }) => {
  const { page, visit } = await open('loaded');
  const typed = Promise.withResolvers<undefined>();
  await page.route('**/api/watchState', (route) => typed.promise.then(() => route.fallback()));
  await visit('logs');
  await page.keyboard.press('Control+k');
  await page.keyboard.type('guangz');
  typed.resolve(undefined);
  await page.getByRole('option', { name: 'guangzhou', selected: true }).waitFor();
});

it('gives a key to the new page, however soon after the click on its link', async ({ open }) => {
  const { page } = await open('calm', 'overview');
  await page.evaluate(`(async () => {
    document.querySelector('nav a[href="#/instances"]').click();
    for (let step = 0; step < 100; step++) await Promise.resolve();
    document.activeElement.dispatchEvent(new KeyboardEvent('keydown', { key: '/', bubbles: true }));
  })()`);
  await page.locator('[data-filter]:focus').waitFor();
});

it('answers by keyboard on every page, with suggestions while typing', async ({ open }) => {
  const { page, complaints } = await open('loaded', 'logs');
  await page.keyboard.press('Control+k');
  // At once, so that no suggestions for fewer letters are replaced after the arrow key.
  await page.keyboard.insertText('paym');
  const box = page.getByRole('dialog');
  await box.getByRole('option', { name: /^payments /, selected: true }).waitFor();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowUp');
  await page.keyboard.press('Enter');
  await eventually(() => page.url()).toContain('#/service?name=payments');
  expect(await box.count()).toBe(0);
  expect(complaints).toEqual([]);
});

it('switches language and theme at once', async ({ open }) => {
  const { page, complaints } = await open('calm', 'overview');
  await page.getByRole('button', { name: '中文' }).click();
  await eventually(() => page.locator('h1').innerText()).toBe('已与 2 个站点同步');
  expect(await page.locator('html').getAttribute('lang')).toBe('zh-CN');
  await page.getByRole('button', { name: 'English' }).click();
  await eventually(() => page.locator('h1').innerText()).toBe('In sync with both sites');
  const background = () => page.evaluate<string>('getComputedStyle(document.body).backgroundColor');
  await page.getByRole('button', { name: 'System' }).click();
  await eventually(background).toBe('rgb(244, 245, 247)');
  await page.getByRole('button', { name: 'Light' }).click();
  await eventually(background).toBe('rgb(11, 12, 15)');
  expect(complaints).toEqual([]);
});

it('keeps page, filter and selected row when reloaded', async ({ open }) => {
  const { page } = await open('calm', 'instances');
  await page.locator('[role=row][data-index="0"]').waitFor();
  await page.keyboard.press('/');
  await page.keyboard.type('orders');
  await eventually(() => page.url()).toContain('text=orders');
  await page.locator('[role=row][data-index="1"]').click();
  const address = page.locator('aside code').first();
  const before = await address.innerText();
  await page.reload();
  await eventually(() => address.innerText()).toBe(before);
  expect(await page.locator('[data-filter]').inputValue()).toBe('orders');
  await page.keyboard.press('Escape');
  await eventually(() => page.locator('aside').count()).toBe(0);
});

it('goes to each page with Ctrl and its digit', async ({ open }) => {
  const { page } = await open('calm', 'overview');
  for (const [digit, title] of [
    ['3', '352 instances'],
    ['9', 'Logs'],
    [',', expect.stringMatching(/settings? .*default/)],
    ['1', 'In sync with both sites'],
  ] as const) {
    await page.keyboard.press(`Control+${digit}`);
    await eventually(() => page.locator('h1').innerText()).toEqual(title);
  }
});

it('shows language and theme as fixed if an administrator has fixed them', async ({ open }) => {
  const source = '/etc/syncer/desktop.yaml';
  const { page, complaints } = await open('loaded', 'settings?section=appearance', {
    locked: { language: source, theme: source },
  });
  await page.getByText(`Set by ${source}; change it there.`).first().waitFor();
  for (const name of ['Language', 'Theme']) {
    expect(await page.getByRole('combobox', { name }).isDisabled()).toBe(true);
  }
  expect(await page.getByRole('button', { name: '中文' }).isDisabled()).toBe(true);
  expect(complaints).toEqual([]);
});

it('says who keeps a pool open, and the line to run there', async ({ open }) => {
  const { page } = await open('calm', 'overview', { securityMode: 'open' });
  await page.getByRole('button', { name: 'Secure the pool' }).click();
  await page.getByRole('heading', { level: 1, name: 'Both other sites are in sync' }).waitFor();
  await page.getByRole('button', { name: 'Secure the pool' }).click();
  await page.getByText('At shanghai').waitFor();
  await page.getByText('No code for old-serf-agent').waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await page.getByRole('button', { name: 'Finish now' }).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('Locked out until they join: shanghai-1').waitFor();
  await dialog.getByRole('button', { name: 'Finish now' }).click();
  await eventually(() => page.getByText('The pool is still open').count()).toBe(0);
});

it('takes two clicks and one typing at most for what people do most', async ({ open }) => {
  const { page, visit } = await open('loaded');
  const clickTwice = async (link: string, button: string | RegExp): Promise<void> => {
    await visit('overview');
    await page.getByRole('link', { name: link }).first().click();
    await page.getByRole('button', { name: button }).first().click();
  };
  // Why is a service missing?
  await visit('overview');
  await page.getByRole('button', { name: 'Why can’t I reach …?' }).click();
  await page.keyboard.type('paymnets');
  await page.keyboard.press('Enter');
  await page.getByText('No site that answers offers paymnets.').waitFor();
  await page.keyboard.press('Escape');
  // Add a site.
  await clickTwice('Peers', 'Invite a site');
  await page.getByRole('dialog').getByRole('button', { name: 'Copy' }).waitFor();
  await page.keyboard.press('Escape');
  // Pause one for a night: the second click opens the choice of its end.
  await visit('overview');
  await page.getByRole('link', { name: 'Peers' }).first().click();
  await page
    .getByRole('group', { name: 'shanghai' })
    .getByRole('button', { name: 'Pause' })
    .click();
  await page.getByRole('menuitem', { name: 'Import, until 08:00' }).click();
  await page
    .getByText(/^The import from shanghai has been paused since \d\d:\d\d and resumes at /)
    .waitFor();
  // Let removals go.
  await clickTwice('Removals', 'Remove 12 …');
  await page.getByLabel('Type 12 to confirm').fill('12');
  await page.keyboard.press('Enter');
  await page.getByText('12 removals approved.').waitFor();
});
