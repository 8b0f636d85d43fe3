// The tray over the session bus, as a panel sees it: what it says, starting and stopping from its
// menu, its language.

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { searchManual } from '../ui/flows/manual.ts';
import { poll } from '../support/poll.ts';
import { stopAndStart } from './flows.ts';
import { timeoutMs, startShell, waitUntilGone, type Shell } from './shell.ts';
import { daemonConfig, describeShell, setStage, usedSettings, type Stage } from './stage.ts';

const ownPackage = JSON.parse(
  readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
) as { readonly version: string };

describeShell('the tray', () => {
  let stage: Stage;
  let shell: Shell;

  beforeAll(async () => {
    stage = await setStage();
    shell = await startShell(stage.screen, {
      config: daemonConfig(stage.registry),
      settings: usedSettings,
    });
  });

  afterAll(async () => {
    await shell.close();
    await stage.close();
  });

  it('sums everything up in one sentence, in the tooltip and above the menu', async () => {
    const { tray } = stage;
    const sentence = await tray.waitFor(/: no other site is in the pool$/);
    expect(sentence.hasIcon).toBe(true);
    await poll(
      async () => ((await tray.tooltip()) === sentence.label ? true : undefined),
      timeoutMs,
    );
    expect(await tray.labels()).toEqual([
      sentence.label,
      'Open the overview',
      'Topology',
      'Pause',
      'Stop this syncer',
      'Settings',
      'More',
      'Quit',
    ]);
  });

  it('stops the syncer, and starts it again', () =>
    stopAndStart(shell, stage, /: no other site is in the pool$/));

  it('restarts it', async () => {
    const before = await shell.daemonPid();
    await stage.tray.click('Restart');
    await waitUntilGone(before);
    expect(await shell.daemonPid()).not.toBe(before);
  });

  it('pauses and resumes', async () => {
    const { tray } = stage;
    await tray.click('Import, for 1 hour');
    await tray.waitFor(/: import is paused$/);
    const page = await shell.window();
    await page.getByRole('navigation').getByText('Paused').waitFor();
    await page
      .getByText(/resumes at/)
      .first()
      .waitFor();
    await tray.click('Resume');
    await tray.waitFor('Pause');
  });

  it('says its own version in About, and that of the syncer', async () => {
    // The dialog is replaced before the click, because the real one would wait for ever.
    const shown = await shell.app.evaluateHandle(({ dialog }) => {
      const { promise, resolve } = Promise.withResolvers<string>();
      dialog.showMessageBox = (...asked: unknown[]) => {
        const { message, detail } = asked.at(-1) as Electron.MessageBoxOptions;
        resolve(`${message}\n${detail ?? ''}`);
        return Promise.resolve({ response: 0, checkboxChecked: false });
      };
      return { text: promise };
    });
    await stage.tray.click('About ServiceCenter Syncer');
    const [message, daemon] = (await shown.evaluate(({ text }) => text)).split('\n');
    expect(message).toBe(`ServiceCenter Syncer ${ownPackage.version}`);
    expect(daemon).toBe(`Running syncer: ${ownPackage.version}`);
  });

  it('opens the settings in the window', async () => {
    const page = await shell.window();
    await stage.tray.click('Settings');
    await page.getByRole('heading', { level: 1, name: 'Settings' }).waitFor();
    expect(page.url()).toBe('app://syncer/#/settings');
  });

  it('changes its language with the page, and so does the menu of the window', async () => {
    const { tray } = stage;
    const page = await shell.window();
    await page.getByRole('button', { name: '中文' }).click();
    await tray.waitFor('停止此同步器');
    expect(await tray.labels()).toContain('退出');
    await page.getByRole('heading', { level: 1, name: '设置' }).waitFor();
    expect(await menuBar(shell)).toContain('文件');
    await page.getByRole('button', { name: 'English' }).click();
    await tray.waitFor('Stop this syncer');
    expect(await menuBar(shell)).toContain('File');
  });

  it('opens the manual from Help in the chosen language, with its pictures and links', async () => {
    await (await shell.window()).evaluate("location.hash = '#/settings?section=desktop'");
    const opened = shell.app.waitForEvent('window', { timeout: timeoutMs });
    await stage.tray.click('Help');
    const manual = await opened;
    await manual.getByRole('heading', { level: 1, name: 'The desktop program' }).waitFor();
    await manual.waitForFunction("document.querySelector('main img').naturalWidth > 0");
    expect(await manual.evaluate('typeof syncerHost')).toBe('undefined');
    await manual.getByRole('link', { name: 'Install', exact: true }).first().click();
    await manual.waitForURL('**/manual/start/install.html');

    await shell.call('desktop', 'changeSettings', { changes: { language: 'zh-CN' } });
    await stage.tray.click('帮助');
    await manual.getByRole('heading', { level: 1, name: '桌面程序' }).waitFor();
    await searchManual(manual, '恢复备份');
    await manual.waitForURL('**/zh-CN/guides/upgrade-and-backup.html#*');
    // Such as a refusal by the content security policy.
    expect((await manual.consoleMessages()).map((message) => message.text())).toEqual([]);
    await manual.close();
    await shell.call('desktop', 'changeSettings', { changes: { language: 'en' } });
  });

  it('keeps its icon when only the page changes its theme', async () => {
    const page = await shell.window();
    const icon = await stage.tray.icon();
    const isDark = () =>
      page.evaluate<boolean>("matchMedia('(prefers-color-scheme: dark)').matches");
    for (const [theme, dark] of [
      ['Light', false],
      ['Dark', true],
    ] as const) {
      await page.getByTitle(`Switch to ${theme}`).click();
      await poll(async () => ((await isDark()) === dark ? true : undefined), timeoutMs);
      expect(await page.locator('html').getAttribute('data-theme')).toBe(theme.toLowerCase());
      // The panel is the system's, and as light or dark as before.
      expect(await stage.tray.icon()).toBe(icon);
    }
  });

  it('ends everything on Quit', async () => {
    const daemon = await shell.daemonPid();
    await shell.app.evaluate(({ dialog }) => {
      // The question of a person's desktop; the answer is to stop.
      dialog.showMessageBox = () => Promise.resolve({ response: 0, checkboxChecked: false });
    });
    await stage.tray.click('Quit');
    await shell.ended();
    await waitUntilGone(daemon);
  });
});

function menuBar(shell: Shell): Promise<readonly string[]> {
  return shell.app.evaluate(({ Menu }) =>
    (Menu.getApplicationMenu()?.items ?? []).map(({ label }) => label),
  );
}
