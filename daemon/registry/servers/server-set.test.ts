import { expect, it, onTestFinished } from 'vitest';
import { sleep } from '../../support/clock.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import type { Result } from '../result.ts';
import type { Freshness } from './health-checks.ts';
import { ServerSet } from './server-set.ts';

const noLeader = {
  ok: false,
  error: { kind: 'refused', status: 500, code: '', message: 'no leader' },
} as const;
const timeout = {
  ok: false,
  error: {
    kind: 'failed',
    failure: { code: 'timeout', interrupts: false, sent: true, detail: '' },
  },
} as const;
const ok = (value: Freshness = {}) => ({ ok: true, value }) as const;
type Behaviour = (nowMs: number) => readonly [Result<Freshness>, tookMs?: number];

function cluster(behaviours: Record<string, Behaviour>) {
  const clock = new VirtualClock();
  const beganMs = clock.monotonicMs();
  const moves: string[] = [];
  const checked: string[] = [];
  const servers: ServerSet<string> = new ServerSet<string>({
    addresses: Object.keys(behaviours) as [string],
    nameOf: String,
    left: () => moves.push(servers.current),
    repointed: () => undefined,
    clock,
  });
  const monitored = servers.monitoredBy(async (address) => {
    checked.push(address);
    const [result, tookMs = 5] = behaviours[address]!(clock.monotonicMs() - beganMs);
    await sleep(clock, tookMs);
    return result;
  });
  monitored.start();
  onTestFinished(() => servers.stop());
  const bad = () => monitored.bad().map(({ address, kind }) => `${address} ${kind}`);
  return { clock, servers, moves, checked, bad, monitored };
}

const sound: Behaviour = (nowMs) => [
  ok({ revision: nowMs, size: 100 + Math.floor(nowMs / 1_000) }),
];

it.each<[string, string, Behaviour]>([
  ['has no leader', 'errors', () => [noLeader]],
  ['hangs', 'silent', () => [timeout, 10_000]],
  ['is slow', 'slow', () => [ok(), 1_500]],
  ['stays at a revision', 'stale', () => [ok({ revision: 1 })]],
  ['is a minute behind', 'stale', (nowMs) => [ok({ revision: nowMs - 60_000 })]],
  ['stays at a size', 'stale', () => [ok({ size: 100 })]],
  ['has missed a change', 'stale', () => [ok({ isBehind: true })]],
])('leaves a server that %s within 30 s, and does not go back', async (_name, kind, broken) => {
  const behaviours: Record<string, Behaviour> = { a: sound, b: () => [noLeader], c: sound };
  const { clock, moves, bad } = cluster(behaviours);
  await clock.advanceAsync(100);
  behaviours.a = broken;
  await clock.advanceAsync(30_000);
  expect(moves).toEqual(['c']);
  expect(bad()).toEqual([`a ${kind}`, 'b errors']);
  behaviours.a = behaviours.b = sound;
  await clock.advanceAsync(30_000);
  expect([moves, bad()]).toEqual([['c'], []]);
});

it.each<[string, Behaviour, Behaviour]>([
  ['all are slow', () => [ok(), 4_000], () => [ok(), 3_000]],
  ['all fail', () => [noLeader], () => [noLeader]],
  ['it fails for a moment', (nowMs) => [nowMs % 60_000 < 3_000 ? noLeader : ok()], sound],
  ['it is a moment behind', (nowMs) => [ok({ revision: nowMs - 500 })], sound],
  [
    'the other has lost its data',
    () => [ok({ size: 50 })],
    (nowMs) => [ok({ size: nowMs < 9_000 ? 50 : 1 })],
  ],
])('stays at a server if %s', async (_name, a, b) => {
  const { clock, moves, bad } = cluster({ a, b });
  await clock.advanceAsync(600_000);
  expect([moves, bad()]).toEqual([[], []]);
});

it('moves ever more rarely while writes fail at all servers', async () => {
  const { clock, servers, moves } = cluster({ a: sound, b: sound });
  for (let second = 0; second < 600; second += 1) {
    servers.wrote(servers.current, { kind: 'errors', detail: 'HTTP 500' });
    await clock.advanceAsync(1_000);
  }
  expect(moves).toHaveLength(6);
});

it('takes single failed writes for the fault of their content', () => {
  const { servers, moves } = cluster({ a: sound, b: sound });
  const fault = { kind: 'errors', detail: 'HTTP 500' } as const;
  for (const result of [fault, undefined, fault, undefined]) servers.wrote('a', result);
  expect(moves).toEqual([]);
});

it('sends no checks to the only server', async () => {
  const { clock, checked } = cluster({ a: sound });
  await clock.advanceAsync(60_000);
  expect(checked).toEqual([]);
});

/** Writes for ten minutes, with a pause of 4 s. Returns the time of each move. */
async function movesWhileWriting(tookMs: (address: string, nowMs: number) => number, atOnce = 1) {
  const { clock, servers, moves, bad } = cluster({ a: sound, b: sound });
  const beganMs = clock.monotonicMs();
  const times: number[] = [];
  let named: readonly string[] = [];
  for (let nowMs = 0; nowMs < 590_000; nowMs = clock.monotonicMs() - beganMs) {
    const ends = Array.from({ length: atOnce }, () => servers.beginWrite(servers.current));
    const eachMs = tookMs(servers.current, nowMs);
    // Eight connections serve them in turn.
    while (ends.length > 0) {
      await clock.advanceAsync(eachMs);
      for (const end of ends.splice(0, 8)) end();
    }
    if (moves.length > times.length) {
      times.push(clock.monotonicMs() - beganMs);
      named = bad();
    }
    await clock.advanceAsync(4_000);
  }
  return { times, named };
}

it('leaves a server that is slow only on writes within 30 s, and names it', async () => {
  const moved = await movesWhileWriting((address) => (address === 'a' ? 8_000 : 20));
  expect(moved).toEqual({ times: [20_000], named: ['a slow'] });
});

it.each<[string, number, Parameters<typeof movesWhileWriting>]>([
  ['all servers are slow', 1, [() => 8_000]],
  ['they wait for our own earlier ones', 0, [() => 1_000, 160]],
  ['the server pauses now and then', 0, [(_, nowMs) => (nowMs % 60_000 < 4_000 ? 6_000 : 20), 4]],
  [
    'the second server becomes slow later',
    2,
    [(address, nowMs) => ((address === 'a') === nowMs < 99_000 ? 8_000 : 20)],
  ],
])('does not flap if writes are slow because %s', async (_name, moves, how) => {
  expect((await movesWhileWriting(...how)).times).toHaveLength(moves);
});

it('leaves a server that ignores writes, and does not blame the next one for them', async () => {
  const { clock, moves, bad, monitored } = cluster({ a: sound, b: sound });
  monitored.writeIgnored(50);
  await clock.advanceAsync(11_000);
  monitored.writeIgnored(12_000);
  expect([moves, bad()]).toEqual([['b'], ['a ignored']]);
});
