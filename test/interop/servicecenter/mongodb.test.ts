// A daemon beside a real ServiceCenter 2.2.0 on MongoDB. The official Java client is the consumer.

import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startApplications } from '../../support/application.ts';
import { startDaemon, type DaemonOptions } from '../../support/daemon.ts';
import { startJavaClient } from '../../support/java-client.ts';
import { javaMissing } from '../../support/java-process.ts';
import { skipNote } from '../../support/missing.ts';
import { mongodbMissing } from '../../support/mongodb.ts';
import { startRegistry } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import {
  serviceCenter2Binary,
  serviceCenter2Missing,
  startServiceCenter,
} from '../../support/servicecenter.ts';

const missing = skipNote(serviceCenter2Missing ?? mongodbMissing ?? javaMissing);
const limit = { timeout: 120_000, interval: 500 };
const count = 60;

async function daemon(options: DaemonOptions) {
  const started = await startDaemon(options);
  onTestFinished(async () => {
    await started.stop();
  });
  return started;
}

describe.skipIf(missing !== '')(`ServiceCenter on MongoDB with fast registration${missing}`, () => {
  it(
    'has each copy once, and for longer than its database keeps it',
    { timeout: 900_000 },
    async () => {
      const center = await startServiceCenter({
        binary: serviceCenter2Binary,
        mongodb: { fastRegistration: true },
      });
      onTestFinished(() => center.close());
      const lab = await startRegistry('lab');
      onTestFinished(() => lab.close());
      const applications = startApplications(lab.url, 10_000);
      onTestFinished(() => applications.stop());
      const provider = await applications.service({ appId: 'shop', serviceName: 'orders' });
      for (let index = 1; index <= count; index += 1) {
        await applications.instance(provider, { endpoints: [`rest://10.0.0.${index}:80`] });
      }
      const east = await daemon({ cluster: 'east', registries: [lab.url] });
      const west = await daemon({
        cluster: 'west',
        registries: [center.address],
        join: [east.gossip],
      });

      const client = await startJavaClient(center.address);
      onTestFinished(() => client.close());
      const consumer = { appId: 'shop', serviceName: 'consumer', version: '1.0.0' };
      const consumerId = await client.registerService(consumer);
      const found = () =>
        client.find({ consumerId, appId: 'shop', serviceName: 'orders' }).then(
          ({ instances }) => instances ?? [],
          () => [],
        );
      const counts = async () => {
        const ids = (await found()).map(({ instanceId }) => instanceId);
        return { entries: ids.length, ids: new Set(ids).size };
      };
      await expect.poll(async () => (await counts()).ids, limit).toBe(count);
      await wait(5_000);
      expect(await counts()).toEqual({ entries: count, ids: count });
      expect((await askSyncer(west.dataDir, ['status', '--json'])).out).toContain('MongoDB');

      // What an earlier version left: two registrations within one batch of the server.
      const [instance] = await found();
      const instances = `${center.address}/v4/default/registry/microservices/${instance?.serviceId}/instances`;
      const register = () =>
        fetch(instances, { method: 'POST', body: JSON.stringify({ instance }) });
      west.signal('SIGSTOP');
      await expect
        .poll(async () => {
          await fetch(`${instances}/${instance?.instanceId}`, { method: 'DELETE' });
          await Promise.all([register(), register()]);
          await wait(1_000);
          return counts();
        }, limit)
        .toEqual({ entries: count + 1, ids: count });
      west.signal('SIGCONT');
      await expect.poll(counts, limit).toEqual({ entries: count, ids: count });

      // A copy that was lost and registered again would have another timestamp.
      await wait(5_000);
      const registrations = async () =>
        (await found()).map((each) => `${each.instanceId} ${each.timestamp}`).sort();
      const before = await registrations();
      expect(before[0]).toMatch(/ \d{10}$/);
      await wait(320_000);
      expect(await registrations()).toEqual(before);
    },
  );
});
