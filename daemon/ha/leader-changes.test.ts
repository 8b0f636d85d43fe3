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

it('does not count what a person has asked for', () => {
  const changes = new LeaderChanges({ monotonicMs: () => 0 });
  for (let epoch = 1; epoch < 10; epoch += 1) {
    changes.noteTerm(epoch);
    changes.noteRequest();
  }
  expect(changes.frequent).toBeUndefined();
});
