// What a person does at a workstation, in the desktop window and in a browser alike.

import type { Locator, Page } from 'playwright';

export const button = (within: Page | Locator, name: string | RegExp): Locator =>
  within.getByRole('button', { name, exact: true });

export async function chooseSite(page: Page, site: string): Promise<void> {
  await button(page, /^Switch site/).click();
  await page.getByRole('listbox').getByText(site, { exact: true }).click();
}

/** Waits until the page has the state of a managed site, and knows the role there. */
export async function showsSite(page: Page, site: string): Promise<void> {
  await page
    .locator('header > .managed', { hasText: new RegExp(`^${site}[^·]*·[^·]+·`) })
    .waitFor();
}

export async function switchSite(page: Page, site: string): Promise<void> {
  await chooseSite(page, site);
  await showsSite(page, site);
}

/** Clicks entries of the side bar, and of the sections of the settings. */
export async function navigate(page: Page, ...names: readonly string[]): Promise<void> {
  for (const name of names) {
    await page
      .getByRole('navigation')
      .getByRole('link', { name: new RegExp(`^${name}`) })
      .click();
  }
}

export const settingField = (page: Page, key: string): Locator =>
  page.locator(`[data-key="${key}"]`).getByRole('textbox').first();
