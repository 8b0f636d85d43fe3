// Consumers at other kinds of registry call the port that a consumer in the cluster would call.

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startDaemon, type TestDaemon } from '../../support/daemon.ts';
import { skipNote } from '../../support/missing.ts';
import { answerWith, type Application } from '../kinds/clients/applications.ts';
import { applicationsMissing, places } from '../kinds/places.ts';
import { startApiServer, startLimitMs, type ApiServer } from './api-server.ts';
import { applyService, startPod, startSyncer, type Deployment } from './applications.ts';
import { clientsOf, clusterMissing, type ClusterClients } from './programs.ts';

/** Only reached if something never happens, even on a busy machine. */
const patience = { timeout: 40_000, interval: 300 };
const skipped = skipNote(clusterMissing('kubectl') ?? applicationsMissing[0]);

/** The names of the ports, of which the last is the right one. */
const cases: readonly (Partial<Deployment> & { name: string; ports: readonly string[] })[] = [
  { name: 'by-name', ports: ['metrics', 'http'] },
  { name: 'by-label', ports: ['api', 'web'], labels: { 'primary-port-name': 'web' } },
  { name: 'not-monitoring', ports: ['metrics', 'web'] },
  { name: 'beside-tls', ports: ['https', 'http'], annotations: { port: 'http' } },
  ...['grpc', 'dubbo', 'tcp'].map((port) => ({
    name: `annotated-${port}`,
    ports: ['http', port],
    annotations: { port },
  })),
];

describe.skipIf(skipped !== '')(`a Service with several ports${skipped}`, () => {
  const undo: (() => unknown)[] = [];
  let server: ApiServer;
  let clients: ClusterClients;
  let north: TestDaemon;

  beforeAll(async () => {
    server = await startApiServer({ controllers: true });
    undo.push(() => server.close());
    clients = await clientsOf(server);
    undo.push(() => clients.close());
    const [wrong, right] = [await answerWith('wrong'), await answerWith('right')];
    undo.push(wrong.close, right.close);
    await server.call('POST', '/api/v1/nodes', { metadata: { name: 'node' } });
    for (const { ports: names, ...rest } of cases) {
      const ports = names.map((name, index) => ({
        name,
        port: 8080 + index,
        targetPort: index === names.length - 1 ? right.port : wrong.port,
      }));
      const deployment = { ...rest, namespace: 'default', spec: { ports } };
      await applyService(clients, deployment);
      await startPod(server, deployment, [right.host]);
    }
    north = await startSyncer(clients, 'north', { address: 'pod' });
    undo.push(() => north.stop());
  }, startLimitMs);
  afterAll(async () => {
    for (const end of undo.reverse()) await end();
  }, 120_000);

  for (const title of ['ZooKeeper', 'Nacos'] as const) {
    const missing = skipNote(places[title].missing);
    describe.skipIf(missing !== '')(`at ${title}${missing}`, () => {
      const end: (() => unknown)[] = [];
      let consumer: Application;

      beforeAll(async () => {
        const place = await places[title].start();
        end.push(() => place.close());
        const daemon = await startDaemon({
          cluster: title.toLowerCase(),
          registries: [place.address],
          flags: place.flags,
          join: [north.gossip],
          env: { SYNCER_REACH_TRY: 'off' },
        });
        end.push(() => daemon.stop());
        consumer = await place.application('consumer');
        end.push(() => consumer.close());
      }, startLimitMs);
      afterAll(async () => {
        for (const each of end.reverse()) await each();
      }, 120_000);

      it.for(cases)('is called at the right one: $name', async ({ name }) => {
        await expect.poll(() => consumer.call(name), patience).toBe('right');
      });
    });
  }
});
