import { expect, it } from 'vitest';
import type { GossipPool, IncomingQuery } from '../mesh/gossip/pool.ts';
import { silentLogger } from '../support/logger.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { followSingleSyncerOverrides, serveOverrides } from './single-syncer-overrides.ts';

it('replicas know the pauses of the single syncer before it stops, and which have ended', async () => {
  const clock = new VirtualClock();
  const state = new Map([['peer-heard/x', '1']]);
  for (let site = 10; site < 40; site++) state.set(`paused/site-${site}`, '{"sinceMs":1}');
  state.set('retired/old', 'true');
  let answer: (query: IncomingQuery) => unknown = () => undefined;
  serveOverrides(
    { answer: (_name, handler) => (answer = handler) },
    async () => state,
    (node) => node === 'replica',
  );
  const query: GossipPool['query'] = async (name, payload) => {
    const response = (await answer({ name, payload, from: 'replica' })) as Uint8Array;
    expect(response.length).toBeLessThan(1_000);
    return { acks: [], responses: [{ from: 'single', payload: response }], asked: 1 };
  };
  const overrides = new Map<string, string>();
  const stopping = new AbortController();
  let single: string | undefined = 'single';
  followSingleSyncerOverrides(
    {
      queries: { query },
      single: () => single,
      adopt: (key, value) =>
        value === undefined ? overrides.delete(key) : overrides.set(key, value),
      clock,
      logger: silentLogger,
    },
    stopping.signal,
  );
  await clock.advanceAsync(1_000);
  expect([overrides.size, overrides.get('paused/site-39')]).toEqual([30, '{"sinceMs":1}']);
  state.delete('paused/site-39');
  await clock.advanceAsync(5_000);
  expect(overrides.size).toBe(29);
  single = undefined;
  state.clear();
  await clock.advanceAsync(10_000);
  expect(overrides.size).toBe(29);
  stopping.abort();
  expect(await answer({ name: '', payload: new Uint8Array(), from: 'stranger' })).toBeUndefined();
});
