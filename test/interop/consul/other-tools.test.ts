// A change-over from consul-k8s at a real Consul. The test writes the entries as its catalog sync does.

import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startApplications } from '../../support/application.ts';
import { startDaemon } from '../../support/daemon.ts';
import { startRegistry } from '../../support/registry.ts';
import { askSyncer } from '../../support/run-syncer.ts';
import { call, driverAt, jsonAt, limitMs, missing, server, withCopies } from './world.ts';

const limit = { timeout: limitMs };

async function syncFromKubernetes(url: string, name: string, address: string): Promise<void> {
  const Meta = { 'external-source': 'kubernetes', 'external-k8s-ns': 'shop' };
  const Service = {
    ID: `${name}-1f`,
    Service: name,
    Address: address,
    Port: 80,
    Tags: ['k8s'],
    Meta,
  };
  const entry = { Node: 'k8s-sync', Address: '127.0.0.1', Service };
  expect((await call(url, 'PUT', '/catalog/register', entry)).status).toBe(200);
}

async function nodesOf(url: string, name: string): Promise<readonly string[]> {
  return (await jsonAt<{ Node: string }[]>(url, `/catalog/service/${name}`)).map(
    ({ Node }) => Node,
  );
}

describe.skipIf(missing !== '')(`a Consul with the copies of consul-k8s${missing}`, () => {
  it('exports none of them, doubles none, and takes over when they are removed', async () => {
    const [consul, center] = await Promise.all([server(), startRegistry('lab')]);
    const applications = startApplications(center.url);
    onTestFinished(() => (applications.stop(), center.close()));
    const orders = await applications.service({ serviceName: 'orders' });
    await applications.instance(orders, { endpoints: ['rest://10.1.0.1:80'] });
    await applications.instance(orders, { endpoints: ['rest://10.1.0.2:80'] });
    await syncFromKubernetes(consul.url, 'orders', '10.1.0.1');
    await syncFromKubernetes(consul.url, 'billing', '10.1.0.9');
    const south = await startDaemon({ cluster: 'south', registries: [center.url] });
    const north = await startDaemon({
      cluster: 'north',
      registries: [consul.url],
      join: [south.gossip],
      flags: ['--sc-plugin', 'consul'],
    });
    onTestFinished(async () => {
      await Promise.all([south.stop(), north.stop()]);
    });
    const ask = (...words: string[]) => askSyncer(north.dataDir, words);

    await expect
      .poll(() => nodesOf(consul.url, 'orders'), limit)
      .toEqual(['k8s-sync', 'syncer-north']);
    await wait(1_000);
    expect(await nodesOf(consul.url, 'orders')).toHaveLength(2);
    expect((await askSyncer(south.dataDir, ['services'])).out).not.toContain('billing');
    expect((await ask('status')).out).toContain('2 copies that consul-k8s has written');
    expect((await ask('why', 'billing')).out).toContain('a copy that consul-k8s has written');
    expect((await ask('why', '10.1.0.1:80')).out).toMatch(/south\s+has\s+the\s+original/);
    await expect.poll(async () => (await ask('diff')).code, limit).toBe(0);
    expect((await ask('diff', '--json')).out).toContain('"other-tool"');

    await call(consul.url, 'PUT', '/catalog/deregister', { Node: 'k8s-sync' });
    await expect
      .poll(() => nodesOf(consul.url, 'orders'), limit)
      .toEqual(['syncer-north', 'syncer-north']);
    expect((await ask('status')).out).not.toContain('consul-k8s');
  }, 300_000);

  it('exports them with exportCopiesOf', async () => {
    const consul = await server();
    await syncFromKubernetes(consul.url, 'billing', '10.1.0.9');
    const observed = driverAt(consul.url, { exportCopiesOf: ['consul-k8s'] });
    await observed.untilCondition('answering', limitMs);
    expect(observed.changes.flatMap(({ instances }) => instances)).toMatchObject([
      { endpoints: ['rest://10.1.0.9:80'] },
    ]);
  });

  it.for([
    [[], 'syncer-copy'],
    [['polaris-sync'], undefined],
  ] as const)(
    'marks our copies for polaris-sync, unless it is in exportCopiesOf: %j',
    async ([exportCopiesOf, mark]) => {
      const consul = await server();
      const observed = driverAt(consul.url, { exportCopiesOf }, { known: 0 });
      await observed.untilCondition('answering', limitMs);
      const { service } = await withCopies(observed, 1);
      const path = `/catalog/service/${service.name}`;
      const written = await jsonAt<{ ServiceMeta: Record<string, string> }[]>(consul.url, path);
      expect(written.map(({ ServiceMeta }) => ServiceMeta.__sync__)).toEqual([mark]);
    },
  );
});
