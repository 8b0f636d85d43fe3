// Dubbo 3 with a registry group, which keeps both levels in the folder of that group.

import { beforeAll, describe, expect, it } from 'vitest';
import type { ZooKeeperClient } from '../../../daemon/registry/drivers/zookeeper/client/client.ts';
import type { TestDaemon } from '../../support/daemon.ts';
import {
  clientOf,
  daemonAt,
  dubboMissing,
  endedAfterAll,
  patience,
  untilSays,
} from './clients/dubbo-sites.ts';
import { startDubbo, type DubboApplication } from './clients/dubbo.ts';
import { startZooKeeper, type ZooKeeperServer } from './zookeeper-server.ts';

const skipped = dubboMissing === undefined ? '' : ` (skipped: ${dubboMissing})`;
const orderApi = 'com.example.shop.OrderApi';
const stockApi = 'com.example.shop.StockApi';
const providing = (text: string, ...apis: readonly string[]) =>
  apis.map((api) => ({ interface: api, text }));

describe.skipIf(skipped !== '')(`Dubbo with a registry group${skipped}`, () => {
  const keep = endedAfterAll();
  let north: ZooKeeperServer;
  let nodes: ZooKeeperClient;
  let peer: TestDaemon;
  let daemon: TestDaemon | undefined;
  let consumer: DubboApplication;

  /** Starts a new syncer in the north, instead of the last one. */
  const syncerWith = async (options: object): Promise<TestDaemon> => {
    await daemon?.stop();
    daemon = await keep(daemonAt(north, 'north', { peer, options }));
    return daemon;
  };

  beforeAll(async () => {
    const south = await keep(startZooKeeper());
    north = await keep(startZooKeeper());
    nodes = await keep(clientOf(north));
    const inGroup = { registry: `zookeeper://${north.address}`, group: 'prod' };
    const inSouth = { registry: `zookeeper://${south.address}`, release: '2.7' } as const;
    [consumer, peer] = await Promise.all([
      keep(startDubbo({ ...inGroup, name: 'cart' })),
      keep(daemonAt(south, 'south')),
      keep(
        startDubbo({ ...inGroup, name: 'shop', provides: providing('home', orderApi, stockApi) }),
      ),
      keep(
        startDubbo({
          ...inGroup,
          name: 'old-shop',
          release: '2.7',
          provides: providing('old', stockApi),
        }),
      ),
      keep(
        startDubbo({ ...inSouth, name: 'shop', provides: providing('south', orderApi, stockApi) }),
      ),
    ]);
  }, 600_000);

  it('really uses the application level', async () => {
    const mapping = async () => (await nodes.get(`/prod/mapping/${orderApi}`)).data.toString();
    await expect.poll(mapping, patience).toBe('shop');
    await expect.poll(() => nodes.children('/prod/shop'), patience).toHaveLength(1);
    await consumer.untilAnswers(orderApi, ['home']);
    expect(await consumer.directory(orderApi)).toMatchObject({ level: 'application' });
  });

  it('is named if the syncer uses another folder', async () => {
    const syncer = await syncerWith({});
    await untilSays(syncer, ['why', orderApi], /applications here use \/prod.*dubboRoot/);
    await untilSays(syncer, ['doctor'], /have used \/prod.*dubboRoot/);
    expect(await consumer.answers(orderApi)).toEqual(['home']);
  });

  it.each([{ dubboRoot: '/prod' }, { dubboRoot: '/prod', servicesRoot: '/prod' }])(
    'calls the copy beside its own provider with %j',
    async (options) => {
      await daemon?.stop();
      for (const name of await nodes.children('/prod/shop')) {
        if (name.startsWith('syncer-'))
          await nodes.write({ kind: 'delete', path: `/prod/shop/${name}` });
      }
      await consumer.untilAnswers(orderApi, ['home']);
      await syncerWith(options);
      await consumer.untilAnswers(orderApi, ['home', 'south']);
      expect(await consumer.directory(orderApi)).toMatchObject({ level: 'application' });
    },
  );

  it('does not call a copy beside providers of both generations, and the syncer says why', async () => {
    const syncer = daemon!;
    await untilSays(syncer, ['why', stockApi], /only providers at application level.*old-shop/);
    await untilSays(syncer, ['diff'], /only providers at application level/);
    expect(await consumer.answers(stockApi)).toEqual(['home']);
  });
});
