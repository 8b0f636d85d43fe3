// A day at a workstation, by clicks in its window. After its grant, no command runs at an edge: the test only reads the
// registries, to see that what the window says is so.

import type { Page } from 'playwright';
import { expect, it } from 'vitest';
import { askJson, printDuration } from '../network/edge-sites.ts';
import type { Machine } from '../network/machines.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { poll } from '../support/poll.ts';
import { button, navigate, settingField, showsSite, switchSite } from '../ui/flows/managing.ts';
import { startManagedPool, type ManagedPool } from './managed-pool.ts';
import { timeoutMs } from './shell.ts';
import { describeShell } from './stage.ts';

/** A change that cuts a site off is undone after two minutes. */
const undoTimeoutMs = 120_000 + timeoutMs;

describeShell(
  'a workstation behind NAT',
  () => {
    it('manages a hub and three edges', { timeout: 1_200_000 }, async (context) => {
      const pool = await startManagedPool(context);
      const steps = [
        joinAndGrant,
        correctAddress,
        readLog,
        changeRule,
        decideRemovals,
        cutOff,
        switchToThree,
        seeUndone,
        goBackToOne,
      ];
      try {
        for (const step of steps) await printDuration(step.name, () => step(pool));
      } catch (error) {
        console.error(`the window shows:\n${await pool.page.locator('body').ariaSnapshot()}`);
        throw error;
      }
    });
  },
  'squid',
  'etcd',
);

function expectInstances({ name, url }: Machine, service: string, count: number): Promise<void> {
  const read = async (): Promise<number> => {
    return (await readRegistry(url, { prefix: service })).instances.length;
  };
  return expect
    .poll(read, { timeout: timeoutMs, interval: 500, message: `${service} at ${name}` })
    .toBe(count);
}

const headline = (page: Page, name: string | RegExp) =>
  page.getByRole('heading', { level: 1, name });
const rowOf = (page: Page, site: string) =>
  page.getByRole('row').filter({ has: page.getByRole('link', { name: site, exact: true }) });

async function changeSetting(
  page: Page,
  key: string,
  value: string,
  review: RegExp,
): Promise<void> {
  await settingField(page, key).fill(value);
  await button(page, /^Review/).click();
  await page.getByRole('dialog').getByText(review).waitFor();
  await button(page.getByRole('dialog'), 'Apply').click();
  await button(page, 'Restart now').click();
}

async function confirmWithNumber(page: Page, verb: RegExp): Promise<void> {
  const dialog = page.getByRole('dialog');
  const asked = await dialog.getByText(/Type \d+/).innerText();
  await dialog.getByRole('textbox').fill(/Type (\d+)/.exec(asked)?.[1] ?? '');
  await button(dialog, verb).click();
}

async function joinAndGrant({ page, hub, edges }: ManagedPool): Promise<void> {
  await page.waitForURL(/all-sites/);
  await navigate(page, 'Peers');
  const { code } = await askJson<{ code: string }>(hub, 'invite');
  await page.locator('main form').getByRole('textbox').fill(code);
  await button(page, /^Join/).click();
  for (const site of [hub, ...edges]) {
    // Until it has heard of the new member.
    await poll(() => askJson(site, 'managers allow ops --role admin --yes'), timeoutMs, 1_000);
  }
}

async function correctAddress({ page, hub, edges: [, , lab] }: ManagedPool): Promise<void> {
  await navigate(page, 'All sites');
  await rowOf(page, 'lab-3').getByRole('link', { name: 'Change the address' }).click();
  await showsSite(page, 'lab-3');
  await changeSetting(page, 'registry.addresses', lab.url, /answers the syncer/);
  await expectInstances(hub, 'of-lab-3', 1);
  await navigate(page, 'Overview');
  await headline(page, 'In sync with all 3 sites').waitFor();
}

async function readLog({ page }: ManagedPool): Promise<void> {
  await switchSite(page, 'lab-2');
  await navigate(page, 'Logs');
  await page
    .locator('main')
    .getByText(/ready.*node\W*lab-2/s)
    .first()
    .waitFor({ state: 'attached' });
}

async function changeRule({ page, edges: [, lab, other] }: ManagedPool): Promise<void> {
  await expectInstances(lab, 'of-lab-1', 1);
  await navigate(page, 'Rules');
  await page.getByRole('radiogroup').getByText('YAML').click();
  await page
    .locator('textarea')
    .fill('import:\n  - { match: { service: of-lab-1 }, action: exclude }\n');
  await page.getByLabel(/Type 1 to confirm/).fill('1');
  await button(page, /^Apply/).click();
  await button(page, 'Undo').waitFor();
  await expectInstances(lab, 'of-lab-1', 0);
  await expectInstances(other, 'of-lab-1', 1);
}

