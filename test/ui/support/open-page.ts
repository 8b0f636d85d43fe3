// The page over the fake host in a real Chromium, for tests.

import type { Browser, Page } from 'playwright';
import { expect, it as plainIt } from 'vitest';
import { zoneAtNoon } from '../../support/time-zone.ts';
import { createFakeDesktop, type FakeDesktopOptions } from '../fake-host/desktop.ts';
import type { Scenario } from '../fake-host/scenario.ts';
import { startFakeHost } from '../fake-host/host.ts';
import { browserMissing, launchBrowser, shortVisitFlags } from './browser.ts';
import { buildPage } from './build-page.ts';
import { giveDesktop } from './desktop-bridge.ts';

/** As long as a busy machine may need; what comes at once is seen at once. */
const patienceMs = 60_000;

export const eventually = <T>(read: () => T | Promise<T>, message?: string) =>
  expect.poll(read, { timeout: patienceMs, ...(message === undefined ? {} : { message }) });

export interface Opened {
  readonly page: Page;
  readonly url: string;
  /** What the page has said on the console, and what it has thrown. */
  readonly complaints: readonly string[];
  /** Goes to an address of the page, which is loaded once. */
  visit(address: string): Promise<void>;
  /** Cuts every connection to the host. */
  cut(): void;
}

interface Wish extends Partial<FakeDesktopOptions> {
  /** Who may take part in the pool. */
  readonly securityMode?: 'open' | 'closed';
  readonly isManager?: boolean;
  readonly hasUndoneChange?: boolean;
  /** In a browser, with the role Viewer. */
  readonly viewer?: boolean;
}

/** Opens the page for one test, and with an `address`, waits until that shows the daemon's state. */
export type Open = (scenario: Scenario, address?: string, wish?: Wish) => Promise<Opened>;

const missing = browserMissing();

/** The test files of a worker share one browser. */
const itWithBrowser = plainIt.extend<{
  $worker: { shared: { browser: Browser; pageFolder: string } | undefined };
}>({
  shared: [
    // oxlint-disable-next-line no-empty-pattern -- vitest reads the fixtures that it needs from this pattern
    async ({}, use) => {
      if (missing !== undefined) return use(undefined);
      await using built = await buildPage();
      await using browser = await launchBrowser(shortVisitFlags);
      await use({ browser, pageFolder: built.folder });
    },
    { scope: 'worker' },
  ],
});

export const it = itWithBrowser.extend<{ open: Open }>({
  open: async ({ shared, skip }, use) => {
    if (shared === undefined) return skip(missing);
    const { browser, pageFolder } = shared;
    await using opened = new AsyncDisposableStack();
    await use(async (scenario, address, wish = {}) => {
      const { securityMode, isManager, hasUndoneChange, viewer = false, ...desktop } = wish;
      const host = opened.use(
        await startFakeHost({ scenario, securityMode, isManager, hasUndoneChange, pageFolder }),
      );
      const context = opened.use(
        await browser.newContext({
          viewport: { width: 1_000, height: 700 },
          reducedMotion: 'reduce',
          locale: 'en-GB',
          timezoneId: zoneAtNoon(),
        }),
      );
      // Otherwise `route.fetch` may reuse this connection just as the server closes it for being idle.
      const headers = { connection: 'close' };
      await context.request.get(host.link(viewer ? 'viewer' : 'administrator'), { headers });
      if (!viewer) await giveDesktop(context, createFakeDesktop({ wizardDone: true, ...desktop }));
      context.setDefaultTimeout(patienceMs);
      const page = await context.newPage();
      // A handler that is still answering a request would throw when the page closes.
      opened.defer(() => page.unrouteAll({ behavior: 'ignoreErrors' }));
      const complaints: string[] = [];
      page.on('pageerror', (error) => complaints.push(error.message));
      page.on('console', (message) => {
        // The browser notes each request that fails.
        const expected =
          scenario === 'error' && message.text().startsWith('Failed to load resource');
        if (message.type() === 'error' && !expected) complaints.push(message.text());
      });
      const visit = async (to: string): Promise<void> => {
        if (page.url().startsWith(host.url)) {
          await page.evaluate(`location.hash = ${JSON.stringify(`#/${to}`)}`);
        } else await page.goto(`${host.url}/#/${to}`);
        await page.locator('main h1').waitFor();
      };
      if (address !== undefined) await visit(address);
      // The heading is there before the daemon's state, which enables buttons and reorders columns.
      if (address?.startsWith('wizard') === false) {
        await page.locator('header > .measured').waitFor({ state: 'attached' });
      }
      return { page, url: host.url, complaints, visit, cut: () => host.cut() };
    });
  },
});
