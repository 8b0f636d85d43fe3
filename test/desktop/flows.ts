// What a person does with the shell, whether it runs from a checkout or is the packaged one.

import { expect } from 'vitest';
import { copiesIn } from '../support/copies-in.ts';
import { keyboardOf } from '../ui/flows/keyboard.ts';
import { isAlive, nextWindow, waitForProcess, waitUntilGone, type DrivenShell } from './shell.ts';
import type { Site, Stage } from './stage.ts';

/** Stops the daemon, and waits until the tray says who did. */
export async function stopInTray({ tray }: Pick<Stage, 'tray'>): Promise<void> {
  // That line begins with the site's name, which the tray only has once the daemon has answered.
  await tray.waitFor(/^\S+: /);
  await tray.click('Stop now');
  await tray.waitFor(/: stopped by you at \d\d:\d\d$/);
}

/** From the first start to the first instance of another site, without a mouse. */
export async function setUpByKeyboard(
  shell: DrivenShell,
  { registry }: Stage,
  elsewhere: Site,
): Promise<void> {
  const page = await shell.window();
  const { type, reach, press, next } = keyboardOf(page);
  await page.getByRole('heading', { level: 1, name: 'ServiceCenter Syncer' }).waitFor();
  await press('Set up my own');
  await page.getByRole('heading', { level: 1, name: 'Where is your registry?' }).waitFor();
  await type('Address of the registry', registry.url);
  await page.getByText('Recognised').waitFor();
  await type('Name of this site', 'beijing');
  await next('Which sites should it sync with?');
  await reach('Start a pool');
  await page.keyboard.press('ArrowUp');
  await type('Address of a syncer', elsewhere.gossip);
  await page.getByText(`A member of a pool answers at ${elsewhere.gossip}`).waitFor();
  // The ports unfold by themselves if something else on this machine uses the default ones.
  if (await page.getByLabel('Gossip address').isHidden()) await press('Ports of this syncer');
  await type('Gossip address', '127.0.0.1:0');
  await type('RPC address', '127.0.0.1:0');
  await next('How many syncers at this site?');
  await press('Start');
  await page.getByRole('heading', { name: 'beijing is in sync with shanghai' }).waitFor();
  expect(await copiesIn(registry.url)).toBeGreaterThan(0);
  await reach('Open the overview');
  const main = await nextWindow(shell, () => page.keyboard.press('Enter'));
  await main
    .getByText(/In sync with 1 site/)
    .first()
    .waitFor();
}

/** Stops the syncer from the tray and starts it again; `sentence`: what the tray says while it runs. */
export async function stopAndStart(
  shell: DrivenShell,
  { tray }: Stage,
  sentence: string | RegExp,
): Promise<void> {
  const before = await shell.daemonPid();
  const running = await tray.icon();
  await stopInTray({ tray });
  await tray.waitFor('Start this syncer');
  await waitUntilGone(before);
  expect(await tray.labels()).not.toContain('Stop this syncer');
  expect(await tray.icon()).not.toBe(running);

  await tray.click('Start this syncer');
  await tray.waitFor('Stop this syncer');
  const after = await shell.daemonPid();
  expect(after).not.toBe(before);
  expect(isAlive(after)).toBe(true);
  await tray.waitFor(sentence);
}

/** Kills the daemon, and another one is started. */
export async function killOnce(
  shell: DrivenShell,
  { tray }: Stage,
  sentence: string | RegExp,
): Promise<void> {
  const before = await shell.daemonPid();
  await tray.waitFor(sentence);
  process.kill(before, 'SIGKILL');
  await waitForProcess(shell, ({ state, restarts }) => state === 'running' && restarts === 1);
  expect(await shell.daemonPid()).not.toBe(before);
  await tray.waitFor(sentence);
}
