// What a person does in the window to add, upgrade, replace and remove a machine.

import type { Locator, Page } from 'playwright';
import { passphrase } from '../support/upgrades.ts';
import { button } from '../ui/flows/managing.ts';
import { timeoutMs } from './shell.ts';

/** The first of several sites is observed for two minutes. */
const longMs = 600_000;

/** Opens Add a machine, and makes the key for upgrades. */
export async function beginAddingMachines(page: Page): Promise<void> {
  const dialog = page.getByRole('dialog');
  await button(page, 'Add a machine').click();
  await dialog.getByText('Allow upgrades from this workstation').click();
  for (const label of ['New passphrase of the key', 'The passphrase again'])
    await dialog.getByLabel(label).fill(passphrase);
  await button(dialog, 'Create a key').click();
  await dialog.getByText(/Save (a backup|the recovery file) now/).waitFor();
}

export async function lineFor(page: Page, name: string, registry: string): Promise<string> {
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Name of the new site', { exact: true }).fill(name);
  await dialog.getByLabel('Address of its registry', { exact: true }).fill(registry);
  await button(dialog, 'Show the command').click();
  return dialog.locator('code', { hasText: 'curl' }).innerText({ timeout: timeoutMs });
}

/** Sends a version to the sites that can take it. Returns the text of the dialog once it has the heading `result`. */
export async function upgradeAll(
  page: Page,
  verb: RegExp,
  result: string,
  version = '9.1.0',
): Promise<string> {
  await button(page, 'Upgrade …').click();
  await page.getByRole('dialog').getByText(`Version ${version} for Linux`).waitFor();
  return rollOut(page, verb, result);
}

/** Takes the sites back to their former version. Returns like `upgradeAll`. */
export async function goBackAll(page: Page, verb: RegExp, result: string): Promise<string> {
  await button(page, 'Go back …').click();
  return rollOut(page, verb, result);
}

async function rollOut(page: Page, verb: RegExp, result: string): Promise<string> {
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Passphrase of the key').fill(passphrase);
  await page.keyboard.press('Enter');
  await dialog
    .getByText(/ goes (?:back )?from /)
    .first()
    .waitFor();
  await button(dialog, verb).click();
  await dialog.getByRole('heading', { name: result }).waitFor({ timeout: longMs });
  const text = await dialog.innerText();
  await button(dialog, 'Close').click();
  return text;
}

async function chooseMachine(page: Page, verb: string, name: string): Promise<Locator> {
  const dialog = page.getByRole('dialog');
  await button(page, `${verb} a machine …`).click();
  await dialog.getByRole('combobox', { name: /^Machine/ }).selectOption({ label: name });
  return dialog;
}

/** Returns the plan and the report, and closes the dialog. */
export async function removeMachine(page: Page, name: string): Promise<string> {
  const dialog = await chooseMachine(page, 'Remove', name);
  await dialog.getByLabel(`Type ${name} to confirm`).fill(name);
  const plan = await dialog.innerText();
  await button(dialog, /^Remove$/).click();
  await dialog.getByText('was removed from the pool').waitFor({ timeout: longMs });
  const report = await dialog.innerText();
  await button(dialog, 'Close').click();
  return `${plan}\n${report}`;
}

/** The dialog stays open, and gets the heading “NAME is set up”. `address` is the public one of the inviting site. */
export async function lineToReplace(page: Page, name: string, address = ''): Promise<string> {
  const dialog = await chooseMachine(page, 'Replace', name);
  if (address !== '') {
    const field = dialog.getByLabel('Public address of that site');
    if (await field.isHidden()) await dialog.getByText('Registry and network').click();
    await field.fill(address);
  }
  await button(dialog, 'Show the command').click();
  return dialog.locator('code', { hasText: '--invitation' }).innerText({ timeout: timeoutMs });
}
