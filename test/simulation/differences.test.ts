// Sites that are shown as equal are equal for consumers, and every difference is named.

import { describe, expect, it } from 'vitest';
import { because } from '../../daemon/model/reason.ts';
import { defaultGuardLimits, defaultRules } from '../../daemon/model/rules.ts';
import type { ReplicaEngine } from '../../daemon/sync/engine.ts';
import type { Connect } from '../../daemon/sync/peers/prober.ts';
import { instanceRecord, setUp } from './one-engine.ts';

const kinds = (engine: ReplicaEngine): readonly string[] =>
  Array.from(engine.differences('b'), ({ kind, row }) => `${kind} ${row.originInstanceId}`).sort();
const figures = (engine: ReplicaEngine) => engine.status().peers[0]!;

describe('equality with what consumers get', () => {
  it('holds while everything is there, but not while a paused link lacks an instance', async () => {
    const { clock, start, snapshot, beat } = setUp();
    const engine = await start();
    snapshot(engine, 2);
    await clock.advanceAsync(3000);
    beat(engine);
    expect(figures(engine).differences).toBe(0);
    expect(kinds(engine)).toEqual([]);

    engine.pause('b');
    snapshot(engine, 3, 'e2');
    await clock.advanceAsync(60_000);
    beat(engine, 'e2');
    expect(figures(engine)).toMatchObject({ differences: 1 });
    const [missing] = engine.differences('b');
    expect(missing).toMatchObject({ kind: 'paused', row: { originInstanceId: 'instance-2' } });
    expect(clock.nowMs() - missing!.sinceMs).toBeGreaterThan(59_000);

    engine.resume('b');
    await clock.advanceAsync(3000);
    beat(engine, 'e2');
    expect(figures(engine)).toMatchObject({ differences: 0 });
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('is broken by held copies of dead instances, and by what a rule leaves out', async () => {
    const { clock, start, snapshot, beat } = setUp();
    const engine = await start();
    snapshot(engine, 10);
    await clock.advanceAsync(3000);
    snapshot(engine, 7, 'e2');
    await clock.advanceAsync(10_000);
    expect(kinds(engine)).toEqual(['held instance-7', 'held instance-8', 'held instance-9']);
    beat(engine, 'e2');
    expect(figures(engine)).toMatchObject({ differences: 3, leftOut: 0 });

    const rules = { ...defaultRules, import: [{ match: {}, action: 'exclude' as const }] };
    engine.setRules(rules, defaultGuardLimits);
    await clock.advanceAsync(40_000);
    const excluded = [...engine.differences('b')].filter(({ kind }) => kind === 'excluded');
    expect(excluded).toHaveLength(7);
    // Since the rule, not since the instance was registered.
    for (const { sinceMs } of excluded) expect(clock.nowMs() - sinceMs).toBeLessThan(41_000);
    expect(figures(engine)).toMatchObject({ leftOut: 7 });
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  it('counts what the registry returns: a copy that it has lost is written again', async () => {
    const { clock, registry, start, snapshot, copies } = setUp();
    const engine = await start();
    // Lost before it was ever read.
    const register = registry.register.bind(registry);
    registry.register = () => true;
    snapshot(engine, 1);
    await clock.advanceAsync(1000);
    registry.register = register;
    expect(copies()).toBe(0);
    await clock.advanceAsync(30_000);
    expect(copies()).toBe(1);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });
});

describe('copies that nobody can reach', () => {
  it('are counted until they leave, from the first try that failed', async () => {
    const connect: Connect = async ({ host }) => (host === '10.0.0.1' ? 'refused' : 'open');
    const { clock, start, snapshot } = setUp(undefined, undefined, undefined, connect);
    const engine = await start();
    snapshot(engine, 2);
    const beganMs = clock.nowMs();
    await clock.advanceAsync(600_000);
    const [difference] = engine.differences('b');
    expect(difference).toMatchObject({
      kind: 'unreachable',
      row: { originInstanceId: 'instance-1' },
    });
    expect(difference!.sinceMs - beganMs).toBeGreaterThan(0);
    expect(figures(engine)).toMatchObject({ unreachable: 1 });

    engine
      .peer('b')
      .upsert([instanceRecord(1, { endpoints: ['rest://10.0.0.7:80'] })], clock.nowMs());
    await clock.advanceAsync(3_000);
    expect(kinds(engine)).toEqual([]);
    expect(figures(engine)).toMatchObject({ unreachable: 0 });
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });

  const loopback = instanceRecord(0, { endpoints: ['rest://127.0.0.1:9'] });

  it.each([
    ['show', undefined, ['unreachable instance-0']],
    ['mark', 'OUTOFSERVICE', ['unreachable instance-0']],
    ['leave-out', undefined, ['unreachable instance-0']],
  ] as const)('%s', async (unreachable, status, differences) => {
    const rules = { ...defaultRules, unreachable };
    const { clock, registry, start, snapshot } = setUp(undefined, undefined, rules);
    const engine = await start();
    snapshot(engine, 2);
    await clock.advanceAsync(3000);
    engine.peer('b').upsert([loopback], clock.nowMs());
    await clock.advanceAsync(10_000);
    const [held] = registry.services.values();
    const there = Array.from(held!.instances.values(), ({ instance }) => instance);
    const copy = there.find(({ endpoints }) => endpoints[0] === 'rest://127.0.0.1:9');
    expect(copy?.status).toBe(status);
    expect(kinds(engine)).toEqual(differences);
    const [found] = engine.differences('b');
    expect(clock.nowMs() - found!.sinceMs).toBe(10_000);
    expect(figures(engine)).toMatchObject({ unreachable: 1, differences: 0 });
    const listed = [...engine.instances({ state: 'unreachable' })];
    expect(listed.map((row) => row.unreachable)).toEqual([
      because('reach-nobody', { host: '127.0.0.1' }),
    ]);
    void engine.stop(0);
    await clock.advanceAsync(1000);
  });
});
