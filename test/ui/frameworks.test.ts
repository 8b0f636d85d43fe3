// A caller whose framework needs a contract, from the warning to the remedy, with two real daemons.

import { expect, it, onTestFinished } from 'vitest';
import { startSites, type Site } from '../e2e/sites.ts';
import { skipNote } from '../support/missing.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { ensurePage } from '../web/page.ts';
import { syncer } from '../web/ui-session.ts';
import { flowPatienceMs } from './flows/flows.ts';
import { browserMissing, launchBrowser, shortVisitFlags } from './support/browser.ts';

const missing = browserMissing();
const limit = { timeout: flowPatienceMs, interval: 500 };

async function register({ applications }: Site, serviceName: string, name: string) {
  const id = await applications.service({
    appId: 'shop',
    serviceName,
    framework: { name, version: '' },
  });
  await applications.instance(id, { endpoints: [`rest://${serviceName}.test:8080`] });
  return id;
}

it.skipIf(missing !== undefined)(
  `names the framework, and a remedy that ends the warning${skipNote(missing)}`,
  { timeout: 500_000 },
  async () => {
    ensurePage();
    const sites = await startSites('lab', 2, () => ({ flags: ['--ui-addr', '127.0.0.1:0'] }));
    onTestFinished(() => sites.close());
    const [here, there] = sites.all as [Site, Site];
    const { url } = here.registry;
    const cart = await register(here, 'cart', 'servicecomb-java-chassis');
    await register(here, 'search', 'ServiceComb');
    await register(there, 'orders', 'Go-Chassis');
    await sites.inSync();
    await fetch(`${url}/v4/default/registry/instances?appId=shop&serviceName=orders&version=0%2B`, {
      headers: { 'x-consumerid': cart },
    });
    const why = () => askSyncer(here.dataDir, ['why', 'orders']);
    await expect.poll(why, limit).toMatchObject({ code: 1 });

    const browser = await launchBrowser(shortVisitFlags);
    onTestFinished(() => browser.close());
    const page = await browser.newPage({ locale: 'en-GB' });
    page.setDefaultTimeout(flowPatienceMs);
    await page.goto(await syncer(here.dataDir, 'ui'));
    await page.getByRole('link', { name: 'Overview' }).waitFor();
    await page.goto(new URL('#/service?name=orders', page.url()).href);
    await page.getByText('java-chassis 2 (in cart) needs a contract').waitFor();
    await page.getByText('java-chassis 3 asks the provider itself').waitFor();

    const [path = ''] = /\/v4\S+/.exec(await page.getByText('Swagger 2').innerText()) ?? [];
    const body = JSON.stringify({ schema: 'swagger: "2.0"', summary: 'abc' });
    await fetch(url + path, { method: 'PUT', body });
    await expect.poll(why, limit).toMatchObject({ code: 0 });
  },
);
