// A walk through every page of a scenario.

import { expect } from 'vitest';
import { addresses as commonAddresses, waitForContent } from '../flows/pages.ts';
import { eventually, type Opened } from './open-page.ts';

const minutesAgo = new Date(Date.now() - 300_000).toISOString();
/** The copies of a service at an earlier time. */
export const earlierCopies = `activity?service=orders&until=${minutesAgo}`;
export const addresses = [...commonAddresses, earlierCopies, 'settings?section=desktop'];

/** Runs in the page. */
const scrollsSideways = (selector: string): string =>
  `[...document.querySelectorAll('${selector}')].some((one) => one.scrollWidth > one.clientWidth)`;

/** A phone, half a screen, and a whole one. */
export const everyWidth = [390, 700, 1_000];

/** Expects no broken text, nothing beyond the edge at these widths, and no word on the console. */
export async function expectSoundPages(
  { page, complaints, visit }: Opened,
  widths: readonly number[],
): Promise<void> {
  for (const address of addresses) {
    await visit(address);
    await waitForContent(page);
    const text = await page.locator('main').innerText();
    expect(text, address).not.toMatch(/%ui\.|%health\.|undefined|NaN|\[object/);
    for (const width of widths) {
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
}
