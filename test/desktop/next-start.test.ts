// What the program still has at its next start.

import { expect, it, onTestFinished } from 'vitest';
import { axeFindings } from '../ui/flows/accessibility.ts';
import { searchManual } from '../ui/flows/manual.ts';
import { goTo } from '../ui/flows/flows.ts';
import { startShell, timeoutMs } from './shell.ts';
import { daemonConfig, describeShell, setStage, usedSettings } from './stage.ts';

describeShell('the next start', () => {
  it('has the same window and page, the log without a daemon, and Help for that page', async () => {
    const stage = await setStage();
    onTestFinished(() => stage.close());
    let shell = await startShell(stage.screen, {
      config: daemonConfig(stage.registry),
      settings: usedSettings,
    });
    onTestFinished(() => shell.close());
    await shell.daemonPid();
    await goTo(await shell.window(), 'logs', 'Logs');
    // The place of a window is only saved once it is shown.
    await expect
      .poll(() =>
        shell.app.evaluate(({ BrowserWindow }) => BrowserWindow.getAllWindows()[0]?.isVisible()),
      )
      .toBe(true);
    const bounds = { x: 40, y: 50, width: 900, height: 640 };
    await shell.app.evaluate(
      ({ BrowserWindow }, to) => BrowserWindow.getAllWindows()[0]?.setBounds(to),
      bounds,
    );
    await shell.close({ keep: true });

    shell = await startShell(stage.screen, {
      folder: shell.folder,
      settings: `${usedSettings}startDaemon: false\n`,
    });
    const page = await shell.window();
    await page.getByRole('log').getByText('the daemon exited with code 0').waitFor();
    expect(
      await shell.app.evaluate(({ BrowserWindow }) =>
        BrowserWindow.getAllWindows()[0]?.getBounds(),
      ),
    ).toEqual(bounds);

    const opened = shell.app.waitForEvent('window', { timeout: timeoutMs });
    await page.getByRole('button', { name: 'Help' }).click();
    const manual = await opened;
    await manual.waitForURL('**/guides/troubleshooting.html#logs-and-reports');
    expect(await axeFindings(manual)).toEqual([]);
    await searchManual(manual, 'webhook', 'ControlOrMeta+f');
    await manual.waitForURL('**/guides/monitoring.html#webhook');
    await manual.keyboard.press('Alt+ArrowLeft');
    await manual.waitForURL('**/guides/troubleshooting.html*');
  });
});
