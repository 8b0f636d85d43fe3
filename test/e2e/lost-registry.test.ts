// A registry with a canary loses its data. The site waits for its applications only, and a person can end that wait.

import { afterAll, beforeAll, expect, it } from 'vitest';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site, type Sites } from './sites.ts';

const patiently = { timeout: 90_000, interval: 500 };

let sites: Sites;
let here: Site;
let there: Site;
beforeAll(async () => {
  // All copies are lost here. With the default share, the guard would hold them unless they were only seconds old.
  const env = { SYNCER_CANARY_EVERY_SECONDS: '1', SYNCER_GUARD_SHARE: '1' };
  sites = await startSites('lab', 2, () => ({ env }));
  [here, there] = sites.all as [Site, Site];
}, 240_000);
afterAll(() => sites.close());

const said = async ({ dataDir }: Site, ...words: string[]): Promise<string> =>
  (await askSyncer(dataDir, words)).out.replaceAll(/\s+/g, ' ');
const services = (): string => `${here.registry.url}/v4/default/registry/microservices`;

async function loseData(): Promise<void> {
  await expect.poll(async () => (await fetch(services())).text(), patiently).toContain('canary');
  await here.registry.restart({ emptyData: true, downMs: 1_000 });
  await expect
    .poll(() => said(here, 'status'), patiently)
    .toContain('Missing: 3 instances, 1 service;');
}

it('is in sync as soon as the applications are back, or when a person ends the wait', async () => {
  const { applications } = here;
  const orders = await applications.service({ serviceName: 'orders' });
  for (const host of [1, 2, 3]) {
    await applications.instance(orders, { endpoints: [`rest://10.3.0.${host}:8080`] });
  }
  await expect.poll(() => said(there, 'instances'), patiently).toContain('10.3.0.3');
  await loseData();
  await applications.reviveLost();
  await expect.poll(() => said(here, 'status'), patiently).toContain('In sync with 1 site');
  expect(await said(here, 'stop-waiting', '--json')).toContain('"ended": false');

  await loseData();
  expect(await said(there, 'instances')).toContain('10.3.0.3');
  expect(await said(here, 'stop-waiting')).toContain('The wait has ended');
  // So few are removed without a question.
  await expect.poll(() => said(there, 'status'), patiently).toContain('imported 0');
  await expect.poll(() => said(here, 'status'), patiently).toContain('In sync with 1 site');
  expect(await said(here, 'activity')).toContain('an operator has ended the wait');
}, 400_000);

it('names a service whose id cannot be used in a URL', async () => {
  const service = { serviceId: 'team/x', serviceName: 'odd', appId: 'shop', version: '1.0.0' };
  const made = await fetch(services(), { method: 'POST', body: JSON.stringify({ service }) });
  expect(await made.text()).toContain('team/x');
  await expect.poll(() => said(here, 'status'), patiently).toContain("odd 1.0.0 (the id 'team/x'");
  expect(await said(here, 'status')).not.toContain('Unknown');
}, 200_000);
