// A push/pull with a thousand members, from a real agent to our member and the other way round.

import { connect } from 'node:net';
import { describe, expect, it } from 'vitest';
import { pushNodeState, pushPullHeader } from '../../../daemon/mesh/gossip/wire/messages.ts';
import { pushPull } from '../../../daemon/mesh/gossip/serf/messages.ts';
import { encodeTags } from '../../../daemon/mesh/gossip/serf/tags.ts';
import { poll } from '../../support/poll.ts';
import { serfUnavailable } from '../../support/serf-agent.ts';
import { spreadMs, startAgent, startOurs } from './pool-of-six.ts';

const missing = serfUnavailable();
const fakes = Array.from({ length: 1000 }, (_, index) => `fake-${index}`);
const tagsOf = (name: string) => ({ 'syncer-cluster-name': name, 'syncer-rpc-port': '30190' });

/**
 * Expects both real members, and all but a few fakes with their tags. Fakes answer no probe, so the sender suspects
 * another one in each probe interval, and nobody takes on a new member that is suspected.
 */
function expectFakes(members: readonly { name: string; tags: object }[]): void {
  const known = members.filter(({ name }) => name.startsWith('fake-'));
  const real = members.map(({ name }) => name).filter((name) => !name.startsWith('fake-'));
  expect(real.toSorted()).toEqual(['ours-1', 'serf-1']);
  expect(known.length).toBeGreaterThanOrEqual(fakes.length - 20);
  expect(known.map(({ tags }) => tags)).toEqual(known.map(({ name }) => tagsOf(name)));
}

/** Tells a member about a thousand others that do not exist, like a peer in a large pool. */
async function pushFakes(address: string): Promise<void> {
  const [host = '', port = ''] = address.split(':');
  const nodes = fakes.map((name) =>
    pushNodeState.encodeBody({
      name,
      addr: Uint8Array.of(127, 0, 0, 1),
      port: 9,
      meta: encodeTags(tagsOf(name)),
      incarnation: 1,
      state: 0,
      vsn: Uint8Array.of(1, 5, 2, 2, 5, 4),
    }),
  );
  const state = pushPull.encode({
    lTime: 1000,
    statusLTimes: new Map(fakes.map((name, index) => [name, index + 1])),
    leftMembers: [],
    eventLTime: 1,
    events: [],
    queryLTime: 1,
  });
  const header = pushPullHeader.encode({
    nodes: nodes.length,
    userStateLen: state.length,
    join: true,
  });
  await new Promise<void>((resolve, reject) => {
    const socket = connect(Number(port), host, () => {
      socket.write(Buffer.concat([header, ...nodes, state]));
    });
    socket.on('error', reject);
    socket.on('data', () => undefined);
    socket.on('close', () => resolve());
  });
}

describe.skipIf(missing !== undefined)(
  `a large state${missing ? ` (skipped: ${missing})` : ''}`,
  () => {
    it('reaches our member in one join', async () => {
      const agent = await startAgent('serf-1');
      await pushFakes(agent.address);
      await poll(
        async () => ((await agent.members()).length === fakes.length + 1 ? true : undefined),
        spreadMs,
      );
      const ours = await startOurs('ours-1');
      expect(await ours.pool.join([agent.address])).toEqual({ joined: 1, failures: [] });
      expectFakes(ours.pool.members());
    });

    it('reaches an agent in one join', async () => {
      const ours = await startOurs('ours-1');
      await pushFakes(ours.address);
      await poll(
        () => (ours.pool.members().length === fakes.length + 1 ? true : undefined),
        spreadMs,
      );
      const agent = await startAgent('serf-1');
      await agent.run('join', ours.address);
      expectFakes(await agent.members());
    });
  },
);
