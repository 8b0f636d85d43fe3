// `syncer why` with two sites: what people at one of them read about services of the other.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFailed, onTestFinished } from 'vitest';
import { exitCodes } from '../../proto/errors.ts';
import { controlAddress } from '../../proto/control/address.ts';
import { connectControl } from '../../proto/control/client.ts';
import { renderText } from '../../proto/status/health.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { poll } from '../support/poll.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site } from './sites.ts';

/** A local address, so that tests never try to connect to another machine. */
const endpoints = ['rest://127.0.0.1:9'];

/** Returns a function that asks until the answer has the wanted code, and returns its sentence. */
async function askerAt({ dataDir }: Site) {
  const client = await connectControl(controlAddress(dataDir), { version: 'test' });
  onTestFinished(() => client.close());
  return (subject: string, wanted: string): Promise<string> =>
    poll(
      async () => {
        const { code, sentence } = await client.call('why', { subject });
        expect(code).toBe(wanted);
        return renderText(sentence!, createTranslator('en'), Date.now());
      },
      60_000,
      200,
    );
}

it('says at one site what happened to the services of the other', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'syncer-why-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const config = join(directory, 'shanghai.yaml');
  await writeFile(
    config,
    `rules:
  export:
    - { name: internals, match: { service: ledger }, action: exclude }
    - { name: bank, match: { service: loans }, action: include, to: [wuhan] }
    - { name: gateway, match: { service: stock }, action: include, endpoints: [{ from: '127.0.0.1:9', to: '127.0.0.1:19' }] }
  import:
    - { name: nat, action: include, endpoints: [{ from: 127.0.0.0/24, to: 127.91.0.0/24 }] }
`,
  );
  const sites = await startSites('lab', 2, (index) =>
    index === 0 ? {} : { flags: ['--config', config] },
  );
  onTestFinished(() => sites.close());
  onTestFailed(sites.printLogs);
  const [beijing, shanghai] = sites.all as [Site, Site];
  const { applications } = shanghai;
  const payments = await applications.service({ serviceName: 'payments' });
  const instance = await applications.instance(payments, { endpoints });
  await applications.instance(await applications.service({ serviceName: 'ledger' }), { endpoints });

  const [ask, askThere] = await Promise.all([askerAt(beijing), askerAt(shanghai)]);

  expect(await ask('payments', 'own-address')).toContain('127.0.0.1:9');
  expect(await ask('ledger', 'kept-there')).toBe(
    'shanghai has ledger, but an export rule there keeps it from other sites.',
  );
  await applications.remove(payments, instance);
  expect(await ask('payments', 'gone')).toMatch(
    /^No site offers payments here now\. Its last copy from shanghai was removed at .+\.$/,
  );
  const { code, out } = await askSyncer(beijing.dataDir, ['why', 'payments']);
  expect(out).toContain('Show what happened: syncer activity --service payments');
  expect(code).toBe(exitCodes.notFound);

  // A rule with `to` is named at the origin. Other sites do not learn that the service exists.
  const register = async (site: Site, serviceName: string, endpoint: string) => {
    const service = await site.applications.service({ serviceName });
    await site.applications.instance(service, { endpoints: [endpoint] });
  };
  await register(shanghai, 'loans', 'rest://loans.invalid:9');
  expect(await askThere('loans', 'here')).toContain('“bank” offers it only to wuhan');
  expect(await ask('loans', 'nobody')).toContain('an export rule may keep it from this site');

  await register(beijing, 'orders', 'rest://127.0.0.45:9');
  expect(await askThere('127.0.0.45:9', 'rewritten')).toMatch(
    /^beijing has .+orders.+ Here its address is 127\.91\.0\.45:9, by the import rule “nat”\.$/,
  );
  await register(shanghai, 'stock', 'rest://127.0.0.1:9');
  expect(await askThere('127.0.0.1:19', 'rewritten-there')).toContain('export rule “gateway”');

  shanghai.applications.stop();
  await shanghai.registry.restart({ emptyData: true, downMs: 100 });
  expect(await askThere('loans', 'lost')).toMatch(/^The registry here has lost .+ at \d\d:\d\d,/);
  expect(await ask('never-there', 'not-known-there')).toContain('the registry of shanghai');
});

it('keeps secrets at their origin unless a rule names them, and says so at both ends', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'syncer-why-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const config = join(directory, 'shanghai.yaml');
  await writeFile(config, 'rules: { export: [{ action: include, secrets: [apiKey] }] }\n');
  const sites = await startSites('lab', 2, (index) =>
    index === 0 ? {} : { flags: ['--config', config] },
  );
  onTestFinished(() => sites.close());
  onTestFailed(sites.printLogs);
  const [beijing, shanghai] = sites.all as [Site, Site];
  const { applications } = shanghai;
  const orders = await applications.service({
    serviceName: 'orders',
    properties: { 'db.secret': 'hunter2' },
  });
  await applications.instance(orders, {
    endpoints,
    properties: { 'user.name': 'sba-admin', 'user.password': 'hunter2', apiKey: 'for-all' },
  });

  for (const { dataDir } of [beijing, shanghai]) {
    for (const words of [['diff'], ['why', 'orders']]) {
      await poll(
        async () => {
          const { out } = await askSyncer(dataDir, [...words, '--json']);
          expect(out).toContain('db.secret, user.password');
          return true;
        },
        60_000,
        200,
      );
    }
  }
  const dump = await fetch(`${beijing.registry.url}/v4/default/admin/dump`);
  const registered = await dump.text();
  expect(registered).toContain('sba-admin');
  expect(registered).toContain('for-all');
  expect(registered).not.toMatch(/hunter2|syncer-not-copied/);
});
