// The figures that `syncer status` and the page show, against an outside observer who reads both registries.

import { writeFile } from 'node:fs/promises';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Lag, State } from '../../proto/gen/syncer/control/v1/control.ts';
import { nativesOf } from '../support/checker/compare.ts';
import { readHistory } from '../support/checker/history.ts';
import { readRegistry } from '../support/checker/read-registry.ts';
import { startDaemon } from '../support/daemon.ts';
import { poll } from '../support/poll.ts';
import { startRegistry } from '../support/registry.ts';
import { askSyncer } from '../support/run-syncer.ts';
import { startSites, type Site, type Sites } from './sites.ts';

const changes = 32;
/** Pause between two changes. It does not divide the reader's rounds evenly, so they meet at every phase. */
const apartMs = 287;

let sites: Sites;
beforeAll(async () => {
  sites = await startSites('lab', 2, () => ({ env: { SYNCER_RULES_ABSENCE: 'grace 8s' } }));
}, 180_000);
afterAll(() => sites.close());

async function shown({ dataDir }: Site): Promise<State> {
  const { out } = await askSyncer(dataDir, ['status', '--json']);
  return JSON.parse(out) as State;
}

async function shownLag(site: Site): Promise<Lag> {
  const state = await shown(site);
  const [peer] = state.peers?.peers ?? [];
  if (peer?.lag === undefined) throw new Error(`no delay in ${JSON.stringify(state)}`);
  return peer.lag;
}

/** When a registry had each instance, by the instance's id at its origin. */
async function arrivals({ registry }: Site): Promise<ReadonlyMap<string, number>> {
  const times = new Map<string, number>();
  for (const { kind, instance, atMs } of await readHistory(registry.url)) {
    if (kind !== 'instance-registered' || instance === undefined) continue;
    times.set(instance.properties?.['syncer-origin-instance'] ?? instance.instanceId, atMs);
  }
  return times;
}

it('is the time that consumers wait, not the time that the syncers take', async () => {
  const [beijing, shanghai] = sites.all;
  if (beijing === undefined || shanghai === undefined) throw new Error('two sites were started');
  const service = await beijing.applications.service({ serviceName: 'orders' });
  const first = await beijing.applications.instance(service);
  await sites.inSync(60_000);
  for (let count = 0; count < changes; count += 1) {
    await beijing.applications.instance(service);
    await wait(apartMs);
  }
  await sites.inSync(60_000);

  const lag = await shownLag(shanghai);
  const seen = await arrivals(shanghai);
  // The first instance is a sample only if it came after the first snapshot.
  const isSampled = (id: string): boolean => id !== first || lag.samples > changes;
  const delays = [...(await arrivals(beijing))]
    .filter(([id]) => isSampled(id) && seen.has(id))
    .map(([id, atMs]) => (seen.get(id) ?? 0) - atMs)
    .sort((left, right) => left - right);
  const medianMs = delays[Math.floor(delays.length / 2)] ?? 0;
  const worstMs = delays.at(-1) ?? 0;
  const figures = JSON.stringify({ medianMs, worstMs, lag });
  expect(lag.samples, figures).toBeGreaterThanOrEqual(changes);
  const allowed = (ms: number, errorMs = 0): number => Math.max(20, ms / 10, errorMs) + 10;
  expect(Math.abs((lag.p50Ms ?? 0) - medianMs), figures).toBeLessThan(
    allowed(medianMs, lag.p50ErrorMs),
  );
  expect(Math.abs((lag.worstMs ?? 0) - worstMs), figures).toBeLessThan(
    allowed(worstMs, lag.worstErrorMs),
  );
}, 240_000);

/** What an observer counts in the two registries, in the words of `syncer status` at `here`. */
async function counted(here: Site, there: Site): Promise<object> {
  const [own, other] = await Promise.all(
    [here, there].map(({ registry }) => readRegistry(registry.url)),
  );
  if (own === undefined || other === undefined) throw new Error('two registries were read');
  const natives = nativesOf(own).length;
  const copies = own.instances.length - natives;
  const offered = nativesOf(other);
  const found = new Set(
    own.instances.map(({ properties }) => properties['syncer-origin-instance']),
  );
  const nobodys = offered.filter(({ endpoints }) =>
    endpoints.every((endpoint) => endpoint.includes('127.0.0.1')),
  );
  return {
    figures: {
      nativeInstances: natives,
      exportedInstances: natives,
      foreignInstances: copies,
      leasesKept: copies,
      held: 0,
    },
    peer: {
      instances: offered.length,
      copies,
      differences: offered.filter(({ instanceId }) => !found.has(instanceId)).length,
      unreachable: nobodys.filter(({ instanceId }) => found.has(instanceId)).length,
    },
  };
}

