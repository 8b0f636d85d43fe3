// Every page without data, with failing requests, and with very much data. pages.test.ts has the usual case.

import { expect } from 'vitest';
import { everyWidth, expectSoundPages } from './support/every-page.ts';
import { eventually, it } from './support/open-page.ts';

/** Runs in the page: the names in the rows whose end is beyond the edge of its cell. */
const lettersOutOfSight = `[...document.querySelectorAll(':is([role=gridcell], [role=rowheader]):has(.start)')]
  .filter((cell) => {
    const end = document.createRange();
    end.selectNode(cell.querySelector('.start').nextSibling);
    return end.getBoundingClientRect().right > cell.getBoundingClientRect().right;
  })
  .map((cell) => cell.textContent)`;

for (const scenario of ['empty', 'calm', 'error', 'crowded'] as const) {
  it(`shows every page in the scenario ${scenario} without an error`, async ({ open }) => {
    await expectSoundPages(await open(scenario), scenario === 'crowded' ? everyWidth : [1_000]);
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
