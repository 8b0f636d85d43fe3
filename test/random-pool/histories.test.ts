// Replays the saved histories, and runs those of some fixed seeds.

import { describe, it, type TestContext } from 'vitest';
import { quickHistories } from '../../build/suites/quick.ts';
import { skipNote } from '../support/missing.ts';
import { generate } from './generate.ts';
import type { Result } from './history.ts';
import { runHistory, sandboxUnavailable } from './sandbox.ts';
import { explanationOf, savedHistories } from './saved.ts';

const isQuick = process.env.TEST_SUITE === 'quick';

/** Each takes about two minutes. A change of the operations gives them other histories. */
const seeds = isQuick ? [] : [21, 54];
const steps = 20;

const saved = savedHistories();
const replayed = saved.filter(({ name }) => !isQuick || quickHistories.includes(name));
const reason = sandboxUnavailable();

function expectNothingNew({ expect, onTestFailed }: TestContext, result: Result): void {
  onTestFailed(() => console.error(result.transcript.join('\n')));
  expect(result.inconclusive).toBeUndefined();
  expect(result.failures.filter((one) => explanationOf(one, result, saved) === undefined)).toEqual(
    [],
  );
}

describe.skipIf(reason !== undefined).concurrent(`a pool${skipNote(reason)}`, () => {
  it.for(seeds)('has no unexpected failure with the seed %i', async (seed, context) => {
    expectNothingNew(context, await runHistory(generate(seed, { steps }).history, `fixed-${seed}`));
  });

  for (const { name, expected, ...history } of replayed) {
    it(`${name} ${expected ? 'fails as expected' : 'passes'}`, async (context) => {
      const [kind] = expected?.failures ?? [];
      const result = await runHistory(history, name, { awaitedKind: kind });
      expectNothingNew(context, result);
      const kinds = result.failures.map((failure) => failure.kind);
      if (expected === undefined) context.expect(kinds).toEqual([]);
      else if (expected.isRace !== true) {
        context
          .expect(kinds, `if this is fixed, remove “expected” from ${name}.yaml`)
          .toContain(kind);
      }
    });
  }
});
