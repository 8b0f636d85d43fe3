// One engine with a simulated registry and a simulated peer: what rules do to copies and exports.

import { describe, expect, it, vi } from 'vitest';
import { because } from '../../daemon/model/reason.ts';
import { decodeInstance, encodeService } from '../../daemon/model/record-codec.ts';
import { defaultGuardLimits, defaultRules, type Rules } from '../../daemon/model/rules.ts';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { failedAs } from '../../daemon/registry/write-failure.ts';
import { startGraceMs } from '../../daemon/sync/rules/absence.ts';
import { finish } from '../../daemon/support/steps.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

describe('an engine with rules', () => {
  it('renames a service by a rule, and shows it in the plan and the explanation', async () => {
    const name = 'flat names';
    const rename = { service: '{app}-{service:upper}', app: 'default' };
    const rules: Rules = {
      ...defaultRules,
      import: [{ match: {}, action: 'include', name, rename }],
    };
    const { clock, start, snapshot, registry } = setUp(undefined, undefined, rules);
    const engine = await start();
    engine.pause('b');
    snapshot(engine, 1);
    await clock.advanceAsync(3000);
    const named = because('named-by-rule', { name: 'shop/orders 1.0.0', rule: name });
    const { items } = finish(engine.planInSteps());
    expect(items.map(({ reason }) => reason)).toEqual([named, named]);
    expect(items[1]?.service).toMatchObject({ app: 'default', name: 'shop-ORDERS' });
    // Without the rule it would have its own name.
    expect(finish(engine.planInSteps(defaultRules)).items[1]?.service).toMatchObject({
      name: 'orders',
    });
    engine.resume('b');
    await clock.advanceAsync(3000);
    expect([...registry.services.values()].map((there) => there.service.name)).toEqual([
      'shop-ORDERS',
    ]);
    const steps = [...engine.instances({})].flatMap((row) => engine.instanceSteps(row));
    expect(steps.find(({ code }) => code === 'import')?.text).toEqual(
      because('import-renamed', {
        cluster: 'b',
        id: 's',
        place: 'default/shop-ORDERS 1.0.0',
        name: 'shop/orders 1.0.0',
        rule: name,
      }),
    );
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('moves copies that a new rule renames, and leaves nothing under the old name', async () => {
    const { clock, start, snapshot, registry } = setUp();
    const first = await start();
    snapshot(first, 3);
    await clock.advanceAsync(3000);
    void first.stop(0);
    await clock.advanceAsync(1000);
    const rename = { service: '{app}-{service}' };
    const rules: Rules = { ...defaultRules, import: [{ match: {}, action: 'include', rename }] };
    const second = await start(undefined, rules);
    snapshot(second, 3);
    await clock.advanceAsync(10_000);
    const held = [...registry.services.values()].map(({ service: { name }, instances }) => ({
      name,
      copies: instances.size,
    }));
    expect(held).toEqual([{ name: 'shop-orders', copies: 3 }]);
    void second.stop(0);
    await clock.advanceAsync(1000);
  });

  describe('that rename a service at a slow registry', () => {
    const rename = { service: '{app}-{service}' };
    const rules: Rules = { ...defaultRules, import: [{ match: {}, action: 'include', rename }] };
    async function renaming() {
      const site = setUp();
      const engine = await site.start();
      site.snapshot(engine, 2);
      // The end of the grace after the start plans everything again.
      await site.clock.advanceAsync(2 * startGraceMs);
      const copiesOf = (name: string) =>
        site.registry.findService({ ...service, name })?.instances.size ?? 0;
      return { ...site, engine, copiesOf };
    }

    it('removes each old copy as soon as the new one is there', async () => {
      const { clock, engine, registry, copiesOf } = await renaming();
      registry.latencyMs = 1_500;
      engine.setRules(rules, defaultGuardLimits);
      await clock.advanceAsync(20_000);
      expect([copiesOf('orders'), copiesOf('shop-orders')]).toEqual([0, 2]);
    });

    it('removes the old copy of an instance that leaves meanwhile', async () => {
      const { clock, engine, driver, copiesOf } = await renaming();
      vi.spyOn(driver(), 'putInstance').mockResolvedValue(failedAs('policy', 'not now'));
      engine.setRules(rules, defaultGuardLimits);
      await clock.advanceAsync(5_000);
      expect(copiesOf('orders')).toBe(2);
      const { kind, key } = instanceRecord(0);
      const removal = { kind, key, revision: 101, proof: 'tombstone', originTimeMs: 1 } as const;
      engine.peer('b').remove([removal], clock.nowMs());
      engine.peer('b').advance({ epoch: 'e', revision: 101 });
      await clock.advanceAsync(5_000);
      expect(copiesOf('orders')).toBe(1);
    });
  });

  it('keeps the renamed copies of a silent site as their rule says, also after a restart', async () => {
    const keep = { kind: 'keep' } as const;
    const rename = { service: '{cluster}-{service}' };
    const rules: Rules = {
      ...defaultRules,
      absence: { kind: 'drop' },
      import: [{ match: { service: 'orders' }, action: 'include', rename, absence: keep }],
    };
    const { clock, start, snapshot, copies } = setUp(undefined, undefined, rules);
    const first = await start();
    snapshot(first, 3);
    await clock.advanceAsync(15_000);
    first.peer('b').setStreamState('silent', '');
    await clock.advanceAsync(120_000);
    expect(copies()).toBe(3);
    void first.stop(0);
    await clock.advanceAsync(1000);

    const second = await start();
    await clock.advanceAsync(600_000);
    expect(copies()).toBe(3);
    void second.stop(0);
    await clock.advanceAsync(1000);
  });

  it('removes nothing more once a person has taken a rule back, or the site is heard again', async () => {
    const ruled: Rules = { ...defaultRules, absence: { kind: 'grace', seconds: 20 } };
    const { clock, registry, driver, start, snapshot, copies } = setUp(undefined, undefined, ruled);
    const engine = await start();
    snapshot(engine, 200);
    await clock.advanceAsync(10_000);
    registry.latencyMs = 1;
    const remove = vi.spyOn(driver(), 'removeInstance');
    const expectNoneMoreAfter = async (change: () => void): Promise<void> => {
      expect(copies()).toBeLessThan(200);
      expect(copies()).toBeGreaterThan(100);
      const before = remove.mock.calls.length;
      change();
      await clock.advanceAsync(5_000);
      expect(remove.mock.calls.length).toBe(before);
      expect(copies()).toBe(200);
    };
    const exclude = { match: {}, action: 'exclude' } as const;
    engine.setRules({ ...ruled, import: [exclude] }, defaultGuardLimits);
    await clock.runUntil(() => copies() < 200, 1_000);
    await expectNoneMoreAfter(() => engine.setRules(ruled, defaultGuardLimits));
    engine.peer('b').setStreamState('silent', '');
    await clock.runUntil(() => copies() < 200, 60_000);
    await expectNoneMoreAfter(() => engine.peer('b').setStreamState('connected', ''));
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('writes copies again if a new tag of their service makes another rule apply', async () => {
    const endpoints = [{ from: '10.0.0.0/24', to: '192.0.2.0/24' }];
    const rules: Rules = {
      ...defaultRules,
      import: [
        { match: { tag: { net: 'dmz' } }, action: 'include', endpoints },
        { match: { property: { tier: 'test' } }, action: 'exclude' },
      ],
    };
    const { clock, start, snapshot, registry } = setUp(undefined, undefined, rules);
    const engine = await start();
    snapshot(engine, 1);
    await clock.advanceAsync(3000);
    const addresses = async (more: Partial<Service>): Promise<readonly string[]> => {
      const changed = record('s/s', encodeService({ ...service, ...more }), 101);
      engine.peer('b').upsert([changed], clock.nowMs());
      await clock.advanceAsync(3000);
      return [...registry.services.values()].flatMap(({ instances }) =>
        [...instances.values()].flatMap(({ instance }) => instance.endpoints),
      );
    };
    expect(await addresses({ tags: { net: 'dmz' } })).toEqual(['rest://192.0.2.0:80']);
    expect(await addresses({ properties: { tier: 'test' } })).toEqual([]);
    expect(await addresses({})).toEqual(['rest://10.0.0.0:80']);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('exports by the present rules, also if they changed before the registry could be read', async () => {
    const { clock, registry, start } = setUp();
    const native = decodeInstance(instanceRecord(0).payload);
    registry.register(registry.putService(service), native);
    registry.manner = 'down';
    const engine = await start();
    const exclude = { match: {}, action: 'exclude' } as const;
    engine.setRules({ ...defaultRules, export: [exclude] }, defaultGuardLimits);
    registry.manner = 'well';
    await clock.advanceAsync(5_000);
    expect(engine.status()).toMatchObject({ nativeInstances: 1, exportedInstances: 0 });
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('removes what a new rule excludes, and the empty service with it', async () => {
    const { clock, registry, start, snapshot, copies } = setUp();
    const engine = await start();
    snapshot(engine, 60);
    await clock.advanceAsync(3000);
    expect(copies()).toBe(60);
    const rules = { ...defaultRules, import: [{ match: {}, action: 'exclude' as const }] };
    engine.setRules(rules, defaultGuardLimits);
    // The driver distrusts a registry that lost everything at once, so the service has to wait.
    await clock.advanceAsync(40_000);
    expect(copies()).toBe(0);
    expect(registry.services.size).toBe(0);
    expect(engine.held()).toEqual([]);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('imports and exports only the instances that rules select', async () => {
    const match = { address: '10.0.0.0/31' };
    const chosen: Rules = {
      ...defaultRules,
      export: [
        { match: { property: { lab: 'yes' } }, action: 'exclude' },
        { match: { ...match, address: '10.0.1.*' }, action: 'include' },
        { match: {}, action: 'exclude' },
      ],
      import: [
        { match, action: 'include' },
        { match: {}, action: 'exclude' },
      ],
    };
    const { clock, registry, start, snapshot, copies } = setUp(undefined, undefined, chosen);
    const engine = await start();
    snapshot(engine, 4);
    await clock.advanceAsync(2000);
    expect(copies()).toBe(2);

    const told = (): readonly string[] => [...engine.exportSource.records()].map(({ key }) => key);
    const serviceId = registry.putService({ ...service, name: 'stock' });
    const native = (instanceId: string, host: string, properties = {}): Instance => {
      const { payload } = instanceRecord(1, { instanceId, properties });
      return { ...decodeInstance(payload), endpoints: [`rest://${host}:80`] };
    };
    registry.register(serviceId, native('far', '10.0.2.1'));
    await clock.advanceAsync(2000);
    // Not even the name is exported.
    expect(told()).toEqual([]);
    registry.register(serviceId, native('near', '10.0.1.1'));
    registry.register(serviceId, native('lab', '10.0.1.2', { lab: 'yes' }));
    await clock.advanceAsync(2000);
    expect(told().toSorted()).toEqual([`i/${serviceId}/near`, `s/${serviceId}`]);
    registry.unregister(serviceId, 'near');
    await clock.advanceAsync(2000);
    expect(told()).toEqual([]);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('keeps copies as a fallback while too few native instances are up, and a minute longer', async () => {
    const reserve: Rules = {
      ...defaultRules,
      import: [{ match: {}, action: 'include', reserve: 1 }],
    };
    const { clock, registry, start, snapshot, copies } = setUp(undefined, undefined, reserve);
    const engine = await start();
    snapshot(engine, 2);
    await clock.advanceAsync(2000);
    expect(copies()).toBe(2);
    // Most consumers ask for a name and get all versions.
    const serviceId = registry.putService({ ...service, version: '2.0.0' });
    const native = (status: Instance['status']): void => {
      const { payload } = instanceRecord(7, { instanceId: 'own', status });
      registry.register(serviceId, decodeInstance(payload));
    };
    const keepUp = async (forMs: number, status: Instance['status']): Promise<void> => {
      for (let passed = 0; passed < forMs; passed += 10_000) {
        native(status);
        snapshot(engine, 2);
        await clock.advanceAsync(10_000);
      }
    };
    await keepUp(30_000, 'UP');
    expect(copies()).toBe(3);
    await keepUp(360_000, 'UP');
    expect(copies()).toBe(1);
    await keepUp(10_000, 'DOWN');
    expect(copies()).toBe(3);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });
});
