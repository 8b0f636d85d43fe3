// Two bare machines with a real systemd, behind NAT and behind a proxy, are installed by the line from the window, and then
// upgraded from there. No other command changes them.

import { copyFile, mkdtemp, open, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, inject, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { serverFileName } from '../../proto/program/server-file.ts';
import { unpacked } from '../interop/systemd/artifacts.ts';
import { containerUnavailable, startContainer } from '../interop/systemd/container.ts';
import { askJson, createEdgeNetwork, printDuration } from '../network/edge-sites.ts';
import { startApplications } from '../support/application.ts';
import { blameless, judgeHistory, readHistory } from '../support/checker/history.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import type { Host } from '../support/netns.ts';
import { poll } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { startSquid } from '../support/squid.ts';
import { laterVersion } from '../support/upgrades.ts';
import { button, navigate } from '../ui/flows/managing.ts';
import { beginAddingMachines, lineFor, upgradeAll } from './machine-flows.ts';
import { startScreen } from './screen.ts';
import { timeoutMs } from './shell.ts';
import { spawnShell } from './spawned-shell.ts';
import { describeShell, usedSettings } from './stage.ts';

describeShell(
  'machines without the program',
  () => {
    it(
      'are installed by one line, and upgraded from the window',
      { timeout: 1_200_000 },
      async (context) => {
        const runtime = inject('runtime');
        const missing = containerUnavailable();
        if ('missing' in runtime || missing !== undefined) return context.skip(missing);
        const onEnd = (stop: () => unknown): void =>
          context.onTestFinished(async () => {
            await stop();
          }, 120_000);
        const { internet, start } = createEdgeNetwork(context);
        const folder = await mkdtemp(path.join(tmpdir(), 'syncer-machines-'));
        onEnd(() => rm(folder, { recursive: true }));

        async function startEdge(name: string, host: Host) {
          const registry = await startRegistry('lab', { host: internet.ownAddress });
          onEnd(() => registry.close());
          const applications = startApplications(registry.url);
          onEnd(() => applications.stop());
          const register = async (serviceName: string) =>
            applications.instance(await applications.service({ serviceName }));
          await register(`of-${name}`);
          const machine = await startContainer(host, folder, onEnd);
          return { name, url: registry.url, register, ...machine };
        }
        const firewall = internet.addRouter({ forwards: 'nothing' });
        const squid = await startSquid({ host: firewall.privateAddress, wrap: firewall.wrap });
        onEnd(() => squid.stop());
        const hub = await start('hub', internet.addHost(), {
          settings: { rpc: { bind: '0.0.0.0:443' } },
        });
        const edges = [
          await startEdge('lab-1', internet.addRouter().addHost()),
          await startEdge('lab-2', firewall.addHost()),
        ] as const;
        const screen = await startScreen();
        onEnd(() => screen.close());
        const shell = await spawnShell(screen, {
          command: [runtime.executable, path.join(inject('built'), 'main')],
          host: internet.addRouter().addHost(),
          config: 'clusterName: ops\nregistry: { kind: none }\n',
          settings: usedSettings,
          // The window builds the server file, and has no internet from which Go could build an etcd.
          environment: { GOPROXY: 'off', GOTOOLCHAIN: 'local' },
        });
        onEnd(() => shell.close());
        const page = await shell.window();
        const dialog = page.getByRole('dialog');
        const ownFile = path.join(
          inject('built'),
          'package',
          serverFileName(manifest.version, 'x64'),
        );
        onEnd(() => rm(ownFile, { force: true }));
        const expectCopy = (at: { url: string }, prefix: string) =>
          expect
            .poll(async () => (await readRegistry(at.url, { prefix })).instances.length, {
              timeout: timeoutMs,
            })
            .toBe(1);
        const versions = () =>
          Promise.all(
            edges.map(
              async ({ run }) =>
                JSON.parse(await run('sudo syncer status --json')).identity.version,
            ),
          );

        async function join(): Promise<void> {
          await page.waitForURL(/all-sites/);
          await navigate(page, 'Peers');
          await page
            .locator('main form')
            .getByRole('textbox')
            .fill((await askJson<{ code: string }>(hub, 'invite')).code);
          await button(page, /^Join/).click();
          await poll(() => askJson(hub, 'managers allow ops --role admin --yes'), timeoutMs, 1_000);
          await navigate(page, 'All sites');
          await page.getByRole('link', { name: 'hub', exact: true }).first().waitFor();
        }

        async function refuseChangedFile(): Promise<void> {
          await beginAddingMachines(page);
          const line = await lineFor(page, 'lab-1', edges[0].url);
          const installers = path.join(hub.home, 'syncer/hub', 'installers');
          const file = await open(path.join(installers, (await readdir(installers))[0]!), 'r+');
          await file.write('touch /tmp/ran; exit\n', 10).finally(() => file.close());
          await expect(edges[0].run(line)).rejects.toThrow('did NOT match');
          expect(
            await edges[0].run('ls -A /tmp | grep -v "^[.]\\|systemd"; command -v syncer || true'),
          ).toBe('');
          await button(dialog, 'Revoke and go back').click();
        }

        async function install(): Promise<void> {
          for (const { name, url, run } of edges) {
            const line = await lineFor(page, name, url);
            // It has a password, so it is no part of the line.
            await run(name === 'lab-2' ? `export https_proxy='${squid.url}'; ${line}` : line);
            await dialog.getByRole('heading', { name: `${name} is set up` }).waitFor();
            expect(await dialog.locator('[data-tick][data-tone=good]').count()).toBe(5);
            // The invitation is used by now.
            expect(await run(line)).toContain('Nothing was changed');
            await button(dialog, name === 'lab-2' ? 'Close' : 'Add another').click();
          }
          await expectCopy(edges[0], 'of-lab-2');
        }

        let program = '';
        async function undoBadVersion(): Promise<void> {
          program = await unpacked(ownFile, folder);
          // As after an update of the desktop program.
          await copyFile(await laterVersion(program, '9.1.0', 'exits'), ownFile);
          const text = await upgradeAll(page, /^Upgrade.* 2 sites/, 'Done at 0 of 3');
          expect(text).toMatch(
            /lab-1[^]*runs the version from before again.*exited with 78[^]*lab-2[^]*The roll-out has stopped/,
          );
          await page
            .locator('main')
            .getByText('the key peers.relay is no longer known')
            .first()
            .waitFor();
          expect(await versions()).toEqual([manifest.version, manifest.version]);
        }

        async function upgrade(): Promise<void> {
          await copyFile(await laterVersion(program, '9.1.0'), ownFile);
          await upgradeAll(page, /^Upgrade.* 2 sites/, 'Done at 2 of 3');
          expect(await versions()).toEqual(['9.1.0', '9.1.0']);
          await edges[1].register('afterwards');
          await expectCopy(edges[0], 'afterwards');
          for (const { url } of [hub, ...edges])
            expect(judgeHistory(await readHistory(url))).toEqual(blameless);
        }

        async function neverRunAsRoot(): Promise<void> {
          const { run } = edges[0];
          await run('sudo systemctl restart syncer');
          expect(await versions()).toEqual(['9.1.0', '9.1.0']);
          const entry = `/var/lib/syncer/programs/${manifest.version}/current/daemon/index.js`;
          await run(`echo 'console.log("uid", process.getuid())' | sudo -u syncer tee ${entry}`);
          const user = `uid ${await run('id -u syncer')}`;
          for (const command of ['sudo syncer config check', 'sudo -u syncer syncer config show'])
            expect(await run(command), command).toBe(user);
          for (const command of [
            'sudo syncer status',
            'sudo syncer setup',
            'syncer --version',
            'syncer config check',
          ])
            expect(await run(`${command} || true`), command).not.toContain('uid');
          await run('sudo systemctl stop syncer');
          expect(await run('sudo syncer doctor')).toBe(user);
          const asRoot =
            'sudo UPGRADE_PROGRAMS=/var/lib/syncer/programs timeout 3 syncer daemon --sc-addr 127.0.0.1:9';
          expect(await run(`${asRoot} || true`)).not.toContain('uid');
        }

        try {
          for (const step of [
            join,
            refuseChangedFile,
            install,
            undoBadVersion,
            upgrade,
            neverRunAsRoot,
          ])
            await printDuration(step.name, step);
        } catch (error) {
          console.error(await page.locator('body').ariaSnapshot(), await edges[0].journal());
          throw error;
        }
      },
    );
  },
  'squid',
);
