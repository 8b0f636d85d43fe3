// Dubbo's rules at a ZooKeeper. Consumers at a Nacos must call the same providers as those at home. The providers use
// Dubbo 2.6, which does not apply rules to its own URL.

import { beforeAll, describe, expect, it } from 'vitest';
import type { ZooKeeperClient } from '../../../daemon/registry/drivers/zookeeper/client/client.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { nacosSite } from '../kinds/nacos-site.ts';
import { nacosMissing } from '../servers/servers.ts';
import {
  clientOf,
  daemonAt,
  dubboMissing,
  endedAfterAll,
  patience,
  untilSays,
} from './clients/dubbo-sites.ts';
import { startDubbo, type DubboApplication } from './clients/dubbo.ts';
import { startZooKeeper } from './zookeeper-server.ts';

const missing = dubboMissing ?? nacosMissing;
const skipped = missing === undefined ? '' : ` (skipped: ${missing})`;
const loginApi = 'com.example.LoginApi';
const billApi = 'com.example.BillApi';
const vipApi = { interface: 'com.example.VipApi', version: '2.0.0', group: 'vip' };

describe.skipIf(skipped !== '')(`Dubbo's rules at a ZooKeeper${skipped}`, () => {
  const keep = endedAfterAll();
  let nodes: ZooKeeperClient;
  let south: TestDaemon;
  let hub: TestDaemon;
  /** Providers that answer `a` and `b`. The first is also a consumer. */
  let a: DubboApplication;
  let b: DubboApplication;
  /** Uses Dubbo 3, and provides at application level only. */
  let billing: DubboApplication;
  let remote: DubboApplication;

  /** Creates nodes, runs `check`, and removes them. */
  const withNodes = async (all: Readonly<Record<string, string>>, check: () => Promise<void>) => {
    for (const [path, data] of Object.entries(all))
      await nodes.write({ kind: 'create', path, data: Buffer.from(data) });
    try {
      await check();
    } finally {
      for (const path of Object.keys(all)) await nodes.write({ kind: 'delete', path });
    }
  };
  const rule = (address: string, query: string, folder = 'configurators'): string => {
    const url = `${address}/${loginApi}?category=${folder}&dynamic=false&version=1.0.0&${query}`;
    return `/dubbo/${loginApi}/${folder}/${encodeURIComponent(url)}`;
  };
  const bothCall = async (home: DubboApplication, texts: readonly string[]) => {
    await home.untilAnswers(loginApi, texts);
    await remote.untilAnswers(loginApi, texts);
  };
  const parametersAt = async (consumer: DubboApplication, { address }: DubboApplication) =>
    (await consumer.directory(loginApi)).providers[address];

  beforeAll(async () => {
    const zookeeper = await keep(startZooKeeper());
    nodes = await keep(clientOf(zookeeper));
    const registry = `zookeeper://${zookeeper.address}`;
    const old = { registry, release: '2.6', name: 'login' } as const;
    const vip = { ...vipApi, text: 'vip', asDefaults: true };
    const nacos = keep(nacosSite());
    [a, b, billing, south, remote] = await Promise.all([
      keep(startDubbo({ ...old, provides: [{ interface: loginApi, text: 'a' }] })),
      keep(startDubbo({ ...old, provides: [{ interface: loginApi, text: 'b' }, vip] })),
      keep(
        startDubbo({
          registry,
          name: 'billing',
          registerMode: 'instance',
          provides: [{ interface: billApi, text: 'bill' }],
        }),
      ),
      keep(daemonAt(zookeeper, 'south')),
      keep(
        nacos.then(({ url }) =>
          startDubbo({ registry: `nacos://${new URL(url).host}`, name: 'cart', release: '2.7' }),
        ),
      ),
    ]);
    // Releases up to 2.7.1 can write only `default.version` and `default.group`.
    const folder = `/dubbo/${vipApi.interface}/providers`;
    const [name = ''] = await nodes.children(folder);
    const shorter = name.replaceAll(/%26(version|group)%3D[^%]+/g, '');
    expect(shorter).toMatch(/default\.group%3Dvip.*default\.version%3D2\.0\.0/);
    await nodes.write(
      { kind: 'delete', path: `${folder}/${name}` },
      { kind: 'create', path: `${folder}/${shorter}`, data: Buffer.alloc(0) },
    );
    const { address, flags } = await nacos;
    hub = await keep(
      startDaemon({ cluster: 'hub', registries: [address], flags, join: [south.gossip] }),
    );
    await bothCall(a, ['a', 'b']);
  }, 600_000);

  it('take a provider out of service while an override stands', async () => {
    await withNodes({ [rule(`override://${b.address}`, 'disabled=true&enabled=true')]: '' }, () =>
      bothCall(a, ['a']),
    );
    await bothCall(a, ['a', 'b']);
  });

  it('apply by host and priority, and not if they are for others', async () => {
    const rules = [
      rule('override://0.0.0.0', 'disabled=true'),
      rule(`override://${b.address}`, 'disabled=true&priority=1'),
      rule(`override://${b.address}`, 'disabled=false&priority=2'),
      rule(`override://${b.address}`, 'disabled=true&priority=3&enabled=false'),
      rule(`override://${b.address}`, 'disabled=true&priority=4&group=other'),
      rule(`override://${b.address}`, 'disabled=true&priority=5&application=other'),
      rule('override://127.0.0.9', 'disabled=true'),
    ];
    await withNodes(Object.fromEntries(rules.map((path) => [path, ''])), () => bothCall(a, ['b']));
    await bothCall(a, ['a', 'b']);
  });

  it('change the parameters of providers', async () => {
    const rules = {
      [rule(`override://${a.address}`, 'weight=0')]: '',
      [rule('absent://0.0.0.0', 'find.retries=0&generic=false')]: '',
    };
    await withNodes(rules, async () => {
      await bothCall(a, ['b']);
      await expect
        .poll(() => parametersAt(remote, b), patience)
        .toMatchObject({ 'find.retries': '0', generic: 'true' });
    });
    await bothCall(a, ['a', 'b']);
  });

  it('apply in YAML, which consumers of 2.7 and later read', async () => {
    await billing.untilAnswers(loginApi, ['a', 'b']);
    const config = {
      side: 'consumer',
      providerAddresses: [a.address],
      parameters: { disabled: true },
    };
    const yaml = `configVersion: v2.7\nscope: service\nkey: ${loginApi}:1.0.0\nconfigs:\n  - ${JSON.stringify(config)}\n`;
    await withNodes({ [`/dubbo/config/dubbo/${loginApi}:1.0.0:.configurators`]: yaml }, () =>
      bothCall(billing, ['b']),
    );
    await bothCall(billing, ['a', 'b']);
  });

  it('are named at both sites if they route calls', async () => {
    const condition = encodeURIComponent(`=> port != ${b.address.split(':')[1] ?? ''}`);
    await withNodes(
      { [rule('route://0.0.0.0', `router=condition&rule=${condition}`, 'routers')]: '' },
      async () => {
        await a.untilAnswers(loginApi, ['a']);
        await untilSays(hub, ['why', loginApi], /LoginApi\/routers routes or mocks its calls/);
        await untilSays(south, ['doctor'], /routing rules.*LoginApi\/routers/);
      },
    );
  });

  it('find a provider whose version and group are defaults', async () => {
    await billing.untilAnswers(vipApi, ['vip']);
    await remote.untilAnswers(vipApi, ['vip']);
  });

  it('name an interface that is registered at application level only', async () => {
    await billing.untilAnswers(billApi, ['bill']);
    expect(await billing.directory(billApi)).toMatchObject({ level: 'application' });
    for (const daemon of [south, hub]) {
      await untilSays(
        daemon,
        ['why', billApi],
        /billing registers only at application level.*register-mode=all/,
      );
    }
  });
});
