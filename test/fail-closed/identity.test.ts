// In a closed pool, what gossip says about the sender of a message counts only with a key.

import { describe, expect, it, vi } from 'vitest';
import { directoryWith } from '../../daemon/mesh/directory/directory.fixture.ts';
import { writeTags } from '../../daemon/mesh/directory/tags.ts';
import type { GossipPool, PoolMember } from '../../daemon/mesh/gossip/pool.ts';
import { KeyProofs } from '../../daemon/mesh/membership/key-proofs.ts';
import { createReplicaQueries } from '../../daemon/mesh/replica-queries.ts';
import { closedPool, type Machine } from './machine.ts';

/** The directory of a syncer of site `a`, to which gossip shows all these machines as syncers of `a`. */
function directoryAt(node: string, machines: Record<string, Machine>) {
  const members = Object.entries(machines).map(([name, { address }]): PoolMember => {
    const rpcPort = Number(address.rpc.split(':')[1]);
    const tags = writeTags({
      cluster: 'a',
      rpcPort,
      tls: true,
      clusterPort: 1,
      api: 1,
      registry: '',
    });
    return {
      name,
      address: '127.0.0.1',
      port: 1,
      status: 'alive',
      tags,
      roundTripMs: 0,
      sinceMs: 0,
    };
  });
  return directoryWith({ site: 'a', node, members: () => members }).directory;
}

it('a member of another site does not pass for a replica, whatever its tags say', async () => {
  const [one, two, other] = await closedPool('a', 'a', 'b');
  const directory = directoryAt('one', { one, two, other });
  const { transport, clock, pool } = one;
  const proofs = new KeyProofs({ directory, roster: pool.roster, transport, clock });
  const members = directory.members();
  await expect
    .poll(() => members.map(proofs.hasKey), { timeout: 30_000 })
    .toEqual([true, true, false]);
  expect(proofs.unproven(members).map(({ name }) => name)).toEqual(['other']);
});

it('a member does not use the node name of another site', async () => {
  const [, b] = await closedPool('a', 'b');
  expect([b.pool.nodeName('a'), b.pool.nodeName('free')]).toEqual(['b', 'free']);
});

describe('queries between replicas', () => {
  const payload = Buffer.from('yes');
  function queriesAt(node: string, machines: Record<string, Machine>) {
    const { transport, pool } = machines[node]!;
    const gossip = {
      answer: vi.fn<GossipPool['answer']>(),
      query: vi.fn<GossipPool['query']>(),
    };
    const directory = directoryAt(node, machines);
    const queries = createReplicaQueries({ gossip, directory, transport, roster: pool.roster });
    queries.answer('hand-over', () => payload);
    return {
      gossip,
      ask: async (to: string) =>
        (await queries.query('hand-over', payload, { filterNodes: [to], timeoutMs: 30_000 }))
          .responses,
      hear: (from: string) => gossip.answer.mock.calls[0]![1]({ name: 'hand-over', payload, from }),
    };
  }

  it('need a key of the site, and are ignored in gossip', async () => {
    const [one, two, other] = await closedPool('a', 'a', 'b');
    const all = { one, two, other };
    const [first, second, third] = Object.keys(all).map((node) => queriesAt(node, all));
    expect(await second!.ask('one')).toEqual([{ from: 'one', payload }]);
    expect(second!.gossip.query).not.toHaveBeenCalled();
    expect(await third!.ask('one')).toEqual([]);
    expect(await first!.ask('other')).toEqual([]);
    expect([await first!.hear('two'), await first!.hear('other')]).toEqual([undefined, undefined]);
  });
});
