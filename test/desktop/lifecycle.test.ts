// From a clean profile: the window opens, the page renders against a daemon that the shell started,
// and when the shell ends no process is left.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { startRegistry, type TestRegistry } from '../support/registry.ts';
import { isAlive, startShell, waitForProcess, waitUntilGone, type Shell } from './shell.ts';
import { startScreen, type Screen } from './screen.ts';
import { daemonConfig, describeWindow, usedSettings } from './stage.ts';

describeWindow('the life of the shell', () => {
  let screen: Screen;
  let registry: TestRegistry;
  let shell: Shell;

  beforeAll(async () => {
    screen = await startScreen();
    registry = await startRegistry('lab');
    shell = await startShell(screen, {
      config: daemonConfig(registry),
      settings: usedSettings,
    });
  }, 300_000);

  afterAll(async () => {
    await shell.close();
    await screen.close();
    await registry.close();
  }, 120_000);

  it('opens its page under its own URL scheme', async () => {
    const page = await shell.window();
    expect(page.url()).toMatch(/^app:\/\/syncer\//);
    await page.getByRole('heading', { level: 1 }).waitFor();
    expect(await page.title()).not.toBe('');
  });

  it('starts a daemon, and the page shows what it says', async () => {
    const pid = await shell.daemonPid();
    expect(isAlive(pid)).toBe(true);
    const page = await shell.window();
    await page.getByText('beijing').first().waitFor();
  });

  it('ends its daemon and itself when the session ends', async () => {
    const daemon = await shell.daemonPid();
    await shell.close({ keep: true });
    expect(isAlive(shell.pid)).toBe(false);
    await waitUntilGone(daemon);
  });

  it('restarts its daemon if the settings are unreadable, and keeps a copy of them', async () => {
    shell = await startShell(screen, { folder: shell.folder, settings: 'theme: [\n' });
    await waitForProcess(shell, ({ state }) => state === 'running');
    expect(await shell.call('desktop', 'settings')).toMatchObject({
      value: { setAside: expect.stringContaining('.unreadable-') as string },
    });
  });
});
