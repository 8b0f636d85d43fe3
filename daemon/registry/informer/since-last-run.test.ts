import { expect, it } from 'vitest';
import { newerThanKept } from './markers.ts';
import { historyMarker } from './since-last-run.ts';
import { ScriptedRegistry } from './source.fixture.ts';
import type { ServerHistory } from './source.ts';

const exported = ['a/1', 'a/2', 'a/3'];
const before = { run: 'one run@7', position: 10 };
const later = { ...before, position: 12 };
const verdicts = {
  'has left': [true, [], true],
  'may be restored': [true, ['a/3'], undefined],
  'may be lost': [undefined, undefined, undefined],
};

// prettier-ignore
it.each<[string, keyof typeof verdicts, string[], ServerHistory | undefined, ('in memory' | 'no markers')?]>([
  ['the same servers', 'has left', ['a/1', 'a/2'], later],
  ['the same servers, with an earlier snapshot', 'has left', ['a/1', 'a/2'], { ...later, unbrokenSince: 10 }],
  ['the same servers, with all replaced', 'has left', ['a/4', 'a/5', 'a/6'], later],
  ['the same servers, without markers', 'has left', ['a/1'], later, 'no markers'],
  ['servers without leases, with other services', 'has left', ['b/1'], { ...later, lossless: true }],
  ['servers without leases, emptied', 'may be lost', [], { ...later, lossless: true }],
  ['a registry without backups', 'has left', ['a/1', 'a/2'], undefined, 'in memory'],
  ['restarted servers', 'may be restored', ['a/1', 'a/2'], { ...later, run: 'another' }],
  ['servers with a later snapshot', 'may be restored', ['a/1', 'a/2'], { ...later, unbrokenSince: 11 }],
  ['servers that do not say', 'may be restored', ['a/1', 'a/2'], undefined],
  ['servers that went back', 'may be lost', ['a/1', 'a/2'], { ...before, position: 9 }],
  ['the same servers, emptied', 'may be lost', [], later],
  ['the same servers, emptied and partly filled', 'may be lost', ['a/2', 'a/1'], later],
  ['the same servers, filled with other services', 'may be lost', ['b/1', 'b/2', 'b/3'], later],
  ['restarted servers, with all replaced', 'may be lost', ['a/4', 'a/5', 'a/6'], { run: 'another' }],
  ['restarted servers, without markers', 'may be lost', ['a/1'], { run: 'another' }, 'no markers'],
  ['an emptied registry without backups', 'may be lost', ['a/2', 'a/1'], undefined, 'in memory'],
])('what is missing at %s %s', async (_, verdict, listed, history, kind) => {
  const registryWith = (names: string[], now: ServerHistory | undefined) => {
    const traits = { isInMemory: kind === 'in memory' };
    const registry = new ScriptedRegistry(() => ({ traits, history: () => now })).add(names);
    for (const [name, entry] of kind === 'no markers' ? registry.entries : [])
      registry.entries.set(name, { ...entry, key: `own ${name}`, registration: undefined });
    return registry;
  };
  const first = await registryWith(exported, before).start();
  const witnesses = first.informer.markers() ?? [];
  const { changes: [change] } = await registryWith(listed, history).start({ known: 4, witnesses, exported });
  expect([change?.kept, change?.doubted, change?.unbroken]).toEqual(verdicts[verdict]);
});

it('stores the history so that it makes an earlier version doubt nothing', () => {
  for (const marker of ['5 a/1', 'copy a/1'])
    expect(newerThanKept([marker, historyMarker(before)], (each) => each === marker)).toEqual([]);
});
