// A service grows, and its registry loses its data right afterwards. One new instance replaces one.

import { expect, it } from 'vitest';
import { defaultGuardLimits } from '../../daemon/model/rules.ts';
import { instanceRecord, setUp } from './one-engine.ts';

const ids = (from: number, to: number) => Array.from({ length: to - from }, (_, at) => from + at);

async function withOrigin(count: number) {
  const { clock, start, snapshot, copies } = setUp();
  const engine = await start();
  snapshot(engine, count);
  await clock.advanceAsync(20_000);
  const sink = engine.peer('b');
  let revision = 100;
  /** Sends changes and a heartbeat, and lets time pass. */
  const send = async (
    state: 'healthy' | 'unknown',
    added: number[],
    absent: number[] = [],
    thenMs = 6_000,
  ) => {
    const nowMs = clock.nowMs();
    const records = (some: number[]) =>
      some.map((id) => ({ ...instanceRecord(id), revision: (revision += 1) }));
    sink.upsert(records(added), nowMs);
    sink.remove(
      records(absent).map((each) => ({ ...each, proof: 'absence' })),
      nowMs,
    );
    const position = { epoch: 'e', revision };
    sink.advance(position);
    const times = { clockOffsetMs: 0, roundTripMs: 1, receivedAtMs: nowMs };
    sink.heartbeat({ position, health: { state, reason: '' }, provenEqual: false, ...times });
    await clock.advanceAsync(thenMs);
  };
  return { engine, send, outcome: () => ({ copies: copies(), held: engine.held().length }) };
}

it.each([
  { name: 'the first 4 are back', from: 4, added: [], absent: ids(4, 100) },
  { name: 'the last 4 are back', from: 4, added: [], absent: ids(0, 96) },
  { name: '4 are back under new ids', from: 4, added: ids(100, 104), absent: ids(0, 100) },
  { name: 'the first 50 are back', from: 50, added: [], absent: ids(50, 100) },
])('holds the loss after a growth from $from to 100, if $name', async ({ from, added, absent }) => {
  const { send, outcome } = await withOrigin(from);
  for (let id = from; id < 100; id += 2) await send('healthy', [id, id + 1], [], 200);
  await send('unknown', added);
  await send('healthy', [], absent, 20_000);
  expect(outcome()).toEqual({ copies: 100 + added.length, held: absent.length });
});

it.each(['unknown', 'healthy'] as const)(
  'holds the loss of a growth during or just after an earlier wait (%s)',
  async (state) => {
    const { send, outcome } = await withOrigin(4);
    await send('unknown', []);
    for (let id = 4; id < 100; id += 4) await send(state, ids(id, id + 4), [], 400);
    await send('unknown', ids(100, 104));
    await send('healthy', [], ids(0, 100));
    expect(outcome()).toEqual({ copies: 104, held: 100 });
  },
);

it('takes an instance that returns for the replacement of no other, and a new one for that of one', async () => {
  const { send, outcome } = await withOrigin(4);
  await send('healthy', ids(4, 100));
  await send('unknown', []);
  await send('healthy', [], ids(4, 100));
  await send('healthy', ids(4, 52));
  expect(outcome()).toEqual({ copies: 100, held: 48 });
  await send('healthy', ids(100, 148));
  expect(outcome()).toEqual({ copies: 100, held: 0 });
});

it('does not count an instance and its replacement as two in the share of a loss', async () => {
  const { send, outcome } = await withOrigin(10);
  const back = 9 - Math.floor(10 * defaultGuardLimits.share);
  await send('unknown', ids(10, 10 + back));
  await send('healthy', [], ids(0, 10));
  expect(outcome()).toEqual({ copies: 10 + back, held: 10 });
});
