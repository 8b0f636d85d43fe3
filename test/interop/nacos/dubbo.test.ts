// Dubbo providers at a ZooKeeper, and Dubbo applications at a Nacos that call them. Each site has its daemon.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { runSyncer } from '../../driver-kit/run-syncer.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { nacosMissing, zookeeperMissing } from '../servers/servers.ts';
import {
  startDubbo,
  type DubboApplication,
  type DubboOptions,
} from '../zookeeper/clients/dubbo.ts';
import { startZooKeeper } from '../zookeeper/zookeeper-server.ts';
import { createNamespaces } from './nacos-native.ts';
import { startLimitMs, startNacos, type NacosServer } from './nacos-server.ts';

const limit = { timeout: 60_000, interval: 1_000 };
const missing = skipNote(nacosMissing ?? zookeeperMissing);

const settlement = 'com.acme.commerce.settlement.facade.MerchantSettlementFacade';
const [orderApi, stockApi, billApi] = ['Order', 'Stock', 'Bill'].map(
  (name) => `com.acme.${name}Api`,
) as [string, string, string];
const large = Object.fromEntries(
  Array.from({ length: 16 }, (_, index) => `createOrder${index}`).flatMap((method) => [
    [`${method}.timeout`, '5000'],
    [`${method}.retries`, '0'],
  ]),
);
/** The group is also the name of the provider's application, so the service keeps its key, as in an upgrade. */
const rules = `
rules:
  import:
    - match: { service: ${orderApi} }
      action: include
      rename: { app: shop }
`;
/** Another namespace stands for another Nacos. */
const atEast = `
registry:
  options: { namespace: east }
rules:
  export:
    - match: { service: '*' }
      action: exclude
  import:
    - match: { app: PROD }
      action: include
      rename: { app: dubbo }
`;

