// Every page in a real Chromium, against the fake host: renders in each scenario without a word on the console, keeps to
// the accessibility rules in both themes, and says what it knows while the daemon is away.

import { expect } from 'vitest';
import type { DaemonProcess } from '../../proto/ipc/contract.ts';
import { seriousFindings } from './flows/accessibility.ts';
import { addresses as commonAddresses, waitForContent } from './flows/pages.ts';
import { eventually, it } from './support/open-page.ts';

const minutesAgo = new Date(Date.now() - 300_000).toISOString();
const addresses = [
  ...commonAddresses,
  `activity?service=orders&until=${minutesAgo}`,
  'settings?section=desktop',
];

/** Runs in the page. */
const scrollsSideways = (selector: string): string =>
  `[...document.querySelectorAll('${selector}')].some((one) => one.scrollWidth > one.clientWidth)`;

/** Runs in the page: the names in the rows whose end is beyond the edge of its cell. */
const lettersOutOfSight = `[...document.querySelectorAll(':is([role=gridcell], [role=rowheader]):has(.start)')]
  .filter((cell) => {
    const end = document.createRange();
    end.selectNode(cell.querySelector('.start').nextSibling);
    return end.getBoundingClientRect().right > cell.getBoundingClientRect().right;
  })
  .map((cell) => cell.textContent)`;

