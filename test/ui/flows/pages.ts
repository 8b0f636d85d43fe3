// The pages that tests walk through, whatever serves them.

import type { Page } from 'playwright';

/** Every page that a daemon has something for, and every step of the wizard. */
export const addresses = [
  'overview',
  'overview?view=table',
  'services',
  'service?name=orders',
  'instances',
  'clusters',
  'rules',
  'rules?tab=yaml',
  'held',
  'move',
  'activity',
  'diagnostics',
  'logs',
  'settings',
  'settings?section=sync',
  'settings?section=security',
  'site?name=shanghai',
  'wizard?step=registry',
  'wizard?step=pool',
  'wizard?step=syncers',
  'wizard?step=start',
] as const;

/** What an English page shows while its content is on the way. */
const placeholder = /Loading .+ …|Waiting for the state|No log lines|Checking … \d/;

/** Waits until the page shows its content. The heading is there before it. */
export async function waitForContent(page: Page): Promise<void> {
  const main = page.locator('main');
  await main.locator('h1').waitFor();
  const pending = main.getByText(placeholder).or(main.locator('[aria-busy=true]'));
  // Folded sections load only when they are opened.
  await pending.filter({ visible: true }).first().waitFor({ state: 'detached' });
}
