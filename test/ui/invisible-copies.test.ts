// Copies in an app that no application here has, from the warning to the applied rule, with two real daemons.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startApplications } from '../support/application.ts';
import { startDaemon } from '../support/daemon.ts';
import { skipNote } from '../support/missing.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { ensurePage } from '../web/page.ts';
import { syncer } from '../web/ui-session.ts';
import { flowPatienceMs } from './flows/flows.ts';
import { browserMissing, launchBrowser, shortVisitFlags } from './support/browser.ts';

const missing = browserMissing();
const limit = { timeout: flowPatienceMs, interval: 500 };

async function startSite(cluster: string, appId: string, serviceName: string, hub?: string) {
  const folder = await mkdtemp(join(tmpdir(), 'syncer-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const file = join(folder, 'syncer.yaml');
  const misspelt = '{ match: { app: default }, action: include, rename: { app: shpo } }';
  await writeFile(
    file,
    `reach: { try: ['off'] }\nrules: { import: [${misspelt}] }\nnotify: { strict: ${hub === undefined} }\n`,
  );
  const registry = await startRegistry('lab');
  onTestFinished(() => registry.close());
  const applications = startApplications(registry.url);
  onTestFinished(() => applications.stop());
  const serviceId = await applications.service({ appId, serviceName });
  await applications.instance(serviceId, { endpoints: ['rest://192.0.2.7:8080'] });
  const daemon = await startDaemon({
    cluster,
    registries: [registry.url],
    flags: ['--config', file, '--ui-addr', '127.0.0.1:0'],
    ...(hub !== undefined && { join: [hub] }),
  });
  onTestFinished(async () => {
    await daemon.stop();
  }, flowPatienceMs);
  return { daemon, serviceId, url: registry.url };
}

it.skipIf(missing !== undefined)(
  `warns people and scripts, and applies the offered rule${skipNote(missing)}`,
  { timeout: 500_000 },
  async () => {
    ensurePage();
    const there = await startSite('guangzhou', 'default', 'work-orders');
    const { daemon, serviceId, url } = await startSite(
      'beijing',
      'shop',
      'orders',
      there.daemon.gossip,
    );
    const browser = await launchBrowser(shortVisitFlags);
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ locale: 'en-GB' });
    page.setDefaultTimeout(flowPatienceMs);
    await page.goto(await syncer(daemon.dataDir, 'ui'));
    await page.getByRole('heading', { name: 'cannot find work-orders' }).waitFor();

    const codeOf = async (line: string) => (await askSyncer(daemon.dataDir, line.split(' '))).code;
    expect(await codeOf('diff')).toBe(1);
    expect(await codeOf('why work-orders')).toBe(1);
    expect(await codeOf('status --check')).not.toBe(0);

    // The app shop is hidden from guangzhou's applications, as it would be at home.
    const atHub = (line: string) => askSyncer(there.daemon.dataDir, line.split(' '));
    await expect
      .poll(async () => JSON.stringify(await atHub('why orders')), limit)
      .toContain('allowCrossApp');
    for (const line of ['status --check', 'diff']) {
      await expect.poll(async () => (await atHub(line)).code, limit).toBe(0);
    }

    const plan = page.getByRole('region', { name: 'Plan' });
    await page.getByRole('link', { name: 'Not needed here' }).click();
    await plan.getByText('beijing loses 1 service').waitFor();
    await page.getByRole('button', { name: 'Discard' }).click();
    await page.getByRole('link', { name: 'Overview' }).click();

    await page.getByRole('link', { name: 'Add the rule' }).press('Enter');
    await plan.getByText('work-orders').first().waitFor();
    await plan.getByText('1 service is renamed at beijing').waitFor();
    await page.getByRole('button', { name: 'Apply 1 change' }).click();
    const find = `${url}/v4/default/registry/instances?appId=shop&serviceName=work-orders&version=0%2B`;
    const headers = { 'x-consumerid': serviceId };
    await expect
      .poll(async () => (await fetch(find, { headers })).text(), limit)
      .toContain('192.0.2.7');
    await expect.poll(() => codeOf('status --check'), limit).toBe(0);
  },
);
