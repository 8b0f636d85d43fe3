// The proof of removals, through the informer.

import { describe, expect, it } from 'vitest';
import { badAnswer } from '../result.ts';
import {
  instanceOf,
  leaseMs,
  numbered,
  refOf,
  ScriptedRegistry,
  serviceOf,
} from './source.fixture.ts';
import type { Source } from './source.ts';
import { as, rich, ten, twenty, waitMs } from './removals.fixture.ts';

/** A registry that only knows instances, such as Eureka. */
const plain = (): Partial<Source> => ({});

describe.each([
  ['derived services', plain],
  ['real services', rich],
])('with %s', (_name, script) => {
  const started = (names: readonly string[]) => new ScriptedRegistry(script).add(names).start();

  it('a copy that we have deleted needs no lookup, but a native does', async () => {
    const registry = await started([...ten, 'a/copy']);
    for (const name of ['a/copy', 'a/3']) {
      registry.remove(name);
      registry.informer.context.deleted(refOf(name));
    }
    await registry.pass();
    expect(registry.lookedUp).toEqual(['a/3']);
    expect([...registry.removed].sort()).toEqual(['a/3 tombstone', 'a/copy tombstone']);
  });

  it('one instance is removed at once, as a tombstone, after one lookup', async () => {
    const registry = await started(ten);
    registry.remove('a/3');
    await registry.pass();
    expect([registry.removed, registry.lookedUp]).toEqual([['a/3 tombstone'], ['a/3']]);
    expect(registry.conditions).toHaveLength(2);
  });

  it('nothing is removed that the lookup finds, and it is asked for once a second', async () => {
    const registry = await started(ten);
    registry.unlisted.add('a/3');
    await registry.pass(4_500);
    expect([registry.removed, registry.condition]).toEqual([[], 'answering']);
    expect(registry.lookedUp).toHaveLength(5);
  });

  it('nothing is removed while the lookup fails', async () => {
    const registry = await started(ten);
    registry.lookUpFails = true;
    registry.remove('a/3');
    await registry.pass();
    expect([registry.removed, registry.condition]).toEqual([[], 'bad-answer']);
    registry.lookUpFails = false;
    await registry.pass(1_000);
    expect(registry.removed).toHaveLength(1);
  });

  it('what a restart may have lost is held until it returns', async () => {
    const registry = await started(ten);
    await registry.restart(() => registry.remove('a/9'));
    expect(registry.conditions.at(-1)).toMatchObject({
      reason: 'waiting-for-owners',
      missing: { instances: 1 },
    });
    await registry.add(['a/9']).pass(60_000);
    expect([registry.removed, registry.condition]).toEqual([[], 'answering']);
  });

  it('an absence is looked up once more after the wait', async () => {
    const registry = await started(ten);
    await registry.restart(() => registry.remove('a/8', 'a/9'));
    registry.add(['a/9']).unlisted.add('a/9');
    await registry.pass(waitMs);
    expect(registry.removed).toEqual(['a/8 absence']);
  });

  it('instances that return and are lost again between two decisions get a new wait', async () => {
    const registry = await started(twenty);
    const lost = twenty.slice(5);
    registry.remove(...lost);
    await registry.pass(leaseMs - 5_000);
    // This read lists them, and then fails before anything is decided.
    const { source } = registry.informer;
    const list = source.list.bind(source);
    source.list = async (read, output) => {
      source.list = list;
      registry.add(lost);
      await list(read, output);
      registry.remove(...lost);
      return { ok: false, error: badAnswer('half an answer') };
    };
    await registry.pass(leaseMs - 5_000);
    expect(registry.removed).toEqual([]);
    await registry.pass(waitMs);
    expect(registry.removed).toEqual(as('absence', lost));
  });

  it('a person can end the wait', async () => {
    const registry = await started(ten);
    await registry.restart(() => registry.remove('a/9'));
    registry.informer.stopWaiting();
    await registry.pass();
    expect([registry.removed, registry.condition]).toEqual([['a/9 absence'], 'answering']);
  });

  it('a registry that is empty after a restart is never believed', async () => {
    const registry = await started(['a/1', 'canary/1']);
    await registry.restart(() => {
      registry.remove('a/1');
      registry.services.delete('a');
    });
    await registry.pass(130_000);
    expect([registry.removed, registry.condition]).toEqual([[], 'suspicious-loss']);
  });

  it('the loss of most instances is held, even if they disappear one after the other', async () => {
    const registry = await started(twenty);
    for (const name of twenty) {
      registry.remove(name);
      await registry.pass(200);
    }
    expect(registry.removed).toEqual(as('tombstone', twenty.slice(0, 10)));
    expect(registry.condition).toBe('suspicious-loss');
    await registry.pass(waitMs);
    expect(registry.removed.slice(10)).toEqual(as('absence', twenty.slice(10)));
  });

  it('a loss is a restart of applications once as many instances are new', async () => {
    const registry = await started(twenty);
    registry.remove(...twenty);
    await registry.pass();
    await registry.add(numbered('a/new', 19)).pass();
    expect(registry.removed).toEqual([]);
    await registry.add(['a/last']).pass();
    expect(registry.removed).toEqual(as('tombstone', twenty));
  });

  it.each([1, 5, 12])('a restart ends, too, if %i successors came with the loss', async (early) => {
    const registry = await started(twenty);
    const successors = numbered('a/new', 19);
    registry.remove(...twenty);
    await registry.add(successors.slice(0, early)).pass();
    await registry.add(successors.slice(early)).pass();
    expect([registry.removed, registry.condition]).toEqual([[], 'suspicious-loss']);
    await registry.add(['a/last']).pass();
    expect([registry.removed, registry.condition]).toEqual([as('tombstone', twenty), 'answering']);
  });

  it.each([
    ['our copies', ['b/copy1', 'b/copy2'], ['b/copy3']],
    ['the canary', ['canary/1'], numbered('b/copy', 5)],
  ])('natives that go with %s are held, whatever has come instead', async (_what, own, shared) => {
    const registry = await started(['a/1', 'a/2', 'a/3', ...own, ...shared]);
    registry.remove('a/1', 'a/2', ...own);
    await registry.add(numbered('other/', 20)).pass(leaseMs - 1_000);
    const natives = () => registry.removed.filter((each) => each.startsWith('a/'));
    expect([natives(), registry.condition]).toEqual([[], 'waiting-for-owners']);
    await registry.add(['a/1']).pass(4_000);
    expect(natives()).toEqual(['a/2 absence']);
  });

  it.each([
    ['one of several copies is lost', ['a/copy0'], false],
    ['a read shows our deletions before they are acknowledged', numbered('a/copy', 3), true],
  ])('a native leaves at once while %s', async (_when, copies, areDeleted) => {
    const registry = await started([...ten, ...numbered('a/copy', 3)]);
    const { source, context } = registry.informer;
    const lookUp = source.lookUp!.bind(source);
    source.lookUp = (missing, output) => {
      source.lookUp = lookUp;
      if (areDeleted) for (const name of copies) context.deleted(refOf(name));
      return lookUp(missing, output);
    };
    registry.remove('a/3', ...copies);
    await registry.pass();
    expect(registry.removed).toContain('a/3 tombstone');
  });

  it('a native that was read after the loss of our copies leaves at once', async () => {
    const registry = await started([...ten, 'a/copy']);
    registry.remove('a/copy');
    await registry.pass();
    registry.remove('a/3');
    await registry.pass();
    expect(registry.removed).toContain('a/3 tombstone');
  });

  it('new copies make up for no lost native', async () => {
    const registry = await started(ten);
    registry.remove(...ten);
    await registry.pass();
    await registry.add(numbered('a/copy', 20)).pass();
    expect(registry.removed).toEqual([]);
  });

  it('nothing is removed while the servers differ', async () => {
    const registry = await started(ten);
    registry.status = { serversDiffer: 'one has less' };
    registry.remove('a/3');
    await registry.pass(2 * waitMs);
    expect([registry.removed, registry.condition]).toEqual([[], 'differing-nodes']);
  });

  it('the wait for an owner ends if a server has the instance again after its silence', async () => {
    const registry = await started(ten);
    await registry.restart(() => registry.remove('a/9'));
    expect(registry.condition).toBe('waiting-for-owners');
    registry.elsewhere.add('a/9');
    await registry.pass(2 * waitMs);
    expect([registry.removed, registry.condition]).toEqual([[], 'differing-nodes']);
    registry.elsewhere.clear();
    await registry.pass(1_500);
    expect(registry.removed).toEqual(['a/9 tombstone']);
  });

  it('a page does not miss a copy that we wrote after it was requested', async () => {
    const registry = await started([...ten, 'a/copy']);
    registry.remove('a/copy');
    registry.duringRead = () => {
      registry.duringRead = undefined;
      registry.add(['a/copy']).informer.context.wrote(serviceOf('a'), instanceOf('a/copy'));
    };
    await registry.pass();
    expect([registry.removed, registry.lookedUp]).toEqual([[], []]);
  });
});

