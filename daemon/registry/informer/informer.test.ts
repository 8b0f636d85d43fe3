// What the informer reads and reports. removals.test.ts has the proof of removals.

import { describe, expect, it } from 'vitest';
import { contentTextOf } from '../codec/service-content.ts';
import {
  instanceOf,
  numbered,
  pollMs,
  ScriptedRegistry,
  serviceOf,
  unreachable,
  refOf,
} from './source.fixture.ts';
import type { Source } from './source.ts';

const started = (names: readonly string[], source: Partial<Source> = {}) =>
  new ScriptedRegistry(() => source).add(names).start();
/** Polls so rarely that only a hint can cause a read. */
const watched: Partial<Source> = { pacing: () => ({ minIntervalMs: 900 }) };

describe('changes', () => {
  it('are the whole cache first, then only what is new or different', async () => {
    const registry = await started(['a/1', 'b/1']);
    registry.add(['a/2']).add(['b/1'], { instance: { ...instanceOf('b/1'), status: 'DOWN' } });
    await registry.pass();
    expect(registry.changes).toMatchObject([
      { services: [{ serviceId: 'a' }, { serviceId: 'b' }], instances: [{}, {}] },
      { services: [], instances: [{ instanceId: '2' }, { status: 'DOWN' }] },
    ]);
    expect(registry.scopes.slice(0, 3)).toEqual(['all', 'changes', 'changes']);
  });

  it('are reported once even for an empty registry', async () => {
    const registry = await started([]);
    expect(registry.changes).toMatchObject([{ services: [], instances: [] }]);
    expect(registry.condition).toBe('answering');
  });

  it('wait for the first complete read, and then survive a failed one', async () => {
    let name = 'a/1';
    let ok = false;
    const registry = await started([], {
      async list(_read, output) {
        output.emit({ entries: [{ instance: instanceOf(name), serviceKey: serviceOf('a') }] });
        output.flush();
        return ok ? { ok } : { ok, error: unreachable };
      },
    });
    expect([registry.changes, registry.condition]).toEqual([[], 'unreachable']);
    ok = true;
    await registry.pass(10_000);
    [name, ok] = ['a/2', false];
    await registry.pass();
    expect(registry.reported).toEqual(['a/1', 'a/2']);
  });

  it('wait for a source that is not ready', async () => {
    const registry = new ScriptedRegistry().add(['a/1']);
    registry.result = { coverage: 'partial' };
    await registry.start();
    expect([registry.changes, registry.condition]).toEqual([[], 'starting']);
    registry.result = {};
    await registry.pass();
    expect(registry.reported).toEqual(['a/1']);
  });

  it('show an instance that has moved to another service as removed from the old one', async () => {
    const registry = await new ScriptedRegistry().add(['a/1'], { key: 'k' }).start();
    registry.remove('a/1');
    registry.services.delete('a');
    registry.add(['b/1'], { key: 'k' });
    await registry.pass();
    expect([registry.removed, registry.removedServices]).toEqual([
      ['a/1 tombstone'],
      ['a tombstone'],
    ]);
    expect(registry.lookedUp).toEqual([]);
  });

  it('repeat an unchanged instance after it was invalidated', async () => {
    const registry = await started(['a/1']);
    registry.informer.context.cache.invalidate('a/1');
    await registry.pass();
    expect(registry.reported).toEqual(['a/1', 'a/1']);
  });

  it('are dated from the previous poll, or from a notification', async () => {
    const registry = await started(['a/1'], watched);
    const spanMs = (): number => {
      const { since, instances } = registry.changes.at(-1)!;
      const { fromMs, toMs } = since!(instances[0]!)!;
      return toMs - fromMs;
    };
    registry.add(['a/2']);
    await registry.pass(1_000);
    expect(spanMs()).toBe(900);
    registry.add(['a/3']).informer.context.notified();
    await registry.pass(1_000);
    expect(spanMs()).toBe(0);
  });

  it('are dated by group if the source reads by group', async () => {
    const perGroup = { groups: 1, groupCostMs: 0.01, instanceCostMs: 0.01, watched: true };
    const registry = await new ScriptedRegistry(({ database }) => ({
      database: { ...database, pacing: () => perGroup },
    }))
      .add(['a/1'])
      .start();
    const changedAfterMs = registry.clock.nowMs();
    registry.page = {
      database: { tenant: refOf('a'), changedAfterMs: registry.clock.monotonicMs() },
    };
    registry.add(['a/2']);
    await registry.pass(1_000);
    const { since, instances, seenAtMs } = registry.changes.at(-1)!;
    expect(since?.(instances[0]!)).toEqual({ fromMs: changedAfterMs, toMs: seenAtMs });
  });
});

