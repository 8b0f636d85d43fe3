// Setting up sites in the browser, with the mistakes that people make, against the fake host.

import type { Page } from 'playwright';
import { expect } from 'vitest';
import { axeFindings } from './flows/accessibility.ts';
import { keyboardOf } from './flows/keyboard.ts';
import { eventually, it } from './support/open-page.ts';

const code = '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-71VFG';
const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });

/** Records the calls that start and join. The daemon from before answers `oldAnswers` times. */
async function recordStart(page: Page, oldAnswers: number) {
  const asked: string[] = [];
  const changes: { key: string }[] = [];
  await page.route(/api\/(version|joinPool|applyConfig)$/, async (route) => {
    const name = route.request().url().replace(/.*\//, '');
    if (name === 'applyConfig') {
      changes.push(...(route.request().postDataJSON() as { changes: typeof changes }).changes);
    } else asked.push(name);
    if (name !== 'version') await route.fallback();
    else await route.fulfill({ json: { startedMs: asked.length > oldAnswers ? 2 : 1 } });
  });
  return { asked, keys: () => changes.map(({ key }) => key) };
}

it('says whom a code joins, and joins with the syncer that has the new answers', async ({
  open,
}) => {
  // Such a daemon is asked to restart itself.
  const process = {
    state: 'attached',
    pid: 1,
    sinceMs: 0,
    restarts: 0,
    reason: '',
    lastLines: [],
  } as const;
  const { page, visit } = await open('calm', 'wizard', { process });
  const { asked, keys } = await recordStart(page, 3);
  const name = page.getByLabel('Name of this site');
  await eventually(() => name.inputValue()).toBe('beijing');
  await name.fill('上海。');
  await button(page, 'Continue').click();
  await page.getByRole('radio', { name: 'Join with a code' }).check();
  const field = page.getByLabel('Invitation code');
  await field.fill(code.slice(0, -9));
  await page.getByText('The invitation is incomplete: it has 42 of 50').waitFor();
  expect(await button(page, 'Continue').isDisabled()).toBe(true);
  await field.fill(code);
  await page.getByText('You will join the pool of shanghai').waitFor();
  await page.getByText('10.0.0.11:30191 answers · mutual TLS · valid for 23 h').waitFor();
  await button(page, 'Continue').click();
  await page.getByRole('radio', { name: 'Three' }).check();
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await button(page, 'Copy as a command line').click();
  await eventually(() => page.evaluate('navigator.clipboard.readText()')).toMatch(
    new RegExp(`--cluster-name 上海 .*\nsyncer join ${code}\n#.*\nsyncer replicas invite$`, 's'),
  );
  await button(page, 'Start').click();
  await eventually(() => asked.join()).toBe('version,version,version,version,joinPool');
  await eventually(() => page.locator('[data-tick][data-tone=good]').count()).toBe(4);
  expect(await axeFindings(page)).toEqual([]);
  // With `mode: cluster` it would wait for two machines that do not exist yet.
  expect(keys()).toEqual(['clusterName', 'gossip.join', 'pool.closedByDefault']);
  await button(page, 'Add two machines').click();
  await eventually(() => page.url()).toContain('#/replicas');
  await visit('overview');
  expect(await button(page, 'Undo').count()).toBe(0);
});

it('asks another syncer of a site for its code alone, and leads back after a refusal', async ({
  open,
}) => {
  const detail = { site: 'xian', address: 'a:1' };
  const { page } = await open('calm', 'wizard', {
    answers: { probeInvitation: async () => ({ ok: true, found: 'replica', detail }) },
  });
  const { keys } = await recordStart(page, 1);
  await page.route('**/api/joinPool', (route) =>
    route.fulfill({
      status: 500,
      json: { code: 'invite.used', parameters: { site: 'xian' }, message: '' },
    }),
  );
  await page.getByLabel('Name of this site').fill('not-written');
  await page.getByRole('link', { name: 'Second or third syncer' }).click();
  await page.getByLabel('Invitation code').fill(code);
  await page.getByText('This machine will become another syncer of xian').waitFor();
  await button(page, 'Start').click();
  const said = page.locator('[data-tick=pool]', { hasText: 'This invitation was already used' });
  await said.waitFor();
  expect(keys()).toEqual(['gossip.join', 'pool.closedByDefault']);
  expect(await button(page, 'Try again').isEnabled()).toBe(true);
  await said.getByRole('link', { name: 'Change' }).click();
  expect(await page.getByLabel('Invitation code').inputValue()).toBe(code);
});

it('can be set up by keyboard alone, and says what is wrong with each address', async ({
  open,
}) => {
  const { page, url, complaints } = await open('calm', undefined, { wizardDone: false });
  await page.goto(url);
  await eventually(() => page.url()).toContain('#/wizard');
  const { reach, type, press, next } = keyboardOf(page);
  await page.getByRole('heading', { name: 'ServiceCenter 2.3.0' }).waitFor();
  await type('Address of the registry', 'ftp://127.0.0.1, ftp://127.0.0.2');
  // Each once, although both the live check and the daemon refuse it.
  for (const address of ['ftp://127.0.0.1', 'ftp://127.0.0.2']) {
    await page.getByText(`“${address}” is not a web address. Write it like`).waitFor();
    await eventually(() => page.locator('.checked', { hasText: address }).count()).toBe(1);
  }
  await eventually(() => button(page, 'Continue').isDisabled()).toBe(true);
  await page.getByLabel('Address of the registry').fill('');
  await page.getByText('This cannot be empty.').waitFor();
  // As a Chinese keyboard gives it.
  await type('Address of the registry', 'http：//127。0。0。1：30100');
  await page.getByText('Recognised').waitFor();
  await next('Which sites should it sync with?');
  // The daemon has an address to join already: the arrow keys go between the choices.
  await reach('Join by address');
  await page.keyboard.press('ArrowUp');
  await reach('Join with a code');
  await page.keyboard.press('ArrowDown');
  await type('Address of a syncer', '10.0.0.2:30191');
  await page.getByText('is the RPC port of a syncer').waitFor();
  await press('Use 10.0.0.2:30190');
  await page.getByText('A member of a pool answers at 10.0.0.2:30190').waitFor();
  await next('How many syncers at this site?');
  await recordStart(page, 1);
  await press('Start');
  await page.getByRole('heading', { name: /^beijing is in sync with/ }).waitFor();
  await press('中文');
  await page.getByRole('heading', { name: /^beijing 已与/ }).waitFor();
  expect(complaints).toEqual([]);
});

it('checks each step at Continue, also the proposed address, and ticks only what has passed', async ({
  open,
}) => {
  const detail = { reason: 'connect ECONNREFUSED' };
  const { page, visit } = await open('calm', undefined, {
    answers: { probeRegistry: async () => ({ ok: false, found: 'nothing', detail }) },
  });
  await page.route('**/api/config', (route) => route.fulfill({ json: { entries: [] } }));
  const steps = page.getByRole('navigation', { name: 'Steps' });
  await visit('wizard?step=syncers');
  expect(await steps.getByText('Not checked').count()).toBe(2);
  await visit('wizard?step=registry');
  await page.getByText('A host name is enough').waitFor();
  await button(page, 'Continue').click();
  await page.getByText('Nothing answers at http://127.0.0.1:30100').waitFor();
  await button(page, 'Continue anyway').click();
  await page.getByRole('radio', { name: 'Join by address' }).check();
  await page.getByLabel('Address of a syncer').fill('127.0.0.1:9');
  await button(page, 'Continue anyway').click();
  await eventually(() => steps.getByText('Check failed').count()).toBe(2);
  expect(await steps.locator('.done').count()).toBe(0);
  await button(page, 'Back').click();
  await page.getByLabel('Address of a syncer').fill('127.0.0.1:30190');
  await button(page, 'Continue').click();
  await eventually(() => steps.locator('.done').count()).toBe(1);
});

it('names a copy even if none was in sync when the first was counted', async ({ open }) => {
  const { page } = await open('calm', 'wizard?step=start');
  await page.route('**/api/instances', (route) => route.fulfill({ json: { rows: [] } }), {
    times: 1,
  });
  await recordStart(page, 1);
  await button(page, 'Start').click();
  await eventually(() => page.locator('[data-tick=copy]').innerText()).toContain(
    'can be found here',
  );
});

it('stops showing a code once it was used, and says by whom', async ({ open }) => {
  const { page } = await open('calm', 'clusters');
  await button(page, 'Invite a site').first().click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText(code).waitFor();
  await page.evaluate(`syncerHost.call('daemon', 'joinPool', { code: '${code}' })`);
  await dialog.getByText(/Its syncer xian-1 used the code at \d\d:\d\d/).waitFor();
  expect(await dialog.getByText(code).count()).toBe(0);
  await button(page, 'New invitation').click();
  await dialog.getByText('Waiting for the other site').waitFor();
});

it('names what is no number, and goes on watching a change on other pages', async ({ open }) => {
  const { page, visit } = await open('calm', 'settings?key=guard.count');
  const field = page.locator('.field', { hasText: 'guard.count' }).locator('input');
  await field.fill('many');
  await page.getByText('Enter a number').waitFor();
  await field.fill('８０');
  await page.getByRole('button', { name: 'Apply', exact: true }).click();
  const note = page.locator('main').getByText('Applied.', { exact: true });
  await note.waitFor();
  await visit('logs');
  await note.waitFor();
  await page.getByRole('button', { name: 'Undo', exact: true }).waitFor();
});

it('begins again with what is in force, not with what was when it was first opened', async ({
  open,
}) => {
  const { page, visit } = await open('calm', 'wizard?step=pool&open=ports');
  const listens = page.getByLabel('Gossip address');
  await eventually(() => listens.inputValue()).toMatch(/:\d+$/);
  await visit('settings?section=pool');
  await page.locator('.field', { hasText: 'gossip.bind' }).locator('input').fill('0.0.0.0:7946');
  await page.getByRole('button', { name: 'Review and apply' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Apply' }).click();
  await page.getByText('waiting for a restart: gossip.bind').waitFor();
  await visit('wizard?step=pool&open=ports');
  await eventually(() => listens.inputValue()).toBe('0.0.0.0:7946');
});

it('lets a site that reaches no member leave its pool for another one', async ({ open }) => {
  const { page } = await open('cut-off', 'clusters');
  await page.getByLabel('Invitation code').fill(code);
  await page.getByRole('switch', { name: 'Leave the present pool' }).click();
  expect(await axeFindings(page)).toEqual([]);
  const request = page.waitForRequest('**/api/joinPool');
  await button(page, 'Join').click();
  expect((await request).postDataJSON()).toMatchObject({ leavePool: true });
});

it('begins quietly, needs no click to enter a field, and proposes starting at login', async ({
  open,
}) => {
  const address = 'http://registry:8500';
  const { page, visit } = await open('calm', undefined, {
    wizardDone: false,
    answers: {
      probeRegistry: async (asked) =>
        asked.address === 'registry'
          ? { ok: true, found: 'consul', detail: { address, tookMs: 1 } }
          : { ok: false, found: 'nothing', detail: { reason: 'connect ECONNREFUSED' } },
    },
  });
  await page.route('**/api/config', (route) => route.abort());
  await visit('wizard?step=registry');
  await page.getByText('A host name is enough').waitFor();
  await page.unroute('**/api/config');
  await recordStart(page, 1);
  // Enter comes before the check has found kind and port.
  await page.keyboard.type('registry\n');
  await page.locator('[name=pool]:focus').waitFor();
  await page.getByRole('radio', { name: 'Join by address' }).click();
  await page.getByLabel('Address of a syncer').and(page.locator(':focus')).waitFor();
  await page.keyboard.type('10.0.0.2:30190\n');
  await page.locator('[name=syncers]:focus').waitFor();
  const applied = page.waitForRequest('**/api/applyConfig');
  await page.keyboard.press('Enter');
  expect((await applied).postData()).toContain(address);
  await page.getByRole('checkbox', { checked: true }).waitFor();
  await eventually(() => page.evaluate("syncerHost.call('desktop', 'settings', {})")).toMatchObject(
    {
      value: { settings: { startAtLogin: true } },
    },
  );
});

it('leads back to the wizard after Skip', async ({ open }) => {
  const process = {
    state: 'stopped',
    pid: undefined,
    sinceMs: 0,
    restarts: 0,
    reason: '',
    lastLines: [],
  } as const;
  const { page, visit } = await open('calm', undefined, { process });
  await page.route('**/api/config', (route) => route.fulfill({ json: { entries: [] } }));
  await visit('wizard?step=registry');
  await button(page, 'Skip').click();
  await page.getByRole('link', { name: 'Set up this site' }).click();
  await eventually(() => page.url()).toContain('#/wizard');
});
