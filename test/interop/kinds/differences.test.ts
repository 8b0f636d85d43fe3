// What `syncer why` and `syncer diff` say about copies at a ServiceCenter, a Eureka and a Consul, compared with what
// the consumers of these registries get.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  consulTarget,
  eurekaTargets,
  type ConsulJson,
  type EurekaJson,
} from '../../contract/consumers/readers.ts';
import { startApplications } from '../../support/application.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { skipNote } from '../../support/missing.ts';
import { consulMissing, eurekaMissing } from '../servers/servers.ts';
import { consulSite } from './consul-site.ts';
import { eurekaSite } from './eureka-site.ts';
import { serviceCenterSite } from './servicecenter-site.ts';
import { startPool, type KindSite, type Pool } from './sites.ts';

const skipped = skipNote(eurekaMissing ?? consulMissing);
/** Only reached if something never happens, even on a busy machine. */
const limit = { timeout: 40_000, interval: 500 };

describe.skipIf(skipped !== '')(`differences at registries without protocols${skipped}`, () => {
  let pool: Pool;
  let center: KindSite;
  let eureka: KindSite;
  let consul: KindSite;
  let applications: ReturnType<typeof startApplications>;

  beforeAll(async () => {
    pool = await startPool([serviceCenterSite, eurekaSite, consulSite]);
    [center, eureka, consul] = pool.sites as [KindSite, KindSite, KindSite];
    applications = startApplications(center.url);
    for (const [serviceName, endpoint, properties] of [
      ['orders', 'rest://10.1.0.1:8080', {}],
      ['stock', 'grpc://10.1.0.2:9000', {}],
      ['acme.bill', 'rest://10.1.0.3:8080', {}],
      ['lanes', 'rest://10.1.0.4:8080', { 'lane.id': 'blue' }],
    ] as const) {
      const service = await applications.service({ serviceName });
      await applications.instance(service, { endpoints: [endpoint], properties });
    }
    for (const [Name, Port, Meta] of [
      ['cache', 0, {}],
      ['pay', 81, { 'syncer-environment': 'staging' }],
    ] as const) {
      const body = JSON.stringify({ Name, Address: '10.2.0.1', Port, Meta });
      const answer = await fetch(`${consul.url}/v1/agent/service/register`, {
        method: 'PUT',
        body,
      });
      expect(answer.status).toBe(200);
    }
  }, 300_000);

  afterAll(async () => {
    applications.stop();
    await pool.close();
  }, 120_000);

  const ask = async (site: KindSite, ...words: string[]): Promise<string> =>
    (await askSyncer(site.daemon.dataDir, words)).out.replaceAll(/\s+/g, ' ');
  const read = async <T>(url: string): Promise<T> =>
    (await (await fetch(url, { headers: { accept: 'application/json' } })).json()) as T;
  const atConsul = async (name: string): Promise<readonly ConsulJson[]> =>
    (await read<{ Service: ConsulJson }[]>(`${consul.url}/v1/health/service/${name}?passing`)).map(
      ({ Service }) => Service,
    );
  const atEureka = async (name: string) => {
    interface Apps {
      applications: { application: { instance: EurekaJson[] }[] };
    }
    const { application } = (await read<Apps>(`${eureka.url}/apps`)).applications;
    return eurekaTargets(
      application.flatMap(({ instance }) => instance),
      name,
    );
  };

  it('a lost protocol is named, and an ordinary copy is not', async () => {
    const called = [{ host: '10.1.0.2', port: 9000, protocol: 'http' }];
    await expect.poll(() => atEureka('stock'), limit).toEqual(called);
    await expect
      .poll(async () => (await atConsul('stock')).map(consulTarget), limit)
      .toEqual(called);
    for (const site of [eureka, consul]) {
      await expect.poll(() => ask(site, 'why', 'stock'), limit).toContain('grpc://10.1.0.2:9000');
      await expect
        .poll(() => ask(site, 'diff'), limit)
        .toContain('consumers here get http://10.1.0.2:9000');
      expect(await ask(site, 'diff')).not.toContain('orders');
    }
  });

  it('a name that DNS does not find, and a key that Consul does not accept, are named', async () => {
    await expect.poll(() => atConsul('lanes'), limit).toHaveLength(1);
    expect((await atConsul('lanes'))[0]?.Meta['lane.id']).toBeUndefined();
    await expect.poll(() => ask(consul, 'why', 'lanes'), limit).toContain('only under syncer-more');
    await expect.poll(() => ask(consul, 'why', 'acme.bill'), limit).toContain('DNS does not find');
  });

  it('an address without a port is named at the other kinds', async () => {
    for (const site of [center, eureka]) {
      await expect.poll(() => ask(site, 'why', 'cache'), limit).toContain('without a port');
    }
    expect(await atEureka('cache')).toEqual([]);
  });

  it('an environment that a ServiceCenter does not know is named', async () => {
    const found = `${center.url}/v4/default/registry/instances?appId=default&serviceName=pay&version=0%2B`;
    await expect.poll(() => read(found), limit).toMatchObject({ instances: [{ status: 'UP' }] });
    await expect.poll(() => ask(center, 'why', 'pay'), limit).toContain('the environment staging');
  });
});
