// A workstation adds a machine through its hub: real daemons, and the shown line in a real shell.

import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { lineToReplace, removeMachine } from '../desktop/machine-flows.ts';
import { cleanEnvironment } from '../support/clean-environment.ts';
import { startDaemon, type DaemonOptions } from '../support/daemon.ts';
import { ask } from '../support/encrypted-site.ts';
import { freePort } from '../support/free-port.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { syncerProgram } from '../support/syncer-program.ts';
import { ensurePage } from '../web/page.ts';
import { syncer } from '../web/ui-session.ts';
import { axeFindings } from './flows/accessibility.ts';
import { flowPatienceMs } from './flows/flows.ts';
import { browserMissing, launchBrowser, shortVisitFlags } from './support/browser.ts';

async function registry(): Promise<string> {
  const started = await startRegistry('lab');
  onTestFinished(() => started.close());
  return started.url;
}

async function start(options: DaemonOptions): Promise<string> {
  const daemon = await startDaemon({
    ...options,
    gossipPort: await freePort(),
    rpcPort: await freePort(),
  });
  onTestFinished(async () => {
    await daemon.stop();
  });
  return daemon.dataDir;
}

/** Runs the line as on a machine of its own, and returns its data directory. */
async function paste(line: string, variables: NodeJS.ProcessEnv = {}): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'syncer-'));
  const dataDir = join(folder, 'data');
  onTestFinished(async () => {
    // One that was removed or replaced has stopped by itself.
    await askSyncer(dataDir, ['stop']);
    rmSync(folder, { recursive: true });
  });
  const ports = `--bind-addr 127.0.0.1:${await freePort()} --rpc-addr 127.0.0.1:${await freePort()}`;
  const commands = {
    sudo: '"$@"',
    syncer: `"$NODE" "$PROGRAM" "$@" --data-dir "$DATA" ${ports}`,
  };
  for (const [name, command] of Object.entries(commands))
    writeFileSync(join(folder, name), `#!/bin/sh\nexec ${command}\n`, { mode: 0o700 });
  const env = {
    ...cleanEnvironment(),
    PATH: `${folder}:${process.env.PATH}`,
    NODE: process.execPath,
    PROGRAM: syncerProgram,
    DATA: dataDir,
    ...variables,
  };
  await promisify(execFile)('sh', ['-c', line], { env });
  return dataDir;
}

it(
  'sets up a limited, managed site with one line',
  { tags: 'posix', timeout: 300_000 },
  async ({ skip }) => {
    skip(browserMissing() !== undefined, browserMissing());
    ensurePage();
    const [hub, ops] = await Promise.all([
      start({ cluster: 'hub', registries: [await registry()] }),
      start({
        cluster: 'ops',
        registries: [],
        flags: ['--registry-kind', 'none', '--ui-addr', '127.0.0.1:0'],
        wrap: (words) => words.toSpliced(words.indexOf('--sc-addr'), 2),
      }),
    ]);
    const { code } = await ask<{ code: string }>(hub, 'invite', '--uses', '3');
    await syncer(ops, 'join', code);
    await syncer(hub, 'managers', 'allow', 'ops', '--role', 'admin', '--yes');
    const browser = await launchBrowser(shortVisitFlags);
    onTestFinished(() => browser.close());
    const page = await (await browser.newContext({ locale: 'en-GB' })).newPage();
    page.setDefaultTimeout(flowPatienceMs);
    const dialog = page.getByRole('dialog');
    const press = (name: string) => page.getByRole('button', { name }).last().click();
    const ticks = () => dialog.locator('[data-tick][data-tone=good]').count();
    await page.goto(await syncer(ops, 'ui'));

    const name = `Li's "$HOME" 实验室`;
    await press('Add a machine');
    await dialog.getByLabel('Name of the new site').fill('hub');
    await dialog.getByText('The pool has a member with this name').waitFor();
    await press('Replace the machine of hub');
    await dialog.getByText('and becomes hub').waitFor();
    await press('Cancel');
    await press('Add a machine');
    await dialog.getByLabel('Public address of hub').fill('hub:99999');
    await dialog.getByLabel('Name of the new site').fill(name);
    await dialog.getByLabel('Address of its registry').fill(await registry());
    await page.keyboard.press('Enter');
    await dialog.getByText('“hub:99999” is not valid').waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await dialog.getByLabel('Public address of hub').clear();
    await press('Show the command');
    await press('Revoke and go back');
    await press('Show the command');
    const line = await dialog.locator('code', { hasText: 'sudo' }).innerText();
    expect(await ticks()).toBe(0);

    const machine = await paste(line);
    await dialog
      .getByRole('heading', { name: `${name} runs, but will not start at boot` })
      .waitFor();
    expect(await ticks()).toBe(4);
    await expect(syncer(machine, 'expel', 'hub')).rejects.toThrow('is a limited member');

    await press('Add another');
    await dialog.getByText('Second and third syncer').click();
    await dialog.getByLabel('Site', { exact: true }).selectOption('hub');
    await press('Show the commands');
    await page.getByText('syncer setup --invitation').nth(1).waitFor();

    await page.getByRole('link', { name: 'Peers', exact: true }).first().click();
    const row = page.getByRole('row', { name: '1/3 ops' });
    await row.getByRole('button', { name: 'Revoke' }).click();
    await dialog.getByRole('button', { name: 'Revoke' }).click();
    await row.waitFor({ state: 'detached' });
    expect(await ask(hub, 'invite', '--list')).toMatchObject({
      invitations: [{ replica: true }, { replica: true }],
    });
  },
);

