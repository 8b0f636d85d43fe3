// What a person does in the window to save a recovery file, and to take over with it.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Page } from 'playwright';
import { poll } from '../support/poll.ts';
import { passphrase } from '../support/upgrades.ts';
import { button } from '../ui/flows/managing.ts';
import type { Screen } from './screen.ts';
import { timeoutMs } from './shell.ts';

/** Types a path on the program's machine into the system's dialog, which no debugger reaches in an installed program. */
async function answerDialog(screen: Screen, title: string, file: string): Promise<void> {
  const options = { env: { ...process.env, ...screen.environment }, timeout: timeoutMs };
  const xdotool = (...words: string[]) => promisify(execFile)('xdotool', words, options);
  const find = ['--onlyvisible', '--name', `^${title}$`];
  const id = (await xdotool('search', '--sync', ...find)).stdout.trim();
  // A dialog that is still loading its folder drops keys.
  await poll(
    async () => {
      if ((await xdotool('search', ...find).catch(() => undefined)) === undefined) return true;
      await xdotool('windowfocus', id, 'key', 'ctrl+l', 'ctrl+a', 'type', file);
      // Return would cancel. The button that accepts is in the lower right corner.
      const { stdout } = await xdotool('getwindowgeometry', id);
      const [width = 0, height = 0] = /(\d+)x(\d+)/.exec(stdout)?.slice(1).map(Number) ?? [];
      const move = ['mousemove', '--window', id, `${width - 45}`, `${height - 22}`];
      await xdotool('sleep', '0.5', ...move, 'click', '1', 'sleep', '2');
      return undefined;
    },
    timeoutMs,
    100,
  );
}

/** Continues `beginAddingMachines`, which has just made the key. */
export async function saveRecoveryFile(screen: Screen, page: Page, file: string): Promise<void> {
  const dialog = page.getByRole('dialog');
  await button(dialog, 'Save the recovery file …').click();
  await answerDialog(screen, 'Save the recovery file', file);
  await dialog.getByText('The recovery file is saved').waitFor();
}

/** From the first screen to the plan, whose text it returns. Without `via`, this machine has the address of the only hub. */
export async function planTakeover(
  screen: Screen,
  page: Page,
  {
    file,
    via,
    ports,
  }: { file: string; via?: string; ports?: readonly [rpc: string, gossip: string] },
): Promise<string> {
  await button(page, 'Replace a lost workstation').click();
  await button(page, 'Choose the file …').click();
  await answerDialog(screen, 'Choose the file', file);
  await page.getByLabel('Passphrase of the key').fill(passphrase);
  if (via === undefined) await page.getByLabel('It was the only hub').check();
  else await page.getByLabel('Address of a site').fill(via);
  if (ports !== undefined) {
    const field = (label: string) => page.getByLabel(label, { exact: true });
    if (await field('RPC address').isHidden()) await page.getByText('Ports of this syncer').click();
    await field('RPC address').fill(ports[0]);
    await field('Gossip address').fill(ports[1]);
  }
  await button(page, 'Continue').click();
  await button(page, 'Take over').waitFor({ timeout: timeoutMs });
  return page.locator('form').innerText();
}

/** Confirms the plan. The button “Show all sites” then opens the main window (`nextWindow`). */
export async function confirmTakeover(page: Page): Promise<void> {
  await button(page, 'Take over').click();
  await page.getByRole('heading', { name: 'has taken over' }).waitFor({ timeout: 120_000 });
}
