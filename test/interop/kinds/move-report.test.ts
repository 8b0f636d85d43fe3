// The report of a move, and applications that register twice, between real registries and as seen from every site.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { exitCodes } from '../../../proto/errors.ts';
import type { MoveReport } from '../../../proto/gen/syncer/control/v1/move.ts';
import { startDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { eurekaMissing, nacosMissing } from '../servers/servers.ts';
import { eurekaSite } from './eureka-site.ts';
import { nacosSite } from './nacos-site.ts';
import { serviceCenterSite } from './servicecenter-site.ts';
import { startPool, type KindSite, type Pool } from './sites.ts';

const skipped = skipNote(eurekaMissing ?? nacosMissing);
/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;

const fileOf = (dataDir = ''): string => join(dataDir, 'syncer.yaml');
const ask = (site: KindSite, ...words: string[]) => askSyncer(site.daemon.dataDir, words);
const configure = (site: KindSite, text: string) => writeFile(fileOf(site.daemon.dataDir), text);
const eventually = (check: () => Promise<void>) =>
  poll(() => check().then(() => true), limitMs, 250);

/** The addresses are local, so that no syncer probes another machine. A second port would be a difference at ServiceCenter. */
const register = (site: KindSite, name: string, port: number) =>
  site.register({ name, host: '127.0.0.1', port, isPlainOnly: true, properties: {} });

async function reportAt(site: KindSite, ...more: string[]) {
  const { out, code } = await ask(site, 'move', '--check', '--json', ...more);
  const { services, obstacles } = JSON.parse(out) as MoveReport;
  return {
    code,
    services: services.map(({ name, state }) => `${name} ${state}`),
    obstacles: obstacles.map((obstacle) => obstacle.code),
  };
}

/** Returns the sites that the instances with this port come from. */
async function foundAt(site: KindSite, port: number): Promise<readonly string[]> {
  const { instances } = await site.read();
  return instances
    .filter(({ endpoints }) =>
      endpoints.some((endpoint) => new URL(endpoint).port === String(port)),
    )
    .map(({ properties }) => properties['syncer-origin-cluster'] ?? site.kind);
}

describe.skipIf(skipped !== '')(`a move between kinds${skipped}`, () => {
  let pool: Pool;
  let eureka: KindSite;
  let nacos: KindSite;
  let center: KindSite;

  beforeAll(async () => {
    pool = await startPool([eurekaSite, nacosSite, serviceCenterSite], async (options) => {
      await writeFile(fileOf(options.dataDir), '{}\n');
      return startDaemon({
        ...options,
        flags: [...(options.flags ?? []), '--config', fileOf(options.dataDir)],
      });
    });
    [eureka, nacos, center] = pool.sites as [KindSite, KindSite, KindSite];
  }, 300_000);
  afterAll(() => pool.close(), 120_000);

  const everywhere = (expected: object, ...more: string[]) =>
    eventually(async () => {
      for (const site of pool.sites) expect(await reportAt(site, ...more)).toMatchObject(expected);
    });

  it('is reported alike at the old, the new and a third site, until Eureka can be switched off', async () => {
    const invoices = await register(eureka, 'invoices', 2_000);
    const orders = await register(eureka, 'orders', 2_010);
    await register(nacos, 'orders', 2_010);
    await register(nacos, 'stock', 2_020);
    const services = ['invoices not-moved', 'orders twice', 'stock moved'];
    await everywhere({ code: exitCodes.failure, services }, '--from', 'eureka', '--to', 'nacos');
    // The report needs only the exports. The conflict shows when the write has been tried.
    await eventually(async () => expect((await ask(nacos, 'diff')).out).toContain('conflict'));

    await configure(eureka, 'move: { from: eureka, to: nacos, since: 2026-03-02 }\n');
    await everywhere({ services });
    await eventually(async () => {
      for (const site of pool.sites) {
        expect(await ask(site, 'diff', '--except', 'unreachable')).toMatchObject({ code: 0 });
        expect((await ask(site, 'status', '--json')).out).not.toContain('service-conflicts');
        expect(await foundAt(site, 2_010)).toHaveLength(1);
      }
    });

    await register(nacos, 'invoices', 2_000);
    await everywhere({ code: exitCodes.temporary, obstacles: ['may-ask'] });
    for (const id of [invoices, orders]) await eureka.natives.remove(id);
    await everywhere({ code: exitCodes.ok });
    await eventually(async () => {
      for (const site of pool.sites) expect(await foundAt(site, 2_010)).toEqual(['nacos']);
    });
  }, 300_000);

  it('is unknown while a rule hides an instance, and while Eureka does not answer', async () => {
    const rule = 'rules: { export: [{ match: { service: secret }, action: exclude }] }\n';
    await configure(eureka, `move: { from: eureka, to: nacos }\n${rule}`);
    const secret = await register(eureka, 'secret', 2_030);
    await eventually(async () => {
      expect(await reportAt(eureka)).toMatchObject({ code: exitCodes.failure });
      expect(await reportAt(nacos)).toMatchObject({
        code: exitCodes.temporary,
        obstacles: ['hidden'],
      });
    });
    await eureka.natives.remove(secret);
    await eureka.cut();
    await everywhere({ code: exitCodes.temporary, obstacles: ['registry-away'] });
    await eureka.mend();
  }, 300_000);

  it('names the callers at a ServiceCenter', async () => {
    await configure(center, 'move: { from: servicecenter, to: nacos }\n');
    const tax = await register(center, 'tax', 2_100);
    await register(center, 'rates', 2_110);
    await register(nacos, 'tax', 2_100);
    await register(nacos, 'rates', 2_110);
    const pair = ['--from', 'servicecenter', '--to', 'nacos', '--service', 'tax'];
    await everywhere({ code: exitCodes.ok, services: ['tax twice'] }, ...pair);

    const find = '/v4/default/registry/instances?appId=shop&serviceName=rates&version=0.0.0%2B';
    await fetch(center.url + find, { headers: { 'x-consumerid': tax.split('/')[0] ?? '' } });
    await everywhere({ code: exitCodes.failure, obstacles: ['asked'] }, ...pair);
    await eventually(async () => expect(await foundAt(eureka, 2_100)).toHaveLength(1));
  }, 300_000);

  it('writes the copies at once if most instances leave a Nacos together', async () => {
    const ports = Array.from({ length: 30 }, (_, at) => 3_000 + 10 * at);
    const ids: string[] = [];
    for (const port of ports) {
      const wish = { name: 'cart', host: '127.0.0.1', port, properties: {}, leaseSeconds: 600 };
      ids.push(await nacos.register(wish));
      await eureka.register(wish);
    }
    await configure(eureka, 'move: { from: nacos, to: eureka }\n');
    const pair = ['--from', 'nacos', '--to', 'eureka', '--service', 'cart'];
    await eventually(async () =>
      expect(await reportAt(nacos, ...pair)).toMatchObject({ services: ['cart twice'] }),
    );
    await eventually(async () =>
      expect((await ask(nacos, 'move', '--json', ...pair)).out).toContain('"recorded": true'),
    );
    await Promise.all(ids.map((id) => nacos.natives.remove(id)));
    // The proof of such a loss would take the whole lease.
    await eventually(async () => {
      for (const port of ports) expect(await foundAt(nacos, port)).toEqual(['eureka']);
    });
  }, 300_000);
});
