// The canary measures a quiet site, and nobody sees anything of it except the delay.

import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { createSingleCoordinator } from '../../daemon/ha/coordinator-single.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import type { Instance } from '../../daemon/model/service.ts';
import type { RegistryDriver } from '../../daemon/registry/driver.ts';
import * as consul from '../../daemon/registry/drivers/consul/codec.ts';
import * as consulId from '../../daemon/registry/drivers/consul/service-id.ts';
import * as eureka from '../../daemon/registry/drivers/eureka/codec.ts';
import * as eurekaId from '../../daemon/registry/drivers/eureka/service-id.ts';
import { decodeSingle, encodeRegistration } from '../../daemon/registry/drivers/eureka/wire.ts';
import * as nacos from '../../daemon/registry/drivers/nacos/codec.ts';
import * as nacosId from '../../daemon/registry/drivers/nacos/service-id.ts';
import { failedAs } from '../../daemon/registry/write-failure.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createSyncEngine, type ReplicaEngine } from '../../daemon/sync/engine.ts';
import { buildCanary, canaryService } from '../../daemon/sync/measure/canary.ts';
import { copyHash } from '../../daemon/sync/rules/copy.ts';
import { finish } from '../../daemon/support/steps.ts';
import { Application } from './application.ts';
import { driverOver } from './assembled-driver.ts';
import { MemoryStream } from './memory-stream.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { ModelRegistry } from './model-registry.ts';
import { service } from './one-engine.ts';

const quietMs = 45_000;

let clock: VirtualClock;
let registries: Record<string, ModelRegistry>;
let engines: Record<string, ReplicaEngine>;
const drivers: Record<string, RegistryDriver> = {};
let links: MemoryStream[];
beforeEach(() => {
  [clock, registries, engines, links] = [new VirtualClock(), {}, {}, []];
});
afterEach(() => {
  for (const link of links) link.stop();
});

/** Starts two sites with their `canaryMs`, and an application at the first. */
async function startSites(
  canaryMs: Record<string, number>,
  renewEveryMs?: () => number,
): Promise<void> {
  for (const [site, quietMs] of Object.entries(canaryMs)) {
    const registry = new ModelRegistry(clock);
    registries[site] = registry;
    const driver = (drivers[site] = Object.assign(driverOver(registry, clock), { renewEveryMs }));
    const engine = createSyncEngine({
      cluster: site,
      clock,
      rules: defaultRules,
      limits: defaultGuardLimits,
      canaryMs: quietMs,
      driver,
      coordinator: createSingleCoordinator(new MemoryStore(new MemoryDisk(), clock)),
      random: seededRandom(1),
      logger: silentLogger,
    });
    engines[site] = engine;
    await engine.start();
  }
  const application = new Application({
    clock,
    registry: registries.beijing!,
    site: 0,
    service,
    instanceId: 'instance',
    endpoint: 'rest://10.0.0.1:80',
  });
  application.start();
  for (const [from, to] of [
    ['beijing', 'shanghai'],
    ['shanghai', 'beijing'],
  ] as const) {
    const link = new MemoryStream({
      clock,
      random: seededRandom(2),
      clockOffsetMs: () => 0,
      toWallMs: () => clock.nowMs(),
      source: () => engines[from]?.exportSource,
      sink: () => engines[to]?.peer(from),
    });
    links.push(link);
  }
  await clock.advanceAsync(10_000);
}

const stopped = async (site: string): Promise<void> => {
  const stopping = engines[site]!.stop(1_000);
  await clock.advanceAsync(3_000);
  await stopping;
};

/** Services and instances of the canary in a registry. */
const canariesAt = (site: string) =>
  [...registries[site]!.services.values()]
    .filter((held) => held.service.name === 'syncer-canary')
    .map(({ instances }) => [...instances.values()].map(({ instance }) => instance));

/** Everything that an engine shows and exports, without times. */
function shownBy(engine: ReplicaEngine): unknown {
  const { peers, queue: _queue, leases, registry, ...status } = engine.status();
  // An average, whose last digits are rounding errors.
  const readLoad = { ...registry.readLoad, share: registry.readLoad?.share.toFixed(9) };
  return {
    status: { ...status, registry: { ...registry, readLoad }, leases: leases.kept },
    peers: peers.map(({ cluster, services, instances, copies, pending, held, differences }) => ({
      cluster,
      services,
      instances,
      copies,
      pending,
      held,
      differences,
    })),
    services: engine.services().map(({ name }) => name),
    known: [...engine.knownServices()].map(({ name }) => name),
    instances: [...engine.instances({})].map(({ originInstanceId }) => originInstanceId),
    differences: [...engine.differences(undefined)],
    plan: finish(engine.planInSteps()),
    exported: engine.exportSource.size,
  };
}

