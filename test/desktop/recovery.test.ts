// A workstation saves its recovery file, is lost, and the first start of another takes over.

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Page } from 'playwright';
import { expect, it } from 'vitest';
import { startDaemon } from '../support/daemon.ts';
import { freePort } from '../support/free-port.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { passphrase } from '../support/upgrades.ts';
import { flowPatienceMs } from '../ui/flows/flows.ts';
import { button } from '../ui/flows/managing.ts';
import { confirmTakeover, planTakeover, saveRecoveryFile } from './recovery-flows.ts';
import { nextWindow, startShell } from './shell.ts';
import { describeShell, setStage } from './stage.ts';

const settings = 'version: 1\nkeepDaemonOnQuit: false\n';
const local = async (): Promise<string> => `127.0.0.1:${await freePort()}`;

describeShell(
  'a lost workstation that was the only hub',
  () => {
    it('is replaced with the file that its warning has asked for', async ({ onTestFinished }) => {
      const stage = await setStage();
      onTestFinished(() => stage.close());
      const folder = await mkdtemp(path.join(tmpdir(), 'recovery-'));
      onTestFinished(() => rm(folder, { recursive: true }));
      const file = path.join(folder, 'saved.key');
      async function addEdge(page: Page, cluster: string): Promise<void> {
        const registry = await startRegistry('lab');
        onTestFinished(() => registry.close());
        const edge = await startDaemon({
          cluster,
          registries: [registry.url],
          gossipPort: await freePort(),
          rpcPort: await freePort(),
          flags: ['--rpc-advertise-addr', await local()],
        });
        onTestFinished(async () => {
          await edge.stop();
        });
        const run = async (line: string) => (await askSyncer(edge.dataDir, line.split(' '))).code;
        const { code } = await page.evaluate<{ code: string }>(
          "syncerHost.call('daemon', 'invite', { limited: true }).then((answer) => answer.value)",
        );
        await run(`join ${code}`);
        const allow = () => run('managers allow ops --role admin --yes');
        await expect.poll(allow, { timeout: flowPatienceMs }).toBe(0);
      }
      const ports = [await local(), await local()] as const;

      const lost = await startShell(stage.screen, { settings });
      onTestFinished(() => lost.close());
      const first = await nextWindow(lost, async () => setUp(await lost.window(), ports));
      await button(first, 'Add a machine').click();
      await button(first, 'Recovery file …').click();
      await button(first, 'Create a key').waitFor();
      await button(first, 'Cancel').click();
      await addEdge(first, 'edge');
      const warning = first.getByText('Only this machine can invite and expel');
      await warning.waitFor();
      await button(first, 'Recovery file …').click();
      for (const label of ['New passphrase of the key', 'The passphrase again'])
        await first.getByLabel(label).fill(passphrase);
      await button(first, 'Create a key').click();
      await saveRecoveryFile(stage.screen, first, file);
      await warning.waitFor({ state: 'hidden' });
      await addEdge(first, 'later');
      await lost.close();

      const heir = await startShell(stage.screen, { settings });
      onTestFinished(() => heir.close());
      const page = await heir.window();
      expect(await planTakeover(stage.screen, page, { file, ports })).toContain(
        'needs the address or DNS name of ops',
      );
      await confirmTakeover(page);
      await page.getByText('Expel later').waitFor();
      const window = await nextWindow(heir, () => button(page, 'Show all sites').click());
      await button(window, 'Upgrade …').waitFor({ timeout: flowPatienceMs });

      const userData = await heir.app.evaluate(({ app }) => app.getPath('userData'));
      const { recovery, ...key } = JSON.parse(await readFile(file, 'utf8'));
      expect(recovery).toBeDefined();
      expect(JSON.parse(await readFile(path.join(userData, 'upgrade.key'), 'utf8'))).toEqual(key);
    }, 300_000);
  },
  'xdotool',
);

async function setUp(page: Page, [rpc, gossip]: readonly [string, string]): Promise<void> {
  const field = (label: string) => page.getByLabel(label, { exact: true });
  await button(page, 'Manage other machines').click();
  await field('Name of this workstation').fill('ops');
  await button(page, 'Continue').click();
  await page.getByRole('radio').first().check();
  if (await field('RPC address').isHidden()) await page.getByText('Ports of this syncer').click();
  await field('RPC address').fill(rpc);
  await field('Gossip address').fill(gossip);
  await page.getByRole('button', { name: 'Start', exact: true }).click();
  await button(page, 'Show all sites').click({ timeout: flowPatienceMs });
}
