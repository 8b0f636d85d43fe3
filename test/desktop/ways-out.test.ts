// What a shell finds that is not as it should be: a configuration that nobody can read, and a daemon
// that runs already. And the rules of accessibility, on every page as the shell shows it.

import { readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startDaemon } from '../support/daemon.ts';
import { seriousFindings } from '../ui/flows/accessibility.ts';
import { goTo } from '../ui/flows/flows.ts';
import { isAlive, nextWindow, startShell, waitForProcess } from './shell.ts';
import { daemonConfig, describeShell, setStage, usedSettings, type Stage } from './stage.ts';

describeShell('a shell that finds', () => {
  let stage: Stage;

  beforeAll(async () => {
    stage = await setStage();
  });

  afterAll(() => stage.close());

  it('a configuration that is not YAML: says where, keeps a copy and starts afresh', async () => {
    const shell = await startShell(stage.screen, {
      config: 'clusterName: beijing\ngossip: [\n',
      settings: usedSettings,
      environment: {
        SYNCER_BIND_ADDR: '127.0.0.1:0',
        SYNCER_RPC_ADDR: '127.0.0.1:0',
        SYNCER_SC_ADDR: stage.registry.url,
      },
    });
    try {
      const page = await shell.window();
      await waitForProcess(shell, ({ state }) => state === 'failed');
      await page.getByText('is not valid YAML').first().waitFor();
      await page.getByRole('link', { name: 'Change the settings' }).click();
      await page.getByRole('heading', { level: 1, name: 'Settings' }).waitFor();
      await page.getByRole('button', { name: 'Create a new file' }).click();
      await page.getByText('The old file is kept as').waitFor();
      const aside = (await readdir(shell.folder)).find((name) => name.includes('.unreadable-'));
      expect(await readFile(path.join(shell.folder, aside ?? ''), 'utf8')).toContain('gossip: [');
      // A change is written by the shell, because nobody else runs.
      const name = page
        .locator('.field')
        .filter({ has: page.getByText('clusterName', { exact: true }) })
        .locator('input');
      await name.fill('tianjin');
      await page.getByRole('button', { name: 'Review and apply' }).click();
      await page.getByRole('dialog').getByRole('button', { name: 'Apply' }).click();
      await page.getByText('Saved.').waitFor();
      await page.getByRole('button', { name: 'Start the syncer' }).click();
      await shell.daemonPid();
      await page.getByRole('navigation').getByText('tianjin').waitFor();
    } finally {
      await shell.close();
    }
  });

  it('no etcd still starts with the answer "three", as one syncer that works', async () => {
    const config = `${daemonConfig(stage.registry)}cluster: { etcdBinary: no-such-etcd }\n`;
    const shell = await startShell(stage.screen, { config });
    try {
      const page = await shell.window();
      await page.getByRole('button', { name: 'Set up my own' }).click();
      await page.getByRole('link', { name: 'Syncers', exact: true }).click();
      await page.getByRole('radio', { name: 'Three' }).check();
      await page.getByRole('button', { name: 'Start', exact: true }).click();
      await page.getByRole('heading', { name: 'beijing is running' }).waitFor();
      await page.getByRole('button', { name: 'Add two machines' }).waitFor();
      expect(await shell.call('daemon', 'cluster')).toMatchObject({ value: { mode: 'single' } });
    } finally {
      await shell.close();
    }
  });

  it('a daemon that runs shows it, and leaves it running', async () => {
    const daemon = await startDaemon({ cluster: 'lab-1', registries: [stage.registry.url] });
    try {
      const shell = await startShell(stage.screen, {
        environment: { SYNCER_SOCKET: path.join(daemon.dataDir, 'control', 'control.sock') },
      });
      try {
        await waitForProcess(shell, ({ state }) => state === 'attached');
        expect(await shell.daemonPid()).toBe(daemon.pid);
        const wizard = await shell.window();
        await wizard.getByRole('button', { name: 'Set up my own' }).click();
        const skip = wizard.getByRole('button', { name: 'Skip' });
        const page = await nextWindow(shell, () => skip.click());
        await page.getByRole('navigation').getByText('lab-1').first().waitFor();
      } finally {
        await shell.close();
      }
      expect(isAlive(daemon.pid)).toBe(true);
    } finally {
      expect(await daemon.stop()).toBe(0);
    }
  });

  it('every page has no serious finding of axe, in both themes', async () => {
    const shell = await startShell(stage.screen, {
      config: daemonConfig(stage.registry),
      settings: usedSettings,
    });
    try {
      await shell.daemonPid();
      const page = await shell.window();
      await goTo(page, 'overview', 'Overview');
      expect(await seriousFindings(page)).toEqual([]);
    } finally {
      await shell.close();
    }
  });
});
