import { expect, it } from 'vitest';
import type { PoolEvent, PoolMember } from '../gossip/pool.ts';
import { createSyncerHosts } from './syncer-hosts.ts';
import { writeTags } from './tags.ts';

const member = (cluster: string, address: string): PoolMember => {
  const tags = writeTags({ cluster, rpcPort: 1, tls: false, clusterPort: 0, api: 1, registry: '' });
  return { name: address, address, tags } as PoolMember;
};

it('finds the hosts of a site, and reads the members again only after an event', () => {
  const members = [member('west', '10.0.0.1'), member('east', '10.1.0.1')];
  let reads = 0;
  let tell: (event: PoolEvent) => void = () => undefined;
  const hostsOf = createSyncerHosts(
    {
      members() {
        reads += 1;
        return members;
      },
      onEvent(listener) {
        tell = listener;
        return () => undefined;
      },
    },
    [{ cluster: 'west', address: { host: '10.0.0.9' } }],
  );
  expect(hostsOf('west')).toEqual(['10.0.0.1', '10.0.0.9']);
  expect(hostsOf('north')).toEqual([]);
  expect(reads).toBe(1);

  const joined = member('north', '10.2.0.1');
  members.push(joined);
  tell({ type: 'member-joined', member: joined });
  expect(hostsOf('north')).toEqual(['10.2.0.1']);
});
