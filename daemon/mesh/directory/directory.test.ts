import { expect, it } from 'vitest';
import type { PoolMember } from '../gossip/pool.ts';
import { directoryWith } from './directory.fixture.ts';
import { withDialsOut, writeTags } from './tags.ts';

const member = (site: string, address: string): PoolMember => {
  const tags = writeTags({
    cluster: site,
    rpcPort: 1,
    tls: false,
    clusterPort: 0,
    api: 1,
    registry: '',
  });
  return { name: address, address, tags } as PoolMember;
};

it('finds the hosts of a site, and reads the members again only after an event', () => {
  const members = [member('west', '10.0.0.1'), member('east', '10.1.0.1')];
  let reads = 0;
  const { directory, tell } = directoryWith({
    members() {
      reads += 1;
      return members;
    },
    named: [{ cluster: 'west', address: { host: '10.0.0.9' } }],
  });
  const hostsOf = (site: string) => directory.hostsOf(site);
  reads = 0;
  expect(hostsOf('west')).toEqual(['10.0.0.1', '10.0.0.9']);
  expect(hostsOf('north')).toEqual([]);
  expect(reads).toBe(1);

  const joined = member('north', '10.2.0.1');
  members.push(joined);
  tell({ type: 'member-joined', member: joined });
  expect(hostsOf('north')).toEqual(['10.2.0.1']);
});

it('refuses another site while a syncer that is too old runs there, and never a Go syncer', () => {
  const running = (site: string, tags: PoolMember['tags']): PoolMember => {
    const one = member(site, site);
    return { ...one, status: 'alive', tags: { ...one.tags, ...tags } };
  };
  const members = [
    running('west', { 'syncer-version': '0.4.0' }),
    running('east', { 'syncer-version': '0.5.0' }),
    running('go', { 'syncer-api': '0' }),
  ];
  const { directory, tell } = directoryWith({ members: () => members });
  const refused = () => ['west', 'east', 'go'].filter((site) => directory.isTooOld(site));
  expect(refused()).toEqual(['west']);

  members[0] = running('west', { 'syncer-version': '0.5.0' });
  tell({ type: 'member-updated', member: members[0] });
  expect(refused()).toEqual([]);
});

it('leaves out private addresses that may lead to a machine of our own', () => {
  const edge = (one: PoolMember): PoolMember => ({ ...one, tags: withDialsOut(one.tags) });
  const own = member('own', '192.168.1.10');
  const others = [
    edge(member('edge', '10.0.0.1')),
    edge(member('walled', '203.0.113.9')),
    member('twin', '192.168.7.1'),
    member('hub', '10.1.0.1'),
  ];
  const hostsFrom = (self: PoolMember): readonly string[] => {
    const { directory } = directoryWith({ node: self.name, members: () => [self, ...others] });
    return ['edge', 'walled', 'twin', 'hub'].flatMap((site) => directory.hostsOf(site));
  };
  expect(hostsFrom(own)).toEqual(['203.0.113.9', '192.168.7.1', '10.1.0.1']);
  expect(hostsFrom(edge(own))).toEqual(['203.0.113.9', '10.1.0.1']);
  const { directory } = directoryWith({ node: own.name, members: () => [edge(own)] });
  expect(directory.hostsOf('own')).toEqual(['192.168.1.10']);
});

it('takes a site for ended while its last syncer runs under another name', () => {
  const members = [member('west', '10.0.0.1'), member('west', '10.0.0.2')];
  const { directory, tell } = directoryWith({ members: () => members });
  const restart = (at: number, site: string) => {
    members[at] = member(site, members[at]!.address);
    tell({ type: 'member-updated', member: members[at] });
    return directory.endedSites;
  };
  expect([restart(0, 'east'), restart(1, 'east'), restart(0, 'west')]).toEqual([[], ['west'], []]);
});
