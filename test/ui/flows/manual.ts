// The manual's site, in a browser or as Help.

import type { Page } from 'playwright';
import { expect } from 'vitest';

/** The text is there before the script that handles keys and clicks. */
export async function untilInteractive(page: Page): Promise<void> {
  await expect
    .poll(() => page.evaluate("'__vue_app__' in document.querySelector('#app')"))
    .toBe(true);
}

/** Opens the first result, with the keyboard only. */
export async function searchManual(page: Page, query: string, shortcut = '/'): Promise<void> {
  await untilInteractive(page);
  await page.keyboard.press(shortcut);
  await page.getByRole('searchbox').fill(query);
  await page.getByRole('option').first().waitFor();
  await page.keyboard.press('Enter');
}
