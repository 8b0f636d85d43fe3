// The imported files with real registries and daemons: consumers find what the old tool gave them, and nothing else.

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { skipNote } from '../../support/missing.ts';
import { eurekaSite } from '../kinds/eureka-site.ts';
import { consulSite } from '../kinds/consul-site.ts';
import type { KindOfSite } from '../kinds/kind-of-site.ts';
import { nacosSite } from '../kinds/nacos-site.ts';
import { startApiServer } from '../kubernetes/api-server.ts';
import { kubeconfigOf } from '../kubernetes/fixture.ts';
import {
  consulMissing,
  eurekaMissing,
  kubernetesMissing,
  nacosMissing,
} from '../servers/servers.ts';
import { runImported } from './imported-sites.ts';

/** Only reached if something never happens, even on a busy machine. */
const patiently = { timeout: 90_000, interval: 250 };

async function closing<Server extends { close(): Promise<void> }>(start: Promise<Server>) {
  const server = await start;
  onTestFinished(() => server.close());
  return server;
}

const get = async <Answer>(url: string): Promise<Answer> =>
  (await (await fetch(url)).json()) as Answer;

async function atNacos(url: string, group: string, name: string): Promise<readonly string[]> {
  const query = `groupName=${group}&serviceName=${name}`;
  const { data } = await get<{ data: { ip: string }[] }>(
    `${url}/v3/client/ns/instance/list?${query}`,
  );
  return data.map(({ ip }) => ip);
}

/** Returns `name address` of every instance. */
async function atConsul(url: string): Promise<readonly string[]> {
  const names = Object.keys(await get<object>(`${url}/v1/catalog/services`));
  const lists = names
    .filter((name) => name !== 'consul')
    .map(async (name) => {
      const entries = await get<{ ServiceAddress: string }[]>(`${url}/v1/catalog/service/${name}`);
      return entries.map(({ ServiceAddress }) => `${name} ${ServiceAddress}`);
    });
  return (await Promise.all(lists)).flat().sort();
}

const register = (site: KindOfSite, name: string, host: string, properties = {}) =>
  site.register({ name, host, port: 80, properties });

const noNacosSync = skipNote(eurekaMissing ?? nacosMissing ?? consulMissing);

it.skipIf(noNacosSync !== '')(`three sites replace nacos-sync${noNacosSync}`, async () => {
  const [eureka, nacos, consul] = await Promise.all([
    closing(eurekaSite()),
    closing(nacosSite()),
    closing(consulSite()),
  ]);
  await register(eureka, 'secret', '10.0.0.1');
  await register(eureka, 'orders', '10.0.0.2');
  await register(nacos, 'paused', '10.0.0.3');
  await register(nacos, 'prices', '10.0.0.4');
  await runImported(`
    INSERT INTO cluster (cluster_id, cluster_name, cluster_type, connect_key_list) VALUES
      ('e', '旧', 'EUREKA', '["${eureka.url}"]'), ('n', 'new', 'NACOS', '["${new URL(nacos.url).host}"]'),
      ('c', 'third', 'CONSUL', '["${consul.url}"]');
    INSERT INTO task (source_cluster_id, dest_cluster_id, group_name, service_name, task_status) VALUES
      ('e', 'n', 'SHOP', 'ORDERS', 'SYNC'), ('n', 'c', '', 'prices', 'SYNC'), ('n', 'c', '', 'paused', 'DELETE');`);
  await expect.poll(() => atNacos(nacos.url, 'SHOP', 'ORDERS'), patiently).toEqual(['10.0.0.2']);
  await expect.poll(() => atConsul(consul.url), patiently).toEqual(['prices 10.0.0.4']);
  expect(await atNacos(nacos.url, 'DEFAULT_GROUP', 'secret')).toEqual([]);
  expect(await atNacos(nacos.url, 'DEFAULT_GROUP', 'orders')).toEqual([]);
  expect((await fetch(`${eureka.url}/apps/PRICES`)).status).toBe(404);
});

const noPolarisSync = skipNote(nacosMissing ?? consulMissing);

it.skipIf(noPolarisSync !== '')(`two sites replace polaris-sync${noPolarisSync}`, async () => {
  const [nacos, consul] = await Promise.all([closing(nacosSite()), closing(consulSite())]);
  await register(consul, 'SHOP__stock', '10.0.0.1', { lane: 'red' });
  await register(consul, 'SHOP__stock', '10.0.0.2', { lane: 'blue' });
  const groups = [{ name: 'blue', metadata: { lane: 'blue' } }];
  const task = {
    enable: true,
    source: { name: 'north', type: 'consul', addresses: [new URL(consul.url).host] },
    destination: { name: 'south', type: 'nacos', addresses: [new URL(nacos.url).host] },
    match: [{ namespace: 'empty_ns', service: 'SHOP__stock', groups }],
  };
  await runImported(JSON.stringify({ tasks: [task] }));
  await expect.poll(() => atNacos(nacos.url, 'SHOP', 'stock'), patiently).toEqual(['10.0.0.2']);
});

const noConsulK8s = skipNote(kubernetesMissing ?? consulMissing);

it.skipIf(noConsulK8s !== '')(`two sites replace consul-k8s${noConsulK8s}`, async () => {
  const [kubernetes, consul] = await Promise.all([
    closing(startApiServer()),
    closing(consulSite()),
  ]);
  const folder = await mkdtemp(join(tmpdir(), 'kubeconfig-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'config'), kubeconfigOf(kubernetes.port, 'default'));
  for (const name of ['shop', 'bank', 'consul']) {
    await kubernetes.call('POST', '/api/v1/namespaces', { metadata: { name } });
  }
  const deploy = async (namespace: string, name: string, pod: string, annotations = {}) => {
    await kubernetes.call('POST', `/api/v1/namespaces/${namespace}/services`, {
      metadata: { name, annotations },
      spec: { selector: { app: name }, ports: [{ port: 80 }] },
    });
    await kubernetes.call(
      'POST',
      `/apis/discovery.k8s.io/v1/namespaces/${namespace}/endpointslices`,
      {
        metadata: { name, labels: { 'kubernetes.io/service-name': name } },
        addressType: 'IPv4',
        ports: [{ name: '', port: 80 }],
        endpoints: [{ addresses: [pod], conditions: { ready: true } }],
      },
    );
  };
  await deploy('bank', 'vault', '10.1.0.1');
  await deploy('shop', 'hidden', '10.1.0.2', { 'consul.hashicorp.com/service-sync': 'false' });
  await deploy('shop', 'orders', '10.1.0.3');
  await deploy('shop', 'payments', '10.1.0.4', { 'consul.hashicorp.com/service-name': 'pay' });
  await register(consul, 'stock', '10.0.0.1');
  await runImported(
    `USER-SUPPLIED VALUES:
externalServers: { enabled: true, hosts: [127.0.0.1], httpsPort: ${new URL(consul.url).port} }
syncCatalog: { enabled: true, consulPrefix: east-, k8sPrefix: vm-, k8sDenyNamespaces: [bank] }\n`,
    { KUBECONFIG: join(folder, 'config') },
  );
  await expect
    .poll(() => atConsul(consul.url), patiently)
    .toEqual(['east-orders-shop 10.1.0.3', 'pay 10.1.0.4', 'stock 10.0.0.1']);
  await expect
    .poll(() => kubernetes.call('GET', '/api/v1/namespaces/consul/services'), patiently)
    .toMatchObject({ items: [{ metadata: { name: 'vm-stock' }, spec: { clusterIP: 'None' } }] });
});
