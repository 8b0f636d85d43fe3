// The proof of removals where the registry also tells its services, totals and leases.

import { describe, expect, it } from 'vitest';
import {
  instanceOf,
  leaseMs,
  numbered,
  refOf,
  ScriptedRegistry,
  serviceOf,
} from './source.fixture.ts';
import type { Source, RegistryDatabase } from './source.ts';
import { as, rich, ten, twenty, waitMs } from './removals.fixture.ts';

describe('in a registry with real services, totals and exact leases', () => {
  type Overrides = Pick<Source, 'pacing'> & { database?: Partial<RegistryDatabase> };
  const started = (names: readonly string[], { database, ...more }: Overrides = {}) =>
    new ScriptedRegistry((registry) => ({
      ...rich(registry),
      ...more,
      database: { ...registry.database, ...database },
    }))
      .add(names)
      .start();

  it('a service outlives its instances, and goes only after the last one', async () => {
    const registry = await started(['a/1', 'a/2', 'b/1', 'c/1']);
    registry.services.delete('a');
    registry.remove('a/1', 'b/1');
    await registry.pass();
    expect([registry.removed.length, registry.removedServices]).toEqual([2, []]);
    registry.remove('a/2');
    await registry.pass();
    expect(registry.removedServices).toEqual(['a tombstone']);
    expect(registry.informer.context.cacheOf(refOf('a')).service('a')).toBeUndefined();
  });

  it('a service stays while its lookup is undecided', async () => {
    const registry = await started(['a/1', 'b/1'], {
      database: { lookUpServices: async () => ({ absent: [] }) },
    });
    registry.services.delete('a');
    registry.remove('a/1');
    await registry.pass(130_000);
    expect(registry.removedServices).toEqual([]);
  });

  it('a loss stays suspicious while the registry counts more than it lists', async () => {
    let count = 10;
    const registry = await started(ten, { database: { count: async () => count } });
    registry.remove(...ten);
    await registry.pass(2 * waitMs);
    expect(registry.removed).toEqual([]);
    count = 0;
    await registry.pass();
    expect(registry.removed).toEqual(as('absence', ten));
  });

  it.each([
    ['only it is missing', [], ['a/1 tombstone']],
    ['the total shows a larger loss', numbered('b/', 20), []],
  ])('a read of one group decides if %s', async (_when, others, removed) => {
    const pacing = () => ({ minIntervalMs: 900 });
    const registry = await started(['a/1', ...numbered('b/', 20)], { pacing });
    registry.remove('a/1', ...others);
    registry.informer.context.hint('a');
    await registry.pass(1);
    expect(registry.removed).toEqual(removed);
    await registry.pass(1_000);
    expect(registry.removed).toEqual(removed);
  });

  it('a small tenant that vanishes beside a large one is a suspicious loss', async () => {
    const small = numbered('small:b/', 6);
    const registry = await started([...twenty, ...small]);
    registry.remove(...small);
    await registry.pass();
    expect([registry.removed, registry.condition]).toEqual([[], 'suspicious-loss']);
  });

  it('any number may leave before their first lease can end', async () => {
    const young = numbered('a/young', 20);
    const registry = await started(['a/1', 'a/2']);
    await registry.add(young).pass(10_000);
    registry.remove(...young);
    await registry.pass();
    expect(registry.removed).toEqual(as('tombstone', young));
  });

  it.each([
    ['all services', 20, ['a']],
    ['all services', 2, ['a']],
    ['one service of several', 20, ['a', 'b', 'c']],
  ])('the young are held if they go with %s: %i', async (_what, count, services) => {
    const young = numbered('a/young', count);
    const registry = await started([]);
    for (const each of services) registry.services.add(each);
    await registry.add(young).pass(10_000);
    registry.remove(...young);
    registry.services.delete('a');
    await registry.pass(leaseMs);
    expect([registry.removed, registry.condition]).toEqual([[], 'suspicious-loss']);
  });

  it('natives are held if other services have taken the place of theirs', async () => {
    const registry = await started(ten);
    registry.remove(...ten);
    registry.services.delete('a');
    await registry.add([...numbered('b/', 10), ...numbered('c/', 10)]).pass(leaseMs);
    expect([registry.removed, registry.condition]).toEqual([[], 'waiting-for-owners']);
  });

  it('a restart is harmless if the newest registration has survived it', async () => {
    const registry = await started(ten);
    await registry.restart(() => registry.remove('a/0'));
    expect([registry.removed, registry.condition]).toEqual([['a/0 tombstone'], 'answering']);
  });

  it('our own deletions and canaries are no loss', async () => {
    const gone = [...numbered('a/copy', 6), 'a/0', 'a/1', ...numbered('canary/', 6)];
    const registry = await started([...gone, 'a/2', 'a/3']);
    for (const name of gone.slice(0, 6)) registry.informer.context.deleted(refOf(name));
    registry.remove(...gone.slice(0, 8));
    await registry.pass();
    registry.remove(...gone);
    await registry.pass();
    expect([registry.removed, registry.condition]).toEqual([as('tombstone', gone), 'answering']);
  });

  it('a copy that we have deleted needs no lookup, but a native that has taken its id does', async () => {
    const registry = await started([...ten, 'a/copy1', 'a/copy2']);
    for (const name of ['a/copy1', 'a/copy2']) registry.informer.context.deleted(refOf(name));
    registry.remove('a/copy1');
    registry.add(['a/copy2'], { instance: { ...instanceOf('a/copy2'), properties: {} } });
    await registry.pass();
    registry.unlisted.add('a/copy2');
    await registry.pass();
    expect([registry.removed, registry.lookedUp]).toEqual([['a/copy1 tombstone'], ['a/copy2']]);
  });

  it('copies that returned after our deletion, and disappear much later, are a loss', async () => {
    const copies = numbered('a/copy', 10);
    const registry = await started(copies);
    for (const name of copies) registry.informer.context.deleted(refOf(name));
    await registry.pass(60_000);
    registry.remove(...copies);
    await registry.pass();
    expect([registry.removed, registry.condition]).toEqual([[], 'suspicious-loss']);
  });

  it('a copy that we wrote is missed although no read has shown it', async () => {
    const registry = await started(ten);
    registry.informer.context.wrote(serviceOf('a'), instanceOf('a/copy'));
    await registry.pass();
    expect(registry.removed).toEqual(['a/copy tombstone']);
  });

  it('a tenant that is not read keeps no copies, and is never known to lack one', async () => {
    const { context } = (await started(ten)).informer;
    context.wrote(serviceOf('unread:b'), instanceOf('unread:b/copy'));
    const ref = refOf('unread:b/copy2');
    expect([context.cacheOf(ref).size, context.hasUnreadWrite(ref)]).toEqual([0, true]);
  });

  it('a copy in a service that no list ever shows is forgotten', async () => {
    const registry = await started(ten);
    const { context } = registry.informer;
    context.wrote(serviceOf('b'), instanceOf('b/copy'));
    await registry.pass();
    expect([registry.removed, context.cacheOf(refOf('b')).instancesOf('b')]).toEqual([
      [],
      undefined,
    ]);
  });
});
