// Updates from a feed on loopback. The AppImage is a script that starts a copy of the built shell with its own
// version, so electron-updater really downloads, replaces and restarts it.

import { cp, mkdtemp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, inject, it } from 'vitest';
import { shellWord } from '../../proto/text/typed-text.ts';
import { copiesIn } from '../support/copies-in.ts';
import { poll } from '../support/poll.ts';
import {
  isAlive,
  timeoutMs,
  startShell,
  waitUntilGone,
  type DrivenShell,
  type ShellOptions,
} from './shell.ts';
import { spawnShell } from './spawned-shell.ts';
import {
  daemonConfig,
  describeShell,
  setStage,
  startSite,
  usedSettings,
  type Stage,
} from './stage.ts';
import { startUpdateFeed, type UpdateFeed } from './update-feed.ts';

describeShell('updates', () => {
  let stage: Stage;
  let feed: UpdateFeed;
  let shell: DrivenShell | undefined;
  let applications = '';
  const builds: string[] = [];

  beforeAll(async () => void (stage = await setStage()));
  afterAll(() => stage.close());
  beforeEach(async () => {
    feed = await startUpdateFeed();
    applications = await mkdtemp(path.join(tmpdir(), 'syncer-applications-'));
  });
  afterEach(async () => {
    await shell?.close();
    await feed.close();
    for (const folder of [applications, ...builds.splice(0)]) await rm(folder, { recursive: true });
  });

  /** Returns a copy of the built shell, as a publisher with this feed would release it. */
  async function build(version: string, url: string): Promise<string> {
    const folder = await mkdtemp(path.join(tmpdir(), 'syncer-build-'));
    builds.push(folder);
    for (const part of ['daemon', 'renderer'])
      await symlink(path.join(inject('built'), part), path.join(folder, part));
    const main = path.join(folder, 'main');
    await cp(path.join(inject('built'), 'main'), main, { recursive: true });
    const file = path.join(main, 'package.json');
    const facts = JSON.parse(await readFile(file, 'utf8')) as object;
    await writeFile(file, JSON.stringify({ ...facts, version }));
    await writeFile(path.join(main, 'dev-app-update.yml'), `provider: generic\nurl: ${url}\n`);
    return main;
  }

  async function appImage(version: string): Promise<Buffer> {
    const runtime = inject('runtime');
    if ('missing' in runtime) throw new Error(runtime.missing);
    const lines = [
      '#!/bin/sh',
      `export APPIMAGE="$0" APPDIR=${shellWord(path.dirname(runtime.executable))}`,
      `echo $$ > "$HOME/pid-${version}"`,
      // Unlike a packaged program, Electron has the folder of the shell among its arguments.
      '[ -d "$1" ] && shift',
      `exec ${shellWord(runtime.executable)} ${shellWord(await build(version, feed.url))} "$@"`,
      '#'.repeat(1_000_000),
    ];
    return Buffer.from(lines.join('\n'));
  }

  async function startAppImage(options: ShellOptions): Promise<DrivenShell> {
    const file = path.join(applications, 'syncer-1.0.0.AppImage');
    await writeFile(file, await appImage('1.0.0'), { mode: 0o755 });
    feed.publish('1.1.0', await appImage('1.1.0'));
    return (shell = await spawnShell(stage.screen, { command: [file], ...options }));
  }

  const idle = { settings: `${usedSettings}startDaemon: false\n` };

  async function openUpdates(running: DrivenShell) {
    const page = await running.window();
    await page.evaluate("location.hash = '#/settings?section=desktop'");
    return page;
  }

  it('contacts nobody without a feed', async () => {
    const netLog = path.join(applications, 'net-log.json');
    const logged = async (options: ShellOptions, text: RegExp): Promise<string[]> => {
      shell = await startShell(stage.screen, {
        ...idle,
        ...options,
        flags: [`--log-net-log=${netLog}`],
      });
      await (await openUpdates(shell)).getByText(text).waitFor();
      await shell.call('desktop', 'update', { step: 'check' });
      await shell.close();
      return (await readFile(netLog, 'utf8')).match(/(?<="url":")https?:[^"?]*/g) ?? [];
    };
    expect(await logged({}, /No update feed is set/)).toEqual([]);
    // The log would have shown it.
    const urls = await logged({ policy: `updateFeed: ${feed.url}` }, /Cannot check for updates/);
    expect(urls.join()).toContain(feed.url);
  });

  it.each([
    ['switches updates off', 'updateFeed: off\n', /Updates are off because/],
    ['cannot be read', 'updateFeed: [\n', /policy .*policy\.yaml cannot be read/],
  ])("does not ask the publisher's feed if the policy %s", async (_, policy, text) => {
    shell = await startShell(stage.screen, {
      ...idle,
      policy,
      main: await build('1.0.0', feed.url),
    });
    await (await openUpdates(shell)).getByText(text).waitFor();
    await shell.call('desktop', 'update', { step: 'check' });
    await stage.tray.waitFor('Help');
    const { lines } = await stage.tray.waitFor('More');
    expect(lines.map(({ label }) => label)).not.toContain('Check for Updates…');
    expect(feed.requests).toEqual([]);
  });

  it("prefers the policy's feed, and only links to a package that it cannot install", async () => {
    feed.publish('1.0.0', Buffer.from('package'));
    const running = await startShell(stage.screen, {
      ...idle,
      policy: `updateFeed: ${feed.url}/mirror\n`,
      main: await build('1.0.0', feed.url),
      // Inherited from another program.
      environment: { APPIMAGE: path.join(applications, 'editor.AppImage'), APPDIR: applications },
    });
    shell = running;
    const page = await openUpdates(running);
    await page.getByText('Version 1.0.0 is up to date').waitFor();
    feed.publish('1.1.0', Buffer.from('package'));
    await stage.tray.click('Check for Updates…');
    await page.getByText('install it in the same way as this version').waitFor();

    const opened = running.app.evaluate(
      (electron) =>
        new Promise((resolve) => (electron.shell.openExternal = async (url) => resolve(url))),
    );
    await page.getByRole('button', { name: 'Download' }).click();
    expect(await opened).toBe(`${feed.url}/mirror/syncer-1.1.0-${process.arch}.deb`);
    expect(feed.requests.filter((name) => !name.startsWith('/syncer/mirror/latest'))).toEqual([]);
  });

  it('offers a prerelease its final version, and no earlier one', async () => {
    feed.publish('1.0.0', Buffer.from('package'));
    shell = await startShell(stage.screen, { ...idle, main: await build('1.1.0-rc.1', feed.url) });
    const page = await openUpdates(shell);
    await page.getByText('Version 1.1.0-rc.1 is up to date').waitFor();
    feed.publish('1.1.0', Buffer.from('package'));
    await shell.call('desktop', 'update', { step: 'check' });
    await page.getByText('Version 1.1.0 is available').waitFor();
    expect(feed.requests.filter((name) => !name.startsWith('/syncer/latest'))).toEqual([]);
  });

  it('installs nothing that is damaged, cut off, or changed after the download', async () => {
    const running = await startAppImage({
      settings: usedSettings,
      config: daemonConfig(stage.registry),
    });
    const daemon = await running.daemonPid();
    const page = await openUpdates(running);
    const download = async (send: UpdateFeed['send'], result: RegExp): Promise<void> => {
      feed.send = send;
      await page.getByRole('button', { name: 'Download' }).click();
      await page.getByText(result).waitFor();
    };
    const checkAgain = () => page.getByRole('button', { name: 'Check for updates' }).click();

    await download((response, content) => response.end(content.toReversed()), /1\.1\.0 is damaged/);
    await stage.tray.waitFor('The update failed.');
    await checkAgain();
    await download(
      (response, content) => response.write(content.subarray(0, 500_000), () => response.destroy()),
      /1\.1\.0 could not be downloaded/,
    );
    await checkAgain();
    await download((response, content) => response.end(content), /ready to install/);
    const pending = path.join(running.folder, 'cache/servicecenter-syncer-updater/pending');
    await writeFile(path.join(pending, `syncer-1.1.0-${process.arch}.AppImage`), 'changed');
    await page.getByRole('button', { name: 'Restart and update' }).click();
    await page.getByText(/1\.1\.0 is damaged/).waitFor();
    await checkAgain();
    await download((response, content) => response.end(content), /ready to install/);

    expect(await readdir(applications)).toEqual(['syncer-1.0.0.AppImage']);
    expect(await running.daemonPid()).toBe(daemon);
  });

  it('downloads, stops the daemon gracefully, and comes back with settings, state and copies', async () => {
    const { tray, registry } = stage;
    const site = await startSite('shanghai');
    const settings = `${idle.settings}theme: dark\n`;
    const running = await startAppImage({
      settings,
      config: daemonConfig(registry, 'beijing', [site.gossip]),
    });
    const newPid = async () =>
      Number(await readFile(path.join(running.folder, 'pid-1.1.0'), 'utf8')) || undefined;
    try {
      await tray.click('Start this syncer');
      await poll(async () => (await copiesIn(registry.url)) > 0 || undefined, timeoutMs);
      const copies = await copiesIn(registry.url);
      const daemon = await running.daemonPid();

      let trickle: NodeJS.Timeout | undefined;
      const finish = Promise.withResolvers<undefined>();
      feed.send = (response, content) => {
        let sent = Math.ceil(content.length / 2);
        response.write(content.subarray(0, sent));
        // Progress is only reported when data arrives.
        trickle = setInterval(() => response.write(content.subarray(sent, (sent += 1))), 200);
        void finish.promise.then(() => {
          clearInterval(trickle);
          response.end(content.subarray(sent));
        });
      };
      await tray.waitFor('Version 1.1.0 is available.');
      await tray.click('Download Update');
      await tray
        .waitFor('Downloading version 1.1.0: 50 %')
        .finally(() => finish.resolve(undefined));
      await tray.waitFor('Version 1.1.0 is ready to install.');
      await tray.click('Restart and Update');
      await running.ended();
      expect(isAlive(daemon)).toBe(false);
      await poll(() => site.hasHeardGoodbye() || undefined, timeoutMs);
      expect(await copiesIn(registry.url)).toBe(copies);

      // It starts the daemon although the settings say not to, because it was running before.
      await tray.waitFor(/: in sync with 1 site$/);
      await tray.waitFor('Check for Updates…');
      expect(await tray.labels()).not.toContain('The update failed.');
      expect(isAlive(await poll(newPid, timeoutMs))).toBe(true);
      expect(await readdir(applications)).toEqual([`syncer-1.1.0-${process.arch}.AppImage`]);
      expect(await readFile(path.join(running.folder, 'settings.yaml'), 'utf8')).toBe(settings);
      expect(await copiesIn(registry.url)).toBe(copies);
    } finally {
      const pid = await newPid().catch(() => undefined);
      if (pid !== undefined && isAlive(pid)) {
        process.kill(pid, 'SIGTERM');
        await waitUntilGone(pid);
      }
      await site.close();
    }
  });
});
