// The Rules page, and the other places that write a rule.

import type { Locator, Page } from 'playwright';
import { expect } from 'vitest';
import type { RulesState } from '../../proto/gen/syncer/control/v1/rules.ts';
import { axeFindings } from './flows/accessibility.ts';
import { eventually, it } from './support/open-page.ts';

const button = (within: Page | Locator, name: string | RegExp) =>
  within.getByRole('button', { name, exact: true });
const showTab = (page: Page, name: string) => page.getByRole('radiogroup').getByText(name).click();

/** Types into the field that has opened by itself. */
async function choose(page: Page, field: string, text: string): Promise<void> {
  await page
    .getByRole('combobox', { name: field, exact: true })
    .and(page.locator(':focus'))
    .waitFor();
  await page.keyboard.type(text);
  await page
    .getByRole('option', { name: text, exact: true })
    .and(page.locator('[data-highlighted]'))
    .waitFor();
  await page.keyboard.press('Enter');
}

it('writes a rule as a sentence, shows its plan, and applies it after a typed confirmation', async ({
  open,
}) => {
  const { page, visit, complaints } = await open('calm', 'overview');
  await page.getByRole('navigation').getByRole('link', { name: 'Rules' }).click();
  const offered = page.getByRole('region', { name: 'Offered from here' });
  const plan = page.getByRole('region', { name: 'Plan' });
  await offered.getByRole('button', { name: 'Add a rule' }).press('Enter');
  // The menu takes the focus a moment after it has opened.
  await page.getByRole('menuitem').and(page.locator(':focus')).waitFor();
  await page.getByRole('menuitem', { name: 'Offer a service to some sites only' }).press('Enter');
  await choose(page, 'service', 'search');
  await choose(page, 'site', 'shangai');
  await plan.getByText('lab-1, shanghai lose 1 service').waitFor();
  await offered.getByText('No site is called shangai, so this name matches nothing.').waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await button(page, 'Use shanghai').click();
  await plan.getByText('lab-1 loses 1 service').waitFor();

  await button(offered, /^Rule 2: drag/).press('ArrowDown');
  await button(offered, /^Rule 3: drag/)
    .and(page.locator(':focus'))
    .waitFor();
  await visit('logs');
  await page.getByRole('link', { name: 'Rules Draft' }).click();
  await page.getByRole('heading', { name: '2 changes, not applied yet' }).waitFor();
  await plan.getByLabel('This removes at most 12 copies. Type 12 to confirm.').waitFor();
  expect(await button(page, 'Apply 2 changes').isDisabled()).toBe(true);
  await plan.getByRole('textbox').fill('12');
  await button(page, 'Apply 2 changes').click();
  await page.getByRole('heading', { name: '5 rules are in force' }).waitFor();
  await button(page, 'Undo').waitFor();
  await showTab(page, 'YAML');
  expect(await page.locator('textarea').inputValue()).toContain(
    "[shanghai] # by contract\n    # Not ready for other sites.\n    - match: { service: 'recommend*' }",
  );
  expect(complaints).toEqual([]);
});

it('reports an error at the line that was typed, and notices a change made elsewhere', async ({
  open,
}) => {
  const { page, url } = await open('calm', 'rules?tab=yaml');
  const field = page.locator('textarea');
  await field.fill('import:\n  - action: exclude\n    match: { site: lab-1 }\n');
  await page
    .locator('.note', {
      hasText: /Line 3.*match\.site is not a configuration key\. Did you mean cluster\?/,
    })
    .waitFor();
  expect(await button(page, /^Apply/).isDisabled()).toBe(true);
  expect(await axeFindings(page)).toEqual([]);
  await field.fill('export: []\n');
  await page.getByText('lab-1 gains 2 services').waitFor();

  const post = async (name: string, data: object) =>
    (await (
      await page.request.post(`${url}/api/${name}`, { data, headers: { origin: url } })
    ).json()) as RulesState;
  const { version, rules } = await post('rules', {});
  await post('applyRules', { expectedVersion: version, rules: `# new\n${rules}` });
  // The page notices it by itself within seconds. Showing it again is quicker.
  await page.getByRole('navigation').getByRole('link', { name: 'Logs' }).click();
  await page.getByRole('link', { name: 'Rules Draft' }).click();
  await page.getByText('The rules were changed elsewhere while you were editing.').waitFor();
  expect(await button(page, /^Apply/).isDisabled()).toBe(true);
  await button(page, 'Load the new rules').click();
  await showTab(page, 'YAML');
  await eventually(() => field.inputValue()).toContain('# new');
});

