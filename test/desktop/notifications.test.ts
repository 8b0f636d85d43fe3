// What the desktop is told while nobody looks at the window: a title and a body. It opens the page it speaks of,
// and goes when it is no longer true.

import { createServer, type AddressInfo } from 'node:net';
import { once } from 'node:events';
import { dirname } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { findHolders, type DataDirHolder } from '../../daemon/config/data-dir-lock.ts';
import { startDaemon, type TestDaemon } from '../support/daemon.ts';
import { startRegistry, type TestRegistry } from '../support/registry.ts';
import { startNotificationServer, type NotificationServer } from './notification-server.ts';
import { startShell } from './shell.ts';
import { daemonConfig, describeShell, setStage, usedSettings, type Stage } from './stage.ts';

/** Nobody looks at a window that is not open. */
const settings = `${usedSettings}startHidden: true\n`;

describeShell('notifications', () => {
  let stage: Stage;
  let desktop: NotificationServer;
  let elsewhere: TestRegistry;
  let shanghai: TestDaemon;

  beforeAll(async () => {
    stage = await setStage();
    desktop = await startNotificationServer(stage.screen.busAddress);
    elsewhere = await startRegistry('lab');
    shanghai = await startDaemon({ cluster: 'shanghai', registries: [elsewhere.url] });
  });

  afterAll(async () => {
    await shanghai.stop();
    await elsewhere.close();
    desktop.close();
    await stage.close();
  });

  it('say that a site is lost, open the overview, and go when it is back', async () => {
    const shell = await startShell(stage.screen, {
      config: daemonConfig(stage.registry, 'beijing', [shanghai.gossip]),
      settings,
    });
    try {
      await stage.tray.waitFor(/: in sync with 1 site$/);
      const silent =
        /^(shanghai is unreachable from beijing|The connection between .* is down) since \d\d:\d\d$/;
      shanghai.signal('SIGSTOP');
      expect((await desktop.waitFor(silent)).body).toMatch(/^Changes are not synced/);
      expect(await stage.tray.waitFor(/^shanghai, (unreachable|no connection)/)).toMatchObject({
        hasIcon: true,
      });
      shanghai.signal('SIGCONT');
      await desktop.waitUntilGone(silent);
      shanghai.signal('SIGSTOP');
      desktop.click(await desktop.waitFor(silent));
      const page = await shell.window();
      expect(page.url()).toBe('app://syncer/#/overview');
    } finally {
      shanghai.signal('SIGCONT');
      await shell.close();
    }
  });

  it('say that the syncer hangs, and go when it answers again', async () => {
    const shell = await startShell(stage.screen, {
      config: daemonConfig(stage.registry),
      settings,
    });
    let daemon: DataDirHolder | undefined;
    try {
      await stage.tray.waitFor(/: no other site is in the pool$/);
      [daemon] = findHolders(dirname(shell.dataDirectory));
      const hangs = /^The syncer is running, but does not answer/;
      process.kill(daemon!.pid, 'SIGSTOP');
      await desktop.waitFor(hangs);
      process.kill(daemon!.pid, 'SIGCONT');
      await desktop.waitUntilGone(hangs);
    } finally {
      if (daemon !== undefined) process.kill(daemon.pid, 'SIGCONT');
      await shell.close();
    }
  });

  it('say which port is taken, and by the page what to do', async () => {
    const busy = createServer().listen(0, '127.0.0.1');
    await once(busy, 'listening');
    const address = `127.0.0.1:${(busy.address() as AddressInfo).port}`;
    const config = daemonConfig(stage.registry).replace('127.0.0.1:0', address);
    const shell = await startShell(stage.screen, { config, settings });
    try {
      const notification = await desktop.waitFor(/^The syncer cannot start/);
      expect(notification.title).toContain(`${address} is in use by another program`);
      expect(notification.title).not.toMatch(/[.] ./);
      desktop.click(notification);
      const page = await shell.window();
      expect(page.url()).toBe('app://syncer/#/settings');
      await page.getByText(`${address} is in use by another program`).first().waitFor();
      await page.getByRole('button', { name: 'Start the syncer' }).waitFor();
    } finally {
      await shell.close();
      busy.close();
    }
  });
});
