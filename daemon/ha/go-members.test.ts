import { expect, it } from 'vitest';
import type { PoolEvent, PoolMember } from '../mesh/gossip/pool.ts';
import { silentLogger } from '../support/logger.ts';
import { VirtualClock } from '../support/virtual-clock.fixture.ts';
import { GoMembers } from './go-members.ts';

function member(name: string, kind: 'go' | 'ours', status = 'alive', site = 'north'): PoolMember {
  const tags = { 'syncer-cluster-name': site, 'syncer-rpc-port': '30191' };
  const own = kind === 'ours' ? { 'syncer-api': '1' } : {};
  return { name, status, tags: { ...tags, ...own } } as unknown as PoolMember;
}

function replica(members: PoolMember[], goRevision?: number, others: readonly number[] = []) {
  const clock = new VirtualClock();
  const state = { changes: 0, hasBeenLed: false };
  let listener = (_event: PoolEvent): void => undefined;
  const responses = others.map((one) => ({ from: 'n2', payload: Buffer.from(String(one)) }));
  const go = new GoMembers(
    {
      cluster: 'north',
      goRevision,
      pool: {
        node: 'n1',
        members: () => members,
        onEvent(given) {
          listener = given;
          return () => undefined;
        },
      },
      queries: {
        query: () => Promise.resolve({ acks: [], responses, asked: 1 }),
        answer: () => undefined,
      },
      hasBeenLed: () => state.hasBeenLed,
      changed: () => (state.changes += 1),
      clock,
      logger: silentLogger,
    },
    new AbortController().signal,
  );
  const change = (next: PoolMember): void => {
    members.splice(
      members.findIndex(({ name }) => name === next.name),
      1,
      next,
    );
    listener({ type: 'member-updated', member: next });
  };
  return { go, clock, state, change };
}

it('waits until every Go syncer of its own site has left, failed or been replaced', () => {
  const { go, state, change } = replica([
    member('n2', 'go'),
    member('n3', 'go'),
    member('s1', 'go', 'alive', 'south'),
  ]);
  expect([go.running, go.mayLead()]).toEqual([['n2', 'n3'], false]);
  change(member('n2', 'ours'));
  expect([go.running, go.mayLead()]).toEqual([['n3'], false]);
  change(member('n3', 'go', 'failed'));
  expect([go.running, go.mayLead(), state.changes]).toEqual([[], true, 3]);
});

it('leads at once with the newest mapping', async () => {
  const { go, clock } = replica([member('n2', 'ours')], 70, [70]);
  expect(go.mayLead()).toBe(false);
  await clock.advanceAsync(1);
  expect(go.mayLead()).toBe(true);
});

it('lets a replica with a newer mapping lead first, but does not wait for ever', async () => {
  const { go, clock, state } = replica([member('n2', 'ours')], 70, [95]);
  go.mayLead();
  state.hasBeenLed = true;
  await clock.advanceAsync(19_000);
  expect(go.mayLead()).toBe(false);
  await clock.advanceAsync(2_000);
  expect(go.mayLead()).toBe(true);
});

it('compares no mappings once a replica has led', () => {
  const { go, state } = replica([member('n2', 'ours')], 70, [95]);
  state.hasBeenLed = true;
  expect(go.mayLead()).toBe(true);
});