describe.skipIf(missing !== '')(`Dubbo between a ZooKeeper and a Nacos${missing}`, () => {
  let nacos: NacosServer;
  let zookeeper: Awaited<ReturnType<typeof startZooKeeper>>;
  let folder: string;
  let south: TestDaemon;
  let north: TestDaemon;
  let provider: DubboApplication;
  let consumer: DubboApplication;

  const startNorth = (...flags: readonly string[]): Promise<TestDaemon> =>
    startDaemon({
      cluster: 'north',
      registries: [nacos.url],
      join: [south.gossip],
      dataDir: join(folder, 'north'),
      flags: ['--sc-plugin', 'nacos', ...flags],
    });
  const atNacos = (): string => `nacos://127.0.0.1:${nacos.port}`;
  const atZooKeeper = (): string => `zookeeper://${zookeeper.address}`;
  async function startForTest(options: DubboOptions): Promise<DubboApplication> {
    const application = await startDubbo(options);
    onTestFinished(() => application.close());
    return application;
  }
  const why = async (name: string, { dataDir } = north): Promise<string> => {
    const { out, errors } = await runSyncer(['why', name, '--data-dir', dataDir]);
    return (out + errors).replace(/\s+/g, ' ');
  };

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'syncer-dubbo-'));
    [nacos, zookeeper] = await Promise.all([startNacos(), startZooKeeper()]);
    south = await startDaemon({
      cluster: 'south',
      registries: [`http://${zookeeper.address}`],
      flags: ['--sc-plugin', 'zookeeper'],
    });
    const provides = [
      { interface: settlement, text: 'south', parameters: { ...large, token: 'of-the-test' } },
      { interface: orderApi, text: 'south' },
      { interface: stockApi, text: 'south' },
    ];
    [north, provider, consumer] = await Promise.all([
      startNorth(),
      startDubbo({ registry: atZooKeeper(), name: 'shop', provides }),
      startDubbo({ registry: atNacos(), name: 'front' }),
    ]);
  }, startLimitMs);

  afterAll(async () => {
    await Promise.all([provider.close(), consumer.close(), south.stop(), north.stop()]);
    await Promise.all([nacos.close(), zookeeper.close()]);
    await rm(folder, { recursive: true, force: true });
  }, 120_000);

  it('calls a provider whose URL does not fit, and why names what was left out', async () => {
    await consumer.untilAnswers(settlement, ['south']);
    await expect
      .poll(() => why(settlement), limit)
      .toMatch(/no room for .*createOrder\d+\.timeout/);
    await consumer.untilAnswers(orderApi, ['south']);
    expect(await why(orderApi)).not.toContain('no room');
  });

  it('moves copies into the group that a rule names, and names an application without interface level', async () => {
    await consumer.untilAnswers(orderApi, ['south']);
    const bill = await startForTest({
      registry: atNacos(),
      name: 'bill',
      group: 'shop',
      registerMode: 'instance',
      provides: [{ interface: billApi, text: 'north' }],
    });
    const file = join(folder, 'rules.yaml');
    await writeFile(file, rules);
    await north.stop();
    north = await startNorth('--config', file);
    await bill.untilAnswers(orderApi, ['south']);
    const inDefaultGroup = async (): Promise<unknown> => {
      const query = new URLSearchParams({ serviceName: `providers:${orderApi}:1.0.0:` });
      return (await fetch(`${nacos.url}/v3/client/ns/instance/list?${query.toString()}`)).json();
    };
    await expect.poll(inDefaultGroup, limit).toMatchObject({ data: [] });
    expect(await consumer.answers(settlement)).toEqual(['south']);

    for (const site of [north, south]) {
      await expect.poll(() => why(billApi, site), limit).toContain('register-mode=all');
    }
    expect(await bill.answers(orderApi)).toEqual(['south']);
    expect(await inDefaultGroup()).toMatchObject({ data: [] });
  });

  it('says that Dubbo 3 calls no copies beside a provider at application level, while Dubbo 2.7 does', async () => {
    const provides = [{ interface: stockApi, text: 'north' }];
    const [stock, older] = await Promise.all([
      startForTest({ registry: atNacos(), name: 'stock', provides }),
      startForTest({ registry: atNacos(), name: 'older', release: '2.7' }),
    ]);
    await older.untilAnswers(stockApi, ['north', 'south']);
    await older.untilAnswers(settlement, ['south']);
    await consumer.untilAnswers(stockApi, ['north']);
    await expect.poll(() => why(stockApi), limit).toContain('FORCE_INTERFACE');
    await stock.close();
    await expect.poll(() => why(stockApi), limit).not.toContain('FORCE_INTERFACE');
  });

  it('calls a provider of Dubbo 2.6 by the version and group of its <dubbo:provider>', async () => {
    const api = { interface: 'com.acme.LoginApi', version: '2.0.0', group: 'gold' };
    const provides = [{ ...api, text: 'south', asDefaults: true }];
    await startForTest({ registry: atZooKeeper(), name: 'login', release: '2.6', provides });
    await consumer.untilAnswers(api, ['south']);
  });

  it('calls a provider of another Nacos at application level, in the group that a rule names', async () => {
    const api = 'com.acme.PriceApi';
    await createNamespaces(nacos.url, 'east');
    const file = join(folder, 'east.yaml');
    await writeFile(file, atEast);
    const east = await startDaemon({
      cluster: 'east',
      registries: [nacos.url],
      join: [south.gossip],
      flags: ['--sc-plugin', 'nacos', '--config', file],
    });
    onTestFinished(async () => {
      await east.stop();
    });
    const registry = `${atNacos()}?namespace=east`;
    const offer = (text: string) => ({ name: 'price', provides: [{ interface: api, text }] });
    const [caller] = await Promise.all([
      startForTest({ registry, name: 'caller', group: 'dubbo' }),
      startForTest({ ...offer('east'), registry, group: 'dubbo' }),
      startForTest({ ...offer('north'), registry: atNacos(), group: 'PROD' }),
    ]);
    await caller.untilAnswers(api, ['east', 'north']);
    await expect.poll(() => caller.directory(api), limit).toMatchObject({ level: 'application' });
    await caller.untilAnswers(api, ['east', 'north']);
    const explained = await why(api, east);
    expect(explained).toContain('north');
    expect(explained).not.toContain('FORCE_INTERFACE');
  });
});
