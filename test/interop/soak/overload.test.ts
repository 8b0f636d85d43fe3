import { expect, it } from 'vitest';
import { skipNote } from '../../support/missing.ts';
import { overloadMissing, runOverload, startSyncers } from './overload.ts';
import { beginTestRun } from './test-run.ts';

it.skipIf(overloadMissing !== undefined)(
  `no copy is dead or missing for more than 5 s under heavy churn${skipNote(overloadMissing)}`,
  async ({ signal }) => {
    const run = await beginTestRun();
    const { problems } = await runOverload(run, {
      start: (sites) => startSyncers(run, sites),
      say: (line) => void process.stdout.write(`${line}\n`),
      signal,
    });
    expect(problems).toEqual([]);
  },
  20 * 60_000,
);
