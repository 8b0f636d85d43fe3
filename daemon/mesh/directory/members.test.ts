import { expect, it } from 'vitest';
import { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import type { MemberStatus, PoolMember } from '../gossip/pool.ts';
import { asPoolMember, mergeMember, type LinkedMember } from './members.ts';

const self = { site: 'hub', node: 'hub-1', dialsOut: false };

function gossiped(status: MemberStatus, run = 'a', sinceMs = 1): PoolMember {
  const tags = { 'run-id': run };
  return { name: 'x-1', address: '10.0.0.1', port: 1, status, tags, roundTripMs: 1, sinceMs };
}

function linked(status: LinkedMember['status'], facts: Partial<Member> = {}): LinkedMember {
  const member = Member.create({ site: 'x', node: 'x-1', tags: { 'run-id': 'a' }, ...facts });
  return { member, status, sinceMs: 2 };
}

const edge = { dialsOut: true };

it.each<[string, PoolMember | undefined, LinkedMember, MemberStatus | undefined]>([
  ['an edge that gossip does not know', undefined, linked('alive', edge), 'alive'],
  ['an edge that gossip cannot dial', gossiped('failed'), linked('alive', edge), 'alive'],
  ['a lost edge that gossip still lists', gossiped('alive'), linked('failed', edge), 'failed'],
  [
    'a lost edge whose earlier run has left',
    gossiped('left', 'b'),
    linked('failed', edge),
    'failed',
  ],
  ['a member without a route that gossip hears', gossiped('alive'), linked('failed'), 'alive'],
  ['a member that has left', gossiped('left'), linked('failed'), 'left'],
  ['a member that only its link saw leave', gossiped('failed'), linked('left'), 'left'],
  ['a later run that has failed', gossiped('failed', 'b', 3), linked('left'), 'failed'],
  [
    'a replica that gossip has lost',
    gossiped('failed'),
    linked('alive', { site: 'hub' }),
    'failed',
  ],
  ['a replica that gossip has not met yet', undefined, linked('alive', { site: 'hub' }), undefined],
  ['a clone behind another router', undefined, linked('alive', { ...edge, site: 'hub' }), 'alive'],
])('judges %s', (_name, inGossip, onLinks, status) => {
  expect(mergeMember(inGossip, onLinks, self)?.status).toBe(status);
});

it('keeps the tags of an edge between two readings, so that they are parsed once', () => {
  const one = linked('alive', edge);
  const { tags } = asPoolMember(one);
  expect(mergeMember(undefined, one, self)?.tags).toBe(tags);
});
