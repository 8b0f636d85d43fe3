// How several replicas that are asked at once admit a replica to a running etcd cluster.

import { describe, expect, it } from 'vitest';
import { silentLogger } from '../../support/logger.ts';
import { admit, type Admission } from './admission.ts';
import type { EtcdMemberEntry } from '../../support/etcd/client.ts';
import { ModelEtcd } from '../../support/etcd/model.fixture.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';

const joiner = { name: 'three', peerUrl: 'http://three:1', incarnation: 'a' };

function setUp(names: readonly string[], scheme = 'http') {
  let members: EtcdMemberEntry[] = names.map((name) => ({
    id: `id-${name}`,
    name,
    peerUrls: [`${scheme}://${name}:1`],
  }));
  const clock = new VirtualClock();
  const removed: string[] = [];
  let added = 0;
  const etcd: Parameters<typeof admit>[0] = {
    ...new ModelEtcd(clock).directClient(),
    members: async () => members,
    async addMember(peerUrl) {
      added += 1;
      members = [...members, { id: `added-${added}`, name: '', peerUrls: [peerUrl] }];
      return members;
    },
    async removeMember(id) {
      if (!members.some((one) => one.id === id)) throw new Error('etcdserver: member not found');
      removed.push(id);
      members = members.filter((one) => one.id !== id);
    },
  };
  const ask = async (incarnation: string): Promise<Admission> => {
    const admission = admit(etcd, { ...joiner, incarnation }, silentLogger);
    await clock.advanceAsync(100);
    return admission;
  };
  /** The added member starts and reports its name. */
  const starts = (): void => {
    members = members.map((one) => (one.name === '' ? { ...one, name: 'three' } : one));
  };
  return { ask, starts, removed, members: () => members };
}

describe('admission', () => {
  it('admits the third replica once, however often it asks', async () => {
    const { ask, starts, removed, members } = setUp(['one', 'two']);
    const first = await ask('a');
    expect(first).toMatchObject({ type: 'admitted', initialCluster: [{}, {}, { name: 'three' }] });
    expect(await ask('a')).toEqual(first);
    starts();
    // A late request of the same replica, answered by another one, does not replace it.
    expect(await ask('a')).toMatchObject({ type: 'admitted' });
    expect(removed).toEqual([]);
    expect(members()).toHaveLength(3);
  });

  it('replaces the member of a replica that lost its data', async () => {
    const { ask, starts, removed } = setUp(['one', 'two', 'three']);
    await ask('b');
    expect(removed).toEqual(['id-three']);
    starts();
    await ask('b');
    expect(removed).toEqual(['id-three']);
    await ask('c');
    expect(removed).toEqual(['id-three', 'added-1']);
  });

  it('refuses a fourth', async () => {
    const { ask, removed } = setUp(['one', 'two', 'four']);
    expect(await ask('a')).toEqual({ type: 'refused', members: 'one, two, four' });
    expect(removed).toEqual([]);
  });

  it('never lets encrypted members dial a new one in plain text', async () => {
    const admission = await setUp(['one', 'two'], 'https').ask('a');
    expect(admission).toHaveProperty('initialCluster.2.peerUrl', 'https://three:1');
  });
});
