import { expect, it } from 'vitest';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Contradictions } from './contradictions.ts';
import type { Cached, CacheView } from './source.ts';

/** Each server is the list of its instances. They take turns, request by request. */
function balanced(...servers: string[][]) {
  const clock = new VirtualClock();
  const contradictions = new Contradictions(clock, () => undefined);
  let requests = 0;
  const lookUp = async (items: readonly string[]) => ({
    absent: items.filter((item) => !servers[requests++ % servers.length]!.includes(item)),
  });
  const subjectOf = (item: string) => (item === 'deregistered' ? undefined : item);
  const absentOf = async (...items: string[]) =>
    (await contradictions.confirm(items, subjectOf, lookUp)).absent;
  return { clock, contradictions, absentOf, requests: () => requests };
}

it('confirms at once what all servers lack', async () => {
  expect(await balanced([], []).absentOf('a', 'b')).toEqual(['a', 'b']);
});

it('reads only once for a departure that the registry has reported', async () => {
  const { absentOf, requests } = balanced([], []);
  expect([await absentOf('deregistered'), requests()]).toEqual([['deregistered'], 1]);
});

it.each([2, 3, 4, 7])('confirms nothing that one of %i servers has', async (count) => {
  for (const items of [['a'], ['a', 'b'], ['a', 'b', 'c'], ['gone', 'a', 'b']]) {
    const { absentOf } = balanced(...Array.from({ length: count - 1 }, () => []), ['a', 'b', 'c']);
    expect(await absentOf(...items)).toEqual([]);
  }
});

it('says that the servers differ only while contradictions repeat', async () => {
  const { clock, contradictions, absentOf } = balanced([], ['a']);
  const verdicts = [];
  for (let second = 0; second < 3; second += 1) {
    await absentOf('a');
    verdicts.push(contradictions.serversDiffer);
    clock.advance(1_000);
  }
  clock.advance(30_000);
  expect([...verdicts, contradictions.serversDiffer]).toEqual([false, false, true, false]);
});

it.each([
  ['the same registration', '1', false, true],
  ['a new registration', '2', false, false],
  ['a restored backup', '1', true, false],
])('judges the return of an instance with %s', (_name, registration, isInterrupted, differ) => {
  const { clock, contradictions } = balanced();
  const cache = { get: () => ({ listed: true, registration }) } as unknown as CacheView;
  contradictions.noteAbsent(cache, [{ key: 'a', registration: '1' } as Cached]);
  clock.advance(5_000);
  contradictions.checkReturns(isInterrupted ? clock.monotonicMs() : -Infinity);
  expect(contradictions.serversDiffer).toBe(differ);
});
