// The names under which consumers find providers of another kind of registry. Without rules, they follow the
// conventions of the consumer's registry. With rules, they are those that `syncer plan` has announced.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runSyncer } from '../../driver-kit/run-syncer.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { eurekaMissing } from '../servers/servers.ts';
import { eurekaSite } from './eureka-site.ts';
import { serviceCenterSite } from './servicecenter-site.ts';
import { startPool, type KindSite, type Pool } from './sites.ts';

const skipped = skipNote(eurekaMissing);
/** Only reached if something never happens, even on a busy machine. */
const limitMs = 120_000;

const atEureka = `
rules:
  import:
    - name: apps in front
      match: { cluster: servicecenter }
      action: include
      rename: { service: '{app}-{service}' }
`;
const atServiceCenter = `
rules:
  import:
    - name: payments are sold
      match: { service: 'pay*' }
      action: include
      rename: { service: 'PAY{service.1:upper}', app: shop, version: 2.0.0, environment: production }
`;

describe.skipIf(skipped !== '')(`names between a Eureka and a ServiceCenter${skipped}`, () => {
  let pool: Pool;
  let center: KindSite;
  let eureka: KindSite;
  let folder: string;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'syncer-names-'));
    pool = await startPool([serviceCenterSite, eurekaSite]);
    [center, eureka] = pool.sites as [KindSite, KindSite];
    const common = { port: 8_080, properties: {} };
    await center.register({ ...common, name: 'orders', host: '10.1.0.1' });
    await eureka.register({ ...common, name: 'payments', host: '10.2.0.1' });
    await eureka.register({ ...common, name: 'OrderService', host: '10.2.0.2' });
  }, 300_000);

  afterAll(async () => {
    await pool.close();
    await rm(folder, { recursive: true, force: true });
  }, 120_000);

  /** Returns what a Eureka client finds at a virtual address (VIP), which is what Spring Cloud uses. */
  const atVip = async (name: string): Promise<readonly string[]> => {
    const headers = { accept: 'application/json' };
    const answer = await fetch(`${eureka.url}/vips/${name}`, { headers });
    if (answer.status === 404) return [];
    const { applications } = (await answer.json()) as { applications: Applications };
    return applications.application.flatMap(({ instance }) => instance.map(({ ipAddr }) => ipAddr));
  };

  /** Returns what a ServiceComb client finds as a consumer in this app and environment. */
  const found = async (
    serviceName: string,
    { appId = 'default', environment = '' } = {},
  ): Promise<readonly string[]> => {
    const api = `${center.url}/v4/default/registry`;
    const service = { serviceName: 'consumer', version: '1.0.0', appId, environment };
    const made = await fetch(`${api}/microservices`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ service }),
    });
    const { serviceId } = (await made.json()) as { serviceId: string };
    const query = new URLSearchParams({ appId, serviceName, version: '0.0.0+' });
    const headers = { 'x-consumerid': serviceId };
    const answer = await fetch(`${api}/instances?${query.toString()}`, { headers });
    const { instances = [] } = (await answer.json()) as { instances?: { endpoints: string[] }[] };
    return instances.map(({ endpoints }) => new URL(endpoints[0] ?? '').host);
  };

  const until = (ask: () => Promise<readonly string[]>, expected: readonly string[]) =>
    poll(async () => {
      expect(await ask()).toEqual(expected);
      return true;
    }, limitMs);

  it('follow the conventions of the consumer without rules', async () => {
    await until(() => atVip('orders'), ['10.1.0.1']);
    await until(() => found('payments'), ['10.2.0.1:8080']);
    await until(() => found('OrderService'), ['10.2.0.2:8080']);
  });

  it.each([
    ['Eureka', () => eureka, atEureka, 'shop/shop-orders 1.0.0', 'apps in front'],
    [
      'ServiceCenter',
      () => center,
      atServiceCenter,
      'shop/PAYMENTS 2.0.0 (production)',
      'payments are sold',
    ],
  ])('follow the rules of the %s in the plan', async (_at, site, rules, name, rule) => {
    const file = join(folder, 'rules.yaml');
    await writeFile(file, rules);
    const dataDir = site().daemon.dataDir;
    const plan = ['plan', '--rules', file, '--data-dir', dataDir, '--output', 'wide'];
    const { code, out } = await runSyncer(plan);
    expect(code).toBe(0);
    expect(out).toContain(name);
    expect(out).toContain(rule);
  });

  it('follow the rules after a restart, and the old names disappear', async () => {
    for (const [site, rules] of [[eureka, atEureka] as const, [center, atServiceCenter] as const]) {
      const file = join(folder, `${site.kind}.yaml`);
      await writeFile(file, rules);
      const { dataDir, gossip } = site.daemon;
      await site.daemon.stop();
      const others = pool.sites.filter((one) => one !== site).map(({ daemon }) => daemon.gossip);
      const flags = [...site.flags, '--config', file];
      const gossipPort = Number(gossip.split(':').at(-1));
      await pool.addDaemon(site, { dataDir, gossipPort, flags, join: others });
    }
    await until(() => atVip('shop-orders'), ['10.1.0.1']);
    await until(() => atVip('orders'), []);
    const seller = { appId: 'shop', environment: 'production' };
    await until(() => found('PAYMENTS', seller), ['10.2.0.1:8080']);
    await until(() => found('payments'), []);
    await until(() => found('OrderService'), ['10.2.0.2:8080']);
  });
});

interface Applications {
  readonly application: readonly { readonly instance: readonly { readonly ipAddr: string }[] }[];
}
