// From a clean profile: the wizard leads to the first synced instance, with every wrong turn said and
// its way out taken. Then what a person does day by day, against two registries.

import { createServer, type Server } from 'node:net';
import { once } from 'node:events';
import type { Page } from 'playwright';
import { afterAll, beforeAll, expect, it } from 'vitest';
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
} from '../ui/flows/flows.ts';
import { isAlive, nextWindow, startShell, waitForProcess, type Shell } from './shell.ts';
import { describeShell, setStage, type Stage } from './stage.ts';

describeShell('the first run', () => {
  let stage: Stage;
  let shell: Shell;
  let page: Page;
  let elsewhere: TestRegistry;
  let applications: Applications;
  let shanghai: TestDaemon;
  let busy: Server;
  let busyAddress = '';

  beforeAll(async () => {
    stage = await setStage();
    elsewhere = await startRegistry('lab');
    shanghai = await startDaemon({ cluster: 'shanghai', registries: [elsewhere.url] });
    applications = startApplications(elsewhere.url);
    const serviceId = await applications.service({ serviceName: 'orders' });
    for (let count = 0; count < 3; count += 1) {
      await applications.instance(serviceId, { endpoints: [`rest://10.1.1.${count}:8080`] });
    }
    busy = createServer().listen(0, '127.0.0.1');
    await once(busy, 'listening');
    busyAddress = `127.0.0.1:${(busy.address() as { port: number }).port}`;
    shell = await startShell(stage.screen, { settings: 'version: 1\nkeepDaemonOnQuit: false\n' });
    page = await shell.window();
  });

  afterAll(async () => {
    await shell.close();
    applications.stop();
    await shanghai.stop();
    busy.close();
    await elsewhere.close();
    await stage.close();
  });

  /** Two instances go while their syncer is away, and it comes back without a memory of them. */
  const loseTwoWithoutProof = async (): Promise<void> => {
    const gossipPort = Number(shanghai.gossip.split(':')[1]);
    await shanghai.stop();
    for (const id of applications.ids().slice(0, 2)) {
      const [serviceId = '', instanceId = ''] = id.split('/');
      await applications.remove(serviceId, instanceId);
    }
    shanghai = await startDaemon({ cluster: 'shanghai', registries: [elsewhere.url], gossipPort });
  };
  const next = async (heading: string): Promise<void> => {
    await page.getByRole('button', { name: 'Continue' }).click();
    await page.getByRole('heading', { level: 1, name: heading }).waitFor();
  };
  const field = (label: string) => page.getByLabel(label, { exact: true });

  const windowSizes = () =>
    shell.app.evaluate(({ BrowserWindow }) =>
      BrowserWindow.getAllWindows().map((one) => one.getContentSize()),
    );

  it('opens the wizard in a window of its own, and starts nothing unasked', async () => {
    await page.getByRole('button', { name: 'Set up my own' }).click();
    await page.getByRole('heading', { level: 1, name: 'Where is your registry?' }).waitFor();
    expect(await windowSizes()).toEqual([[720, 560]]);
    const process = await shell.process();
    expect(process).toMatchObject({ state: 'stopped', pid: undefined });
  });

  it('says what is wrong with the address of a registry, and what answers at the right one', async () => {
    const address = field('Address of the registry');
    await address.fill('http://127.0.0.1:1');
    await page.getByText('Nothing answers at http://127.0.0.1:1').waitFor();
    await page.getByText('Check that the registry is running').waitFor();
    // A syncer's own port is open, and no registry.
    await address.fill(`http://${shanghai.rpc}`);
    await page.getByText(`http://${shanghai.rpc}`).first().waitFor();
    await page.locator('.checked').getByText('Check').first().waitFor();
    await address.fill(stage.registry.url);
    await page.getByRole('heading', { name: /^ServiceCenter \d/ }).waitFor();
    await field('Name of this site').fill('beijing');
    await next('Which sites should it sync with?');
  });

  it('checks a code without a daemon', async () => {
    await page.getByLabel('Join with a code').check();
    await field('Invitation code').fill(
      '44DG8-ZR000-0TFYD-BMJPZ-338RN-72EWD-Z1GXA-R1T5S-A3EDE-00000',
    );
    await page.getByText('The invitation contains a typo').waitFor();
  });

  it('finds a pool at the RPC port of a syncer, and at its gossip port', async () => {
    await field('Invitation code').fill(`syncer-join:${shanghai.gossip}`);
    await page.getByText(`A member of a pool answers at ${shanghai.gossip}`).waitFor();
    await field('Address of a syncer in the pool').fill(shanghai.rpc);
    await page
      .getByText(`through its gossip port, ${shanghai.gossip.split(':')[1] ?? ''}.`)
      .waitFor();
    await field('Address of a syncer in the pool').fill(shanghai.gossip);
  });

  it('shows the last lines when a port is in use, and lets it be changed', async () => {
    // The ports unfold by themselves if something else on this machine uses the default ones.
    if (await field('RPC address').isHidden()) await page.getByText('Ports of this syncer').click();
    await field('RPC address').fill('127.0.0.1:0');
    await field('Gossip address').fill(busyAddress);
    await page.getByText(`${busyAddress} is in use by another program`).waitFor();
    await next('How many syncers at this site?');
    await page.getByRole('button', { name: 'Start', exact: true }).click();
    await waitForProcess(shell, ({ state }) => state === 'failed');
    const ports = page.locator('[data-tick=ports]');
    await ports.getByText(`${busyAddress} is in use by another program`).waitFor();
    await page.locator('details summary').click();
    await page.locator('details pre').filter({ hasText: busyAddress }).waitFor();

    await ports.getByRole('link', { name: 'Change' }).click();
    await field('Gossip address').fill('127.0.0.1:0');
    await next('How many syncers at this site?');
  });

  it('ticks off its list, and then opens the main window, with nothing to undo', async () => {
    await page.getByRole('button', { name: 'Start', exact: true }).click();
    await page.getByRole('heading', { name: 'beijing is in sync with shanghai' }).waitFor();
    await expect
      .poll(() => page.locator('[data-tick=copy]').innerText(), { timeout: flowPatienceMs })
      .toContain('orders from shanghai can be found here, and 2 more copies');
    expect(await page.locator('[data-tick][data-tone=good]').count()).toBe(4);
    expect(await copiesIn(stage.registry.url)).toBeGreaterThan(0);
    page = await nextWindow(shell, () =>
      page.getByRole('button', { name: 'Open the overview' }).click(),
    );
    await page
      .getByText(/In sync with 1 site/)
      .first()
      .waitFor();
    const [[width = 0] = [], ...others] = await windowSizes();
    expect(width).toBeGreaterThan(720);
    expect(others).toEqual([]);
    expect(await page.getByRole('button', { name: 'Undo' }).count()).toBe(0);
  });

  it('shows an instance of the other site appear, change and disappear', () =>
    followAnInstance(page, applications, 'shanghai'));

  it('keeps page and filter when reloaded', () => reloadInPlace(page));

  it('changes language and theme at once', () => changeLanguageAndTheme(page));

  it('pauses a link, and resumes it', () => pauseALink(page, applications, 'shanghai'));

  it('says that the registry is down, and continues when it is back', async () => {
    await goTo(page, 'overview', 'Overview');
    // It accepts connections, and answers nothing.
    process.kill(stage.registry.pid, 'SIGSTOP');
    try {
      const problem = page
        .locator('main li details')
        .filter({ hasText: 'The registry does not answer' });
      await problem.locator('summary').click();
      await problem.locator('p').first().waitFor();
      await page.getByRole('heading', { level: 1, name: 'The registry does not answer' }).waitFor();
    } finally {
      process.kill(stage.registry.pid, 'SIGCONT');
    }
    await page.getByRole('heading', { level: 1, name: 'In sync with 1 site' }).waitFor();
  });

  it('returns to the previous settings after a harmful change', async () => {
    const before = await shell.daemonPid();
    await goTo(page, 'settings?section=registry', 'Settings');
    const addresses = page
      .locator('.field')
      .filter({ has: page.getByText('registry.addresses', { exact: true }) })
      .locator('textarea');
    await addresses.fill('http://127.0.0.1:1');
    await page.getByRole('button', { name: 'Review and apply' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Apply' }).click();
    await page.getByText('waiting for a restart').waitFor();
    await page.getByRole('button', { name: 'Restart now' }).click();
    await page.getByText('Worse than before the change').waitFor();
    expect(await shell.daemonPid()).not.toBe(before);
    await page.getByRole('button', { name: 'Undo' }).click();
    await expect
      .poll(() => addresses.inputValue(), { timeout: flowPatienceMs })
      .toBe(stage.registry.url);
    await goTo(page, 'overview', 'Overview');
    await page.getByRole('heading', { level: 1, name: 'In sync with 1 site' }).waitFor();
  });

  it('holds unproven removals until a person approves them', async () => {
    await goTo(page, 'settings?key=guard.count', 'Settings');
    const value = (key: string) =>
      page
        .locator('.field')
        .filter({ has: page.getByText(key, { exact: true }) })
        .locator('input');
    await value('guard.count').fill('0');
    await page.getByRole('button', { name: 'Apply', exact: true }).click();
    await page.getByText('Applied.').first().waitFor();
    await loseTwoWithoutProof();
    await stage.tray.waitFor(/2 removals from shanghai wait for you/);
    const copies = await copiesIn(stage.registry.url);
    await approveHeld(page, 2);
    await expect
      .poll(() => copiesIn(stage.registry.url), { timeout: flowPatienceMs })
      .toBe(copies - 2);
  });

  it('leaves nothing behind', async () => {
    const daemon = await shell.daemonPid();
    await shell.close();
    expect(isAlive(daemon)).toBe(false);
  });
});
