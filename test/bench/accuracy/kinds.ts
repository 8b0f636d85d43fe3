// The delay that `syncer status` shows for changes in a registry of another kind, compared with an observer who knows
// when consumers could read them there, and when elsewhere.

import { setTimeout as wait } from 'node:timers/promises';
import { consulSite } from '../../interop/kinds/consul-site.ts';
import { eurekaSite } from '../../interop/kinds/eureka-site.ts';
import type { KindOfSite } from '../../interop/kinds/kind-of-site.ts';
import { nacosSite } from '../../interop/kinds/nacos-site.ts';
import { zookeeperSite } from '../../interop/kinds/zookeeper-site.ts';
import { startApplications } from '../../support/application.ts';
import { readHistory } from '../../support/checker/history.ts';
import { daemonState } from '../../support/daemon-state.ts';
import { startDaemon } from '../../support/daemon.ts';
import { poll } from '../../support/poll.ts';
import { startRegistry } from '../../support/registry.ts';
import { goal, type Goal } from '../bench.ts';
import { apartMs, changes, delayError } from './delay-error.ts';

export const kinds: Readonly<Record<string, () => Promise<KindOfSite>>> = {
  consul: consulSite,
  eureka: eurekaSite,
  nacos: nacosSite,
  zookeeper: zookeeperSite,
};

const copies = 16;
const firstPort = 1_000;
const limitMs = 60_000;

export async function delayFrom(start: () => Promise<KindOfSite>): Promise<readonly Goal[]> {
  await using stack = new AsyncDisposableStack();
  const center = stack.adopt(await startRegistry('lab'), (one) => one.close());
  const applications = stack.adopt(startApplications(center.url), (one) => one.stop());
  const site = stack.adopt(await start(), (one) => one.close());
  const { address, flags, kind } = site;
  const reader = await startDaemon({ cluster: 'center', registries: [center.url] });
  stack.defer(async () => {
    await reader.stop();
  });
  const join = [reader.gossip];
  const origin = await startDaemon({ cluster: kind, registries: [address], flags, join });
  stack.defer(async () => {
    await origin.stop();
  });

  await register(site, firstPort);
  await poll(async () => (await arrivals(center.url, kind)).get(firstPort), limitMs);
  // From its own writes, the syncer learns how long its registry takes to show a change.
  const stock = await applications.service({ serviceName: 'stock' });
  for (let count = 0; count < copies; count += 1) {
    await applications.instance(stock);
    await wait(apartMs);
  }
  const registered = new Map<number, number>();
  for (let port = firstPort + 1; port <= firstPort + changes; port += 1) {
    registered.set(port, await register(site, port));
    await wait(apartMs);
  }
  await poll(async () => (await arrivals(center.url, kind)).size > changes || undefined, limitMs);
  const seen = await arrivals(center.url, kind);
  const delays = [...registered]
    .map(([port, atMs]) => (seen.get(port) ?? 0) - atMs)
    .sort((left, right) => left - right);
  const lag = (await daemonState(reader.dataDir)).peers?.peers[0]?.lag;
  if (lag === undefined) throw new Error(`no delay is shown for ${kind}`);
  return [
    goal(`accuracy: samples of the delay from ${kind}`, { atLeast: changes }, lag.samples),
    delayError(`median delay from ${kind}`, delays[delays.length >> 1], lag.p50Ms, lag.p50ErrorMs),
  ];
}

/** Registers an instance, and returns when consumers of that registry could read it. */
async function register(site: KindOfSite, port: number): Promise<number> {
  await site.register({ name: 'orders', host: '10.1.0.1', port, properties: { zone: site.kind } });
  // One ZooKeeper shows a write as soon as it answers it, and a reading there takes longer than the delay.
  if (site.kind === 'zookeeper') return Date.now();
  for (;;) {
    const askedMs = Date.now();
    const { instances } = await site.read();
    const isThere = instances.some(({ endpoints }) => endpoints[0]?.includes(`:${port}`));
    if (isThere) return (askedMs + Date.now()) / 2;
  }
}

/** Returns when consumers of a lab could read each copy, by the port of its address. */
async function arrivals(url: string, zone: string): Promise<ReadonlyMap<number, number>> {
  const times = new Map<number, number>();
  for (const { kind, instance, atMs } of await readHistory(url)) {
    const [endpoint = ''] = instance?.endpoints ?? [];
    if (kind !== 'instance-registered' || instance?.properties?.zone !== zone) continue;
    times.set(Number(/:(\d+)/.exec(endpoint.slice(endpoint.indexOf('//')))?.[1]), atMs);
  }
  return times;
}
