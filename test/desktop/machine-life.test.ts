// The life of a pool of installed packages, under systemd and behind NAT, with all defaults. Its workstation is destroyed, and the
// next one replaces, removes, upgrades and goes back. The machines get no command but the pasted line.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, inject, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { unpacked } from '../interop/systemd/artifacts.ts';
import { containerUnavailable, startContainer } from '../interop/systemd/container.ts';
import { createEdgeNetwork, printDuration } from '../network/edge-sites.ts';
import { startApplications } from '../support/application.ts';
import { blameless, judgeHistory, readHistory } from '../support/checker/history.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import type { Host } from '../support/netns.ts';
import { startRegistry } from '../support/registry.ts';
import { laterVersion, type Defect } from '../support/upgrades.ts';
import { button } from '../ui/flows/managing.ts';
import { installDesktop } from './installed-desktop.ts';
import {
  beginAddingMachines,
  goBackAll,
  lineFor,
  lineToReplace,
  removeMachine,
  upgradeAll,
} from './machine-flows.ts';
import { findPackages } from './packages.ts';
import { confirmTakeover, planTakeover, saveRecoveryFile } from './recovery-flows.ts';
import { nextWindow, timeoutMs } from './shell.ts';
import { describeShell } from './stage.ts';

const savedFile = '/home/admin/recovery.key';

