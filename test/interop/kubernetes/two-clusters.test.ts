// A Service behaves in another cluster as at home. Two namespaces of one dual-stack server stand for the clusters: the
// syncer of `apps` cannot see `shop`, and nothing but its copies connects a name in `apps` with a pod.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { TestDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { startApiServer, startLimitMs, type ApiServer } from './api-server.ts';
import { applyService, startPod, startSyncer, type Deployment } from './applications.ts';
import { dualStack, nodeMissing, startNode, type ClusterNode } from './cluster-node.ts';
import { clientsOf, type ClusterClients } from './programs.ts';

/** Only reached if something never happens, even on a busy machine. */
const patience = { timeout: 40_000, interval: 300 };
const skipped = skipNote(nodeMissing);

interface Service {
  readonly metadata: { readonly labels: Readonly<Record<string, string>> };
  readonly spec: { readonly ports?: readonly Readonly<Record<string, unknown>>[] };
}

describe.skipIf(skipped !== '')(`a Service of another cluster${skipped}`, () => {
  const undo: (() => unknown)[] = [];
  let server: ApiServer;
  let clients: ClusterClients;
  let node: ClusterNode;
  let north: TestDaemon;
  let [web, metrics, udp] = [0, 0, 0];

  beforeAll(async () => {
    server = await startApiServer({ controllers: true, flags: [dualStack] });
    undo.push(() => server.close());
    clients = await clientsOf(server);
    undo.push(() => clients.close());
    node = await startNode(server);
    undo.push(() => node.close());
    [web, metrics] = [await node.answering('web'), await node.answering('metrics')];
    udp = await node.answeringUdp('udp');
    for (const name of ['shop', 'apps']) await clients.kubectl(['create', 'namespace', name]);
    const site = (namespace: string) => ({ namespace, namespaces: [namespace], address: 'pod' });
    const south = await startSyncer(clients, 'south', site('shop'));
    undo.push(() => south.stop());
    north = await startSyncer(clients, 'north', site('apps'), [south]);
    undo.push(() => north.stop());
  }, startLimitMs);
  afterAll(async () => {
    for (const end of undo.reverse()) await end();
  }, 120_000);

  const apply = (name: string, spec: object, more: Partial<Deployment> = {}) =>
    applyService(clients, { name, namespace: 'shop', spec, ...more });
  const deploy = async (name: string, spec: object, more: Partial<Deployment> = {}) => {
    await apply(name, spec, more);
    await startPod(server, { name, namespace: 'shop' }, [node.ipv4, node.ipv6]);
  };
  const get = async (name: string, namespace = 'apps'): Promise<Service> =>
    JSON.parse(
      await clients.kubectl(['get', 'service', name, '-n', namespace, '-ojson']),
    ) as Service;
  const portsOf = async (name: string, namespace: string): Promise<readonly string[]> =>
    ((await get(name, namespace)).spec.ports ?? [])
      .map((each) => JSON.stringify([each.name, each.port, each.protocol, each.appProtocol]))
      .sort();
  const hasPortsAsAtHome = async (name: string): Promise<void> =>
    expect.poll(() => portsOf(name, 'apps'), patience).toEqual(await portsOf(name, 'shop'));
  const answer = (name: string, port: number, how?: 'IPv6' | 'UDP') =>
    expect.poll(() => node.call(`${name}.apps`, port, how), patience);
  const full = (name: string): string => `${name}.apps.svc.cluster.local`;

  it('has the names, numbers and protocols of its ports, also after they change', async () => {
    const monitoring = { name: 'metrics', port: 9090, targetPort: metrics };
    const others = [
      { name: 'stats', port: 8125, targetPort: udp, protocol: 'UDP' },
      { name: 'signals', port: 3868, protocol: 'SCTP' },
      { name: 'rpc', port: 9000, targetPort: web, appProtocol: 'kubernetes.io/h2c' },
    ];
    await deploy('orders', {
      ports: [monitoring, { name: 'http', port: 8080, targetPort: web }, ...others],
    });
    await hasPortsAsAtHome('orders');
    await answer('orders', 8080).toBe('web');
    await answer('orders', 9090).toBe('metrics');
    await answer('orders', 9000).toBe('web');
    await answer('orders', 8125, 'UDP').toBe('udp');
    const records = await node.dns.resolveSrv(`_metrics._tcp.${full('orders')}`);
    expect(records).toMatchObject([{ port: 9090 }]);

    const ports = [
      { ...monitoring, port: 8080 },
      { name: 'web', port: 80, targetPort: web },
    ];
    const patch = JSON.stringify({ spec: { ports, sessionAffinity: 'ClientIP' } });
    await clients.kubectl([
      'patch',
      'service',
      'orders',
      '-n',
      'shop',
      '--type=merge',
      '-p',
      patch,
    ]);
    await hasPortsAsAtHome('orders');
    await answer('orders', 80).toBe('web');
    await answer('orders', 8080).toBe('metrics');
    expect(await get('orders')).toMatchObject({
      metadata: { labels: { 'primary-port-name': 'web' } },
      spec: { sessionAffinity: 'ClientIP' },
    });
  });

  it('has its own port, not that of the node', async () => {
    const ports = [{ port: 8080, targetPort: web }];
    await deploy('stock', { type: 'NodePort', ports }, { annotations: { address: 'node' } });
    await hasPortsAsAtHome('stock');
    const [{ nodePort } = {}] = (await get('stock', 'shop')).spec.ports ?? [];
    const slices = [
      'get',
      'endpointslices',
      '-n',
      'apps',
      '-l',
      'kubernetes.io/service-name=stock',
    ];
    const target = () => clients.kubectl([...slices, '-ojsonpath={.items[*].ports[*].port}']);
    await expect.poll(target, patience).toBe(String(nodePort));
  });

  it('can be called if its only port is UDP', async () => {
    await deploy('statsd', { ports: [{ port: 8125, targetPort: udp, protocol: 'UDP' }] });
    await hasPortsAsAtHome('statsd');
    await answer('statsd', 8125, 'UDP').toBe('udp');
  });

  it('is headless as at home, with a name for each pod, and even without ports', async () => {
    await deploy('peers', { clusterIP: 'None' });
    await deploy('db', { clusterIP: 'None', ports: [{ name: 'sql', port: web }] });
    for (const name of ['peers', 'peers-0.peers', 'db', 'db-0.db']) {
      await expect.poll(() => node.dns.resolve4(full(name)), patience).toEqual([node.ipv4]);
    }
    await hasPortsAsAtHome('peers');
    expect(await node.dns.resolveSrv(`_sql._tcp.${full('db')}`)).toMatchObject([{ port: web }]);

    await clients.kubectl(['delete', 'service', 'db', '-n', 'shop']);
    await apply('db', { ports: [{ name: 'sql', port: 5432, targetPort: web }] });
    await answer('db', 5432).toBe('web');
  });

  it('has the address families that it has at home', async () => {
    const ports = [{ port: 80, targetPort: web }];
    await deploy('six', { ports, ipFamilies: ['IPv6'] });
    await answer('six', 80, 'IPv6').toBe('web');
    expect(await get('six')).toMatchObject({ spec: { ipFamilies: ['IPv6'] } });

    await deploy('both', { ports, ipFamilyPolicy: 'RequireDualStack' });
    await answer('both', 80).toBe('web');
    await answer('both', 80, 'IPv6').toBe('web');
    await apply('both', { ports, ipFamilyPolicy: 'SingleStack' });
    await expect
      .poll(() => get('both'), patience)
      .toMatchObject({ spec: { ipFamilies: ['IPv4'] } });
    const slices = ['get', 'endpointslices', '-n', 'apps', '-l', 'kubernetes.io/service-name=both'];
    const types = () => clients.kubectl([...slices, '-ojsonpath={.items[*].addressType}']);
    await expect.poll(types, patience).toBe('IPv4');
  });

  it('is no difference in any of these cases', async () => {
    const diff = () => askSyncer(north.dataDir, ['diff']);
    await expect
      .poll(diff, patience)
      .toMatchObject({ code: 0, out: expect.stringMatching(/equal/i) as string });
  });
});
