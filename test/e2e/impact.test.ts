// `syncer impact` is checked by making its site fail.

import { describe, expect, it, onTestFinished } from 'vitest';
import { exitCodes } from '../../proto/errors.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { skipNote } from '../support/missing.ts';
import { poll } from '../support/poll.ts';
import { registryUnavailable } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site } from './sites.ts';

/** Registers a service with one instance. Its address is local, so that no syncer probes another machine. */
async function register({ applications }: Site, serviceName: string, port: number, status = 'UP') {
  const serviceId = await applications.service({ serviceName });
  await applications.instance(serviceId, { endpoints: [`rest://127.0.0.1:${port}`], status });
  return serviceId;
}

async function servicesUp({ registry }: Site): Promise<readonly string[]> {
  const { services, instances } = await readRegistry(registry.url);
  const names = instances
    .filter(({ status }) => status === 'UP')
    .map(({ serviceId }) => services.get(serviceId)?.key.split('|')[2] ?? '');
  return [...new Set(names)].filter((name) => name !== 'SERVICECENTER').sort();
}

for (const kind of ['lab', 'servicecenter'] as const) {
  const skipped = skipNote(registryUnavailable(kind));
  describe.skipIf(skipped !== '')(`${kind}${skipped}`, () => {
    it('names the services that are lost when the site fails, and their callers', async () => {
      const sites = await startSites(
        kind,
        2,
        () => ({ env: { SYNCER_RULES_ABSENCE: 'drop' } }),
        'fast',
      );
      onTestFinished(() => sites.close());
      const [beijing, shanghai] = sites.all as [Site, Site];
      await register(shanghai, 'tax', 1);
      await register(shanghai, 'stock', 2);
      await register(shanghai, 'orders', 3);
      await register(beijing, 'stock', 4, 'DOWN');
      const orders = await register(beijing, 'orders', 5);
      const ended = await beijing.applications.service({ serviceName: 'old-shop' });
      await sites.inSync();
      const { services } = await readRegistry(beijing.registry.url);
      const app = services.get(orders)?.key.split('|')[1] ?? '';
      for (const consumer of [orders, ended]) {
        const find = `/v4/default/registry/instances?appId=${app}&serviceName=tax&version=0.0.0%2B`;
        await fetch(beijing.registry.url + find, { headers: { 'x-consumerid': consumer } });
      }

      await poll(
        async () => {
          const { out, code } = await askSyncer(beijing.dataDir, [
            'impact',
            'shanghai',
            '--check',
            '--json',
          ]);
          expect(JSON.parse(out)).toMatchObject({
            unaffected: 1,
            services: [
              { name: 'tax', outcome: 'lost', callers: { names: ['orders'] } },
              { name: 'stock', outcome: 'lost', callers: { names: [] } },
            ],
          });
          expect(code).toBe(exitCodes.failure);
          return true;
        },
        60_000,
        250,
      );
      expect(await servicesUp(beijing)).toEqual(['orders', 'stock', 'tax']);
      await shanghai.daemon.stop('SIGKILL');
      shanghai.applications.stop();
      const dropped = async (): Promise<void> => {
        await expect
          .poll(() => servicesUp(beijing), { timeout: 90_000, interval: 250 })
          .toEqual(['orders']);
      };
      await sites.clock.fastForward(dropped(), 30_000);
    });
  });
}
