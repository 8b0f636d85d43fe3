// Calls copies like a pod does: with a real CoreDNS and a real kube-proxy, on a node in a network namespace.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startApplications, type Applications } from '../../support/application.ts';
import { startDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry } from '../../support/registry.ts';
import { startApiServer, startLimitMs, type ApiServer } from './api-server.ts';
import { startSyncer } from './applications.ts';
import { nodeMissing, startNode, type ClusterNode } from './cluster-node.ts';
import { clientsOf } from './programs.ts';

const skipped = skipNote(nodeMissing);

/** Only reached if something never happens, even on a busy machine. */
const limitMs = 60_000;
const services = '/api/v1/namespaces/default/services';
const slices = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';

describe.skipIf(skipped !== '')(`a pod${skipped}`, () => {
  const undo: (() => unknown)[] = [];
  let node: ClusterNode;
  let server: ApiServer;
  let applications: Applications;
  let home = 0;
  let far = 0;

  /** Calls a service at the port that DNS gives for it, and returns the answer. */
  const call = async (name: string): Promise<string> => {
    const [record] = await node.dns.resolveSrv(`_http._tcp.${name}.default.svc.cluster.local`);
    return node.call(`${name}.default`, record?.port ?? 0);
  };

  beforeAll(async () => {
    server = await startApiServer();
    undo.push(() => server.close());
    const clients = await clientsOf(server);
    undo.push(() => clients.close());
    node = await startNode(server);
    undo.push(() => node.close());
    const center = await startRegistry('lab');
    undo.push(() => center.close());
    applications = startApplications(center.url);
    undo.push(() => applications.stop());
    [home, far] = [await node.answering('home'), await node.answering('far')];
    const south = await startDaemon({ cluster: 'south', registries: [center.url] });
    undo.push(() => south.stop());
    const north = await startSyncer(clients, 'north', {}, [south]);
    undo.push(() => north.stop());
  }, startLimitMs);
  afterAll(async () => {
    for (const end of undo.reverse()) await end();
  }, 120_000);

  const provideFar = async (serviceName: string): Promise<void> => {
    const id = await applications.service({ serviceName });
    await applications.instance(id, { endpoints: [`rest://${node.ipv4}:${far}`] });
  };
  const answers = async (name: string, text: string): Promise<void> => {
    await poll(async () => (await call(name)) === text || undefined, limitMs, 250);
  };

  it('finds an application of another site by its DNS name, and calls it', async () => {
    await provideFar('orders');
    await answers('orders', 'far');
  });

  it('calls its own cluster, and another site only if nothing is left there', async () => {
    await server.call('POST', services, {
      metadata: { name: 'billing' },
      spec: { ports: [{ name: 'http', port: 80, targetPort: home }] },
    });
    const slice = {
      metadata: { name: 'billing-1', labels: { 'kubernetes.io/service-name': 'billing' } },
      addressType: 'IPv4',
      ports: [{ name: 'http', port: home }],
      endpoints: [{ addresses: [node.ipv4], conditions: { ready: true } }],
    };
    await server.call('POST', slices, slice);
    await answers('billing', 'home');
    await provideFar('billing');
    await poll(async () => {
      const beside = `${slices}?labelSelector=kubernetes.io%2Fservice-name%3Dbilling`;
      return (
        JSON.stringify(await server.call('GET', beside)).includes(`"port":${far}`) || undefined
      );
    }, limitMs);
    // kube-proxy needs a moment to write its rules.
    await wait(1_000);
    for (let n = 0; n < 20; n += 1) expect(await call('billing')).toBe('home');
    const away = { addresses: [node.ipv4], conditions: { ready: false } };
    await server.call('PUT', `${slices}/billing-1`, { ...slice, endpoints: [away] });
    await answers('billing', 'far');
  });
});
