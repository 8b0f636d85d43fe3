import { expect, it } from 'vitest';
import { askAllBackends, readConnections } from './load-balancer.ts';
import { badAnswer, type Result } from '../result.ts';

const failure = { ok: false, error: badAnswer('cut off') } as const;

/** Searches for `true`. `answer` gets the number of the call. */
async function search(answer: (call: number) => boolean | undefined) {
  let calls = 0;
  const ask = (): Promise<Result<boolean>> => {
    const value = answer(calls++);
    return Promise.resolve(value === undefined ? failure : { ok: true, value });
  };
  const outcome = await askAllBackends(ask, (all) => all.includes(true));
  return { outcome, calls };
}

it('stops after the turn that finds it', async () => {
  expect((await search((call) => call === 1)).calls).toBe(readConnections);
});

it('goes on although one of the servers fails', async () => {
  const { outcome } = await search((call) => (call % 3 === 0 ? undefined : call === 20));
  expect(outcome.ok && outcome.value).toContain(true);
});

it('proves no absence if the servers stop answering', async () => {
  const { outcome } = await search((call) => (call < readConnections ? false : undefined));
  expect(outcome).toEqual(failure);
});
