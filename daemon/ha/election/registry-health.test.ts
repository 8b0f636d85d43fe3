import { describe, expect, it } from 'vitest';
import type { IncomingQuery } from '../../mesh/gossip/pool.ts';
import type { UnknownReason } from '../../registry/driver.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { isServed, watchRegistryHealth } from './registry-health.ts';

/** Three replicas, with `one` as the first leader. The tests choose who reaches the registry. */
function setUp() {
  const clock = new VirtualClock();
  const names = ['one', 'two', 'three'];
  const reaching = new Set(names);
  const answers = new Map<string, (query: IncomingQuery) => unknown>();
  const stopping = new AbortController();
  const state = { leader: 'one', asked: 0 };
  for (const name of names) {
    watchRegistryHealth(
      {
        queries: {
          answer: (_query, handler) => answers.set(name, handler),
          async query(_name, _payload, { filterNodes }) {
            state.asked += 1;
            const responses = filterNodes.map((from) => ({
              from,
              payload: answers.get(from)?.({ from: name } as IncomingQuery) as Uint8Array,
            }));
            return { responses };
          },
        },
        reaches: () => reaching.has(name),
        leads: () => state.leader === name,
        nobodyLeads: () => state.leader === '',
        others: () => names.filter((other) => other !== name),
        handOver: () => {
          state.leader = names.find((other) => other !== name && reaching.has(other)) ?? '';
          return Promise.resolve();
        },
        clock,
        logger: silentLogger,
      },
      stopping.signal,
    );
  }
  return { clock, reaching, state, answers, stopping };
}

describe('a leader that does not reach its registry', () => {
  it('hands over to a replica that does, after a timeout', async () => {
    const { clock, reaching, state } = setUp();
    reaching.delete('one');
    await clock.advanceAsync(2_000);
    expect(state.leader).toBe('one');
    await clock.advanceAsync(3_000);
    expect(state.leader).toBe('two');
  });

  it('stays while no other replica reaches it, asks again, and stays when the registry is back', async () => {
    const { clock, reaching, state } = setUp();
    reaching.clear();
    await clock.advanceAsync(20_000);
    expect(state).toMatchObject({ leader: 'one' });
    expect(state.asked).toBeGreaterThan(1);
    reaching.add('one').add('two');
    await clock.advanceAsync(20_000);
    expect(state.leader).toBe('one');
  });

  it('is one that is refused or gets only errors, but not one whose registry lists too little', () => {
    const of = (reason: UnknownReason): boolean =>
      isServed({ state: 'unknown', reason, detail: '' });
    const away = ['unreachable', 'refused-rights', 'server-error', 'bad-answer'] as const;
    expect(away.filter(of)).toEqual([]);
    expect([of('waiting-for-owners'), of('suspicious-loss')]).toEqual([true, true]);
    expect(isServed({ state: 'answering' })).toBe(true);
  });

  it('asks nobody during a short absence', async () => {
    const { clock, reaching, state } = setUp();
    for (let round = 0; round < 5; round += 1) {
      reaching.delete('one');
      await clock.advanceAsync(2_000);
      reaching.add('one');
      await clock.advanceAsync(1_000);
    }
    expect(state).toEqual({ leader: 'one', asked: 0 });
  });

  it('answers only replicas of its cluster', () => {
    const { answers } = setUp();
    expect(answers.get('one')?.({ from: 'stranger' } as IncomingQuery)).toBeUndefined();
  });
});