/** Makes the servers of a process answer every syncer with a TLS alert. Its own connections still work. */
const refusingTls = `import { Server } from 'node:tls';
  const { setSecureContext } = Server.prototype;
  Server.prototype.setSecureContext = function (options) {
    setSecureContext.call(this, { ...options, minVersion: 'TLSv1.2', maxVersion: 'TLSv1.2' });
  };`;

it(
  'names the handshake everywhere if a machine reports, but refuses the connections of its manager',
  { tags: 'posix', timeout: 300_000 },
  async ({ skip }) => {
    skip(browserMissing() !== undefined, browserMissing());
    ensurePage();
    const ops = await start({
      cluster: 'ops',
      registries: [await registry()],
      flags: ['--profile', 'local', '--ui-addr', '127.0.0.1:0'],
    });
    await ask(ops, 'invite');
    const browser = await launchBrowser(shortVisitFlags);
    onTestFinished(() => browser.close());
    const page = await (await browser.newContext({ locale: 'en-GB' })).newPage();
    page.setDefaultTimeout(flowPatienceMs);
    const dialog = page.getByRole('dialog');
    await page.goto(await syncer(ops, 'ui'));
    await page.getByRole('link', { name: 'Peers', exact: true }).first().click();
    await page.getByRole('button', { name: 'Add a machine' }).last().click();
    await dialog.getByLabel('Name of the new site').fill('lab');
    await dialog.getByLabel('Address of its registry').fill(await registry());
    await dialog.getByRole('button', { name: 'Show the command' }).click();
    const line = await dialog.locator('code', { hasText: 'sudo' }).innerText();
    await paste(line, {
      NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(refusingTls)}`,
    });

    const said = 'lab sends its reports, but requests do not reach it: the TLS handshake failed';
    await dialog.locator('[data-tick=manager][data-tone=bad]', { hasText: said }).waitFor();
    await dialog.getByRole('heading', { name: 'Adding lab' }).waitFor();
    expect(await dialog.locator('[data-tick][data-tone=good]').count()).toBe(1);

    for (const command of ['sites', 'status --at lab', 'doctor peers']) {
      const { out, error } = await askSyncer(ops, command.split(' '));
      const text = (out + error).replaceAll(/\s+/g, ' ');
      expect(text).toContain('the TLS handshake failed');
      expect(text).toContain('The port is open');
      expect(text).not.toMatch(/is away|firewall/);
    }

    await dialog.getByRole('link', { name: 'Open lab' }).click();
    await page.getByText(said).first().waitFor();
    expect(await page.getByText('is away').count()).toBe(0);
  },
);

it(
  'follows a machine that joins under another name, replaces it, and removes it',
  { tags: 'posix', timeout: 300_000 },
  async ({ skip }) => {
    skip(browserMissing() !== undefined, browserMissing());
    ensurePage();
    const ops = await start({
      cluster: 'ops',
      registries: [await registry()],
      flags: ['--profile', 'local', '--ui-addr', '127.0.0.1:0'],
    });
    await ask(ops, 'invite');
    const browser = await launchBrowser(shortVisitFlags);
    onTestFinished(() => browser.close());
    const page = await (await browser.newContext({ locale: 'en-GB' })).newPage();
    page.setDefaultTimeout(flowPatienceMs);
    const dialog = page.getByRole('dialog');
    const close = () => dialog.getByRole('button', { name: 'Close' }).click();
    await page.goto(await syncer(ops, 'ui'));
    await page.getByRole('link', { name: 'Peers', exact: true }).first().click();
    await page.getByRole('button', { name: 'Add a machine' }).last().click();
    await dialog.getByLabel('Name of the new site').fill('lab');
    await dialog.getByLabel('Address of its registry').fill(await registry());
    await dialog.getByRole('button', { name: 'Show the command' }).click();
    const line = await dialog.locator('code', { hasText: 'sudo' }).innerText();
    const first = await paste(line.replace('--cluster-name lab', '--cluster-name lab-2'));
    await dialog.getByText('has joined as lab-2, and not as lab').waitFor();
    await close();

    await page.getByRole('link', { name: 'All sites' }).first().click();
    await syncer(first, 'config', 'set', '--yes', 'registry.pollMinMs=600');
    await page.getByText('Changed settings wait for a restart at 1 site').waitFor();
    const next = await lineToReplace(page, 'lab-2');
    expect(next).toContain(`--set 'registry.pollMinMs=600'`);
    expect(await dialog.locator('[data-tick][data-tone=good]').count()).toBe(0);
    await paste(next);
    await dialog.getByRole('heading', { name: 'lab-2 runs, but will not start at boot' }).waitFor();
    await close();

    await page.keyboard.press('Control+k');
    await page.keyboard.type('decommission');
    await page.getByRole('option', { name: 'Remove a machine …' }).click();
    await dialog.getByRole('combobox', { name: /^Machine/ }).waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await page.keyboard.press('Escape');
    expect(await removeMachine(page, 'lab-2')).toContain('its syncer stops for good');
    await page.evaluate(`location.hash = '#/site?name=lab-2'`);
    await page.getByText('lab-2 is no longer in the pool').waitFor();
  },
);
