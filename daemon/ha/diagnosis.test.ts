import { describe, expect, it } from 'vitest';
import { diagnoseCluster, assessFaultTolerance, type ClusterFacts } from './diagnosis.ts';

const well: ClusterFacts = {
  leader: 'two',
  single: undefined,
  etcd: undefined,
  foreign: undefined,
  isRegistryReachable: true,
  reachableFromOthers: new Map(),
  others: ['two', 'three'],
};
const quorum = { type: 'quorum', answering: 1, members: 3 } as const;
const reason = (facts: Partial<ClusterFacts>) =>
  diagnoseCluster({ ...well, leader: undefined, ...facts });

describe('the diagnosis of a cluster', () => {
  it('is none while somebody leads and etcd answers', () => {
    expect(diagnoseCluster(well)).toBeUndefined();
    // The registry does not answer this replica, but the leader is another one.
    expect(diagnoseCluster({ ...well, isRegistryReachable: false })).toBeUndefined();
  });

  it('is etcd, whether or not a leader is known from before', () => {
    expect(reason({ etcd: quorum })).toEqual({ code: 'no-leader', reason: quorum });
    expect(diagnoseCluster({ ...well, etcd: quorum })).toEqual({
      code: 'etcd-away',
      leader: 'two',
      reason: quorum,
    });
  });

  it('is the registry, and concerns all replicas only if all have reported it', () => {
    const heard = new Map([['two', false]]);
    expect(reason({ isRegistryReachable: false, reachableFromOthers: heard })).toEqual({
      code: 'no-leader',
      reason: { type: 'registry', replicas: 2, all: false },
    });
    const all = new Map([...heard, ['three', false]] as const);
    expect(reason({ isRegistryReachable: false, reachableFromOthers: all })).toEqual({
      code: 'no-leader',
      reason: { type: 'registry', replicas: 3, all: true },
    });
    const better = new Map([...heard, ['three', true]] as const);
    expect(reason({ isRegistryReachable: false, reachableFromOthers: better })).toMatchObject({
      reason: { replicas: 2, all: false },
    });
  });

  it('is a key of the election with a value that no syncer wrote', () => {
    const foreign = '/servicecenter-syncer/v1/leader';
    expect(reason({ foreign })).toMatchObject({ reason: { type: 'foreign', detail: foreign } });
  });

  it('is only the election if nothing else is wrong, and a single syncer comes first', () => {
    expect(reason({})).toEqual({ code: 'no-leader', reason: { type: 'electing' } });
    const waits = { code: 'waits-for-single', single: 'one' };
    expect(diagnoseCluster({ ...well, single: 'one', etcd: quorum })).toEqual(waits);
  });
});

describe('one more machine', () => {
  const of = (answering: number, members: number, replicas = 3) =>
    assessFaultTolerance({ problem: undefined, replicas, etcd: { answering, members } }).type;

  it('is unknown if all replicas run and the check of their members has timed out', () => {
    const busy = { problem: undefined, etcd: { answering: 0, members: 3 }, hasTimedOut: true };
    expect(assessFaultTolerance({ ...busy, replicas: 3 })).toEqual({ type: 'unknown' });
    expect(assessFaultTolerance({ ...busy, replicas: 2 })).toEqual({
      type: 'members',
      answering: 2,
      members: 3,
    });
  });

  it('may fail if etcd keeps a majority without it and another replica runs', () => {
    expect(of(3, 3)).toBe('yes');
    expect(of(2, 3)).toBe('members');
    expect(of(2, 2)).toBe('members');
    expect(of(3, 3, 1)).toBe('alone');
    const problem = reason({ etcd: quorum });
    expect(
      assessFaultTolerance({ problem, replicas: 3, etcd: { answering: 1, members: 3 } }).type,
    ).toBe('already');
    expect(assessFaultTolerance({ problem: undefined, replicas: 2, etcd: undefined }).type).toBe(
      'foreign',
    );
  });
});
