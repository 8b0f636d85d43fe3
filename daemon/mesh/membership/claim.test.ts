import { describe, expect, it } from 'vitest';
import type { PoolEvent, PoolMember } from '../gossip/pool.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { Claim } from './claim.ts';
import { viewPool } from './peers.ts';
import { writeTags, type SyncerTags } from '../directory/tags.ts';

const [real, test] = ['1.2.3', 'a.b.c'];
const established = { rank: 4, startedMs: 0 };

function member(name: string, more: Partial<SyncerTags> = {}, status = 'alive'): PoolMember {
  const site = { cluster: 'a', registry: 'r', rpcPort: 1, tls: false, clusterPort: 0, api: 1 };
  const place = { address: '10.0.0.1', port: 2, roundTripMs: undefined, sinceMs: 0 };
  return { name, ...place, status: status as 'alive', tags: writeTags({ ...site, ...more }) };
}
const holder = (more: Partial<SyncerTags> = {}, status = 'alive'): PoolMember =>
  member('original', { claim: established, holds: real, ...more }, status);

/** A syncer of site `a` in a pool with site `b`. */
function syncer(given: { others: PoolMember[]; sample: string } & Partial<typeof usual>) {
  const world = { ...usual, ...given, restarts: 0 };
  const clock = new VirtualClock();
  let emit: (event: PoolEvent) => void = () => undefined;
  const claim = new Claim({
    own: { cluster: 'a', registry: 'r', clusterPort: world.clusterPort },
    store: {
      isDuplicate: world.isDuplicate,
      hasMoved: () => world.hasMoved,
      saveLocation: () => undefined,
      setDuplicate(verdict) {
        if (world.isDiskFull) throw new Error('ENOSPC');
        world.isDuplicate = verdict;
      },
    },
    registrySample: () => world.sample,
    hasKey: () => world.hasKey,
    verdictChanged: () => (world.restarts += 1),
    clock,
    logger: silentLogger,
  });
  claim.start(
    {
      node: 'self',
      members: () => [member('self'), member('b', { cluster: 'b' }), ...world.others],
      ping: async () => ({ udp: world.answers, tcp: false }),
      onEvent: (listener) => ((emit = listener), () => undefined),
    },
    () => undefined,
  );
  const pass = async (seconds: number): Promise<void> => {
    for (let passed = 0; passed < seconds; passed++) {
      await Promise.resolve();
      clock.advance(1_000);
    }
  };
  return { world, claim, pass, emit: (event: PoolEvent) => emit(event) };
}
const usual = {
  hasMoved: true,
  isDuplicate: false,
  answers: true,
  hasKey: true as boolean | undefined,
  clusterPort: 0,
  isDiskFull: false,
};

describe('a syncer becomes a duplicate', () => {
  it.each([
    ['as a clone', {}],
    ['as a clone with an empty registry', { sample: '-' }],
    ['as a clone of a replica', { clusterPort: 3 }],
    [
      'as a clone of a syncer that publishes no claim',
      { others: [member('old', { holds: real })] },
    ],
    [
      'as the old machine of a restored site',
      { hasMoved: false, others: [holder({ claim: { rank: 3, startedMs: 9e12 } })] },
    ],
  ])('%s, and exports nothing meanwhile', async (_, more) => {
    const { world, claim, pass } = syncer({ others: [holder()], sample: test, ...more });
    expect(claim.mayExport()).toBe(false);
    await pass(2);
    expect(world).toMatchObject({ isDuplicate: true, restarts: 1 });
  });

  it('if the original has the same node name', async () => {
    const { world, claim, pass, emit } = syncer({ others: [], sample: test });
    emit({ type: 'name-conflict', other: { ...holder(), name: 'self', address: '10.0.0.9' } });
    await pass(2);
    expect([world.isDuplicate, claim.tag]).toEqual([true, 'duplicate']);
  });

  it('if the original restarts before our registry has been read', async () => {
    const { world, claim, pass } = syncer({ others: [holder()], sample: '' });
    await pass(2);
    world.others = [holder({}, 'left')];
    await pass(60);
    expect(claim.mayExport()).toBe(false);
    world.sample = test;
    await pass(1);
    expect(world.isDuplicate).toBe(true);
  });

  it('when a registry that was cloned along with it begins to differ', async () => {
    const { world, pass } = syncer({ others: [holder()], sample: real });
    await pass(60);
    world.sample = test;
    await pass(10);
    expect(world.isDuplicate).toBe(false);
    await pass(10);
    expect(world.isDuplicate).toBe(true);
  });

  it('if a firewall is between the two, once gossip would have noticed a failure', async () => {
    const { world, pass } = syncer({ others: [holder()], sample: test, answers: false });
    await pass(125);
    expect(world.isDuplicate).toBe(true);
  });

  it('in memory if the disk is full', async () => {
    const { world, claim, pass } = syncer({ others: [holder()], sample: test, isDiskFull: true });
    await pass(2);
    world.others = [];
    await pass(2);
    expect([claim.tag, claim.mayExport(), world.restarts]).toEqual(['duplicate', false, 0]);
  });
});

