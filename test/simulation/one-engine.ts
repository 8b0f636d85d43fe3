// One engine with a simulated registry and a simulated peer.

import { expect } from 'vitest';
import { createSingleCoordinator } from '../../daemon/ha/coordinator-single.ts';
import { encodeInstance, encodeService } from '../../daemon/model/record-codec.ts';
import type { ExportRecord } from '../../daemon/model/records.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import type { Instance, Service } from '../../daemon/model/service.ts';
import type { RegistryDriver, BuiltInFeatures } from '../../daemon/registry/driver.ts';
import type { Clock } from '../../daemon/support/clock.ts';
import { hash52 } from '../../daemon/support/hash.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { createSyncEngine } from '../../daemon/sync/engine.ts';
import type { SyncEngineOptions } from '../../daemon/sync/parts.ts';
import type { Connect } from '../../daemon/sync/peers/prober.ts';
import { ElectedRole, type Election } from '../../daemon/sync/role-elected.ts';
import type { EngineCoordinator } from '../../daemon/sync/role.ts';
import { driverOver } from './assembled-driver.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { ModelRegistry } from './model-registry.ts';

export const service: Service = {
  serviceId: 's',
  domain: 'default',
  project: 'default',
  environment: '',
  app: 'shop',
  name: 'orders',
  version: '1.0.0',
  alias: '',
  description: '',
  level: 'BACK',
  status: 'UP',
  registerBy: 'SDK',
  framework: undefined,
  properties: {},
  tags: {},
  schemas: [],
  paths: [],
};
const healthy = { state: 'healthy', reason: '' } as const;

export function record(key: string, payload: Uint8Array, revision: number): ExportRecord {
  const kind = key.startsWith('s/') ? 'service' : 'instance';
  return { kind, key, revision, hash: hash52(payload), originTimeMs: 1, payload };
}

export function instanceRecord(index: number, more: Partial<Instance> = {}): ExportRecord {
  const instance: Instance = {
    serviceId: 's',
    instanceId: `instance-${index}`,
    endpoints: [`rest://10.0.0.${index}:80`],
    hostName: 'host',
    status: 'UP',
    properties: {},
    healthCheck: undefined,
    dataCenterInfo: undefined,
    version: '',
    ...more,
  };
  return record(
    `i/${instance.serviceId}/${instance.instanceId}`,
    encodeInstance(instance),
    index + 2,
  );
}

/** With an `election`, the engine is a replica whose store nobody shares. */
export function coordinatorOf(store: MemoryStore, election?: Election): EngineCoordinator {
  const standalone = createSingleCoordinator(store);
  return election === undefined
    ? standalone
    : { ...standalone, createRole: (deps) => new ElectedRole(election, deps) };
}

export function setUp(
  disk = new MemoryDisk(),
  clock = new VirtualClock(),
  rules = defaultRules,
  connect?: Connect,
  /** The clock of the engine, if the registry has another one. */
  own: Clock = clock,
) {
  const registry = new ModelRegistry(clock);
  /** Added to every driver that is started from now on. */
  const driverExtras: Partial<RegistryDriver> = {};
  const builtInExtras: Partial<BuiltInFeatures> = {};
  let assembled: RegistryDriver | undefined;
  /** The driver that was started last, without the extras. A spy on it sees the engine's calls. */
  const driver = (): RegistryDriver => assembled ?? expect.unreachable('no engine was started');
  const begin = async (
    kept = disk,
    ruled = rules,
    election?: Election,
    more?: Partial<SyncEngineOptions>,
  ) => {
    assembled = driverOver(registry, own);
    const engine = createSyncEngine({
      cluster: 'a',
      driver: Object.assign(Object.create(assembled) as RegistryDriver, driverExtras, {
        builtIn: { ...assembled.builtIn!, ...builtInExtras },
      }),
      coordinator: coordinatorOf(new MemoryStore(kept, own), election),
      rules: ruled,
      limits: defaultGuardLimits,
      clock: own,
      random: seededRandom(1),
      logger: silentLogger,

      connect,
      ...more,
    });
    await engine.start();
    return engine;
  };
  /** Returns the engine once the waits of a start are over. */
  const start = async (...given: Parameters<typeof begin>) => {
    const engine = await begin(...given);
    await clock.advanceAsync(35_000);
    return engine;
  };
  type Engine = Awaited<ReturnType<typeof start>>;
  const beat = (engine: Engine, epoch = 'e', site = 'b'): void =>
    engine.peer(site).heartbeat({
      position: { epoch, revision: 100 },
      health: healthy,
      clockOffsetMs: 0,
      roundTripMs: 1,
      provenEqual: true,
      receivedAtMs: clock.nowMs(),
    });
  const snapshot = (engine: Engine, count: number, epoch = 'e', site = 'b', first = 0): void => {
    const sink = engine.peer(site);
    const position = { epoch, revision: 100 };
    sink.setStreamState('connected', '');
    sink.snapshotBegin(position);
    sink.upsert([record('s/s', encodeService(service), 1)], clock.nowMs());
    const records = Array.from({ length: count }, (_, index) => instanceRecord(first + index));
    sink.upsert(records, clock.nowMs());
    sink.snapshotEnd(position, healthy);
    // Real streams do this within a second.
    beat(engine, epoch, site);
  };
  const copies = (): number =>
    [...registry.services.values()].reduce((sum, { instances }) => sum + instances.size, 0);
  const extras = { driverExtras, builtInExtras };
  return { clock, registry, driver, ...extras, begin, start, snapshot, beat, copies };
}
