// Two real ServiceCenters 2.x that replicate to each other by themselves, with syncers beside them.

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { stringify } from 'yaml';
import { startApplications, type Applications } from '../../support/application.ts';
import { startDaemon, type DaemonOptions, type TestDaemon } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { skipNote } from '../../support/missing.ts';
import { startRegistry } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import {
  serviceCenter2Binary,
  serviceCenter2Missing,
  startServiceCenter,
  type RealServiceCenter,
} from '../../support/servicecenter.ts';

const missing = skipNote(serviceCenter2Missing);
/** Only reached if something never happens, even on a busy machine. */
const limit = { timeout: 90_000, interval: 200 };
/** The shortest lease of 2.x. */
const healthCheck = { mode: 'push', interval: 5, times: 3 };

async function replicatingPair(): Promise<readonly [RealServiceCenter, RealServiceCenter]> {
  const [first, second] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const start = async (listenAddress: string, peer: string): Promise<RealServiceCenter> => {
    const peers = [{ name: 'other', kind: 'servicecomb', endpoints: [peer], mode: ['push'] }];
    const center = await startServiceCenter({
      binary: serviceCenter2Binary,
      files: {
        'syncer.yaml': stringify({ sync: { enableOnStart: true, peers } }),
        'microservice.yaml': stringify({ servicecomb: { service: { name: 'syncer' } } }),
        'chassis.yaml': stringify({
          servicecomb: { registry: { disabled: true }, protocols: { grpc: { listenAddress } } },
        }),
      },
    });
    onTestFinished(() => center.close());
    return center;
  };
  return [await start(first, second), await start(second, first)];
}

async function switchOff(center: RealServiceCenter): Promise<void> {
  const file = join(center.home, 'conf', 'syncer.yaml');
  await center.end('kill');
  await writeFile(file, (await readFile(file, 'utf8')).replace('true', 'false'));
  await center.begin();
}

async function daemon(options: DaemonOptions): Promise<TestDaemon> {
  const started = await startDaemon(options);
  onTestFinished(async () => {
    await started.stop();
  });
  return started;
}

function applicationsAt(url: string): Applications {
  const applications = startApplications(url, 2_000);
  onTestFinished(() => applications.stop());
  return applications;
}

/** Returns what consumers find: each instance as its endpoint, its status unless UP, and the origin of a copy. */
async function found({ address }: { readonly address: string }, name: string) {
  const query = `appId=default&serviceName=${name}&version=0%2B&noCache=1`;
  const answer = await fetch(`${address}/v4/default/registry/instances?${query}`);
  const { instances = [] } = (await answer.json()) as {
    instances?: { endpoints: string[]; status: string; properties?: Record<string, string> }[];
  };
  return instances
    .map(({ endpoints, status, properties }) =>
      [endpoints[0], status === 'UP' ? '' : status, properties?.['syncer-origin-cluster']]
        .filter(Boolean)
        .join(' '),
    )
    .sort();
}

async function conditionsOf({ dataDir }: TestDaemon): Promise<string> {
  return (await askSyncer(dataDir, ['status', '--json'])).out;
}

const endpointOf = (index: number): string => `rest://10.0.0.${index}:80`;

describe.skipIf(missing !== '')(`ServiceCenters that replicate by themselves${missing}`, () => {
  it('get no copy of each other, until their replication is switched off', async () => {
    const [a, b] = await replicatingPair();
    const east = await daemon({ cluster: 'east', registries: [a.address] });
    const west = await daemon({ cluster: 'west', registries: [b.address], join: [east.gossip] });
    await expect.poll(() => conditionsOf(west), limit).toContain('"connected"');
    const applications = applicationsAt(a.address);
    const serviceId = await applications.service({ serviceName: 'orders' });
    const ids: string[] = [];
    for (const index of [1, 2, 3, 4, 5, 6, 7, 8]) {
      const wish = { endpoints: [endpointOf(index)], healthCheck };
      ids.push(await applications.instance(serviceId, wish));
    }
    await expect.poll(async () => (await found(b, 'orders')).length, limit).toBe(8);
    // The replication itself skips the removal of an instance that it has just delivered.
    await wait(5_000);
    for (const id of ids.slice(6)) await applications.remove(serviceId, id);
    await wait(6_000);

    const living = [1, 2, 3, 4, 5, 6].map(endpointOf);
    for (const center of [a, b])
      await expect.poll(() => found(center, 'orders'), limit).toEqual(living);
    for (const each of [east, west]) {
      const status = await conditionsOf(each);
      expect(status).toContain('"self-replication"');
      expect(status).not.toMatch(/"(same-registry|own-copies|service-conflicts)"/);
    }

    await Promise.all([switchOff(a), switchOff(b)]);
    await expect
      .poll(() => found(b, 'orders'), limit)
      .toEqual(living.map((endpoint) => `${endpoint} east`));
    expect(await found(a, 'orders')).toEqual(living);
    expect(await conditionsOf(west)).not.toContain('"self-replication"');
  }, 300_000);

  it('pass the copies of a third site on, and keep no dead one', async () => {
    const [a, b] = await replicatingPair();
    const third = await startRegistry('lab');
    onTestFinished(() => third.close());
    const east = await daemon({ cluster: 'east', registries: [a.address] });
    await daemon({ cluster: 'south', registries: [third.url], join: [east.gossip] });
    const applications = applicationsAt(third.url);
    const serviceId = await applications.service({ serviceName: 'stock' });
    const lasting = await applications.instance(serviceId, { endpoints: [endpointOf(1)] });
    await expect.poll(() => found(b, 'stock'), limit).toEqual([`${endpointOf(1)} south`]);

    for (const index of [2, 3, 4, 5, 6, 7]) {
      const id = await applications.instance(serviceId, { endpoints: [endpointOf(index)] });
      await expect
        .poll(() => found(a, 'stock'), { ...limit, interval: 10 })
        .toContain(`${endpointOf(index)} south`);
      await applications.remove(serviceId, id);
    }
    await applications.setStatus(serviceId, lasting, 'DOWN');
    for (const center of [a, b]) {
      await expect
        .poll(() => found(center, 'stock'), limit)
        .toEqual([`${endpointOf(1)} DOWN south`]);
    }
    expect(await found({ address: third.url }, 'stock')).toEqual([`${endpointOf(1)} DOWN`]);
  }, 300_000);
});