it('are what the registries hold, also while a link is paused, and “equal” is not said then', async () => {
  const [beijing, shanghai] = sites.all;
  if (beijing === undefined || shanghai === undefined) throw new Error('two sites were started');
  const stock = await shanghai.applications.service({ serviceName: 'stock' });
  for (let count = 0; count < 3; count += 1) await shanghai.applications.instance(stock);
  await sites.inSync(60_000);
  const agree = async (): Promise<State> =>
    poll(async () => {
      for (const [here, there] of [
        [shanghai, beijing],
        [beijing, shanghai],
      ] as const) {
        const { figures, peers } = await shown(here);
        expect({ figures, peer: peers?.peers[0] }).toMatchObject(await counted(here, there));
      }
      return shown(shanghai);
    }, 30_000);
  const equal = await agree();
  expect(equal.peers?.peers[0]?.provenEqualMs).toBeDefined();

  const nowhere = await beijing.applications.service({ serviceName: 'nowhere' });
  await beijing.applications.instance(nowhere, { endpoints: ['rest://127.0.0.1:9'] });
  await sites.inSync(60_000);
  await agree();
  await askSyncer(shanghai.dataDir, ['pause', 'beijing']);
  await beijing.applications.instance(nowhere, { endpoints: ['rest://10.9.1.1:80'] });
  await beijing.applications.instance(nowhere, { endpoints: ['rest://10.9.1.2:80'] });
  await poll(async () => {
    const [peer] = (await shown(shanghai)).peers?.peers ?? [];
    return peer?.differences === 2 || undefined;
  }, 30_000);
  await agree();
  const { out } = await askSyncer(shanghai.dataDir, ['diff', '--json']);
  const { sites: compared } = JSON.parse(out) as { sites: readonly object[] };
  // Two that the pause holds back, and one that nobody can reach.
  expect(compared).toMatchObject([{ cluster: 'beijing', state: 'different', differences: 3 }]);
  expect(compared[0]).not.toHaveProperty('provenEqualMs');
  expect((await askSyncer(shanghai.dataDir, ['diff'])).out).toContain('10.9.1.2');
}, 240_000);

/** More than a registry takes in seconds that needs so long for each write. */
const crowd = 600;
const writeMs = 200;

it('are how many copies are missing still, and how long that takes', async () => {
  const [beijing, shanghai] = sites.all;
  if (beijing === undefined || shanghai === undefined) throw new Error('two sites were started');
  await askSyncer(shanghai.dataDir, ['resume', 'beijing']);
  await sites.inSync(60_000);
  await askSyncer(shanghai.dataDir, ['pause', 'beijing']);
  const service = await beijing.applications.service({ serviceName: 'crowd' });
  const ids = new Set<string>();
  while (ids.size < crowd) ids.add(await beijing.applications.instance(service));
  // A site can only count the instances that it has heard of.
  await poll(
    async () => (await shown(shanghai)).peers?.peers[0]?.pending === crowd || undefined,
    30_000,
  );
  await shanghai.registry.faults({ latencyMs: writeMs, pathContains: '/instances' });
  await askSyncer(shanghai.dataDir, ['resume', 'beijing']);
  const states: (State & { readonly askedMs: number })[] = [];
  await poll(async () => {
    states.push({ askedMs: Date.now(), ...(await shown(shanghai)) });
    return states.at(-1)?.peers?.peers[0]?.pending === 0 ? true : undefined;
  }, 60_000);
  await shanghai.registry.faults({ clear: true });

  const seen = await arrivals(shanghai);
  const times = [...ids].map((id) => seen.get(id) ?? Number.POSITIVE_INFINITY);
  /** The pace of the last hundred copies, by the registry's record. No estimate can know how busy the machine will be. */
  const eachMsAt = (atMs: number): number => {
    const last = times
      .filter((one) => one <= atMs)
      .sort((one, other) => one - other)
      .slice(-100);
    return (atMs - Math.min(...last)) / last.length;
  };
  const missingAt = (atMs: number): number => times.filter((one) => one > atMs).length;
  const said = states.flatMap(({ askedMs, nowMs, figures, peers }) => {
    const left = peers?.peers[0]?.pending ?? 0;
    const queued = (figures?.queueWaiting ?? 0) + (figures?.queueInFlight ?? 0);
    // A copy counts once the registry's answer is read. On a busy machine that is later, and so is the start of a command.
    const really = { most: missingAt(askedMs - 1_000), least: missingAt(nowMs) };
    const estimate = { etaMs: figures?.etaMs, eachMs: eachMsAt(nowMs) };
    return left > 0 ? [{ left, queued, really, ...estimate }] : [];
  });
  const figures = JSON.stringify(said);
  for (const { left, really } of said) {
    expect(left, figures).toBeLessThanOrEqual(really.most);
    expect(left, figures).toBeGreaterThanOrEqual(really.least);
  }
  // The estimate is for the queue, which is a moment ahead of `pending`. A stall of the machine distorts single
  // ratios, so the median counts. `write-queue.test.ts` has the exact cases, on a virtual clock.
  const ratios = said.flatMap(({ queued, etaMs, eachMs }) =>
    etaMs === undefined ? [] : [etaMs / (queued * eachMs)],
  );
  const median = ratios.sort((one, other) => one - other)[ratios.length >> 1];
  expect(median, figures).toBeLessThan(3);
  expect(median, figures).toBeGreaterThan(1 / 3);
}, 240_000);

