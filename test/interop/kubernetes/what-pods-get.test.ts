// In an IPv4 cluster: what pods cannot call, and what other sites do not get, has a reason in `why` and `diff`.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  sampleInstance,
  sampleService,
  value,
} from '../../../daemon/driver-kit/conformance/native-application.ts';
import { observe } from '../../../daemon/driver-kit/conformance/observed-driver.ts';
import { stampInstance } from '../../../daemon/model/stamp.ts';
import { createDriver } from '../../../daemon/registry/catalog/drivers.ts';
import { defaultAddress } from '../../../daemon/registry/drivers/kubernetes/find-context.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { useDns } from '../../../daemon/support/dns.fixture.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { startApplications, type Applications } from '../../support/application.ts';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { startRegistry } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { startApiServer, startLimitMs, type ApiServer } from './api-server.ts';
import { applyService, startPod, startSyncer } from './applications.ts';
import { nodeMissing, startNode, type ClusterNode } from './cluster-node.ts';
import { clientsOf, type ClusterClients } from './programs.ts';

/** Only reached if something never happens, even on a busy machine. */
const patience = { timeout: 40_000, interval: 300 };
const skipped = skipNote(nodeMissing);
const never = new AbortController().signal;

describe.skipIf(skipped !== '')(`an IPv4 cluster${skipped}`, () => {
  const undo: (() => unknown)[] = [];
  const balancer = { name: 'lb-7f3a.balancers.example', addresses: [] as string[] };
  useDns((host) => (host.endsWith('.example') ? balancer.addresses : undefined));
  let server: ApiServer;
  let clients: ClusterClients;
  let node: ClusterNode;
  let applications: Applications;
  let north: TestDaemon;
  let south: TestDaemon;
  let port = 0;

  beforeAll(async () => {
    server = await startApiServer({ controllers: true });
    undo.push(() => server.close());
    clients = await clientsOf(server);
    undo.push(() => clients.close());
    node = await startNode(server);
    undo.push(() => node.close());
    port = await node.answering('far');
    const center = await startRegistry('lab');
    undo.push(() => center.close());
    applications = startApplications(center.url);
    undo.push(() => applications.stop());
    const env = { SYNCER_REACH_TRY: 'off' };
    south = await startDaemon({ cluster: 'south', registries: [center.url], env });
    undo.push(() => south.stop());
    north = await startSyncer(clients, 'north', { namespaces: ['default'] }, [south]);
    undo.push(() => north.stop());
  }, startLimitMs);
  afterAll(async () => {
    for (const end of undo.reverse()) await end();
  }, 120_000);

  const provide = async (serviceName: string, host: string): Promise<void> => {
    const id = await applications.service({ serviceName });
    await applications.instance(id, { endpoints: [`rest://${host}:${port}`] });
  };
  const said = (daemon: TestDaemon, ...words: string[]) =>
    expect.poll(async () => {
      const { out } = await askSyncer(daemon.dataDir, words);
      return out.replaceAll(/\s+/g, ' ');
    }, patience);

  it('says which name pods must call', async () => {
    await provide('3d-render', node.ipv4);
    await said(north, 'why', '3d-render').toContain('s-3d-render.default');
    await expect.poll(() => node.call('s-3d-render.default', 80), patience).toBe('far');
  });

  it.for([
    ['six', (): string => `[${node.ipv6}]`, 'is an IPv6 address'],
    ['local', (): string => 'localhost', 'localhost'],
  ] as const)('says why pods cannot call %s', async ([name, host, reason]) => {
    await provide(name, host());
    await expect.poll(() => clients.kubectl(['get', 'service', name]), patience).toContain(name);
    await said(north, 'why', name).toContain(reason);
    await said(north, 'why', name).not.toContain('here and UP');
    await said(north, 'diff', '--json').toContain(`"${name}"`);
    await expect(node.call(`${name}.default`, 80)).rejects.toThrow();
  });

  it('says that a copy beside a headless Service is never called', async () => {
    const deployment = { name: 'peers', namespace: 'default', spec: { clusterIP: 'None' } };
    await applyService(clients, deployment);
    await provide('peers', node.ipv4);
    await said(north, 'why', 'peers').toContain('DNS never returns a standby');
    await expect(node.dns.resolve4('peers.default.svc.cluster.local')).rejects.toThrow();
  });

  it('names a host that does not resolve, until it does', async () => {
    await clients.kubectl(['create', 'namespace', 'other']);
    const options = { kubeconfig: clients.kubeconfig, namespace: 'other', namespaces: ['other'] };
    const registry = { addresses: [defaultAddress], cluster: 'west', pollMinMs: 100 };
    let aheadMs = 0;
    const clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + aheadMs };
    const environment = { clock, random: systemRandom, logger: silentLogger };
    const seen = observe(createDriver('kubernetes', { registry, options }, environment));
    undo.push(() => seen.stop());
    await seen.untilCondition('answering');
    const { driver } = seen;
    const service = sampleService({ name: 'balanced' });
    const { serviceId } = value(await driver.ensureService(service, 'south', never));
    const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
    const copy = sampleInstance({
      serviceId,
      endpoints: [`rest://${balancer.name}:${port}`],
      properties: stampInstance({}, stamp, undefined),
    });
    const defects = () => driver.consumerView?.(copy, service).defects ?? [];
    value(await driver.putInstance(service, copy, never));
    expect(defects()).toMatchObject([{ reason: { key: 'reason.view-not-resolved' } }]);
    await expect(node.call('balanced.other', 80)).rejects.toThrow();

    balancer.addresses = [node.ipv4];
    aheadMs = 61_000;
    value(await driver.putInstance(service, copy, never));
    await expect.poll(() => node.call('balanced.other', 80), patience).toBe('far');
    expect(defects()).toEqual([]);
  });

  it('names the Services that it leaves out, and hides from other sites what it is told to', async () => {
    const alias = ['create', 'service', 'externalname', 'legacy', '--external-name=db.example'];
    await clients.kubectl(alias);
    const ports = [{ port: 80 }];
    for (const deployment of [
      { name: 'secret', annotations: { export: 'false' }, spec: { ports } },
      { name: 'pending', annotations: { address: 'load-balancer' }, spec: { ports } },
      { name: 'unrouted', annotations: { address: 'ingress' }, spec: { ports } },
    ].map((each) => ({ ...each, namespace: 'default' }))) {
      await applyService(clients, deployment);
      await startPod(server, deployment, [node.ipv4]);
    }
    for (const daemon of [north, south]) {
      await said(daemon, 'why', 'legacy').toContain('it is an ExternalName');
      await said(daemon, 'why', 'pending').toContain('no load balancer');
      await said(daemon, 'why', 'unrouted').toContain('no Ingress');
      await said(daemon, 'diff', '--json').toContain('legacy');
      await said(daemon, 'diff', '--json').not.toContain('secret');
    }
    await said(north, 'why', 'secret').toContain('servicecenter-syncer/export');
    await said(south, 'why', 'secret').not.toContain('servicecenter-syncer/export');

    const address = `servicecenter-syncer/address=${node.ipv4}:${port}`;
    await clients.kubectl(['annotate', 'service', 'legacy', address]);
    await said(south, 'why', 'legacy').toContain(`rest://${node.ipv4}:${port}`);
  });
});
