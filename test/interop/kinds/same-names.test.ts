// Services that are apart at home and share a name elsewhere, spellings that are one name at home, and Dubbo's
// interfaces as names. Spring Cloud, the Nacos client and kubectl say what consumers get.

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { defaultAddress } from '../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { ZooKeeperClient } from '../../../daemon/registry/drivers/zookeeper/client/client.ts';
import { runSyncer } from '../../driver-kit/run-syncer.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../../support/daemon.ts';
import { javaMissing, startJavaProcess, type JavaProcess } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { startApiServer, type ApiServer } from '../kubernetes/api-server.ts';
import { clientsOf, clusterMissing, type ClusterClients } from '../kubernetes/programs.ts';
import {
  consulMissing,
  eurekaMissing,
  nacosMissing,
  zookeeperMissing,
} from '../servers/servers.ts';
import { startSpringCloud } from './clients/spring-cloud.ts';
import { consulSite } from './consul-site.ts';
import { eurekaSite } from './eureka-site.ts';
import { nacosSite } from './nacos-site.ts';
import { startPool, type KindSite, type Pool } from './sites.ts';
import { zookeeperSite } from './zookeeper-site.ts';

const skipped = skipNote(
  zookeeperMissing ??
    nacosMissing ??
    eurekaMissing ??
    consulMissing ??
    javaMissing ??
    clusterMissing('kubectl'),
);
/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;
const nacosFolder = fileURLToPath(new URL('clients/nacos/', import.meta.url));

type Place = 'zookeeper' | 'nacos' | 'eureka' | 'consul' | 'kubernetes';

