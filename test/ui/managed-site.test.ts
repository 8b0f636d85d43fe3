// The web UI of a workstation, for two sites that it manages. All three are whole daemons.

import { readFile } from 'node:fs/promises';
import { strFromU8, unzipSync } from 'fflate';
import type { Page } from 'playwright';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startApplications } from '../support/application.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { skipNote } from '../support/missing.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { ensurePage } from '../web/page.ts';
import { axeFindings } from './flows/accessibility.ts';
import { flowPatienceMs, goTo } from './flows/flows.ts';
import {
  button,
  chooseSite,
  navigate,
  settingField,
  showsSite,
  switchSite,
} from './flows/managing.ts';
import { browserMissing, launchBrowser, shortVisitFlags } from './support/browser.ts';
import { eventually } from './support/open-page.ts';

const missing = browserMissing();

async function ask({ dataDir }: TestDaemon, words: string): Promise<string> {
  const { code, out, error } = await askSyncer(dataDir, words.split(' '));
  if (code !== 0) throw new Error(`syncer ${words}: ${out}${error}`);
  return out.trim();
}

describe.skipIf(missing !== undefined)(
  `the page of a managed site${skipNote(missing)}`,
  { timeout: 300_000 },
  () => {
    const started = new AsyncDisposableStack();
    const complaints: string[] = [];
    let ops: TestDaemon, hub: TestDaemon, lab: TestDaemon;
    let page: Page;
    const dialog = () => page.getByRole('dialog');

    async function start(cluster: string, flags: readonly string[]): Promise<TestDaemon> {
      const ports = { gossipPort: await freePort(), rpcPort: await freePort() };
      // Without the `--sc-addr` that follows `daemon`.
      const wrap = (command: readonly string[]) => command.toSpliced(3, 2);
      const daemon = await startDaemon({
        cluster,
        node: `${cluster}-a`,
        registries: [],
        flags,
        wrap,
        ...ports,
      });
      return started.adopt(daemon, async () => {
        await daemon.stop();
      });
    }

    async function startSite(name: string): Promise<TestDaemon> {
      const { url } = started.adopt(await startRegistry('lab'), (registry) => registry.close());
      const applications = started.adopt(startApplications(url), (running) => running.stop());
      const serviceId = await applications.service({ serviceName: `of-${name}` });
      await applications.instance(serviceId, {
        endpoints: [`rest://127.0.0.1:${await freePort()}`],
      });
      return start(name, ['--sc-addr', url]);
    }

    beforeAll(async () => {
      ensurePage();
      const workstation = ['--registry-kind', 'none', '--ui-addr', '127.0.0.1:0'];
      [hub, lab, ops] = await Promise.all([
        startSite('hub'),
        startSite('lab'),
        start('ops', workstation),
      ]);
      for (const guest of [ops, lab]) {
        const { code } = JSON.parse(await ask(hub, 'invite --json')) as { code: string };
        await ask(guest, `join ${code}`);
      }
      const browser = started.use(await launchBrowser(shortVisitFlags));
      page = await browser.newPage({ locale: 'en-GB' });
      page.setDefaultTimeout(flowPatienceMs);
      page.on('pageerror', (error) => complaints.push(error.message));
      await page.goto(await ask(ops, 'ui'));
    }, 300_000);

    afterAll(() => started.disposeAsync(), 300_000);

    it('gives a workstation only its own pages, and no switcher before a grant', async () => {
      await page.waitForURL(/#\/all-sites$/);
      expect(await page.getByRole('navigation').getByRole('link').allInnerTexts()).toEqual([
        'All sites',
        'Peers',
        'Activity',
        'Diagnostics',
        'Logs',
        'Settings',
      ]);
      expect(await button(page, /^Switch site/).count()).toBe(0);
      await navigate(page, 'Peers');
      await page.getByRole('heading', { name: 'The pool has 2 other members' }).waitFor();
      expect(await page.locator('main').getByRole('link').allInnerTexts()).toEqual([]);
    });

    it('is refused without a grant, and then follows the role', async () => {
      await goTo(page, 'overview?at=lab', 'Overview');
      await page.getByRole('alert').getByText('lab does not let ops manage it').waitFor();
      await ask(lab, 'managers allow ops --role viewer --yes');
      await page.getByText('lab · managed from ops · Viewer').waitFor();
      expect(await button(page, /^(Pause|Restart)/).count()).toBe(0);
      for (const site of [lab, hub]) await ask(site, 'managers allow ops --role admin --yes');
      await button(page, 'Restart …').click();
      await dialog().getByRole('heading', { name: 'At lab Restart the syncers?' }).waitFor();
      await dialog().getByText('Restarts lab-a.').waitFor();
      await button(dialog(), 'Cancel').click();
      await button(page, /^Switch site/).click();
      await page.getByRole('option', { name: 'hub' }).first().waitFor();
      expect(await axeFindings(page)).toEqual([]);
      await page.keyboard.press('Escape');
    });

    it('keeps every request and link at the site, and offers nothing that is local', async () => {
      const strays: string[] = [];
      await page.route('**/api/*', (route) => {
        const { at } = route.request().postDataJSON() as { at?: { site: string } };
        const url = route.request().url();
        // The switcher reads the manager's own state, as All sites does.
        const isOfSwitcher = at === undefined && url.endsWith('/api/state');
        if (at?.site !== 'lab' && !isOfSwitcher) strays.push(url);
        return route.continue();
      });
      const pages = {
        Overview: 'hub',
        Services: 'of-hub',
        Instances: 'of-lab',
        Peers: 'lab-a',
        Rules: 'Offered from here',
        Removals: 'Nothing to decide',
        Activity: 'Copies of hub',
        Logs: 'ready',
        Settings: 'Connection',
      };
      for (const [name, text] of Object.entries(pages)) {
        await navigate(page, name);
        await page.locator('main').getByText(text).first().waitFor({ state: 'attached' });
        expect(
          await page.locator('main a[href]:not([href*="at=lab"])').allInnerTexts(),
          name,
        ).toEqual([]);
        expect(await button(page, /^(Leave|Stop)/).count(), name).toBe(0);
      }
      await navigate(page, 'Access control');
      await page.locator('[data-key="ui.bind"]').waitFor();
      expect(await page.getByRole('heading', { name: 'Tokens' }).count()).toBe(0);
      await page.unrouteAll({ behavior: 'wait' });
      expect(strays).toEqual([]);
    });

    it('answers why with a command that works here, and saves the bundle of the site', async () => {
      await page.keyboard.press('Control+k');
      await dialog().getByRole('combobox').fill('of-hubb');
      await dialog().getByRole('option', { name: /^Why/ }).click();
      await dialog()
        .getByText(/^syncer .* --at lab$/)
        .waitFor();
      await goTo(page, 'diagnostics?do=bundle&at=lab', 'Diagnostics');
      const saving = page.waitForEvent('download');
      await button(dialog(), /^Save/).click();
      const saved = await saving;
      expect(saved.suggestedFilename()).toMatch(/^syncer-lab-/);
      const files = unzipSync(await readFile(await saved.path()));
      expect(JSON.parse(strFromU8(files['daemon-version.json']!))).toMatchObject({ pid: lab.pid });
    });

    it('takes no draft to another site', async () => {
      await navigate(page, 'Settings', 'Pool');
      await settingField(page, 'calls.ports').fill('22000-22999');
      await chooseSite(page, 'hub');
      await button(dialog(), 'Cancel').click();
      expect(page.url()).toContain('at=lab');
      expect(await settingField(page, 'calls.ports').inputValue()).toBe('22000-22999');

      await page.keyboard.press('Control+k');
      await dialog().getByRole('combobox').fill('hub');
      await dialog().getByRole('option', { name: 'Switch to hub' }).click();
      await button(dialog(), 'Discard and switch').click();
      await showsSite(page, 'hub');
      await navigate(page, 'Pool');
      expect(await settingField(page, 'calls.ports').inputValue()).not.toBe('22000-22999');
    });

    it('sets up calls at both ends in one step', async () => {
      // No manager may open the loopback of a machine.
      await ask(lab, 'config set calls.serve=127.0.0.1:1024-65535 --yes');
      await page.keyboard.press('Control+k');
      await dialog().getByRole('combobox').fill('call lab');
      await dialog().getByRole('option', { name: 'Call lab through the pool' }).click();
      await dialog().getByText('Whoever reaches the syncer of hub').waitFor();
      await button(dialog(), 'Call through the pool').click();
      await dialog().waitFor({ state: 'detached' });
      expect(await ask(hub, 'config show')).toMatch(/via\W+pool/);
      await eventually(() => ask(lab, 'calls --json')).toMatch(/"allowedCount": ?1/);
    });

    it('allows another manager, and revokes its own access only after a typed name', async () => {
      await navigate(page, 'Settings', 'Managers');
      const member = page.getByRole('combobox', { name: 'Member' });
      await eventually(() => member.locator('option').allTextContents()).toEqual([
        'Choose …',
        'ops',
        'lab',
      ]);
      await member.selectOption('lab');
      await button(page, 'Allow …').click();
      await button(dialog(), 'Allow').click();
      await page.getByRole('row', { name: /^lab Viewer.*@ops/ }).waitFor();
      expect(await axeFindings(page)).toEqual([]);
      await button(page, /^Revoke.*ops/).click();
      await dialog().getByRole('textbox').fill('hub');
      await button(dialog(), 'Revoke').click();
      await page.locator('main').getByText('hub does not let ops manage it').first().waitFor();
    });

    it.for([
      ['manage.too-old', /is too old/],
      ['manage.timeout', /did not answer within 10/],
    ] as const)('explains %s', async ([code, text]) => {
      const json = {
        code,
        parameters: { site: 'hub', seconds: 10, ownVersion: '9.0.0' },
        message: '',
      };
      await page.route('**/api/watchState', (route) => route.fulfill({ status: 503, json }));
      await page.getByText(text).first().waitFor();
      await page.unrouteAll({ behavior: 'wait' });
    });

    it('shows nothing of a site that was stopped, and says so in the switcher', async () => {
      await switchSite(page, 'lab');
      await navigate(page, 'Overview');
      await lab.stop();
      await page.getByText(/lab is away.*This page shows the state of/).waitFor();
      await page.getByRole('heading', { name: 'The state is unknown' }).waitFor();
      expect(await button(page, 'Restart …').isDisabled()).toBe(true);
      await button(page, /^Switch site/).click();
      await page.getByRole('option', { name: /lab Stopped at/ }).waitFor();
      expect(complaints).toEqual([]);
    });
  },
);