describeShell(
  'a pool of installed packages',
  () => {
    it(
      'outlives its workstation, a machine and a bad version',
      { timeout: 2_400_000 },
      async (context) => {
        const missing = containerUnavailable();
        context.skip(missing !== undefined, missing);
        const onEnd = (stop: () => unknown): void =>
          context.onTestFinished(async () => {
            await stop();
          }, 120_000);
        const { internet } = createEdgeNetwork(context);
        const folder = await mkdtemp(path.join(tmpdir(), 'syncer-life-'));
        onEnd(() => rm(folder, { recursive: true }));
        const packages = await findPackages(inject('built'), folder);

        async function startSite(name: string, host: Host) {
          const registry = await startRegistry('lab', { host: internet.ownAddress });
          onEnd(() => registry.close());
          const applications = startApplications(registry.url);
          onEnd(() => applications.stop());
          const register = async (serviceName: string) =>
            applications.instance(await applications.service({ serviceName }));
          await register(`of-${name}`);
          const machine = await startContainer(host, folder, onEnd);
          return { name, url: registry.url, register, host, machine };
        }
        const hub = await startSite('hub', internet.addHost());
        const dying = await startSite('lab-1', internet.addRouter().addHost());
        const leaving = await startSite('lab-2', internet.addRouter().addHost());
        const expectInstances = ({ name, url }: typeof hub, prefix: string, count: number) =>
          expect
            .poll(async () => (await readRegistry(url, { prefix })).instances.length, {
              timeout: timeoutMs,
              message: `${prefix} at ${name}`,
            })
            .toBe(count);
        const expectVersion = async (version: string): Promise<void> => {
          for (const { machine } of [hub, dying]) {
            const status = JSON.parse(await machine.run('sudo syncer status --json'));
            expect(status.identity.version).toBe(version);
          }
        };

        let workstation = await installDesktop(packages.desktop, internet.addHost(), folder, onEnd);
        let page = await workstation.window();
        const dialog = () => page.getByRole('dialog');
        const openAllSites = async (): Promise<void> => {
          page = await nextWindow(workstation, () => button(page, 'Show all sites').click());
        };

        async function foundPool(): Promise<void> {
          await button(page, /^Manage other machines/).click();
          await page.getByLabel('Name of this workstation').fill('ops');
          await button(page, 'Continue').click();
          await page.getByRole('radio').first().check();
          await page.getByRole('button', { name: 'Start', exact: true }).click();
          await openAllSites();
          await beginAddingMachines(page);
          await saveRecoveryFile(workstation.screen, page, savedFile);
          for (const { name, url, machine } of [hub, dying, leaving]) {
            await machine.run(await lineFor(page, name, url));
            await dialog()
              .getByRole('heading', { name: `${name} is set up` })
              .waitFor();
            await button(dialog(), name === leaving.name ? 'Close' : 'Add another').click();
          }
          for (const site of [hub, dying, leaving]) await expectInstances(site, 'of-', 3);
        }

        async function loseWorkstation(): Promise<void> {
          const copy = path.join(folder, 'recovery.key');
          await writeFile(copy, await workstation.run(`cat ${savedFile}`));
          await workstation.destroy();
          workstation = await installDesktop(packages.desktop, internet.addHost(), folder, onEnd);
          page = await workstation.window();
          const file = await workstation.receive(copy);
          await planTakeover(workstation.screen, page, { file, via: hub.host.address });
          await confirmTakeover(page);
          await openAllSites();
          for (const { name } of [hub, dying, leaving])
            await page.getByRole('link', { name, exact: true }).first().waitFor();
        }

        async function replaceDeadEdge(): Promise<void> {
          await dying.machine.destroy();
          dying.machine = await startContainer(internet.addRouter().addHost(), folder, onEnd);
          await page
            .getByText('lab-1 is offline')
            .first()
            .waitFor({ timeout: 3 * timeoutMs });
          await dying.machine.run(await lineToReplace(page, dying.name));
          await dialog().getByRole('heading', { name: 'lab-1 is set up' }).waitFor();
          await button(dialog(), 'Close').click();
          await dying.register('replaced');
          for (const site of [hub, leaving]) await expectInstances(site, 'replaced', 1);
          for (const { url } of [hub, dying, leaving])
            expect(judgeHistory(await readHistory(url))).toEqual(blameless);
        }

        async function removeLivingEdge(): Promise<void> {
          await removeMachine(page, leaving.name);
          await expectInstances(leaving, 'of-', 1);
          const service = () => leaving.machine.run('systemctl show --value -p ActiveState syncer');
          await expect.poll(service, { timeout: timeoutMs }).toBe('inactive');
          for (const site of [hub, dying]) await expectInstances(site, 'of-', 2);
          await page.locator('main').getByText('lab-2').first().waitFor({ state: 'hidden' });
          for (const { machine } of [hub, dying]) {
            const incidents = async () =>
              JSON.stringify(
                JSON.parse(await machine.run('sudo syncer status --json')).summary.conditions,
              );
            await expect.poll(incidents, { timeout: timeoutMs }).not.toContain('lab-2');
          }
        }

        const program = await unpacked(packages.server, folder);
        /** As after an update of the desktop program. */
        async function offer(version: string, defect?: Defect): Promise<void> {
          const file = await workstation.receive(await laterVersion(program, version, defect));
          await workstation.run(`sudo cp ${file} /opt/Service*/resources/server/*.run`);
        }

        async function undoVersionThatCannotWrite(): Promise<void> {
          await offer('9.1.0', 'cannot-write');
          const result = await upgradeAll(page, /^Upgrade.* 2 sites/, 'Done at 0 of 2');
          expect(result).toContain('does not write to its registry');
          await expectVersion(manifest.version);
        }

        async function goBackFromGoodVersion(): Promise<void> {
          await offer('9.2.0');
          await upgradeAll(page, /^Upgrade.* 2 sites/, 'Done at 2 of 2', '9.2.0');
          await expectVersion('9.2.0');
          await goBackAll(page, /^Go back at 2 sites/, 'Done at 2 of 2');
          await expectVersion(manifest.version);
          await hub.register('afterwards');
          await expectInstances(dying, 'afterwards', 1);
        }

        try {
          for (const step of [
            foundPool,
            loseWorkstation,
            replaceDeadEdge,
            removeLivingEdge,
            undoVersionThatCannotWrite,
            goBackFromGoodVersion,
          ])
            await printDuration(step.name, step);
        } catch (error) {
          console.error(await page.locator('body').ariaSnapshot(), await hub.machine.journal());
          throw error;
        }
      },
    );
  },
  'xdotool',
);
