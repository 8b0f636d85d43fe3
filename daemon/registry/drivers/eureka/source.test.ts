import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import type { RegistryChange } from '../../driver.ts';
import { Informer } from '../../informer/informer.ts';
import { ToolFilter } from '../../informer/tool-filter.ts';
import type { EurekaApi } from './api.ts';
import { Cursor } from './cursor.ts';
import { eurekaSettings } from './options.ts';
import { createServerMonitor } from './server-monitor.ts';
import { createSource, type App } from './source.ts';
import { decodeListing, type Listing } from './wire.ts';

const renewedMs = 1_700_000_000_000;

/** A list with one instance. `endedMs` is the end of its lease, or 0 while it is valid. */
function listing(actionType: string, endedMs: number, registeredMs = renewedMs): Listing {
  const leaseInfo = {
    renewalIntervalInSecs: 30,
    durationInSecs: 90,
    registrationTimestamp: registeredMs,
    lastRenewalTimestamp: renewedMs,
    evictionTimestamp: endedMs,
  };
  const instance = { instanceId: 'a', app: 'ORDERS', hostName: 'h', status: 'UP' };
  const application = [{ name: 'ORDERS', instance: [{ ...instance, actionType, leaseInfo }] }];
  const hash = actionType === 'DELETED' ? '' : 'UP_1_';
  return decodeListing({ applications: { apps__hashcode: hash, application } });
}

/** Reads a server whose lists the test sets, and which finds no single instance. */
async function started() {
  const clock = new VirtualClock();
  const logger = silentLogger;
  const settings = eurekaSettings({ addresses: ['http://eureka:8761'] });
  const server = { all: listing('ADDED', 0), delta: listing('ADDED', 0), fullReads: 0 };
  const api = {
    address: () => settings.addresses[0],
    others: () => [],
    async all() {
      server.fullReads += 1;
      return { ok: true, value: server.all };
    },
    delta: async () => ({ ok: true, value: server.delta }),
    instance: async () => ({ ok: true, value: undefined }),
    state: async () => ({ peers: [] }),
  } as unknown as EurekaApi;
  const monitor = createServerMonitor(api, settings, clock, logger);
  const informer = new Informer<App>(
    { ...settings, clock, logger, random: seededRandom(1) },
    (context) =>
      createSource({
        api,
        settings,
        informer: context,
        tools: new ToolFilter({}),
        monitor,
        clock,
        logger,
      }),
  );
  const changes: RegistryChange[] = [];
  informer.start({ changed: (change) => changes.push(change), condition: () => undefined });
  onTestFinished(() => informer.stop());
  await clock.advanceAsync(1_000);
  return { informer, server, clock, changes };
}

it.each([
  ['an application that deregistered', renewedMs + 20_000, true],
  ['one whose lease ran out', renewedMs + 91_000, false],
])('recognises %s by its lease', (_what, endedMs, deregistered) => {
  const { deleted } = new Cursor().advance(listing('DELETED', endedMs).entries);
  expect(deleted).toEqual([{ key: 'ORDERS/a', deregistered }]);
});

it('gives an owner twice the registered lease, because a renewal doubles it', async () => {
  const { informer } = await started();
  expect(informer.context.cache.get('ORDERS/a')?.leaseMs).toBe(180_000);
});

it('does not bring an instance back if a delta has lost its removal, but does if it registers again', async () => {
  const { server, clock, changes } = await started();
  server.delta = listing('DELETED', renewedMs + 20_000);
  await clock.advanceAsync(1_000);
  expect(changes.at(-1)?.removedInstances).toMatchObject([{ instanceId: 'a' }]);
  changes.length = 0;
  server.delta = { ...listing('ADDED', 0), hash: '' };
  await clock.advanceAsync(1_000);
  expect([changes, server.fullReads]).toEqual([[], 1]);
  server.delta = listing('ADDED', 0, renewedMs + 30_000);
  await clock.advanceAsync(1_000);
  expect(changes).toMatchObject([{ instances: [{ instanceId: 'a' }] }]);
});

it('limits full reads if the hash of the deltas stays wrong', async () => {
  const { server, clock } = await started();
  server.delta = { ...server.delta, hash: 'UP_2_' };
  await clock.advanceAsync(5_000);
  expect(server.fullReads).toBeGreaterThan(5);
  expect(server.fullReads).toBeLessThan(25);
});

it('takes markers from registration times, and computes them again only if one has changed', async () => {
  const { informer, server, clock } = await started();
  const { cache } = informer.context;
  const first = cache.markers();
  await clock.advanceAsync(1_000);
  expect(cache.markers()).toBe(first);
  server.delta = listing('ADDED', 0, 7);
  await clock.advanceAsync(1_000);
  expect([first, informer.markers()]).toEqual([[`${renewedMs} ORDERS/a`], ['7 ORDERS/a']]);
  server.delta = listing('DELETED', renewedMs + 20_000);
  await clock.advanceAsync(1_000);
  expect(informer.markers()).toEqual([]);
});
