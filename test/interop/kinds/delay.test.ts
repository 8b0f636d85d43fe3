// The delay that `syncer status` shows, against an outside observer, where the change comes from a registry of another
// kind: the observer knows when consumers could read it there, and when elsewhere. It runs at night, alone, because the
// observer is only as exact as its readings are quick.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { startApplications, type Applications } from '../../support/application.ts';
import { readHistory } from '../../support/checker/history.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry, type TestRegistry } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import {
  consulMissing,
  eurekaMissing,
  nacosMissing,
  zookeeperMissing,
} from '../servers/servers.ts';
import { consulSite } from './consul-site.ts';
import { eurekaSite } from './eureka-site.ts';
import type { KindOfSite } from './kind-of-site.ts';
import { nacosSite } from './nacos-site.ts';
import { zookeeperSite } from './zookeeper-site.ts';

const origins = [
  ['Consul', consulSite, consulMissing],
  ['Eureka', eurekaSite, eurekaMissing],
  ['Nacos', nacosSite, nacosMissing],
  ['ZooKeeper', zookeeperSite, zookeeperMissing],
] as const;

const changes = 32;
const copies = 16;
/** Pause between two changes. It does not divide the readers' rounds evenly, so they meet at every phase. */
const apartMs = 287;
const limitMs = 60_000;

describe('the delay of a change', () => {
  let center: TestRegistry;
  let reader: TestDaemon;
  let applications: Applications;
  let stock = '';
  beforeAll(async () => {
    center = await startRegistry('lab');
    applications = startApplications(center.url);
    stock = await applications.service({ serviceName: 'stock' });
    reader = await startDaemon({ cluster: 'center', registries: [center.url] });
  }, 120_000);
  afterAll(async () => {
    applications.stop();
    await reader.stop();
    await center.close();
  });

  /** When consumers at the center could read each copy, by the port of its address. */
  const arrivals = async (name: string): Promise<ReadonlyMap<number, number>> => {
    const times = new Map<number, number>();
    for (const { kind, instance, atMs } of await readHistory(center.url)) {
      const [endpoint = ''] = instance?.endpoints ?? [];
      if (kind !== 'instance-registered' || instance?.properties?.zone !== name) continue;
      times.set(Number(/:(\d+)/.exec(endpoint.slice(endpoint.indexOf('//')))?.[1]), atMs);
    }
    return times;
  };

  for (const [title, start, missing] of origins) {
    const skipped = missing === undefined ? '' : ` (skipped: ${missing})`;
    it.skipIf(skipped !== '')(
      `at a ${title} is what the observer counts${skipped}`,
      async () => {
        const site: KindOfSite = await start();
        const { address, flags, kind } = site;
        const join = [reader.gossip];
        const daemon = await startDaemon({ cluster: kind, registries: [address], flags, join });
        try {
          /** Returns when consumers at home could read it. */
          const register = async (port: number): Promise<number> => {
            await site.register({
              name: 'orders',
              host: '10.1.0.1',
              port,
              properties: { zone: kind },
            });
            // One ZooKeeper shows a write as soon as it answers it, and a reading there takes longer than the delay.
            if (kind === 'zookeeper') return Date.now();
            for (;;) {
              const askedMs = Date.now();
              const { instances } = await site.read();
              const isThere = instances.some(({ endpoints }) => endpoints[0]?.includes(`:${port}`));
              if (isThere) return (askedMs + Date.now()) / 2;
            }
          };
          await register(1_000);
          await poll(async () => (await arrivals(kind)).has(1_000) || undefined, limitMs);
          // By what it writes itself the syncer learns how long its registry takes to show a change.
          for (let count = 0; count < copies; count += 1) {
            await applications.instance(stock);
            await wait(apartMs);
          }
          const said = new Map<number, number>();
          for (let count = 1; count <= changes; count += 1) {
            said.set(1_000 + count, await register(1_000 + count));
            await wait(apartMs);
          }
          await poll(async () => (await arrivals(kind)).size > changes || undefined, limitMs);
          const seen = await arrivals(kind);
          const delays = [...said]
            .map(([port, atMs]) => (seen.get(port) ?? 0) - atMs)
            .sort((left, right) => left - right);
          const medianMs = delays[Math.floor(delays.length / 2)] ?? 0;
          const { out } = await askSyncer(reader.dataDir, ['status', '--json']);
          const { peers } = JSON.parse(out) as State;
          const lag = peers?.peers.find(({ cluster }) => cluster === kind)?.lag;
          const figures = JSON.stringify({ medianMs, worstMs: delays.at(-1), delays, lag });
          console.log(figures);
          expect(lag?.samples, figures).toBeGreaterThanOrEqual(changes);
          const allowedMs = Math.max(20, medianMs / 10, lag?.p50ErrorMs ?? 0) + 10;
          expect(Math.abs((lag?.p50Ms ?? 0) - medianMs), figures).toBeLessThan(allowedMs);
        } finally {
          await daemon.stop();
          await site.close();
        }
      },
      300_000,
    );
  }
});
