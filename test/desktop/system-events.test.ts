// What the operating system tells the shell. Linux sends few of these events, so the test emits them in the main
// process: this shows what the shell does, not that Windows or macOS send them.

import { once } from 'node:events';
import { createServer } from 'node:http';
import { connect, type AddressInfo } from 'node:net';
import path from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { startDaemon } from '../support/daemon.ts';
import { poll } from '../support/poll.ts';
import { stopInTray } from './flows.ts';
import { isAlive, timeoutMs, startShell, waitForProcess, type Shell } from './shell.ts';
import {
  daemonConfig,
  describeShell,
  setStage,
  startSite,
  usedSettings,
  type Stage,
} from './stage.ts';

describeShell('the shell and its system', () => {
  let stage: Stage;
  let shell: Shell;

  beforeAll(async () => void (stage = await setStage()));
  afterAll(() => stage.close());
  afterEach(() => shell.close());

  it('brings its tray back when macOS activates it in the background', async () => {
    shell = await startShell(stage.screen, {
      config: daemonConfig(stage.registry),
      settings: 'wizardDone: true\n',
    });
    const daemon = await shell.daemonPid();
    await stage.tray.click('Quit, and keep syncing');
    const isVisible = () =>
      shell.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isVisible());
    await expect.poll(isVisible, { timeout: timeoutMs }).toBe(false);

    await shell.app.evaluate(({ app }) => app.emit('activate'));
    // In the background, it would quit with its daemon.
    await stopInTray(stage);
    expect(isAlive(daemon)).toBe(false);
    expect(await isVisible()).toBe(true);
  });

  it('says goodbye to other sites if Windows kills it right after the end of the session', async () => {
    const site = await startSite('shanghai');
    try {
      const config = daemonConfig(stage.registry, 'beijing', [site.gossip]);
      shell = await startShell(stage.screen, {
        config,
        settings: usedSettings,
        flags: ['--hidden'],
      });
      await stage.tray.waitFor(/^shanghai, (in sync|[\d.]+ m?s)$/);
      const client = await connectControl(controlAddress(shell.dataDirectory), { version: 'test' });
      client.close();
      const killed = shell.app.evaluate(({ BaseWindow }, daemon) => {
        try {
          for (const window of BaseWindow.getAllWindows()) window.emit('session-end');
        } finally {
          for (const pid of [daemon, process.pid]) process.kill(pid, 'SIGKILL');
        }
      }, client.daemon.pid);
      await Promise.allSettled([killed, shell.ended()]);
      await poll(() => site.hasHeardGoodbye() || undefined, timeoutMs);
    } finally {
      await site.close();
    }
  });

  it('notices after waking that a daemon has ended during the sleep', async () => {
    const daemon = await startDaemon({ cluster: 'lab-1', registries: [stage.registry.url] });
    try {
      const environment = { SYNCER_SOCKET: path.join(daemon.dataDir, 'control', 'control.sock') };
      shell = await startShell(stage.screen, { settings: usedSettings, environment });
      await stage.tray.waitFor('Pause');
      await shell.app.evaluate(({ powerMonitor }) => powerMonitor.emit('suspend'));
    } finally {
      await daemon.stop();
    }
    await stage.tray.waitFor('The syncer is running (started elsewhere).');
    await shell.app.evaluate(({ powerMonitor }) => powerMonitor.emit('resume'));
    await waitForProcess(shell, ({ reason }) => reason === 'attached-ended');
  });

  it('says in the settings that the system shows no notifications', async () => {
    // Nobody on this bus shows them, and the policy's problem is the first one.
    shell = await startShell(stage.screen, {
      settings: `${usedSettings}startDaemon: false\n`,
      policy: 'theme: pink\n',
    });
    await stage.tray.click('Problem with the Administrator’s Policy…');
    const page = await shell.window();
    await page.getByText('has an unknown key or an invalid value: theme: "pink"').waitFor();
    await page.getByText('The system did not show the last notification.').waitFor();
  });

  it("sends a webhook through the system's proxy, and nothing else", async () => {
    const tunnels: string[] = [];
    const received = Promise.withResolvers<string | undefined>();
    const server = createServer((request, response) => {
      if (request.url === '/alarm') received.resolve(request.method);
      response.writeHead(request.url === '/alarm' ? 200 : 500).end();
    });
    // The server is the proxy, the receiver behind it, and a broken registry to report.
    server.on('connect', (request, socket) => {
      tunnels.push(request.url ?? '');
      const inner = connect(port, '127.0.0.1').on('error', () => socket.destroy());
      socket.on('error', () => inner.destroy()).write('HTTP/1.1 200 OK\r\n\r\n');
      socket.pipe(inner).pipe(socket);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    // Nothing listens on this address, so it cannot be reached directly.
    const receiver = `127.0.0.2:${port}`;
    try {
      shell = await startShell(stage.screen, {
        config: `${daemonConfig({ url: `http://127.0.0.1:${port}` })}notify: { urls: ['http://${receiver}/alarm'], afterSeconds: 0 }\n`,
        settings: usedSettings,
        flags: [`--proxy-server=127.0.0.1:${port}`, '--proxy-bypass-list=<-loopback>'],
        environment: { http_proxy: '', https_proxy: '', HTTP_PROXY: '', HTTPS_PROXY: '' },
      });
      expect(await received.promise).toBe('POST');
      expect(new Set(tunnels)).toEqual(new Set([receiver]));
    } finally {
      server.close();
    }
  });
});
