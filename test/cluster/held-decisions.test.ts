import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { ModelEtcd } from '../../daemon/support/etcd/model.fixture.ts';
import { because } from '../../daemon/model/reason.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { seededRandom } from '../../daemon/support/random.ts';
import { VirtualClock } from '../../daemon/support/virtual-clock.fixture.ts';
import { EtcdHeldList } from '../../daemon/store/etcd/held.ts';
import type { HeldRemoval } from '../../daemon/store/ports.ts';

const waiting: HeldRemoval = {
  id: 'copy',
  cluster: 'beijing',
  originServiceId: 's',
  originInstanceId: 'i',
  reason: because('held-settled'),
  heldSinceMs: 1,
  decision: 'waiting',
};
const kept: HeldRemoval = { ...waiting, decision: 'keep' };
/** Holds as long as nobody writes this key. */
const guard = { key: 'leader', createdRevision: 0 };

let clock: VirtualClock;
let etcd: ModelEtcd;
beforeEach(() => {
  clock = new VirtualClock();
  etcd = new ModelEtcd(clock);
});

async function replica(lags: () => boolean = () => false): Promise<EtcdHeldList> {
  const store = { loadHeld: async () => [], putHeld: () => undefined, deleteHeld: () => undefined };
  const list = await EtcdHeldList.open(store, {
    clock,
    random: seededRandom(1),
    logger: silentLogger,
  });
  onTestFinished(() => list.close());
  list.attach(etcd.directClient(lags));
  return list;
}

/** Returns a leader that has not heard that a person keeps the copy, and the replica at which that was decided. */
async function laggingLeader(): Promise<readonly [EtcdHeldList, EtcdHeldList]> {
  const [leader, follower] = [await replica(() => true), await replica()];
  leader.lead(guard);
  await clock.advanceAsync(100);
  leader.put(waiting);
  await clock.advanceAsync(100);
  const decided = follower.decide([kept]);
  await clock.advanceAsync(100);
  expect([await decided, leader.all.get('copy')]).toEqual([[kept], waiting]);
  return [leader, follower];
}

it.each([
  ['release the removal', (leader: EtcdHeldList) => leader.delete('copy')],
  ['ask again', (leader: EtcdHeldList) => leader.put({ ...waiting, heldSinceMs: 2 })],
])('a leader that has not seen a decision to keep a copy cannot %s', async (_, write) => {
  const [leader, follower] = await laggingLeader();
  write(leader);
  await clock.advanceAsync(10_000);
  expect([leader.all.get('copy'), follower.all.get('copy')]).toEqual([kept, kept]);
  // Once it knows the decision, it can.
  leader.delete('copy');
  await clock.advanceAsync(1_000);
  expect(follower.all.size).toBe(0);
});

it('decisions survive the loss of etcd under a running replica', async () => {
  const [leader, follower] = await laggingLeader();
  leader.close();
  follower.close();
  const survivor = await replica();
  await clock.advanceAsync(100);
  etcd = new ModelEtcd(clock);
  survivor.attach(etcd.directClient());
  await clock.advanceAsync(100);
  survivor.lead(guard);
  await clock.advanceAsync(1_000);
  const fresh = await replica();
  await clock.advanceAsync(100);
  expect(fresh.all.get('copy')).toEqual(kept);
});
