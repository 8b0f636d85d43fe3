// All that we ship for Linux in one closed pool, each package installed and started as its users do. Only the registries
// and their applications come from the checkout, and with SERVICECENTER_BIN the registries are real.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Page } from 'playwright';
import { expect, inject, it } from 'vitest';
import { npm, runProgram } from '../../build/package/programs.ts';
import { createContainer } from '../../build/package/verify/image.ts';
import { unpacked } from '../interop/systemd/artifacts.ts';
import { containerUnavailable, startContainer } from '../interop/systemd/container.ts';
import { createEdgeNetwork, printDuration } from '../network/edge-sites.ts';
import { startApplications } from '../support/application.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { commandOn } from '../support/netns.ts';
import { poll } from '../support/poll.ts';
import { registryUnavailable, startRegistry } from '../support/registry.ts';
import { laterVersion } from '../support/upgrades.ts';
import { button, navigate, switchSite } from '../ui/flows/managing.ts';
import { installDesktop } from './installed-desktop.ts';
import { beginAddingMachines, lineFor, upgradeAll } from './machine-flows.ts';
import { findPackages } from './packages.ts';
import { nextWindow, timeoutMs } from './shell.ts';
import { describeShell } from './stage.ts';

describeShell('the installed packages', () => {
  it(
    'form one pool, which the desktop program manages',
    { timeout: 1_800_000 },
    async (context) => {
      const missing = containerUnavailable();
      context.skip(missing !== undefined, missing);
      const onEnd = (stop: () => unknown): void =>
        context.onTestFinished(async () => {
          await stop();
        }, 120_000);
      const { internet } = createEdgeNetwork(context);
      const folder = await mkdtemp(path.join(tmpdir(), 'syncer-acceptance-'));
      onEnd(() => rm(folder, { recursive: true }));
      const packages = await findPackages(inject('built'), folder);

      /** By the name of their site, after which each has named a service. */
      const registries = new Map<string, string>();
      async function startRegistryOf(site: string): Promise<string> {
        const kind = registryUnavailable('servicecenter') === undefined ? 'servicecenter' : 'lab';
        const registry = await startRegistry(kind, { host: internet.ownAddress });
        onEnd(() => registry.close());
        const applications = startApplications(registry.url);
        onEnd(() => applications.stop());
        await applications.instance(await applications.service({ serviceName: `of-${site}` }));
        registries.set(site, registry.url);
        return registry.url;
      }
      async function expectAllEverywhere(): Promise<void> {
        for (const [site, url] of registries) {
          const count = async () => (await readRegistry(url, { prefix: 'of-' })).instances.length;
          await expect
            .poll(count, { timeout: timeoutMs, message: `at ${site}` })
            .toBe(registries.size);
        }
      }

      const hub = await startContainer(internet.addHost(), folder, onEnd);
      const edge = await startContainer(internet.addRouter().addHost(), folder, onEnd);
      const office = await installDesktop(packages.desktop, internet.addHost(), folder, onEnd);
      let page = await office.window();
      const invite = async (): Promise<string> =>
        JSON.parse(await hub.run('sudo syncer invite --json')).code;
      const allowAtHub = (manager: string) =>
        poll(
          () => hub.run(`sudo syncer managers allow ${manager} --role admin --yes`),
          timeoutMs,
          1_000,
        );

      async function setUpServer(): Promise<void> {
        const flags = `--cluster-name hub --registry-addr ${await startRegistryOf('hub')}`;
        await hub.run(`sudo sh ${await hub.receive(packages.server)} ${flags}`);
      }

      async function joinFromWindow(): Promise<void> {
        await button(page, /^Set up my own/).click();
        await page.getByLabel('Address of the registry').fill(await startRegistryOf('office'));
        await page.getByRole('heading', { name: /^ServiceCenter/ }).waitFor();
        await page.getByLabel('Name of this site').fill('office');
        await button(page, 'Continue').click();
        await page.getByLabel('Join with a code').check();
        await page.getByLabel('Invitation code').fill(await invite());
        await page.getByText('You will join the pool of hub').waitFor();
        await button(page, 'Continue').click();
        await button(page, 'Start').click();
        await page.getByRole('heading', { name: 'office is in sync with hub' }).waitFor();
        await expectAllEverywhere();
        await allowAtHub('office');
        page = await nextWindow(office, () => button(page, 'Open the overview').click());
      }

      async function addMachineBehindNat(): Promise<void> {
        const dialog = page.getByRole('dialog');
        await navigate(page, 'All sites');
        await beginAddingMachines(page);
        await edge.run(await lineFor(page, 'edge', await startRegistryOf('edge')));
        await dialog.getByRole('heading', { name: 'edge is set up' }).waitFor();
        expect(await dialog.locator('[data-tick][data-tone=good]').count()).toBe(5);
        await button(dialog, 'Close').click();
        await expectAllEverywhere();
      }

      async function setLogLevel(at: Page, site: string, machine: typeof hub, level: string) {
        await switchSite(at, site);
        await navigate(at, 'Settings', 'Advanced');
        await at.locator('[data-key="log.level"]').getByRole('combobox').selectOption(level);
        await button(at, /^Review/).click();
        const settings = () => machine.run('sudo cat /etc/syncer/syncer.yaml');
        await expect.poll(settings, { timeout: timeoutMs }).toContain(`level: ${level}`);
      }

      async function changeSettings(): Promise<void> {
        await setLogLevel(page, 'hub', hub, 'debug');
        await setLogLevel(page, 'edge', edge, 'debug');
      }

      async function upgradeEdge(): Promise<void> {
        const window = await office.window();
        // As after an update of the desktop program.
        const later = await laterVersion(await unpacked(packages.server, folder), '9.1.0');
        await office.run(
          `sudo cp ${await office.receive(later)} /opt/Service*/resources/server/*.run`,
        );
        await navigate(window, 'All sites');
        await upgradeAll(window, /^Upgrade/, 'Done at 1 of');
        expect(await edge.run('syncer --version')).toBe('9.1.0');
      }

      async function joinByVariables(
        site: string,
        command: readonly [string, ...string[]],
        environment: NodeJS.ProcessEnv,
      ) {
        const [file, ...words] = commandOn(internet.addHost(), command);
        const env = {
          ...environment,
          SYNCER_CLUSTER_NAME: site,
          SYNCER_SC_ADDR: await startRegistryOf(site),
          SYNCER_INVITATION: await invite(),
        };
        const child = spawn(file, words, { env, stdio: ['ignore', 'ignore', 'inherit'] });
        const ended = once(child, 'exit');
        onEnd(() => (child.kill(), ended));
      }

      async function joinNpmAndImage(): Promise<void> {
        const [prefix, runtime] = [path.join(folder, 'npm'), path.join(folder, 'image')];
        await mkdir(runtime);
        const [image] = await Promise.all([
          createContainer(packages.image, runtime, true),
          runProgram(npm, [
            'install',
            '--global',
            '--prefix',
            prefix,
            '--prefer-offline',
            packages.npm,
          ]),
        ]);
        // The machine's own Node, which need not be the checkout's.
        const PATH = process.env.PATH?.replaceAll(/[^:]*node_modules[^:]*:/g, '');
        await joinByVariables('npm', [path.join(prefix, 'bin/syncer'), 'daemon'], {
          PATH,
          HOME: prefix,
        });
        await joinByVariables('image', image.command(), image.environment);
        await expectAllEverywhere();
      }

      async function joinAsWorkstation(): Promise<void> {
        const laptop = await installDesktop(
          packages.desktop,
          internet.addRouter().addHost(),
          folder,
          onEnd,
        );
        page = await laptop.window();
        await button(page, /^Manage other machines/).click();
        await page.getByLabel('Name of this workstation').fill('ops');
        await button(page, 'Continue').click();
        await page.getByLabel('Invitation code').fill(await invite());
        await page.getByText('You will join the pool of hub').waitFor();
        await button(page, 'Start').click();
        await page.getByText('syncer managers allow ops --role admin').waitFor();
        await allowAtHub('ops');
        page = await nextWindow(laptop, () => button(page, 'Show all sites').click());
        await setLogLevel(page, 'hub', hub, 'warn');
      }

      async function preloadOnce(): Promise<void> {
        const preload =
          'if (require("worker_threads").isMainThread) require("fs").appendFileSync("/run/syncer/ran", process.pid + " ")';
        await hub.run(`echo '${preload}' | sudo tee /srv/preload.cjs`);
        await hub.run(
          'echo NODE_OPTIONS=--require=/srv/preload.cjs | sudo tee /etc/default/syncer',
        );
        await hub.run('sudo systemctl restart syncer');
        const daemon = await hub.run('systemctl show --value --property MainPID syncer');
        const ran = (await hub.run('sudo cat /run/syncer/ran')).split(' ');
        expect(ran.filter((pid) => pid === daemon)).toEqual([daemon]);
      }

      async function endDaemonWithItsParent(): Promise<void> {
        const daemon = await office.run('pgrep --oldest --full "[i]ndex.js daemon"');
        expect(await office.run(`readlink /proc/${daemon}/exe`)).toMatch(/resources\/node\/node$/);
        await office.run(`kill -KILL $(ps -o ppid= ${daemon})`);
        await poll(() => office.run(`test ! -e /proc/${daemon}`), timeoutMs, 250);
      }

      const inTurn = async (...steps: (() => Promise<void>)[]): Promise<void> => {
        for (const step of steps) await printDuration(step.name, step);
      };
      try {
        await inTurn(setUpServer, joinFromWindow, addMachineBehindNat, changeSettings);
        // The upgraded site is observed for two minutes.
        await Promise.all([inTurn(upgradeEdge), inTurn(joinNpmAndImage, joinAsWorkstation)]);
        await inTurn(preloadOnce, endDaemonWithItsParent);
      } catch (error) {
        console.error(
          await page.locator('body').ariaSnapshot(),
          await hub.journal(),
          await edge.journal(),
        );
        throw error;
      }
    },
  );
});