it('measures a quiet site, and stays invisible', async () => {
  await startSites({ beijing: quietMs, shanghai: quietMs });
  const before = Object.values(engines).map(shownBy);
  expect([...canariesAt('beijing'), ...canariesAt('shanghai')]).toEqual([]);

  await clock.advanceAsync(quietMs + 20_000);
  for (const [index, [site, engine]] of Object.entries(engines).entries()) {
    const { lag } = engine.status().peers[0]!;
    expect(lag.lastSampleMs, site).toBeGreaterThan(clock.nowMs() - 30_000);
    // The registry is read every 100 ms, and this stream delivers within a second.
    expect(lag.p50Ms).toBeGreaterThan(0);
    expect(lag.p50Ms).toBeLessThan(1_200);
    expect(lag.p50ErrorMs).toBeDefined();
    expect(shownBy(engine)).toEqual(before[index]);
    const [present = []] = canariesAt(site);
    const content = present.map(({ status, endpoints }) => [status, ...endpoints]);
    expect(content).toEqual([['OUTOFSERVICE'], ['OUTOFSERVICE']]);
  }

  engines.shanghai!.close(undefined);
  await clock.advanceAsync(1_000);
  expect(canariesAt('shanghai')).toEqual([]);
  await stopped('beijing');
  expect(canariesAt('beijing')).toEqual([]);
  await stopped('shanghai');
});

it('does not exist if one of two sites does not know it, or has switched it off', async () => {
  await startSites({ beijing: quietMs, shanghai: 0 });
  await clock.advanceAsync(quietMs + 20_000);
  expect([...canariesAt('beijing'), ...canariesAt('shanghai')]).toEqual([]);
  for (const site of Object.keys(engines)) await stopped(site);
});

it('is hidden from consumers by each registry, and comes back as it was written', () => {
  const of = { origin: 'beijing', writer: 'shanghai', epoch: 3, text: '5', serviceId: 's' };
  const canary = buildCanary({ ...of, status: 'OUTOFSERVICE' });
  const isAsWritten = (
    back: Instance,
    normalise: (instance: Instance) => Instance = (each) => each,
  ): boolean => copyHash(normalise(back)) === copyHash(normalise(canary));

  const atEureka = eureka.encodeInstance(canary, eurekaId.identityFor(canaryService), undefined, 1);
  const read = decodeSingle(JSON.parse(encodeRegistration(atEureka)));
  expect(read).toMatchObject({ status: 'OUT_OF_SERVICE', port: { number: 0, enabled: false } });
  expect(isAsWritten(eureka.decodeInstance(read), eureka.normaliseInstance)).toBe(true);
  expect(eureka.identityIn(read).key).toMatchObject({ app: 'syncer', name: 'syncer-canary' });

  const identity = nacosId.identityFor(canaryService, ['default']);
  const atNacos = nacos.encodeInstance(canary, identity, undefined);
  expect(atNacos).toMatchObject({ enabled: false, ip: expect.stringMatching(/^0\./) as string });
  expect(isAsWritten(nacos.decodeInstance(atNacos), nacos.normaliseInstance)).toBe(true);

  const atConsul = consul.encodeInstance(canary, consulId.identityFor(canaryService), undefined);
  // Whatever is not up gets a critical check.
  expect(atConsul).toMatchObject({ status: 'OUTOFSERVICE', port: 0 });
});

it('is renewed as often as the registry expects, and counted among no leases', async () => {
  await startSites({ beijing: quietMs, shanghai: quietMs }, () => 25_000);
  await clock.advanceAsync(120_000);
  const canaries = canariesAt('beijing').flat();
  const renew = vi.spyOn(registries.beijing!, 'renew');
  await clock.advanceAsync(100_000);
  const renewals = canaries.map(
    ({ instanceId }) => renew.mock.calls.filter(([, id]) => id === instanceId).length,
  );
  expect(renewals).toEqual([4, 4]);
  expect(engines.beijing!.status().leases.kept).toBe(0);
});

it('checks writes for a trial with the canary off, and leaves nothing behind', async () => {
  await startSites({ beijing: 0, shanghai: 0 });
  const check = async () => {
    const checking = engines.shanghai!.checkWrites();
    await clock.advanceAsync(20_000);
    return checking;
  };
  const copies = () => engines.shanghai!.status().foreignInstances;
  expect([await check(), canariesAt('shanghai'), copies()]).toEqual(['works', [], 1]);
  const putInstance = vi.spyOn(drivers.shanghai!, 'putInstance');
  putInstance.mockResolvedValue(failedAs('rights', 'read only'));
  expect(await check()).toBe('refused');
  // The registry says yes, and stores nothing.
  putInstance.mockResolvedValue({ ok: true, value: undefined });
  expect(await check()).toBe('fails');
  putInstance.mockRejectedValue(new TypeError('a bug'));
  expect(await check()).toBe('fails');
});
