// The bar of the sample sites in a browser, with the five daemons of the demo.

import { describe, it } from 'vitest';
import { withDemo } from '../../daemon/cli/demo/demo.ts';
import { skipNote } from '../support/missing.ts';
import { ensurePage } from '../web/page.ts';
import { flowPatienceMs } from './flows/flows.ts';
import { button } from './flows/managing.ts';
import { browserMissing, launchBrowser, shortVisitFlags } from './support/browser.ts';
import { eventually } from './support/open-page.ts';

const missing = browserMissing();

describe.skipIf(missing !== undefined)(`the sample sites${skipNote(missing)}`, () => {
  it('let a person stop and start the hub while it is shown', { timeout: 300_000 }, async () => {
    ensurePage();
    const options = { version: 'test', folder: undefined, isInteractive: true, wantsPage: true };
    await withDemo(options, async ({ pageLink = '' }) => {
      await using browser = await launchBrowser(shortVisitFlags);
      const page = await browser.newPage({ locale: 'en-GB' });
      page.setDefaultTimeout(flowPatienceMs);
      await page.goto(pageLink);
      await button(page, 'Stop the hub').waitFor();
      const hub = new URL('/#/overview?at=guangzhou', pageLink).href;
      // The page of another site is another document.
      const openHub = async () => {
        await page.goto('about:blank');
        await page.goto(hub);
      };
      const place = () => new URL(page.url()).hash;

      await openHub();
      await page.locator('header > .measured').waitFor({ state: 'attached' });
      await button(page, 'Stop the hub').click();
      await eventually(place).toBe('#/all-sites');
      await page.getByRole('heading', { level: 1, name: /guangzhou/ }).waitFor();

      await openHub();
      await page.getByText(/Reason: guangzhou was stopped at/).waitFor();
      await button(page, 'Start guangzhou again').click();
      await eventually(place).toBe('#/all-sites');
      await button(page, 'Stop the hub').waitFor();
    });
  });
});
