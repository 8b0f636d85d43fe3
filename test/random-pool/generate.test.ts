import { expect, it } from 'vitest';
import { generate, possiblePairs } from './generate.ts';
import { operations, recovery } from './operations/index.ts';
import { savedHistories } from './saved.ts';
import { possibleSteps } from './shrink.ts';

it('makes the same history of the same seed', () => {
  expect(generate(1, { steps: 20 })).toEqual(generate(1, { steps: 20 }));
  expect(generate(1, { steps: 20 })).not.toEqual(generate(2, { steps: 20 }));
});

it('uses every operation and every size of pool, and only steps that are possible', () => {
  const histories = Array.from(
    { length: 200 },
    (_, seed) => generate(seed, { steps: 30, withReleased: true }).history,
  );
  const used = histories.flatMap(({ steps }) => steps.map((step) => step.do));
  expect(new Set(used)).toEqual(new Set([recovery, ...Object.keys(operations)]));
  expect(new Set(histories.map(({ sites }) => sites.length))).toEqual(new Set([2, 3, 4, 5, 6]));
  expect(histories.map(possibleSteps)).toEqual(histories);
});

it('offers every operation during a move', () => {
  const possible = possiblePairs(true);
  expect(Object.keys(operations).filter((name) => !possible.has(`${name} during a move`))).toEqual(
    [],
  );
});

it('prefers the pairs that are wanted', () => {
  const pair = 'cancel-move behind a proxy';
  expect(generate(1, { steps: 10 }).pairs).not.toContain(pair);
  expect(generate(1, { steps: 10, wanted: new Set([pair]) }).pairs).toContain(pair);
});

it('has no saved history with a step that a replay would skip', () => {
  const saved = savedHistories();
  expect(saved.map(possibleSteps)).toEqual(saved);
});
