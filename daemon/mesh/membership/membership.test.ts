import { expect, it, onTestFinished } from 'vitest';
import { directoryWith } from '../directory/directory.fixture.ts';
import type { GossipPool, PoolMember } from '../gossip/pool.ts';
import { silentLogger } from '../../support/logger.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { createMembership, type MembershipOptions } from './membership.ts';
import { writeTags, type SyncerTags } from '../directory/tags.ts';

const keyProofs = {
  hasKey: () => true,
  unproven: () => [],
  onChange: () => () => undefined,
  stop: () => undefined,
};

const claim = { tag: { rank: 2, startedMs: 1 }, start: () => undefined, stop: () => undefined };
const tagsOf = (name: string): SyncerTags => {
  return {
    cluster: name,
    registry: name,
    rpcPort: 1,
    tls: false,
    clusterPort: 0,
    api: 1,
    claim: claim.tag,
  };
};
const member = (name: string, status: PoolMember['status']): PoolMember => ({
  name,
  address: '10.0.0.1',
  port: 2,
  status,
  roundTripMs: undefined,
  sinceMs: 0,
  tags: writeTags(tagsOf(name)),
});

it('publishes no sample of a registry that does not answer: its replicas would seem to use another one', () => {
  const samples: (string | undefined)[] = [];
  const pool = {
    onEvent: () => () => undefined,
    setTags: (tags: Readonly<Record<string, string>>) => {
      samples.push(tags['syncer-holds']);
      return Promise.resolve();
    },
  } as Partial<GossipPool> as GossipPool;
  const clock = new VirtualClock();
  let sample = '';
  const membership = createMembership({
    askGossipAddress: async () => undefined,
    directory: directoryWith({ node: 'a' }).directory,
    gossip: pool,
    ping: pool.ping,
    keyProofs,
    own: tagsOf('a'),
    registrySample: () => sample,
    joinAddresses: [],
    connector: { connect: () => undefined, disconnect: () => undefined, streams: () => [] },
    followGoSites: () => undefined,
    claim,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
  });
  membership.start();
  for (const now of ['', '1.2', '1.2', '', '', '1.2']) {
    sample = now;
    clock.advance(5_000);
  }
  expect(samples).toEqual(['1.2', undefined, '1.2']);
  membership.stop();
});

/** Returns the arguments of each disconnection. */
function startMembership(directory: MembershipOptions['directory'], withStream: string[] = []) {
  const pool = { onEvent: () => () => undefined } as Partial<GossipPool> as GossipPool;
  const ended: [site: string, left: boolean, awayForMs?: number | undefined][] = [];
  const membership = createMembership({
    askGossipAddress: async () => undefined,
    directory,
    gossip: pool,
    ping: pool.ping,
    keyProofs,
    own: tagsOf('a'),
    registrySample: () => '',
    joinAddresses: [],
    connector: {
      connect: () => undefined,
      disconnect: (...given) => ended.push(given),
      streams: () => withStream.map((cluster) => ({ cluster, state: 'connected' })),
    },
    followGoSites: () => undefined,
    claim,
    clock: new VirtualClock(),
    random: seededRandom(1),
    logger: silentLogger,
  });
  membership.start();
  onTestFinished(() => membership.stop());
  return ended;
}

it('stays connected to a site that gossip has not heard for a day, but not to one that left or was renamed', () => {
  let members: readonly PoolMember[] = ['a', 'b', 'c', 'd'].map((name) => member(name, 'alive'));
  const { directory, tell } = directoryWith({ node: 'a', members: () => members });
  const ended = startMembership(directory);
  members = [
    member('a', 'alive'),
    member('b', 'failed'),
    member('c', 'left'),
    member('d', 'failed'),
  ];
  tell({ type: 'member-left', member: member('c', 'left') });
  const renamed = { ...member('d', 'alive'), tags: writeTags(tagsOf('new')) };
  members = [member('a', 'alive'), renamed];
  tell({ type: 'member-reaped', member: member('b', 'failed') });
  expect(ended.map(([site]) => site)).toEqual(['c', 'd']);
});

it('waits for the successor of a running machine, also if only its stream shows that it runs', () => {
  const own = member('a', 'alive');
  let members = [own, member('b', 'alive'), member('c', 'failed'), member('dead', 'failed')];
  const { directory, tell } = directoryWith({ node: 'a', members: () => members });
  directory.isDismissed = (site) => !members.some(({ name }) => name === site);
  const ended = startMembership(directory, ['c']);
  members = [own];
  tell({ type: 'member-reaped', member: member('b', 'alive') });
  expect(ended).toEqual([
    ['b', true, 120_000],
    ['c', true, 120_000],
  ]);
});