it('are since when another site is silent, and when its copies go', { tags: 'posix' }, async () => {
  const [beijing, shanghai] = sites.all;
  if (beijing === undefined || shanghai === undefined) throw new Error('two sites were started');
  beijing.daemon.signal('SIGSTOP');
  const silentMs = Date.now();
  const silent = await poll(async () => {
    const [peer] = (await shown(shanghai)).peers?.peers ?? [];
    return peer?.expiresAtMs === undefined ? undefined : peer;
  }, 30_000);
  // It is heard once a second.
  expect(Math.abs((silent.lastHeardMs ?? 0) - silentMs)).toBeLessThan(2_000);
  const gone = await poll(async () => {
    const removed = (await readHistory(shanghai.registry.url)).filter(
      ({ kind }) => kind === 'instance-removed',
    );
    return removed[0];
  }, 90_000);
  expect(Math.abs((silent.expiresAtMs ?? 0) - gone.atMs)).toBeLessThan(2_500);
  beijing.daemon.signal('SIGCONT');
});

/** What the network between two sites takes, there and back. Much more than a busy machine adds. */
const roundTripMs = 800;
const clockOffMs = -40_000;

it(
  'are how far off another site and its clock are',
  { tags: ['linux', 'faketime'], timeout: 120_000 },
  async ({ onTestFinished }) => {
    const [beijing] = sites.all;
    if (beijing === undefined) throw new Error('two sites were started');
    const cable = await startLongCable(beijing.daemon.rpc, roundTripMs / 2);
    onTestFinished(() => cable.close());
    const file = join(beijing.dataDir, 'far.yaml');
    await writeFile(file, `peers: { static: [{ cluster: beijing, address: '${cable.address}' }] }`);
    const registry = await startRegistry('lab');
    onTestFinished(() => registry.close());
    const far = await startDaemon({
      cluster: 'far',
      registries: [registry.url],
      flags: ['--config', file],
      wrap: (command) => ['faketime', '-f', `${clockOffMs / 1_000}s`, ...command],
      env: { FAKETIME_DONT_FAKE_MONOTONIC: '1' },
    });
    onTestFinished(() => far.stop().then(() => undefined));
    const peer = await poll(async () => {
      const { out } = await askSyncer(far.dataDir, ['status', '--json']);
      const [found] = (JSON.parse(out) as State).peers?.peers ?? [];
      // A busy machine takes longer at first, and the best of the last seconds counts.
      return (found?.roundTripMs ?? Infinity) < 1.5 * roundTripMs ? found : undefined;
    }, 60_000);
    expect(peer.roundTripMs).toBeGreaterThanOrEqual(roundTripMs - 2);
    const errorMs = Math.abs((peer.clockOffsetMs ?? 0) + clockOffMs);
    expect(errorMs).toBeLessThanOrEqual((peer.roundTripMs ?? 0) / 2);
  },
);

/** Makes the way to `to` so long in each direction. */
async function startLongCable(
  to: string,
  oneWayMs: number,
): Promise<{ readonly address: string; close(): void }> {
  const [host = '', port = ''] = to.split(':');
  const open = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect(Number(port), host);
    for (const [from, into] of [
      [near, far],
      [far, near],
    ] as const) {
      open.add(from);
      from.on('data', (data) => setTimeout(() => into.write(data), oneWayMs));
      from.on('error', () => undefined);
      from.on('close', () => into.destroy());
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    close() {
      server.close();
      for (const one of open) one.destroy();
    },
  };
}