for (const scenario of ['empty', 'calm', 'loaded', 'error', 'crowded'] as const) {
  it(`shows every page in the scenario ${scenario} without an error`, async ({ open }) => {
    const { page, complaints, visit } = await open(scenario);
    for (const address of addresses) {
      await visit(address);
      await waitForContent(page);
      const text = await page.locator('main').innerText();
      expect(text, address).not.toMatch(/%ui\.|%health\.|undefined|NaN|\[object/);
      // A phone, half a screen, and a whole one: nothing is beyond the edge.
      for (const width of ['loaded', 'crowded'].includes(scenario) ? [390, 700, 1_000] : [1_000]) {
        await page.setViewportSize({ width, height: 700 });
        // Tables and pictures follow the new width a frame later.
        await eventually(
          () => page.evaluate(scrollsSideways('html, main')),
          `${address} is wider than a window of ${width}`,
        ).toBe(false);
      }
      await eventually(
        () => page.evaluate(scrollsSideways('.scroll-x')),
        `a table of ${address} scrolls sideways`,
      ).toBe(false);
    }
    expect(complaints).toEqual([]);
  });
}

it('shows the end of long names, which is where they differ', async ({ open }) => {
  const { page, visit } = await open('crowded');
  await page.setViewportSize({ width: 700, height: 700 });
  for (const address of ['services?text=reconciliation', 'instances?text=浦东']) {
    await visit(address);
    await page.locator('[role=row][data-index="8"] .start').first().waitFor();
    await eventually(() => page.evaluate(lettersOutOfSight), address).toEqual([]);
  }
  // Read aloud and on hover, it is whole.
  const origin = page.getByRole('gridcell', { name: '华东大区生产环境上海浦东数据中心-01' });
  expect(await origin.first().getAttribute('title')).toBe('华东大区生产环境上海浦东数据中心-01');
});

it('shows a name with a reversing character and a line end as the command line does', async ({
  open,
}) => {
  const { page, visit } = await open('calm');
  await page.route('**/api/{serviceMatrix,instances}', async (route) => {
    const response = await route.fetch();
    const body = (await response.text()).replaceAll('"name":"', '"name":"a\\u202Egfe\\nb-');
    await route.fulfill({ response, body });
  });
  for (const address of ['services', 'instances']) {
    await visit(address);
    const row = page.locator('[role=row][data-index="0"]');
    await eventually(() => row.textContent()).toContain('a�gfe b-');
    await row.locator('> :first-child').click();
    await page.getByRole('complementary').waitFor();
    expect(await page.locator('body').textContent(), address).not.toContain('\u202E');
  }
});

it('has no serious finding of axe on any page in either theme', async ({ open }) => {
  const { page } = await open('loaded', 'overview');
  expect(await seriousFindings(page, addresses)).toEqual([]);
});

it('names the copies of an earlier time by their addresses', async ({ open }) => {
  const { page } = await open('loaded', `activity?service=orders&until=${minutesAgo}`);
  const copy = page.getByRole('table').getByRole('link').first();
  await eventually(() => copy.innerText()).toMatch(/^rest:\/\/[\d.]+:\d+$/);
});

it('says that a page or a language cannot be loaded, and shows both after a reload', async ({
  open,
}) => {
  const { page, visit } = await open('calm');
  await page.route('**/assets/{RulesPage,zh-CN}-*.js', (route) => route.abort());
  await visit('overview');
  const text = 'A part of this page could not be loaded.';
  await page.getByRole('button', { name: '中文' }).click();
  await page.getByRole('status').getByText(text).first().waitFor();
  await page.getByRole('navigation').getByRole('link', { name: 'Rules' }).click();
  await page.locator('main').getByText(text).waitFor();
  await page.unrouteAll();
  await page.getByRole('button', { name: 'Reload' }).click();
  await page.locator('html[lang=zh-CN] main h1').waitFor();
});

it('says that its session has ended, and continues with a new one', async ({ open }) => {
  const { page, cut } = await open('calm', 'services');
  await page.getByText('In sync').first().waitFor();
  const failure = { code: 'ui.no-session', parameters: {}, message: '' };
  await page.route('**/api/*', (route) => route.fulfill({ status: 401, json: failure }));
  // As when the daemon has restarted: what was open is closed.
  cut();
  await page.getByText('The session of this page has ended').waitFor();
  await page.getByText('Run “syncer ui”').first().waitFor();
  await page.unroute('**/api/*');
  await eventually(() => page.getByText('The session of this page has ended').count()).toBe(0);
});

it('says once that the daemon does not answer, and not again for each list', async ({ open }) => {
  const { page, visit, cut } = await open('calm', 'overview');
  await page.getByText('In sync').first().waitFor();
  await page.route('**/api/*', (route) => route.abort());
  cut();
  await visit('services');
  await page.getByText('No connection to the daemon since').waitFor();
  await page.locator('.table').getByText('the daemon does not answer').waitFor();
  expect(await page.locator('.notice').count()).toBe(1);
});

it('says in place of a list since when the daemon is away, and what to do', async ({ open }) => {
  const { page, visit } = await open('calm');
  await page.route('**/api/*', (route) => route.abort());
  await visit('services');
  const list = page.locator('.table');
  await list.getByText(/^Unknown since \d\d:\d\d:\d\d: the daemon does not answer/).waitFor();
  await list.getByText('Check that it is running').waitFor();
  await page.getByRole('button', { name: '中文' }).click();
  await list.getByText('请检查它是否在运行').waitFor();
  // From here on, requests stay open, like those to a machine that is off.
  await page.route('**/api/*', () => undefined);
  for (const address of addresses) {
    await visit(address);
    // Neither that it is on its way, nor that there is none.
    expect(await page.locator('main').innerText(), address).not.toMatch(/正在(?:获取|读取)|尚无/);
  }
  // No button asks for what nobody would hear.
  await visit('clusters');
  expect(await page.getByRole('button', { name: '邀请站点' }).isDisabled()).toBe(true);
});

it('does not call a starting daemon one that cannot be reached', async ({ open }) => {
  const process: DaemonProcess = {
    state: 'starting',
    pid: undefined,
    sinceMs: 0,
    restarts: 0,
    reason: '',
    lastLines: [],
  };
  const { page, visit } = await open('calm', undefined, { process });
  await page.route('**/api/*', (route) => route.abort());
  await visit('overview');
  await page.locator('.notice', { hasText: 'The syncer is starting.' }).waitFor();
  expect(await page.getByRole('alert').count()).toBe(0);
});

it('shows no rows of an earlier filter while the daemon is away', async ({ open }) => {
  const { page, cut } = await open('calm', 'services');
  await page.locator('[role=row][data-index="0"]').waitFor();
  await page.route('**/api/*', (route) => route.abort());
  cut();
  await page.getByText('No connection to the daemon since').waitFor();
  expect(await page.locator('[role=row][data-index="0"]').count()).toBe(1);
  await page.locator('[data-filter]').fill('payments');
  await page.locator('.table').getByText('the daemon does not answer').waitFor();
  expect(await page.locator('[role=row][data-index="0"]').count()).toBe(0);
});