describe('a derived service', () => {
  const carrying = (description: string, version: number) => ({
    version,
    serviceContent: contentTextOf({ from: 'north', service: { ...serviceOf('a'), description } }),
  });

  it('has the content of its latest copy, and is native as soon as one instance is', async () => {
    const registry = new ScriptedRegistry();
    await registry
      .add(['a/copy1'], carrying('new', 2))
      .add(['a/copy2'], carrying('old', 1))
      .start();
    const { cache } = registry.informer.context;
    expect(cache.service('a')?.description).toBe('new');
    expect(cache.serviceIdOf(serviceOf('a'))).toBe('a');
    await registry.add(['a/1']).pass();
    expect(registry.changes.at(-1)?.services).toEqual([serviceOf('a')]);
  });

  it('ends with its last instance', async () => {
    const registry = await started(['a/1', 'b/1']);
    registry.remove('a/1');
    await registry.pass();
    expect(registry.removedServices).toEqual(['a tombstone']);
    expect([...registry.informer.context.cache.groups()]).toEqual(['b']);
  });
});

describe('the next read', () => {
  it('is of the hinted group alone', async () => {
    const registry = await started(['a/1', 'b/1'], watched);
    registry.add(['a/2', 'b/2']).informer.context.hint('a');
    await registry.pass(1);
    expect(registry.scopes.at(-1)).toEqual(new Set(['a']));
    expect(registry.reported.slice(2)).toEqual(['a/2']);
  });

  it('is of everything again if the last such read was interrupted', async () => {
    const registry = await started(['a/1']);
    const { context } = registry.informer;
    registry.scopes.length = 0;
    registry.duringRead = () => {
      if (registry.scopes.length <= 2) context.interrupted();
    };
    await registry.pass(4 * pollMs);
    expect(registry.scopes.slice(0, 4)).toEqual(['changes', 'all', 'all', 'changes']);
    expect([context.afterGap, context.settled]).toEqual([false, false]);
    await registry.pass(3_500);
    expect(context.settled).toBe(true);
  });

  it('is of everything after a source has thrown', async () => {
    const registry = await started(['a/1']);
    registry.scopes.length = 0;
    registry.duringRead = () => {
      registry.duringRead = undefined;
      throw new Error('a bug');
    };
    await registry.pass();
    expect(registry.conditions.at(-2)).toMatchObject({ reason: 'bad-answer', detail: 'a bug' });
    expect(registry.scopes.slice(0, 3)).toEqual(['changes', 'all', 'changes']);
  });

  it('follows our own write if the source wants that, but not that of a canary', async () => {
    const traits = { readsAfterWrite: true };
    const registry = await started(['a/1', 'canary/1'], { ...watched, traits });
    const { context } = registry.informer;
    registry.scopes.length = 0;
    context.wrote(serviceOf('canary'), instanceOf('canary/1'));
    context.deleted(refOf('canary/1'));
    context.wrote(serviceOf('a'), instanceOf('a/copy'));
    expect(context.hasUnreadWrite(refOf('a/copy'))).toBe(true);
    await registry.pass(1);
    expect(registry.scopes).toEqual([new Set(['a'])]);
    await registry.pass(1_000);
    expect(context.hasUnreadWrite(refOf('a/copy'))).toBe(false);
  });
});

describe('the condition', () => {
  it('is unknown while the source doubts its reads, which still count', async () => {
    const registry = await started(['a/1']);
    registry.status = { error: { reason: 'refused-rights', detail: 'b', interrupts: false } };
    await registry.add(['a/2']).pass();
    expect([registry.condition, registry.reported]).toEqual(['refused-rights', ['a/1', 'a/2']]);
  });

  it('is a suspicious loss if a registry that had content is empty at the start', async () => {
    const registry = await new ScriptedRegistry().add(['canary/1']).start({ known: 7 });
    expect(registry.condition).toBe('suspicious-loss');
    await registry.add(['a/1']).pass();
    expect(registry.condition).toBe('waiting-for-owners');
    await registry.pass(2_500);
    expect(registry.condition).toBe('answering');
  });

  it('shows a doubt before the instances that may replace the held ones', async () => {
    const registry = await started(numbered('a/', 10));
    registry.remove(...numbered('a/', 8));
    await registry.add(['a/new']).pass();
    expect(registry.conditionAtLastChange).toBe('suspicious-loss');
  });

  it('is not reported after the stop', async () => {
    const registry = await started(['a/1']);
    registry.listError = unreachable;
    await registry.informer.stop();
    await registry.pass();
    expect(registry.condition).toBe('answering');
  });
});

describe('continuity markers', () => {
  it('show a later run that the registry has kept its data', async () => {
    const first = await started(['a/1', 'a/2']);
    const witnesses = first.informer.markers() ?? [];
    expect(witnesses).toEqual(['2 a/2', '1 a/1']);
    const later = await new ScriptedRegistry().add(['a/1']).start({ known: 3, witnesses });
    expect(later.changes[0]).toMatchObject({ kept: true, doubted: ['a/2'] });
  });

  it('are never canaries, which do not count either', async () => {
    const registry = await started(['a/1', ...numbered('canary/', 3)]);
    const { cache } = registry.informer.context;
    expect([registry.reported.length, cache.listed, cache.markers()]).toEqual([4, 1, ['1 a/1']]);
  });
});