async function decideRemovals({ page, hub, edges }: ManagedPool): Promise<void> {
  const { applications, server } = hub;
  const serviceId = await applications.service({ serviceName: 'orders' });
  const ids = await Promise.all(Array.from({ length: 12 }, () => applications.instance(serviceId)));
  for (const edge of edges) await expectInstances(edge, 'orders', 12);
  // The registry loses its data, and only one of them registers again.
  for (const id of ids.slice(1)) applications.abandon(serviceId, id);
  await server.end('kill');
  await server.begin({ emptyData: true });
  await applications.reviveLost();
  await switchSite(page, 'hub');
  await navigate(page, 'Overview');
  await button(page, /^Stop waiting/)
    .first()
    .click();
  await button(page.getByRole('dialog'), 'Stop waiting').click();
  await navigate(page, 'All sites');
  for (const { name } of edges)
    await rowOf(page, name)
      .getByText(/removals from hub wait/)
      .waitFor();
  await button(page, /^Decide/).click();
  await page.getByRole('menuitem', { name: /^Remove/ }).click();
  await confirmWithNumber(page, /^Remove at 3 sites/);
  await button(page.getByRole('dialog'), 'Close').click();
  for (const edge of edges) await expectInstances(edge, 'orders', 1);
}

/** Nobody can dial lab-3, so it is of no use as the only relay. */
async function cutOff({ page }: ManagedPool): Promise<void> {
  await switchSite(page, 'lab-2');
  await navigate(page, 'Settings', 'Pool');
  await changeSetting(page, 'peers.relayThrough', 'lab-3', /rolled back automatically/);
  await page
    .getByText(/is away/)
    .first()
    .waitFor();
  await navigate(page, 'All sites');
  // The last that anybody has heard of it is the stop of its restart.
  await rowOf(page, 'lab-2')
    .getByText(/Stopped at/)
    .first()
    .waitFor();
}

async function seeUndone({ page, edges: [, lab, other] }: ManagedPool): Promise<void> {
  await navigate(page, 'All sites');
  await page
    .getByText(/“Relays” to lab-3 by .*@ops was undone/)
    .first()
    .waitFor({ timeout: undoTimeoutMs });
  await switchSite(page, 'lab-2');
  await navigate(page, 'Settings', 'Pool');
  expect(await settingField(page, 'peers.relayThrough').inputValue()).toBe('');
  await lab.register('after-undo');
  await expectInstances(other, 'after-undo', 1);
}

async function switchToThree({ page, hub, edges: [lab], addMachine }: ManagedPool): Promise<void> {
  await switchSite(page, 'lab-1');
  await navigate(page, 'Peers');
  await page.getByRole('link', { name: /^Add/ }).click();
  await button(page, 'Make two invitations').click();
  // The daemons of these machines run already, so they only need the code of the line.
  await page.getByRole('radiogroup').getByText('Only join').click();
  const lines = page.locator('main .code code');
  await lines.nth(1).waitFor();
  const joining = (await lines.allInnerTexts()).map(async (line, index) =>
    askJson(await addMachine(`spare-${index + 1}`), `join ${/--invitation (\S+)/.exec(line)![1]}`),
  );
  await Promise.all(joining);
  await button(page, 'Switch to three syncers').click();
  await headline(page, 'lab-1 survives the loss of one machine').waitFor();
  await hub.register('after-switch');
  await expectInstances(lab, 'after-switch', 1);
}

async function goBackToOne({ page, hub, edges: [lab] }: ManagedPool): Promise<void> {
  await switchSite(page, 'lab-1 / spare-2');
  await page.getByRole('navigation').getByTitle('spare-2', { exact: true }).waitFor();
  await switchSite(page, 'lab-1');
  await navigate(page, 'Peers');
  await page.locator('main a[href^="#/replicas"]').click();
  await button(page, /^Go back to one/).click();
  const dialog = page.getByRole('dialog');
  await dialog.getByText(/^lab-1 restarts and .* spare-., spare-. leave/).waitFor();
  await button(dialog, /^Go back to one/).click();
  await page.getByText('lab-1 now synchronises alone.').waitFor();
  await headline(page, 'lab-1 has one syncer').waitFor();
  await hub.register('after-return');
  await expectInstances(lab, 'after-return', 1);
}
