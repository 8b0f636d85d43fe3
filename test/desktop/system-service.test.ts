// The shell on a machine whose daemon is a systemd unit. It runs in a mount namespace with the unit's folders, and
// with a `systemctl` that asks this test, which starts and stops a real daemon.

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, inject, it } from 'vitest';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { stopInTray } from './flows.ts';
import { isAlive, waitForProcess, type DrivenShell, type ShellOptions } from './shell.ts';
import { spawnShell } from './spawned-shell.ts';
import { daemonConfig, describeShell, setStage, usedSettings, type Stage } from './stage.ts';

const mayMount = spawnSync('unshare', ['--mount', 'true']).status === 0;

/** Arguments: the unit's data directory, then the program. */
const machine = `set -e
for folder in /run /var/lib /usr/lib/systemd; do mount -t tmpfs none "$folder"; done
mkdir -p /run/systemd/system /usr/lib/systemd/system /var/lib/syncer
touch /usr/lib/systemd/system/syncer.service
mount --bind "$1" /var/lib/syncer
shift
exec "$@"`;

describeShell('the shell beside a system service', () => {
  let stage: Stage;
  let systemd: Server;
  let place = '';
  let shell: DrivenShell | undefined;
  let daemon: TestDaemon | undefined;
  let unit = { isEnabled: true, mayManage: true, commands: [] as string[] };

  const startUnit = async (): Promise<void> => {
    daemon = await startDaemon({
      cluster: 'system',
      registries: [stage.registry.url],
      dataDir: path.join(place, 'data'),
      flags: ['--config', path.join(place, 'syncer.yaml')],
    });
  };
  const stopUnit = async (): Promise<void> => {
    await daemon?.stop();
    daemon = undefined;
  };
  const systemctl = async (verb: string): Promise<string> => {
    if (verb === 'show') {
      const active = daemon === undefined ? 'inactive' : 'active';
      return `ActiveState=${active}\nUnitFileState=${unit.isEnabled ? 'enabled' : 'disabled'}`;
    }
    unit.commands.push(verb);
    if (!unit.mayManage) throw new Error('Access denied');
    await (verb === 'start' ? startUnit() : stopUnit());
    return '';
  };

  beforeAll(async () => {
    stage = await setStage();
    systemd = createServer(({ url = '' }, response) => {
      systemctl(url.slice(1)).then(
        (text) => response.end(text),
        (error: unknown) => response.writeHead(500).end((error as Error).message),
      );
    });
    await once(systemd.listen(0, '127.0.0.1'), 'listening');
  });
  afterAll(async () => {
    systemd.close();
    await stage.close();
  });
  beforeEach(async (context) => {
    context.skip(!mayMount, 'only root may make a mount namespace');
    unit = { isEnabled: true, mayManage: true, commands: [] };
    place = await mkdtemp(path.join(tmpdir(), 'syncer-unit-'));
    await mkdir(path.join(place, 'data'), { mode: 0o700 });
    await writeFile(path.join(place, 'syncer.yaml'), '# The unit.\n', { mode: 0o600 });
    const script = `#!/usr/bin/env node
      fetch('http://127.0.0.1:${(systemd.address() as AddressInfo).port}/' + process.argv[2]).then(async (answer) => {
        (answer.ok ? console.log : console.error)(await answer.text());
        process.exitCode = answer.ok ? 0 : 1;
      });`;
    await writeFile(path.join(place, 'systemctl'), script, { mode: 0o755 });
  });
  afterEach(async () => {
    await shell?.close();
    await stopUnit();
    if (place !== '') await rm(place, { recursive: true, force: true });
  });

  async function start(options: ShellOptions = {}): Promise<DrivenShell> {
    const runtime = inject('runtime');
    if ('missing' in runtime) throw new Error(runtime.missing);
    const program = [runtime.executable, path.join(inject('built'), 'main')];
    return (shell = await spawnShell(stage.screen, {
      command: [
        'unshare',
        '--mount',
        'sh',
        '-c',
        machine,
        'sh',
        path.join(place, 'data'),
        ...program,
      ],
      environment: { PATH: `${place}${path.delimiter}${process.env.PATH ?? ''}` },
      ...options,
    }));
  }

  it('shows, configures, stops and starts it, and leaves it running on Quit', async () => {
    await startUnit();
    const running = await start();
    expect(await running.daemonPid()).toBe(daemon?.pid);
    expect(await running.call('desktop', 'needsSetup')).toEqual({ value: false });

    const config = (await running.call('daemon', 'config')) as { value: { version: string } };
    const changes = [{ key: 'notify.afterSeconds', valueJson: '7' }];
    await running.call('daemon', 'applyConfig', { expectedVersion: config.value.version, changes });
    expect(await readFile(path.join(place, 'syncer.yaml'), 'utf8')).toContain('afterSeconds: 7');

    // A unit that was only started by hand is still the one to start again.
    unit.isEnabled = false;
    await stopInTray(stage);
    await stage.tray.click('Start this syncer');
    await stage.tray.waitFor(/: no other site is in the pool$/);
    await stage.tray.click('Quit, and keep syncing');
    await running.ended();
    expect(unit.commands).toEqual(['stop', 'start']);
    expect(isAlive(daemon?.pid ?? -1)).toBe(true);
    expect(existsSync(running.dataDirectory)).toBe(false);
  });

  it.each([
    ['at a first start', {}],
    ['with settings that start the daemon', { settings: usedSettings }],
  ])('sets up no second daemon while it is stopped, %s', async (_, options) => {
    unit.mayManage = false;
    const running = await start(options);
    const page = await running.window();
    await page.getByText('the system service “syncer.service”, which is stopped').waitFor();
    expect(await running.call('desktop', 'needsSetup')).toEqual({ value: false });
    expect(await running.call('daemon', 'config')).toHaveProperty('failure');
    expect(unit.commands).toEqual([]);

    await page.getByRole('button', { name: 'Start the syncer' }).click();
    await page.getByText(/Access denied/).waitFor();
    await startUnit();
    await waitForProcess(running, ({ pid }) => pid === daemon?.pid);
    expect(existsSync(running.dataDirectory)).toBe(false);
  });

  it('runs its own daemon if the unit was never enabled, until somebody enables it', async () => {
    unit.isEnabled = false;
    const running = await start({ settings: usedSettings, config: daemonConfig(stage.registry) });
    expect(
      (await waitForProcess(running, ({ state }) => state === 'running')).service,
    ).toBeUndefined();

    unit.isEnabled = true;
    await stage.tray.click('Restart');
    await stage.tray.waitFor('The syncer is stopped: the system service is not running.');
  });
});
