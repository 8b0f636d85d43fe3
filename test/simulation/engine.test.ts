// One engine with a simulated registry and a simulated peer: the orders of people.

import { describe, expect, it, vi } from 'vitest';
import { because } from '../../daemon/model/reason.ts';
import { decodeInstance, encodeInstance, encodeService } from '../../daemon/model/record-codec.ts';
import { defaultRules } from '../../daemon/model/rules.ts';
import { readInstanceStamp, stampInstance } from '../../daemon/model/stamp.ts';
import type { RegistryDriver } from '../../daemon/registry/driver.ts';
import { finish } from '../../daemon/support/steps.ts';
import { MemoryDisk, MemoryStore } from './memory-store.ts';
import { instanceRecord, record, service, setUp } from './one-engine.ts';

describe('the engine', () => {
  it('holds a mass removal until a person approves it, even after a restart', async () => {
    const disk = new MemoryDisk();
    const { clock, start, snapshot, copies } = setUp(disk);
    const first = await start();
    snapshot(first, 10);
    await clock.advanceAsync(2000);
    expect(copies()).toBe(10);
    snapshot(first, 2, 'e2');
    await clock.advanceAsync(5000);
    expect(first.held().length).toBe(8);
    expect(copies()).toBe(10);
    void first.stop(0);
    await clock.advanceAsync(1000);

    const second = await start();
    snapshot(second, 2, 'e2');
    await clock.advanceAsync(5000);
    expect(second.held().length).toBe(8);
    const [keep] = second.held();
    expect(keep!.service).not.toBe('');
    expect(await second.keep({ ids: [keep!.id] }, undefined)).toBe(1);
    expect(
      [...second.instances({})].find(({ instance }) => instance.instanceId === keep!.id),
    ).toMatchObject({ state: 'held', stateReason: because('person-keeps') });
    // It no longer waits, and its history shows the decision.
    expect(second.status().peers.map(({ held }) => held)).toEqual([7]);
    await clock.advanceAsync(2000);
    const history = await new MemoryStore(disk, clock).audit.read({ instance: keep!.id, limit: 9 });
    expect(history.map(({ action, service }) => [action, service])).toEqual([
      ['kept', keep!.service],
      ['held', keep!.service],
      ['created', keep!.service],
    ]);
    const others = second.held().filter(({ decision }) => decision === 'waiting');
    expect(await second.approve({ ids: others.map(({ id }) => id) })).toBe(7);
    await clock.advanceAsync(5000);
    expect(copies()).toBe(3);
    expect(second.held().map(({ decision }) => decision)).toEqual(['keep']);
    // A decision stays valid until it ends.
    expect(await second.approve({ cluster: 'b' })).toBe(0);
    expect(await second.approve({ ids: [keep!.id] })).toBe(0);
    await clock.advanceAsync(5000);
    expect(copies()).toBe(3);
    expect(await second.approve({ cluster: 'b', kept: true })).toBe(1);
    await clock.advanceAsync(5000);
    expect([copies(), second.held()]).toEqual([2, []]);
    void second.stop(0);
    await clock.advanceAsync(1000);
  });

  it('removes at once what left while the syncer was away, if the origin saw it leave', async () => {
    const { clock, start, snapshot, copies } = setUp();
    const first = await start();
    snapshot(first, 10);
    await clock.advanceAsync(2000);
    void first.stop(0);
    await clock.advanceAsync(1000);

    const second = await start();
    snapshot(second, 4, 'e2');
    const gone = [4, 5, 6, 7, 8, 9].map((index) => {
      const { kind, key, revision, originTimeMs } = instanceRecord(index);
      return { kind, key, revision, originTimeMs, proof: 'tombstone' as const };
    });
    second.peer('b').remove(gone, clock.nowMs());
    await clock.advanceAsync(1000);
    expect(copies()).toBe(4);
    expect(second.held()).toEqual([]);
    void second.stop(0);
    await clock.advanceAsync(1000);
  });

  it('does not ask about a deployment during its absence, as there are as many instances as before', async () => {
    const { clock, start, snapshot, copies } = setUp();
    const first = await start();
    snapshot(first, 10);
    await clock.advanceAsync(2000);
    snapshot(first, 10, 'e2', 'b', 10);
    await clock.advanceAsync(1000);
    expect(copies()).toBe(10);
    expect(first.held()).toEqual([]);
    void first.stop(0);
    await clock.advanceAsync(1000);
  });

  it('never leaves consumers without an instance while one version replaces another', async () => {
    const { clock, registry, start, snapshot, copies } = setUp();
    const engine = await start();
    snapshot(engine, 1);
    await clock.advanceAsync(2000);
    registry.latencyMs = 40;
    const next = { ...service, serviceId: 't', version: '2.0.0' };
    const payload = encodeInstance({
      ...decodeInstance(instanceRecord(1).payload),
      serviceId: 't',
    });
    const sink = engine.peer('b');
    sink.upsert([record('s/t', encodeService(next), 101)], clock.nowMs());
    sink.upsert([record('i/t/instance-1', payload, 102)], clock.nowMs());
    const { kind, key } = instanceRecord(0);
    const gone = { kind, key, revision: 103, proof: 'tombstone', originTimeMs: 1 } as const;
    sink.remove([gone], clock.nowMs());
    sink.advance({ epoch: 'e', revision: 103 });
    for (let step = 0; step < 200; step++) {
      await clock.advanceAsync(5);
      expect(copies()).toBeGreaterThan(0);
    }
    expect(copies()).toBe(1);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('waits for a replacement again after an earlier one was refused', async () => {
    const { clock, registry, driver, start, snapshot, copies } = setUp();
    const engine = await start();
    snapshot(engine, 1);
    await clock.advanceAsync(2000);
    const sink = engine.peer('b');
    let revision = 100;
    const replace = (old: string, version: string): void => {
      const next = { ...service, serviceId: version, version };
      const payload = encodeInstance({
        ...decodeInstance(instanceRecord(1).payload),
        serviceId: version,
      });
      const key = `i/${version}/instance-1`;
      sink.upsert([record(`s/${version}`, encodeService(next), ++revision)], clock.nowMs());
      sink.upsert([record(key, payload, ++revision)], clock.nowMs());
      const gone = { kind: 'instance', key: old, proof: 'tombstone', originTimeMs: 1 } as const;
      sink.remove([{ ...gone, revision: ++revision }], clock.nowMs());
      sink.advance({ epoch: 'e', revision });
    };
    const failure = { code: 'invalid', retry: false, detail: 'a port of 0' } as const;
    const put = vi.spyOn(driver(), 'putInstance');
    put.mockResolvedValue({ ok: false, failure });
    replace('i/s/instance-0', '2.0.0');
    await clock.advanceAsync(5000);
    put.mockRestore();
    expect(copies()).toBe(0);
    sink.upsert([instanceRecord(2)], clock.nowMs());
    await clock.advanceAsync(300_000);
    expect(copies()).toBe(1);
    registry.latencyMs = 40;
    replace('i/s/instance-2', '3.0.0');
    for (let step = 0; step < 200; step++) {
      await clock.advanceAsync(5);
      expect(copies()).toBeGreaterThan(0);
    }
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('writes nothing for a paused peer, shows the plan, and continues when resumed', async () => {
    const { clock, start, snapshot, copies } = setUp();
    const engine = await start();
    engine.pause('b');
    snapshot(engine, 3);
    await clock.advanceAsync(3000);
    expect(copies()).toBe(0);
    expect(finish(engine.planInSteps()).items.map(({ action }) => action)).toEqual([
      'create-service',
      'add',
      'add',
      'add',
    ]);
    const rules = { ...defaultRules, import: [{ match: {}, action: 'exclude' as const }] };
    expect(finish(engine.planInSteps(rules))).toMatchObject({ items: [], leftOut: [{ count: 3 }] });
    // A change does not get slow by waiting for the end of the pause.
    engine.peer('b').upsert([{ ...instanceRecord(3), originTimeMs: clock.nowMs() }], clock.nowMs());
    await clock.advanceAsync(3000);
    engine.resume('b');
    await clock.advanceAsync(3000);
    expect(copies()).toBe(4);
    const { lag } = engine.status().peers[0]!;
    expect(lag.samples).toBe(1);
    expect(lag.worstMs).toBeLessThan(1_000);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('lets a renamed site take over its copies without a gap', async () => {
    const { clock, registry, start, snapshot, copies } = setUp();
    const first = await start();
    snapshot(first, 3);
    await clock.advanceAsync(2000);
    void first.stop(0);
    await clock.advanceAsync(1000);

    const second = await start();
    snapshot(second, 3, 'e2', 'beijing');
    // The old name is silent, so its copies are withheld as soon as callers have the new ones.
    for (let step = 0; step < 500; step++) {
      await clock.advanceAsync(10);
      expect(copies()).toBeGreaterThanOrEqual(3);
    }
    expect(copies()).toBe(3);
    await clock.advanceAsync(30_000);
    const origins = [...registry.services.values()].flatMap(({ instances }) =>
      [...instances.values()].map(
        ({ instance }) => readInstanceStamp(instance.properties)?.originCluster,
      ),
    );
    expect(origins).toEqual(['beijing', 'beijing', 'beijing']);
    expect(second.held()).toEqual([]);
    void second.stop(0);
    await clock.advanceAsync(1000);
  });

  it('reports what does not fit into the registry, with its value at the origin', async () => {
    const value = 'v'.repeat(300);
    const lost = vi.fn<RegistryDriver['losses']>().mockReturnValue([
      { of: 'instance', field: 'properties', value: 'zone=a' },
      { of: 'service', field: 'description', value },
    ]);
    const { clock, driverExtras, start, snapshot } = setUp();
    driverExtras.losses = lost;
    const engine = await start();
    snapshot(engine, 1);
    await clock.advanceAsync(3000);
    const steps = [...engine.instances({})].flatMap((row) => engine.instanceSteps(row));
    const [copy, service] = lost.mock.calls[0] ?? [];
    expect(copy?.properties).toMatchObject({ 'syncer-origin-instance': 'instance-0' });
    expect(service?.name).toBe('orders');
    expect(steps.filter(({ code }) => code === 'lost').map(({ text }) => text)).toEqual([
      because('lost-of-instance', { field: 'properties', value: 'zone=a', cluster: 'b' }),
      because('lost-of-service', {
        field: 'description',
        value: `${'v'.repeat(200)}…`,
        cluster: 'b',
      }),
    ]);
    expect(steps.find(({ code }) => code === 'in-sync')?.text).toEqual(because('copy-equals-rest'));
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('records a refused write under the name of its service', async () => {
    const failure = { code: 'invalid', retry: false, detail: 'a port of 0' } as const;
    const disk = new MemoryDisk();
    const { clock, driver, start, snapshot } = setUp(disk);
    const engine = await start();
    const put = vi.spyOn(driver(), 'putInstance').mockResolvedValue({ ok: false, failure });
    snapshot(engine, 1);
    await clock.advanceAsync(3000);
    const [, copy] = put.mock.calls[0] ?? [];
    expect(disk.audit.filter(({ action }) => action === 'failed')).toMatchObject([
      { cluster: 'b', service: 'orders', instance: copy?.instanceId },
    ]);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('leaves alone what another syncer maintains, even if no peer is connected to it', async () => {
    const { clock, start, snapshot, copies } = setUp();
    const first = await start();
    snapshot(first, 5);
    await clock.advanceAsync(2000);
    // Started by mistake for the same registry, without a pool.
    const lone = await start(new MemoryDisk());
    for (let minute = 0; minute < 40; minute++) {
      await clock.advanceAsync(60_000);
      expect(copies()).toBe(5);
    }
    expect(finish(lone.planInSteps()).items).toEqual([]);
    // Once the syncer that maintained them has gone too, their leases expire.
    void first.stop(0);
    await clock.advanceAsync(25 * 60_000);
    expect(copies()).toBe(0);
    void lone.stop(0);
    await clock.advanceAsync(1000);
  });

  it('counts copies of its own instances, which only another syncer can have written', async () => {
    const { clock, registry, driver, start, copies } = setUp();
    const engine = await start();
    const original = decodeInstance(instanceRecord(0).payload);
    const stamp = { originCluster: 'a', originService: 's', originInstance: 'x', epoch: 1 };
    const properties = stampInstance({}, stamp, undefined);
    registry.register(registry.putService(service), { ...original, properties });
    // Without peers, the registry is read only every few seconds.
    driver().wake();
    await clock.advanceAsync(5_000);
    expect(engine.status().ownCopies).toBe(1);
    expect(copies()).toBe(1);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('removes the copies of a closed site until the site is back, even after a restart', async () => {
    const { clock, registry, start, snapshot, copies } = setUp();
    const first = await start();
    snapshot(first, 60);
    snapshot(first, 5, 'e', 'c', 100);
    await clock.advanceAsync(3000);
    expect(copies()).toBe(65);
    first.peer('b').setStreamState('left', '');
    expect(first.closing('b')).toMatchObject([{ name: 'orders', copies: 60, isRemoved: false }]);
    first.pause(undefined);
    first.close('b');
    // Interrupted before it has begun.
    await first.stop(0);

    const second = await start();
    await clock.advanceAsync(5000);
    expect(second.closing('b')).toEqual([]);
    expect(copies()).toBe(5);
    expect(second.status().peers.map(({ cluster }) => cluster)).toEqual(['c']);
    second.resume(undefined);
    snapshot(second, 60);
    snapshot(second, 5, 'e', 'c', 100);
    await clock.advanceAsync(5000);
    expect(copies()).toBe(65);

    second.close(undefined);
    await clock.advanceAsync(40_000);
    expect([copies(), registry.services.size]).toEqual([0, 0]);
    // Nothing is written until a person reopens it, no matter who exports.
    snapshot(second, 60);
    await clock.advanceAsync(5000);
    expect(copies()).toBe(0);
    second.reopen(undefined);
    await clock.advanceAsync(5000);
    expect(copies()).toBe(65);
    void second.stop(0);
    await clock.advanceAsync(1000);
  });

  it('stops showing a site that is retired during a withdrawal, until the site is back', async () => {
    const { clock, start, snapshot, copies } = setUp();
    const engine = await start();
    const shown = () => engine.status().peers.map(({ cluster }) => cluster);
    snapshot(engine, 3);
    await clock.advanceAsync(3000);
    engine.close(undefined);
    await clock.advanceAsync(40_000);
    engine.peer('b').setStreamState('connecting', '');
    expect(shown()).toEqual(['b']);
    engine.close('b');
    expect(shown()).toEqual([]);
    snapshot(engine, 3);
    await clock.advanceAsync(5000);
    expect([shown(), copies()]).toEqual([['b'], 0]);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });
});
