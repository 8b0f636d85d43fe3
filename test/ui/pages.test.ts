// Every page in a real Chromium, against the fake host, and what all pages have in common.

import { expect } from 'vitest';
import { earlierCopies, everyWidth, expectSoundPages } from './support/every-page.ts';
import { eventually, it } from './support/open-page.ts';

it('shows every page in the scenario loaded without an error', async ({ open }) => {
  await expectSoundPages(await open('loaded'), everyWidth);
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
    await page
      .getByRole('complementary')
      .or(page.getByRole('region', { name: 'History' }))
      .first()
      .waitFor();
    expect(await page.locator('body').textContent(), address).not.toContain('\u202E');
  }
});

it('names the copies of an earlier time by their addresses', async ({ open }) => {
  const { page } = await open('loaded', earlierCopies);
  const copy = page.getByRole('table').getByRole('link').first();
  await eventually(() => copy.innerText()).toMatch(/^rest:\/\/[\d.]+:\d+$/);
});

it('says that a page or a language cannot be loaded, and shows both after a reload', async ({
  open,
}) => {
  const { page, visit } = await open('calm');
  let isServed = false;
  await page.route('**/assets/{RulesPage,zh-CN}-*.js', (route) =>
    isServed ? route.continue() : route.abort(),
  );
  await visit('overview');
  const text = 'A part of this page could not be loaded.';
  await page.getByRole('button', { name: '中文' }).click();
  await page.getByRole('status').getByText(text).first().waitFor();
  await page.getByRole('navigation').getByRole('link', { name: 'Rules' }).click();
  await page.locator('main').getByText(text).waitFor();
  // Not earlier: the page may still be loading its parts in the background.
  page.on('request', (request) => (isServed ||= request.isNavigationRequest()));
  await page.getByRole('button', { name: 'Reload' }).click();
  await page.locator('html[lang=zh-CN] main h1').waitFor();
});
