import { expect, it } from 'vitest';
import { LeaderChanges } from './leader-changes.ts';

it('reports the fourth change, until the leader has stayed', () => {
  let nowMs = 0;
  const changes = new LeaderChanges({ monotonicMs: () => nowMs });
  for (const epoch of [7, 7, 8, 9, 9, 10]) changes.noteTerm(epoch);
  expect(changes.frequent).toBeUndefined();
  changes.noteTerm(11);
  expect(changes.frequent?.count).toBe(4);
  nowMs += 600_000;
  expect(changes.frequent).toBeUndefined();
});

it('does not count what any replica has announced', () => {
  const handlers = new Map<string, () => unknown>();
  const [one, two] = ['one', 'two'].map((node) => {
    const changes = new LeaderChanges({ monotonicMs: () => 0 });
    changes.connect(
      {
        answer: (_, handler) => void handlers.set(node, handler as () => unknown),
        async query(_, __, { filterNodes }) {
          for (const name of filterNodes) handlers.get(name)?.();
          return { responses: [] };
        },
      },
      () => [node === 'one' ? 'two' : 'one'],
    );
    return changes;
  });
  for (let epoch = 1; epoch < 10; epoch += 1) {
    one!.announce();
    for (const each of [one, two]) each!.noteTerm(epoch);
  }
  expect([one!.frequent, two!.frequent]).toEqual([undefined, undefined]);
});
