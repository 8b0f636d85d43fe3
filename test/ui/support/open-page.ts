// The page over the fake host in a real Chromium, for tests.

import type { Browser, Page } from 'playwright';
import { afterAll, beforeAll, expect, it, type TestAPI } from 'vitest';
import { zoneAtNoon } from '../../support/time-zone.ts';
import { createFakeDaemon } from '../fake-host/daemon.ts';
import { createFakeDesktop, type FakeDesktopOptions } from '../fake-host/desktop.ts';
import type { Scenario } from '../fake-host/scenario.ts';
import { startFakeHost } from '../fake-host/server.ts';
import { browserMissing, launchBrowser } from './browser.ts';
import { buildPage, type BuiltPage } from './build-page.ts';
import { giveDesktop } from './desktop-bridge.ts';

/** Waits as long as a busy machine may need; what comes at once is seen at once. */
export const eventually = <T>(read: () => T | Promise<T>, message?: string) =>
  expect.poll(read, { timeout: 20_000, ...(message === undefined ? {} : { message }) });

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
  readonly standing?: 'open' | 'closed';
  /** In a browser, with the role Viewer. */
  readonly viewer?: boolean;
}

/** Opens the page for one test, and with an `address`, waits until that shows the daemon's state. */
export type Open = (scenario: Scenario, address?: string, wish?: Wish) => Promise<Opened>;

/** Returns `it` for tests that open the page. Each test file calls this once. */
export function itWithPage(): TestAPI<{ open: Open }> {
  const missing = browserMissing();
  let built: BuiltPage | undefined;
  let browser: Browser | undefined;

  beforeAll(async () => {
    if (missing !== undefined) return;
    built = await buildPage();
    browser = await launchBrowser();
  }, 180_000);
  afterAll(async () => {
    await browser?.close();
    await built?.[Symbol.asyncDispose]();
  });

  return it.extend<{ open: Open }>({
    open: async ({ skip }, use) => {
      skip(missing !== undefined, missing);
      await using opened = new AsyncDisposableStack();
      await use(
        async (scenario, address, { standing = 'closed', viewer = false, ...desktop } = {}) => {
          const host = opened.use(
            await startFakeHost({
              pageFolder: built!.folder,
              daemon: createFakeDaemon({
                scenario,
                standing,
                role: viewer ? 'viewer' : 'administrator',
              }),
              desktop: createFakeDesktop({ wizardDone: true, ...desktop }),
            }),
          );
          const context = opened.use(
            await browser!.newContext({
              viewport: { width: 1_000, height: 700 },
              reducedMotion: 'reduce',
              locale: 'en-GB',
              timezoneId: zoneAtNoon(),
            }),
          );
          if (!viewer) await giveDesktop(context);
          const page = await context.newPage();
          // A handler that is still answering a request would throw when the page closes.
          opened.defer(() => page.unrouteAll({ behavior: 'ignoreErrors' }));
          const complaints: string[] = [];
          page.on('pageerror', (error) => complaints.push(error.message));
          page.on('console', (message) => {
            // The fake host answers with 500 where the scenario wants failures; the browser notes each.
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
        },
      );
    },
  });
}