describe('in a registry that only knows instances', () => {
  const started = (names: readonly string[]) => new ScriptedRegistry().add(names).start();

  it('the last instance leaves like any other', async () => {
    const registry = await started(['a/1']);
    registry.remove('a/1');
    await registry.pass();
    expect([registry.removed, registry.condition]).toEqual([['a/1 tombstone'], 'answering']);
  });

  it('missing copies are reported at once, so that they are written again', async () => {
    const copies = numbered('a/copy', 20);
    const registry = await started(['a/1', ...copies]);
    await registry.restart(() => registry.remove(...copies));
    expect([registry.removed, registry.condition]).toEqual([as('absence', copies), 'answering']);
  });

  it('natives that go with our copies are held without a lookup too', async () => {
    const registry = new ScriptedRegistry().add(['a/1', 'a/2', 'a/copy']);
    Reflect.deleteProperty(registry.informer.source, 'lookUp');
    await registry.start();
    registry.remove('a/1', 'a/copy');
    await registry.pass(5_000);
    expect(registry.removed).toEqual(['a/copy absence']);
  });

  it('natives are held if a read of one group has missed our copies before them', async () => {
    const pacing = () => ({ minIntervalMs: 900 });
    const registry = await new ScriptedRegistry(() => ({ pacing })).add(['a/1', 'b/copy']).start();
    registry.remove('a/1', 'b/copy');
    registry.add(['other/1']).informer.context.hint('b');
    await registry.pass(1);
    expect(registry.removed).toEqual(['b/copy absence']);
    await registry.pass(5_000);
    expect(registry.removed).toEqual(['b/copy absence']);
  });

  it('a suspicious loss causes one read of everything', async () => {
    const registry = await started(ten);
    registry.scopes.length = 0;
    registry.remove(...ten.slice(2));
    await registry.pass(waitMs);
    expect(registry.scopes.filter((scope) => scope === 'all')).toHaveLength(1);
    expect(registry.removed).toHaveLength(8);
  });

  it.each([
    ['lossless', { lossless: true }],
    ['deregistered', { deleted: ten.map((key) => ({ key, deregistered: true })) }],
  ])('any number may leave at once if they are %s', async (_how, page) => {
    const registry = await started(ten);
    registry.page = page;
    registry.remove(...ten);
    await registry.pass();
    expect(registry.removed).toEqual(as('tombstone', ten));
  });

  it.each([
    [true, as('tombstone', ten.slice(1))],
    [false, []],
  ])('what left during a gap is proven only by keptData: %s', async (keptData, removed) => {
    const registry = await started(ten);
    registry.result = { keptData };
    await registry.restart(() => registry.remove(...ten.slice(1)));
    expect(registry.removed).toEqual(removed);
  });

  it('a later gap without loss does not prove what an earlier one may have lost', async () => {
    const registry = await started(ten);
    registry.result = { keptData: false };
    registry.lookUpFails = true;
    await registry.restart(() => registry.remove(...ten.slice(1)));
    registry.result = { keptData: true };
    registry.lookUpFails = false;
    await registry.pass(10_000);
    expect(registry.removed).toEqual([]);
  });

  it('a hinted read that leaves out its group does not show that the group survived a gap', async () => {
    const registry = await new ScriptedRegistry(() => ({ pacing: () => ({ minIntervalMs: 900 }) }))
      .add(ten)
      .start();
    const { context } = registry.informer;
    context.interrupted();
    await registry.pass(1_000);
    registry.page = { complete: false };
    registry.result = { coverage: 'partial' };
    registry.remove('a/3');
    await registry.pass(5_000);
    context.hint('a');
    await registry.pass(1);
    registry.page = {};
    await registry.pass(1_000);
    expect([registry.removed, registry.condition]).toEqual([[], 'waiting-for-owners']);
  });

  it('lagging servers may lack a new instance, and keep a removed one', async () => {
    const registry = new ScriptedRegistry().add(ten);
    registry.status = { lagMs: 5_000 };
    await registry.start();
    await registry.pass(5_000);
    await registry.add(['a/new']).pass();
    registry.remove('a/new', 'a/3');
    registry.elsewhere.add('a/3');
    await registry.pass(4_000);
    expect([registry.removed, registry.condition]).toEqual([[], 'answering']);
    await registry.pass(1_500);
    expect(registry.condition).toBe('differing-nodes');
    expect(registry.removed).toEqual(['a/new tombstone']);
  });
});