it('shows no plan for an earlier text, and claims no restart if the daemon dies after a change', async ({
  open,
}) => {
  const { page, cut } = await open('calm', 'rules?tab=yaml');
  const field = page.locator('textarea');
  const plan = page.getByRole('group', { name: 'Plan' });
  const harmless = `# harmless\n${await field.inputValue()}`;
  await field.fill(harmless);
  await plan.getByText('No site gains or loses an instance').waitFor();
  const answer = Promise.withResolvers<undefined>();
  await page.route('**/api/previewRules', (route) => answer.promise.then(() => route.continue()));
  await field.fill('export: []\n');
  expect(await plan.innerText()).toBe('Working out the plan …');
  answer.resolve(undefined);
  await plan.getByText('lab-1 gains 2 services').waitFor();

  await field.fill(harmless);
  await button(page, /^Apply/).click();
  await button(page, 'Undo').waitFor();
  await page.route('**/api/*', (route) => route.abort());
  cut();
  await page.getByText('No connection to the daemon since').waitFor();
  const notes = await page.locator('main').innerText();
  expect(notes).toContain('Applied, but it is not known whether anything has become worse');
  expect(notes).not.toContain('restarting');
});

it('applies no rules whose effects have grown since the page showed them', async ({ open }) => {
  const { page } = await open('calm', 'rules?tab=yaml');
  // Until the click, the daemon seems to have no service that the rules concern.
  await page.route('**/api/previewRules', async (route) => {
    const json = await (await route.fetch()).json();
    if (json.effects && !(await page.evaluate('window.isClicked'))) json.effects.changes = [];
    await route.fulfill({ json });
  });
  await page.locator('textarea').fill('export: []\n');
  await button(page, /^Apply/).evaluate((one) =>
    one.addEventListener('click', () => Reflect.set(globalThis, 'isClicked', true)),
  );
  await button(page, /^Apply/).click();
  await page.getByText('The plan has grown since it was shown, so nothing was done.').waitFor();
  await page.getByText('lab-1 gains 2 services').waitFor();
  expect(await button(page, 'Undo').count()).toBe(0);
  await page.getByRole('region', { name: 'Plan' }).getByRole('textbox').fill('beijing');
  await button(page, /^Apply/).click();
  await button(page, 'Undo').waitFor();
});

it('takes a single copy out by a rule, after showing what goes', async ({ open }) => {
  const { page } = await open('loaded', 'instances?cluster=shanghai&text=orders');
  await page.locator('[role=row][data-index="1"]').click();
  const { hostname } = new URL(await page.locator('aside code').first().innerText());
  await button(page, 'Leave it out here …').click();
  await button(page, `instances with any address in ${hostname}`).waitFor();
  // One copy of many needs no typing.
  await button(page, 'Apply 1 change').and(page.locator(':enabled')).waitFor();
});

it('keeps the sum of the plan in view in a narrow window, and undoes the change from the history', async ({
  open,
}) => {
  const { page, visit, complaints } = await open('calm', 'rules?tab=yaml');
  await page.setViewportSize({ width: 700, height: 600 });
  const field = page.locator('textarea');
  const before = await field.inputValue();
  const rule = '    - { match: { service: search }, action: include, except: [lab-1] }';
  await field.fill(before.replace('  import:', `${rule}\n  import:`));
  const sum = page.getByRole('status').getByText('lab-1 loses 1 service');
  expect((await sum.boundingBox())?.y).toBeLessThan(600);
  const scrolling = () =>
    page.evaluate(`[...document.querySelectorAll('main *')].filter((each) =>
      getComputedStyle(each).overflowY === 'auto' && each.scrollHeight > each.clientHeight).length`);
  expect(await scrolling()).toBe(0);
  await showTab(page, 'Sentences');
  expect(await scrolling()).toBe(0);
  await button(page, 'Show the plan').click();
  const confirmation = page.getByLabel(/^This removes (?:at most )?\d+ copies/);
  await confirmation.fill(/\d+/.exec(await page.getByText(/^This removes/).innerText())![0]);
  await button(page, 'Apply 1 change').click();
  const effect = page.getByText('search is no longer shared with lab-1 (12 copies).');
  expect((await effect.boundingBox())?.y).toBeGreaterThan(0);
  await button(page, 'Close').click();

  await visit('activity?service=search');
  await effect.waitFor();
  await page.getByText('Show the change').click();
  await page.getByText('Export rule 3 added').waitFor();
  await visit('activity');
  await page.getByText(/^Rules changed by /).click();
  await button(page, 'Undo this change …').waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await button(page, 'Undo this change …').click();
  await page.getByRole('dialog').getByText('lab-1 gains 1 service').waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await button(page.getByRole('dialog'), 'Undo').click();
  await page.getByRole('status').getByText('search is now shared with lab-1').waitFor();
  await visit('rules?tab=yaml');
  await eventually(() => field.inputValue()).toBe(before);
  expect(complaints).toEqual([]);
});
