// From a clean profile to a workstation that manages a site.

import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, it } from 'vitest';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { flowPatienceMs } from '../ui/flows/flows.ts';
import { button, navigate, switchSite } from '../ui/flows/managing.ts';
import { nextWindow, startShell } from './shell.ts';
import { describeShell, setStage } from './stage.ts';

describeShell('the first run of a workstation', () => {
  it('asks for a name and an invitation, says what to run at a site, and then manages it', async ({
    onTestFinished,
  }) => {
    const stage = await setStage();
    onTestFinished(() => stage.close());
    const registry = await startRegistry('lab');
    onTestFinished(() => registry.close());
    const [gossipPort, rpcPort] = [await freePort(), await freePort()];
    const folder = await mkdtemp(path.join(tmpdir(), 'hub-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    const configFile = path.join(folder, 'syncer.yaml');
    await writeFile(configFile, '{}\n');
    const hub = await startDaemon({
      cluster: 'hub',
      registries: [registry.url],
      gossipPort,
      rpcPort,
      flags: ['--config', configFile],
    });
    onTestFinished(async () => {
      await hub.stop();
    });
    const ask = async (command: string): Promise<unknown> =>
      JSON.parse((await askSyncer(hub.dataDir, [...command.split(' '), '--json'])).out);
    const { code } = (await ask('invite')) as { code: string };
    const shell = await startShell(stage.screen, {
      settings: 'version: 1\nkeepDaemonOnQuit: false\n',
    });
    onTestFinished(() => shell.close());
    const page = await shell.window();

    await page.getByRole('button', { name: 'Manage other machines' }).click();
    await page.getByLabel('Name of this workstation').fill('ops');
    await page.getByRole('button', { name: 'Continue' }).click();
    await page.getByLabel('Invitation code').fill(code);
    await page.getByText('You will join the pool of hub').waitFor();
    const field = (label: string) => page.getByLabel(label, { exact: true });
    if (await field('RPC address').isHidden()) await page.getByText('Ports of this syncer').click();
    for (const label of ['RPC address', 'Gossip address']) await field(label).fill('127.0.0.1:0');
    await page.getByRole('button', { name: 'Start', exact: true }).click();
    await page
      .getByRole('heading', { name: 'ops is connected to hub' })
      .waitFor({ timeout: flowPatienceMs });
    await page.getByText('syncer managers allow ops --role admin').waitFor();
    expect(await ask('status')).toMatchObject({
      pool: { sites: ['hub'], workstations: { names: ['ops'] } },
    });

    await ask('managers allow ops --role admin --yes');
    const window = await nextWindow(shell, () => button(page, 'Show all sites').click());
    await switchSite(window, 'hub');
    await navigate(window, 'Rules');
    await window.getByRole('radiogroup').getByText('YAML').click();
    await window
      .locator('textarea')
      .fill('export:\n  - { match: { service: payroll }, action: exclude }\n');
    await button(window, /^Apply/).click();
    await button(window, 'Undo').waitFor();
    expect(await readFile(configFile, 'utf8')).toContain('payroll');
  });
});
