// Tests the page of a real daemon in a real Chromium: what people do every day on a machine without a
// desktop, with two registries, and the accessibility of every page.

import { readFile } from 'node:fs/promises';
import { strFromU8, unzipSync } from 'fflate';
import type { Browser, Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startApplications, type Applications } from '../support/application.ts';
import { copiesIn } from '../support/copies-in.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { startRegistry, type TestRegistry } from '../support/registry.ts';
import {
  approveHeld,
  changeLanguageAndTheme,
  flowPatienceMs,
  followAnInstance,
  goTo,
  pauseALink,
  reloadInPlace,
} from './flows/flows.ts';
import { seriousFindings } from './flows/accessibility.ts';
import { browserMissing, launchBrowser, shortVisitFlags } from './support/browser.ts';
import { ensurePage } from '../web/page.ts';
import { syncer } from '../web/ui-session.ts';

const missing = browserMissing();

describe.skipIf(missing !== undefined)(
  `the page of a daemon in Chromium${missing === undefined ? '' : ` (skipped: ${missing})`}`,
  { timeout: 300_000 },
  () => {
    const registries: TestRegistry[] = [];
    let browser: Browser;
    let page: Page;
    let beijing: TestDaemon;
    let shanghai: TestDaemon;
    let applications: Applications;
    const complaints: string[] = [];

    beforeAll(async () => {
      ensurePage();
      registries.push(await startRegistry('lab'), await startRegistry('lab'));
      const [here, there] = registries as [TestRegistry, TestRegistry];
      shanghai = await startDaemon({ cluster: 'shanghai', registries: [there.url] });
      applications = startApplications(there.url);
      const serviceId = await applications.service({ serviceName: 'orders' });
      for (let count = 0; count < 3; count += 1) {
        await applications.instance(serviceId, { endpoints: [`rest://10.1.1.${count}:8080`] });
      }
      beijing = await startDaemon({
        cluster: 'beijing',
        registries: [here.url],
        join: [shanghai.gossip],
        flags: ['--ui-addr', '127.0.0.1:0'],
        env: { SYNCER_GUARD_COUNT: '0' },
      });
      browser = await launchBrowser(shortVisitFlags);
      const context = await browser.newContext({ locale: 'en-GB', colorScheme: 'dark' });
      page = await context.newPage();
      page.setDefaultTimeout(flowPatienceMs);
      page.on('pageerror', (error) => complaints.push(error.message));
      await page.goto(await syncer(beijing.dataDir, 'ui'));
    }, 300_000);

    afterAll(async () => {
      await browser.close();
      applications.stop();
      await beijing.stop();
      await shanghai.stop();
      for (const registry of registries) await registry.close();
    }, 300_000);

    it('opens with the link of `syncer ui`, and sums up the state in one sentence', async () => {
      await page.getByText(/In sync with 1 site/).waitFor();
    });

    it('shows an instance of the other site appear, change and disappear', () =>
      followAnInstance(page, applications, 'shanghai'));

    it('keeps page and filter when reloaded', () => reloadInPlace(page));

    it('asks the other site for the name of a service, and tries nothing outside reach.try', async () => {
      await page.evaluate("location.hash = '#/service?name=orders'");
      await page.getByRole('row', { name: /^shanghai.*orders/ }).waitFor();
      await page.getByRole('row', { name: /^beijing.*from shanghai.*orders/ }).waitFor();
      await page.getByRole('button', { name: 'Try its addresses now' }).click();
      await page.getByText('No address was tried.').waitFor();
      await goTo(page, 'instances', 'Instances');
    });

    it('changes language and theme at once', () => changeLanguageAndTheme(page));

    it('pauses a link, and resumes it', () => pauseALink(page, applications, 'shanghai'));

    it('tries the other site first, and downloads the support bundle', async () => {
      await goTo(page, 'diagnostics', 'Diagnostics');
      const titles = (): Promise<string[]> =>
        page.getByRole('region', { name: 'Other sites' }).locator('h3').allTextContents();
      await expect
        .poll(async () => (await titles()).slice(0, 2), { timeout: flowPatienceMs })
        .toEqual(['Other sites', 'Site shanghai']);
      await page.getByRole('button', { name: 'Preview' }).click();
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('button', { name: 'Save the file' }).click(),
      ]);
      const files = unzipSync(await readFile(await download.path()));
      expect(strFromU8(files['diagnostics.json'] ?? new Uint8Array())).toContain('peer:shanghai');
    });

    it('has no serious accessibility problem on any page in either theme', async () => {
      expect(await seriousFindings(page)).toEqual([]);
    });

    it(
      'says that the registry is down, and continues when it is back',
      { tags: 'posix' },
      async () => {
        const pid = registries[0]?.pid ?? 0;
        await goTo(page, 'overview', 'Overview');
        process.kill(pid, 'SIGSTOP');
        try {
          await page.getByText('The registry does not answer').first().waitFor();
          await goTo(page, 'services', 'Services');
          await page.getByText(/^The registry has not answered since \d/).waitFor();
          await goTo(page, 'overview', 'Overview');
        } finally {
          process.kill(pid, 'SIGCONT');
        }
        await page.getByText(/In sync with 1 site/).waitFor();
      },
    );

    it('holds unproven removals until a person approves them', async () => {
      const url = registries[0]?.url ?? '';
      const copies = await copiesIn(url);
      // Two instances leave while their syncer is down. It has no data when it starts again, so it cannot prove this.
      const gossipPort = Number(shanghai.gossip.split(':')[1]);
      await shanghai.stop();
      for (const id of applications.ids().slice(0, 2)) {
        const [serviceId = '', instanceId = ''] = id.split('/');
        await applications.remove(serviceId, instanceId);
      }
      shanghai = await startDaemon({
        cluster: 'shanghai',
        registries: [registries[1]?.url ?? ''],
        gossipPort,
      });
      await approveHeld(page, 2);
      await expect.poll(() => copiesIn(url), { timeout: flowPatienceMs }).toBe(copies - 2);
    });

    it('says that the daemon has stopped, and how old the data is', async () => {
      await goTo(page, 'overview', 'Overview');
      expect(await beijing.stop()).toBe(0);
      await page.locator('.notice').first().waitFor();
      expect(complaints).toEqual([]);
    });
  },
);