describe('a syncer represents its site', () => {
  it('after a restore, although gossip still listed the machine that crashed', async () => {
    const { world, claim, pass } = syncer({ others: [holder()], sample: test, answers: false });
    await pass(20);
    world.others = [holder({}, 'failed')];
    await pass(3);
    expect([claim.mayExport(), claim.tag]).toMatchObject([true, { rank: 3 }]);
  });

  it('if it takes over the same registry from a syncer that is stopped afterwards', async () => {
    const { world, claim, pass } = syncer({ others: [holder({ registry: 'x' })], sample: real });
    await pass(5);
    world.others = [];
    world.sample = test;
    await pass(60);
    expect([claim.mayExport(), world.isDuplicate]).toEqual([true, false]);
  });

  it('if its registry changes while gossip still lists a syncer that has crashed', async () => {
    const { world, claim, pass } = syncer({ others: [holder()], sample: real });
    await pass(5);
    Object.assign(world, { answers: false, sample: test });
    await pass(60);
    expect([claim.mayExport(), world.isDuplicate]).toEqual([true, false]);
  });

  it('if its registry changes long after a member with its node name had the same one', async () => {
    const { world, pass, emit } = syncer({ others: [], sample: real });
    emit({ type: 'name-conflict', other: { ...holder(), name: 'self', address: '10.0.0.9' } });
    await pass(5);
    world.sample = test;
    await pass(60);
    expect(world.isDuplicate).toBe(false);
  });

  it.each([
    ['a duplicate', { others: [holder({ claim: 'duplicate' })] }],
    ['a clone whose clock is behind', { others: [holder({ claim: { rank: 0, startedMs: 0 } })] }],
    ['replicas at other servers of its registry', { clusterPort: 3 }],
  ])('beside %s', async (_, more) => {
    const { world, claim, pass } = syncer({
      others: [holder()],
      sample: test,
      hasMoved: false,
      ...more,
    });
    await pass(60);
    expect([claim.mayExport(), world.isDuplicate]).toEqual([true, false]);
  });
});

describe('a duplicate', () => {
  it('stays one while the original is away, and recovers beside the same registry', async () => {
    const { world, claim, pass } = syncer({ others: [], sample: test, isDuplicate: true });
    await pass(600);
    expect([claim.mayExport(), claim.runningHolder()]).toEqual([false, undefined]);
    world.others = [holder({ holds: test })];
    expect(claim.runningHolder()).toBe('original (10.0.0.1:2)');
    await pass(3);
    expect(world).toMatchObject({ isDuplicate: false, restarts: 1 });
  });

  it('is refused by a site that has never seen the original, and is no replica', () => {
    const clone = member('clone', { claim: 'duplicate' });
    const third = viewPool([clone], { cluster: 'c', registry: 'c' }, new Map());
    expect(third).toMatchObject({
      peers: [],
      conflicts: [{ refusedMembers: ['clone (10.0.0.1:2)'] }],
    });
    const own = { cluster: 'a', registry: 'r', node: 'original' };
    expect(viewPool([clone, holder()], own, new Map()).replicas).toEqual([holder()]);
  });
});

it('gives way to no member without a key of its site', async () => {
  const { world, claim, pass } = syncer({ others: [holder()], sample: test, hasKey: undefined });
  await pass(5);
  world.hasKey = false;
  await pass(200);
  expect([world.isDuplicate, claim.mayExport()]).toEqual([false, true]);
});

it('a third site follows the owner of a name, even if a misnamed member was there first', () => {
  const [misnamed, own] = [member('dev', { registry: 'other' }), { cluster: 'b', registry: 'b' }];
  const pins = new Map<string, string>();
  viewPool([misnamed], own, pins);
  const view = viewPool([misnamed, holder()], own, pins, undefined, [misnamed]);
  expect(view.peers).toMatchObject([{ cluster: 'a', registry: 'r' }]);
  expect(view.conflicts).toMatchObject([{ refusedMembers: ['dev (10.0.0.1:2)'] }]);
});
