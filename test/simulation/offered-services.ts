// One engine, to which sites of any kind offer services with one instance each.

import { onTestFinished } from 'vitest';
import { loadRules } from '../../daemon/config/rules-file.ts';
import { encodeInstance, encodeService, decodeInstance } from '../../daemon/model/record-codec.ts';
import type { ExportHealth } from '../../daemon/model/records.ts';
import { defaultGuardLimits } from '../../daemon/model/rules.ts';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { targetOf } from '../../daemon/registry/codec/consumer-view.ts';
import type { BuiltInFeatures, RegistryDriver } from '../../daemon/registry/driver.ts';
import { interfaceOf } from '../../daemon/sync/rules/dubbo-names.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

/** A service with one instance, at `10.0.0.<at>`. */
type Offer = Partial<Service> & {
  readonly at: number;
  readonly metadata?: Service['properties'];
  /** In place of the usual one. */
  readonly endpoints?: readonly string[];
  /** The endpoints of another instance, which comes first. */
  readonly after?: readonly string[];
};

/** Consumers ask for the name alone, or for the interface. */
export const byName: Partial<RegistryDriver> = {
  consumerView: ({ endpoints }, key) => ({
    name: interfaceOf(key) ?? key.name,
    target: targetOf(endpoints),
  }),
};

export async function started(
  driver: Partial<RegistryDriver> = byName,
  builtIn: Partial<BuiltInFeatures> = {},
) {
  const { clock, registry, driverExtras, builtInExtras, start } = setUp();
  Object.assign(driverExtras, driver);
  Object.assign(builtInExtras, builtIn);
  let engine = await start();
  const stop = async (): Promise<void> => {
    void engine.stop(0);
    await clock.advanceAsync(1_000);
  };
  onTestFinished(stop);
  let revision = 100;
  const healthOf = (site: string): ExportHealth => {
    const [kind = ''] = site.split('-');
    const registryNames = { kind, ignoresCase: kind === 'eureka' };
    return { state: 'healthy', reason: '', ...(kind === 'old' ? {} : { registryNames }) };
  };
  const beat = (site: string): void =>
    engine.peer(site).heartbeat({
      position: { epoch: 'e', revision },
      health: healthOf(site),
      clockOffsetMs: 0,
      roundTripMs: 1,
      provenEqual: true,
      receivedAtMs: clock.nowMs(),
    });
  return {
    clock,
    registry,
    engine: () => engine,
    async restart() {
      await stop();
      engine = await start();
    },
    /** Sends the whole export of a site, whose name begins with its kind. */
    async offer(site: string, offers: readonly Offer[], isSlow = false) {
      const sink = engine.peer(site);
      const position = { epoch: 'e', revision: ++revision };
      sink.setStreamState('connected', '');
      sink.snapshotBegin(position);
      for (const { at, after, endpoints, metadata: properties = {}, ...more } of offers) {
        const { serviceId = `s${at}` } = more;
        const usual = decodeInstance(instanceRecord(at).payload);
        const instance = {
          ...usual,
          serviceId,
          properties,
          endpoints: endpoints ?? usual.endpoints,
        };
        const own = { ...service, app: 'default', name: 'pay', ...more, serviceId };
        const key = `i/${serviceId}/${instance.instanceId}`;
        sink.upsert([record(`s/${serviceId}`, encodeService(own), 1)], 0);
        if (after !== undefined) {
          const first = encodeInstance({ ...instance, instanceId: 'first', endpoints: after });
          sink.upsert([record(`i/${serviceId}/first`, first, 2)], 0);
        }
        sink.upsert([record(key, encodeInstance(instance), 2)], 0);
        if (isSlow) await clock.advanceAsync(3_000);
      }
      sink.snapshotEnd(position, healthOf(site));
      beat(site);
      await clock.advanceAsync(1_000);
    },
    /** Registers an application here. */
    async native({
      at,
      endpoints,
      status = 'UP',
      ...more
    }: Offer & Partial<Pick<Instance, 'status'>>) {
      const usual = decodeInstance(instanceRecord(at).payload);
      const own = { ...service, app: 'default', name: 'pay', ...more };
      const serviceId = registry.putService(own);
      registry.register(serviceId, { ...usual, status, endpoints: endpoints ?? usual.endpoints });
      await clock.advanceAsync(3_000);
    },
    async leave(site: string, at: number) {
      const proven = { revision: ++revision, proof: 'tombstone', originTimeMs: 1 } as const;
      const sink = engine.peer(site);
      const instance = { ...proven, kind: 'instance', key: `i/s${at}/instance-${at}` } as const;
      sink.remove([instance, { ...proven, kind: 'service', key: `s/s${at}` }], clock.nowMs());
      sink.advance({ epoch: 'e', revision });
      beat(site);
      await clock.advanceAsync(1_000);
    },
    async importRules(...rules: readonly string[]) {
      const loaded = loadRules(`import: [${rules.join(', ')}]`, 'rules.yaml');
      if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
      engine.setRules(loaded.rules, defaultGuardLimits);
      await clock.advanceAsync(3_000);
    },
    /** Returns the last part of the addresses in the registry, by name. */
    found() {
      const found: Record<string, number[]> = {};
      for (const { service: each, instances } of registry.services.values()) {
        for (const { instance } of instances.values()) {
          const at = Number(/(\d+):\d+$/.exec(instance.endpoints[0] ?? '')?.[1]);
          found[each.name] = [...(found[each.name] ?? []), at].sort();
        }
      }
      return found;
    },
  };
}
