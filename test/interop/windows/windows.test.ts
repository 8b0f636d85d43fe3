// The daemon, the command line and the build with Node for Windows, under Wine.

import { readdir, readFile, symlink } from 'node:fs/promises';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { thisMachine } from '../../../build/package/target.ts';
import { verifyForms } from '../../../build/package/verify/verify.ts';
import manifest from '../../../package.json' with { type: 'json' };
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { startApplications } from '../../support/application.ts';
import { compareSites } from '../../support/checker/compare.ts';
import { readRegistry } from '../../support/checker/read-registry.ts';
import { startDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { startWindows, windowsPath, wineUnavailable } from './wine.ts';
import type { Windows, WindowsProcess } from './wine.ts';

const unavailable = wineUnavailable();
const timeoutMs = 300_000;
let windows: Windows;

/** Runs the program that was built under Wine. */
const syncer = (...words: readonly string[]): WindowsProcess =>
  windows.node(['dist/daemon/index.js', ...words]);

/** Waits for exit code 0, and returns the output. */
async function succeeds(program: WindowsProcess): Promise<string> {
  expect(await program.exitCode, program.output()).toBe(0);
  return program.output();
}

async function prints(program: WindowsProcess, text: string): Promise<void> {
  await expect.poll(() => program.output(), { timeout: timeoutMs }).toContain(text);
}

async function demoFolders(): Promise<string[]> {
  return (await readdir(windows.temporary)).filter((name) => name.startsWith('syncer-demo-'));
}

/** Starts a registry that has one instance. */
async function registryOf(cluster: string): Promise<{ cluster: string; url: string }> {
  const registry = await startRegistry('lab');
  const applications = startApplications(registry.url);
  onTestFinished(async () => {
    applications.stop();
    await registry.close();
  });
  await applications.instance(await applications.service({ serviceName: `shop-${cluster}` }));
  return { cluster, url: registry.url };
}

describe.skipIf(unavailable !== undefined)(`on Windows${skipNote(unavailable)}`, () => {
  beforeAll(async () => {
    windows = await startWindows();
    await succeeds(windows.node(['build/daemon.ts']));
  }, 1_800_000);
  afterEach(() => windows.killAll());
  afterAll(() => windows.close());

  it('every change of the demo arrives', async () => {
    const output = await succeeds(syncer('demo', '--once', '--json'));
    expect(JSON.parse(output)).toMatchObject({ crossed: 20 });
    expect(await demoFolders()).toEqual([]);
  });

  it('Ctrl-C ends the demo of a checkout, which removes its folder', async () => {
    const demo = windows.node(['daemon/launch.mjs', 'demo']);
    await prints(demo, 'orders');
    expect(await demoFolders()).toHaveLength(1);
    demo.pressCtrlC();
    await succeeds(demo);
    expect(await demoFolders()).toEqual([]);
  });

  it.for(['Ctrl-C', 'syncer leave'])(
    'a daemon joins a Linux site, and stops on %s',
    async (way) => {
      const sites = [await registryOf('linux'), await registryOf('windows')] as const;
      const linux = await startDaemon({ cluster: 'linux', registries: [sites[0].url] });
      onTestFinished(async () => {
        await linux.stop();
      });
      const dataDir = ['--data-dir', windowsPath(path.join(windows.temporary, `数据 ${way}`))];
      const daemon = syncer(
        ...['daemon', '--cluster-name', 'windows', '--node', 'windows', '--sc-addr', sites[1].url],
        ...['--bind-addr', '127.0.0.1:0', '--rpc-addr', '127.0.0.1:0', '--join-addr', linux.gossip],
        ...dataDir,
      );
      await prints(daemon, 'ready');

      await poll(async () => {
        const contents = await Promise.all(
          sites.map(async ({ cluster, url }) => ({ cluster, content: await readRegistry(url) })),
        );
        expect(contents.map(({ content }) => content.instances.length)).toEqual([2, 2]);
        expect(compareSites(contents)).toEqual([]);
        return true;
      }, timeoutMs);
      const state = JSON.parse(await succeeds(syncer('status', '--json', ...dataDir))) as State;
      expect(state.peers?.peers).toMatchObject([{ cluster: 'linux', copies: 1 }]);

      if (way === 'Ctrl-C') daemon.pressCtrlC();
      else await succeeds(syncer('leave', ...dataDir));
      expect(await succeeds(daemon)).toContain('stopped');
      // It has said goodbye. A killed daemon would be `failed`.
      await poll(async () => {
        const { out } = await askSyncer(linux.dataDir, ['status', '--json']);
        const { members = [] } = (JSON.parse(out) as State).members ?? {};
        expect(members.find(({ name }) => name === 'windows')?.status).toBe('left');
        return true;
      }, 60_000);
    },
  );

  it('the command line speaks the language of the system', async () => {
    // Wine takes the language of Windows from LC_ALL, which the command must not see.
    const withoutVariables = `
      for (const name of ['SYNCER_LANG', 'LC_ALL', 'LC_MESSAGES', 'LANG']) delete process.env[name];
      process.argv.push('syncer', '--help');
      await import('./dist/daemon/index.js');`;
    const help = async (LC_ALL: string): Promise<string> => {
      // The locale must exist, but only its name matters.
      await symlink('/usr/lib/locale/C.utf8', path.join(windows.temporary, LC_ALL));
      const environment = { LC_ALL, LOCPATH: windows.temporary };
      return succeeds(
        windows.node(['--input-type=module', '--eval', withoutVariables], environment),
      );
    };
    expect(await help('zh_CN.UTF-8')).toContain('用法');
    expect(await help('en_US.UTF-8')).toContain('Usage');
  });

  it('builds the page, and a server file that runs on Linux', async () => {
    const vite = ['node_modules/vite/bin/vite.js', 'build', '-c', 'build/renderer.vite.config.ts'];
    await succeeds(windows.node(vite));
    const page = await readFile(path.join(windows.checkout, 'dist/renderer/index.html'), 'utf8');
    expect(page).toMatch(/<script type="module"[^>]* src="[^"]+\.js"/);

    const options = ['--form', 'server', '--bundles', 'dist', '--quick'];
    // Wine has no tar, which would unpack Node from its npm package.
    const environment = { SYNCER_NODE_RUNTIME: windowsPath(process.execPath) };
    const said = await succeeds(windows.node(['build/package/run.ts', ...options], environment));
    const file = path.join(
      windows.checkout,
      /^dist\\.+\.run/m.exec(said)![0].replaceAll('\\', '/'),
    );
    const target = thisMachine();
    const input = {
      folder: '',
      target,
      version: manifest.version,
      environment: {},
      withoutEtcd: true,
    };
    const findings = await verifyForms([file], input);
    expect(findings.map(({ problem, skipped }) => problem ?? skipped ?? 'ok')).toEqual([
      ...['ok', 'ok', 'ok'],
      'the package has no etcd',
    ]);
  });
});
