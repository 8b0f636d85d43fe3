// What happens to the copies of a site that does not come back, with and without its records.

import { describe, expect, it } from 'vitest';
import { defaultRules, type AbsencePolicy, type Rules } from '../../daemon/model/rules.ts';
import { instanceRecord, setUp } from './one-engine.ts';

const quarantine = { kind: 'quarantine', seconds: 150 } as const;

async function withCopies(count: number, rules: Partial<Rules> = {}) {
  const world = setUp(undefined, undefined, { ...defaultRules, ...rules });
  const { clock, registry } = world;
  const engine = await world.start();
  world.snapshot(engine, count);
  await clock.advanceAsync(3_000);
  return {
    ...world,
    engine,
    async statusesAfter(ms: number) {
      await clock.advanceAsync(ms);
      const copies = [...registry.services.values()].flatMap(({ instances }) => [
        ...instances.values(),
      ]);
      return [...new Set(copies.map(({ instance }) => instance.status))].join();
    },
    /** Returns 35 s after the start. */
    async restart() {
      await Promise.all([engine.stop(0), clock.advanceAsync(10_000)]);
      return world.start();
    },
  };
}

describe('an absence policy', () => {
  it.each<[AbsencePolicy, string, string]>([
    [{ kind: 'keep' }, 'UP', 'UP'],
    [{ kind: 'grace', seconds: 150 }, 'UP', ''],
    [quarantine, 'OUTOFSERVICE', ''],
    [{ kind: 'quarantine', seconds: 0 }, 'OUTOFSERVICE', 'OUTOFSERVICE'],
    [{ kind: 'drop' }, '', ''],
  ])(
    'acts after a restart, once the site has had a minute to connect: %j',
    async (absence, soon, late) => {
      const site = await withCopies(2, { absence });
      const engine = await site.restart();
      expect(await site.statusesAfter(0)).toBe('UP');
      expect(await site.statusesAfter(30_000)).toBe(soon);
      expect(engine.status().peers[0]?.marked).toBe(soon === 'OUTOFSERVICE' ? 2 : undefined);
      expect(await site.statusesAfter(100_000)).toBe(late);
      site.snapshot(engine, 2);
      expect(await site.statusesAfter(3_000)).toBe('UP');
    },
  );

  it('shows no countdown of a rule that applies to none of the copies', async () => {
    const site = await withCopies(2, {
      absence: { kind: 'keep' },
      import: [{ match: { service: 'other' }, action: 'include', absence: quarantine }],
    });
    expect((await site.restart()).status().peers).toMatchObject([{ expiresAtMs: undefined }]);
  });

  it('takes held copies out of service too, until their site is back', async () => {
    const site = await withCopies(10, { absence: quarantine });
    site.snapshot(site.engine, 2, 'e2');
    await site.clock.advanceAsync(5_000);
    site.engine.peer('b').setStreamState('silent', '');
    expect(await site.statusesAfter(10_000)).toBe('OUTOFSERVICE');
    site.snapshot(site.engine, 2, 'e2');
    expect([await site.statusesAfter(5_000), site.copies()]).toEqual(['UP', 10]);
  });
});

describe('an expelled site', () => {
  it('gets no copy of an instance that has left under its new name', async () => {
    const { engine, clock, snapshot, copies } = await withCopies(2);
    engine.peer('b').setStreamState('left', '');
    engine.setEnded(['b']);
    snapshot(engine, 2, 'e', 'renamed');
    await clock.advanceAsync(5_000);
    expect(copies()).toBe(2);
    engine
      .peer('renamed')
      .remove([{ ...instanceRecord(0), revision: 101, proof: 'tombstone' }], clock.nowMs());
    await clock.advanceAsync(5_000);
    expect(copies()).toBe(1);
  });

  it.each([false, true])(
    'keeps its copies until the registry loses them (restart: %s)',
    async (restarts) => {
      const site = await withCopies(2);
      const engine = restarts ? await site.restart() : site.engine;
      engine.peer('b').setStreamState('left', '');
      engine.setEnded(['b']);
      expect(await site.statusesAfter(5_000)).toBe('UP');
      site.registry.restart(false);
      expect(await site.statusesAfter(60_000)).toBe('');

      engine.setEnded([]);
      site.snapshot(engine, 2);
      expect(await site.statusesAfter(5_000)).toBe('UP');
    },
  );
});

it('dates the absence of a site from its last stop, also after a restart here', async () => {
  const site = await withCopies(2);
  const stop = () => site.engine.peer('b').setStreamState('left', '');
  stop();
  await site.clock.advanceAsync(10_000);
  const returnedMs = site.clock.nowMs();
  site.snapshot(site.engine, 2);
  await site.clock.advanceAsync(3_000);
  stop();
  const [peer] = (await site.restart()).status().peers;
  expect(peer?.absence?.sinceMs).toBeGreaterThanOrEqual(returnedMs);
});