describe.skipIf(skipped !== '')(`names at five kinds of registry${skipped}`, () => {
  let pool: Pool;
  let cluster: ApiServer;
  let clients: ClusterClients;
  let [spring, nacosClient] = [] as JavaProcess[];
  const daemons = new Map<string, TestDaemon>();
  const site = (kind: Place): KindSite => pool.sites.find((each) => each.kind === kind)!;
  const configOf = (name: string): string => join(clients.folder, `${name}.yaml`);

  const startWithFile = async (options: DaemonOptions): Promise<TestDaemon> => {
    await writeFile(configOf(options.cluster), '{}\n');
    const flags = [...(options.flags ?? []), '--config', configOf(options.cluster)];
    const daemon = await startDaemon({ ...options, flags });
    daemons.set(options.cluster, daemon);
    return daemon;
  };

  beforeAll(async () => {
    cluster = await startApiServer();
    clients = await clientsOf(cluster);
    pool = await startPool([zookeeperSite, nacosSite, eurekaSite, consulSite], startWithFile);
    await startWithFile({
      cluster: 'kubernetes',
      registries: [defaultAddress],
      join: [site('zookeeper').daemon.gossip],
      flags: ['--sc-plugin', 'kubernetes'],
      env: { KUBECONFIG: clients.kubeconfig },
    });
    spring = await startSpringCloud('zookeeper', site('zookeeper').url);
    nacosClient = await startJavaProcess(nacosFolder, [new URL(site('nacos').url).host]);
  }, 900_000);

  afterAll(async () => {
    await Promise.all([spring?.close(), nacosClient?.close(), daemons.get('kubernetes')?.stop()]);
    await pool.close();
    await Promise.all([clients.close(), cluster.close()]);
  }, 120_000);

  const json = async (url: string): Promise<unknown> =>
    (await fetch(url, { headers: { accept: 'application/json' } })).json();

  /** Return the hosts that a consumer gets for a name. */
  const consumers: Readonly<Record<Place, (name: string) => Promise<readonly string[]>>> = {
    async zookeeper(service) {
      const found = (await spring!.ask('instances', { service })) as { uri: string }[];
      return found.map(({ uri }) => new URL(uri).hostname);
    },
    async nacos(service) {
      const found = (await nacosClient!.ask('select', { service })) as { ip: string }[];
      return found.map(({ ip }) => ip);
    },
    async eureka(name) {
      // Clients fetch all applications, and compare the virtual addresses in upper case.
      const { applications } = (await json(`${site('eureka').url}/apps`)) as EurekaApplications;
      return applications.application
        .flatMap(({ instance }) => instance)
        .filter(({ vipAddress }) => vipAddress.toUpperCase() === name.toUpperCase())
        .map(({ ipAddr }) => ipAddr);
    },
    async consul(name) {
      const found = await json(`${site('consul').url}/v1/health/service/${name}?passing`);
      return (found as { Service: { Address: string } }[]).map(({ Service }) => Service.Address);
    },
    async kubernetes(name) {
      const selector = `kubernetes.io/service-name=${name.toLowerCase()}`;
      const output = 'jsonpath={.items[*].endpoints[*].addresses[*]}';
      const hosts = await clients.kubectl([
        'get',
        'endpointslices',
        '-A',
        '-l',
        selector,
        '-o',
        output,
      ]);
      return hosts.split(' ').filter(Boolean);
    },
  };

  const until = (check: () => Promise<void>) =>
    poll(() => check().then(() => true), limitMs, 1_000);
  const gets = (place: Place, name: string, hosts: readonly string[]) =>
    until(async () =>
      expect((await consumers[place](name)).toSorted(), `${name} at ${place}`).toEqual(hosts),
    );

  const syncer = async (place: Place, ...words: string[]): Promise<string> => {
    const { out, errors } = await runSyncer([...words, '--data-dir', daemons.get(place)!.dataDir]);
    return `${out}${errors}`.replaceAll(/\s+/g, ' ');
  };
  const setRules = async (place: Place, direction: string, rule: string): Promise<void> => {
    const flags = ['--config', configOf(place), '--data-dir', daemons.get(place)!.dataDir, '--yes'];
    const result = await runSyncer([
      'config',
      'set',
      `rules.${direction}=${JSON.stringify(parse(`[${rule}]`))}`,
      ...flags,
    ]);
    expect(result.code, result.errors).toBe(0);
  };
  /** Waits until the status names both origins, and returns the rule that it offers. */
  const offeredRule = (place: Place, origins: string): Promise<string> =>
    poll(
      async () => {
        const status = await syncer(place, 'status');
        expect(status).toContain(origins);
        expect(status).toContain('copies are kept from');
        return /add (\{ match.*?\}) to rules\.import as rule 1\./.exec(status)?.[1];
      },
      limitMs,
      1_000,
    );

  /** Applies a Service with the status and the endpoints that controllers would give it. */
  async function applyService(namespace: string, name: string, ip: string): Promise<void> {
    const ports = [{ name: 'http', port: 8_080 }];
    const core = `/api/v1/namespaces/${namespace}/services`;
    await cluster.call('POST', '/api/v1/namespaces', { metadata: { name: namespace } });
    const spec = { type: 'LoadBalancer', selector: { app: name }, ports };
    const made = (await cluster.call('POST', core, { metadata: { name }, spec })) as object;
    const status = { loadBalancer: { ingress: [{ ip }] } };
    await cluster.call('PUT', `${core}/${name}/status`, { ...made, status });
    await cluster.call('POST', `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`, {
      metadata: { name: `${name}-1`, labels: { 'kubernetes.io/service-name': name } },
      addressType: 'IPv4',
      ports,
      endpoints: [{ addresses: [ip], conditions: { ready: true } }],
    });
  }

  /** Registers an instance with a lease that outlasts the tests. */
  async function atNacos(
    groupName: string,
    serviceName: string,
    ip: string,
    more = {},
  ): Promise<void> {
    const lease = {
      'preserved.heart.beat.timeout': '3600000',
      'preserved.ip.delete.timeout': '3600000',
    };
    const metadata = JSON.stringify({ ...more, ...lease });
    const body = new URLSearchParams({ groupName, serviceName, ip, port: '20880', metadata });
    const answer = await fetch(`${site('nacos').url}/v3/client/ns/instance`, {
      method: 'POST',
      body,
    });
    expect(await answer.json()).toMatchObject({ code: 0 });
  }
  const dubboAtNacos = (group: string, name: string, ip: string) =>
    atNacos(group, `providers:${name}:1.0.0:`, ip, {
      interface: name,
      path: name,
      version: '1.0.0',
      side: 'provider',
      category: 'providers',
      protocol: 'dubbo',
    });
  /** Returns the hosts in the folder that Dubbo's consumers read. */
  async function providersOf(name: string): Promise<readonly string[]> {
    const client = new ZooKeeperClient({
      servers: site('zookeeper').url,
      sessionTimeoutMs: 10_000,
    });
    try {
      await client.connected(AbortSignal.timeout(10_000));
      const folder = `/dubbo/${name}/providers`;
      const urls = (await client.exists(folder)) === undefined ? [] : await client.children(folder);
      return urls.map((url) => new URL(decodeURIComponent(url)).hostname).sort();
    } finally {
      await client.close();
    }
  }

  it('keeps staging from the name of production, and the offered rule separates them at each kind', async () => {
    await applyService('shop', 'pay', '10.8.0.1');
    await applyService('staging', 'pay', '10.8.9.1');
    const origins = 'staging/pay of kubernetes has no copies';
    await until(async () => expect(await syncer('zookeeper', 'why', 'pay')).toContain(origins));
    expect(await syncer('zookeeper', 'diff')).toContain(origins);
    for (const place of ['zookeeper', 'consul', 'eureka'] as const) {
      const rule = await offeredRule(place, origins);
      await gets(place, 'pay', ['10.8.0.1']);
      await setRules(place, 'import', rule);
      await gets(place, 'pay', ['10.8.0.1']);
      await gets(place, 'pay-staging', ['10.8.9.1']);
      await until(async () => expect(await syncer(place, 'status')).not.toContain(origins));
    }
    // At a Nacos, each namespace is a group.
    expect(await syncer('nacos', 'status')).not.toContain(origins);
  }, 300_000);

  it('reports two groups of a Nacos, until a rule says that this is intended', async () => {
    await atNacos('PROD', 'stock', '10.7.0.1');
    await atNacos('TEST', 'stock', '10.7.9.1');
    const origins = 'TEST/stock of nacos has no copies';
    await until(async () => expect(await syncer('zookeeper', 'status')).toContain(origins));
    await setRules('zookeeper', 'import', '{ action: include, merge: true }');
    await until(async () => expect(await syncer('zookeeper', 'status')).not.toContain(origins));
    await gets('zookeeper', 'stock', ['10.7.0.1', '10.7.9.1']);
    await setRules('zookeeper', 'import', '');
  }, 300_000);

  it('knows the providers of a Nacos by their interface, also in two groups', async () => {
    const [payout, order] = ['com.acme.bank.PayoutApi', 'com.acme.shop.OrderApi'];
    await setRules('nacos', 'export', "{ match: { service: 'com.acme.bank.*' }, action: exclude }");
    await dubboAtNacos('PROD', payout, '10.6.0.1');
    await dubboAtNacos('PROD', order, '10.6.0.2');
    await dubboAtNacos('TEST', order, '10.6.9.2');
    await until(async () => expect(await providersOf(order)).toEqual(['10.6.0.2']));
    const rule = await poll(
      async () =>
        /add (\{ match: \{ app: TEST, service: "?providers.*?\}) to rules/.exec(
          await syncer('zookeeper', 'diff'),
        )?.[1],
      limitMs,
      1_000,
    );
    await setRules('zookeeper', 'import', rule);
    await until(async () => expect(await providersOf(order)).toEqual(['10.6.0.2']));
    await until(async () => expect(await syncer('zookeeper', 'why', order)).toContain('10.6.0.2'));
    await until(async () =>
      expect(await syncer('nacos', 'why', payout)).toContain('rules.export[0]'),
    );
    expect(await syncer('zookeeper', 'why', payout, '--json')).toContain('kept-there');
    expect(await providersOf(payout)).toEqual([]);
  }, 300_000);

  it.each([
    ['eureka', 'OrderService', '10.2.0.1', '10.2.0.2'],
    ['consul', 'PriceService', '10.4.0.1', '10.4.0.2'],
  ] as const)(
    'gives consumers both spellings of a name at %s, once each',
    async (origin, name, first, second) => {
      const places = ['zookeeper', 'nacos', 'eureka', 'consul', 'kubernetes'] as const;
      const lower = name.toLowerCase();
      const everywhere = async (spellings: readonly string[], hosts: readonly string[]) => {
        for (const place of places) for (const each of spellings) await gets(place, each, hosts);
      };
      await site(origin).register({ name, host: first, port: 8_080, properties: {} });
      await everywhere([name], [first]);

      const asking = new AbortController();
      const gaps = (async () => {
        let count = 0;
        while (!asking.signal.aborted) {
          if (!(await consumers.zookeeper(name)).includes(first)) count += 1;
          await new Promise((resolve) => setTimeout(resolve, 50));
        }
        return count;
      })();
      try {
        const id = await site(origin).register({
          name: lower,
          host: second,
          port: 8_080,
          properties: {},
        });
        await everywhere([name, lower], [first, second]);
        expect(await syncer('zookeeper', 'diff')).not.toContain(lower);
        await site(origin).natives.remove(id);
        await everywhere([name, lower], [first]);
      } finally {
        asking.abort();
      }
      expect(await gaps).toBe(0);
    },
    300_000,
  );
});

interface EurekaApplications {
  readonly applications: {
    readonly application: readonly {
      readonly instance: readonly { readonly vipAddress: string; readonly ipAddr: string }[];
    }[];
  };
}
