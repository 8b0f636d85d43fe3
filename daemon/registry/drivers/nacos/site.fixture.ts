// A driver at a simulated cluster, and copies to write there.

import { expect, onTestFinished } from 'vitest';
import type { Instance, ServiceKey } from '../../../model/service.ts';
import { stampInstance } from '../../../model/stamp.ts';
import type { InstanceRef, RegistryDriver } from '../../driver.ts';
import { driver as nacosDriver } from './index.ts';
import { startRecorded } from '../../informer/recorded.fixture.ts';
import {
  startFakeCluster,
  type FakeCluster,
  type FakeClusterOptions,
} from './fake-cluster.fixture.ts';

export const never = new AbortController().signal;

export const orders: ServiceKey = {
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'default',
  name: 'orders',
  version: '0.0.1',
};
export const refOf = ({ instanceId }: Instance): InstanceRef => ({
  domain: 'default',
  project: 'default',
  serviceId: 'orders',
  instanceId,
});

export function copyOf(id: number, change: Partial<Instance> = {}): Instance {
  const stamp = { originCluster: 'sc', originService: 's', originInstance: `i${id}`, epoch: 1 };
  return {
    serviceId: 'orders',
    instanceId: `copy-${id}`,
    hostName: 'h',
    status: 'UP',
    version: '',
    endpoints: [`rest://10.0.0.${id}:80`],
    properties: stampInstance({}, stamp, undefined),
    healthCheck: undefined,
    dataCenterInfo: undefined,
    ...change,
  };
}

export async function site(options: FakeClusterOptions, more: object = {}) {
  const cluster = await startFakeCluster(options);
  onTestFinished(() => cluster.close());
  const run = startRecorded(
    nacosDriver,
    { addresses: cluster.urls, pollMinMs: 20, pushSubscriptions: 0, ...more },
    { known: 0 },
  );
  const { changes, conditions } = run;
  const reported = (): readonly Instance[] => changes.flatMap(({ instances }) => instances);
  const answering = () => expect.poll(() => conditions.at(-1)?.state).toBe('answering');
  return { ...run, cluster, reported, answering };
}

export async function putAll(driver: RegistryDriver, copies: readonly Instance[]): Promise<void> {
  for (const copy of copies) {
    expect(await driver.putInstance(orders, copy, never)).toMatchObject({ ok: true });
  }
}

/** Returns how many copies consumers find at each server. */
export const found = (cluster: FakeCluster): readonly number[] =>
  cluster.urls.map((_url, server) => cluster.consumed(server, 'orders').length);
