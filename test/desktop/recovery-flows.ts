// What a person does in the window to save a recovery file, and to take over with it.

import type { ElectronApplication, Page } from 'playwright';
import { passphrase } from '../support/upgrades.ts';
import { button } from '../ui/flows/managing.ts';
import { timeoutMs } from './shell.ts';

/** Has the system's dialogs answer with this file, which is a path on the program's machine. */
async function answerDialogs(app: ElectronApplication, file: string): Promise<void> {
  await app.evaluate(({ dialog }, filePath) => {
    dialog.showSaveDialog = async () => ({ canceled: false, filePath });
    dialog.showOpenDialog = async () => ({ canceled: false, filePaths: [filePath] });
  }, file);
}

/** Continues `beginAddingMachines`, which has just made the key. */
export async function saveRecoveryFile(
  app: ElectronApplication,
  page: Page,
  file: string,
): Promise<void> {
  const dialog = page.getByRole('dialog');
  await answerDialogs(app, file);
  await button(dialog, 'Save the recovery file …').click();
  await dialog.getByText('The recovery file is saved').waitFor();
}

/** From the first screen to the plan, whose text it returns. Without `via`, this machine has the address of the only hub. */
export async function planTakeover(
  app: ElectronApplication,
  page: Page,
  {
    file,
    via,
    ports,
  }: { file: string; via?: string; ports?: readonly [rpc: string, gossip: string] },
): Promise<string> {
  await answerDialogs(app, file);
  await button(page, 'Replace a lost workstation').click();
  await button(page, 'Choose the file …').click();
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
