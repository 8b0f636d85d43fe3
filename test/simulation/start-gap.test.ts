// A start is a gap in observation: what was exported before is waited for, unless the registry proves that it has left.

import { expect, it, vi } from 'vitest';
import { decodeHealth, healthMessage } from '../../daemon/mesh/replication/report-codec.ts';
import type { Instance } from '../../daemon/model/service.ts';
import { stampKeys } from '../../daemon/model/stamp.ts';
import { PeerState } from '../../daemon/sync/peers/peer-state.ts';
import { Emitter } from '../../proto/system/emitter.ts';
import { MemoryDisk } from './memory-store.ts';
import { service } from './one-engine.ts';
import { ownersWaitMs, range, startReading } from './reading-engine.ts';

type Site = Awaited<ReturnType<typeof startReading>>;

async function diskWithTen(): Promise<MemoryDisk> {
  const disk = new MemoryDisk();
  const site = await startReading(disk);
  await site.read(range(1, 10), 6_000);
  await site.stop();
  return disk;
}

/** Reads a registry that has lost its data, so that every registration is new. */
async function readAnew({ feed, clock }: Site, instances: readonly Instance[], thenMs = 1_000) {
  feed.seen({ services: [service], instances, registered: () => '1000' });
  await clock.advanceAsync(thenMs);
}

/** Other sites conclude an absence only from a healthy export. */
const healthOf = ({ engine }: Site): string => engine.exportSource.health.state;

async function startFollower(disk: MemoryDisk, isUnbroken = false) {
  const changes = new Emitter();
  const election = { isLeader: false, epoch: 2, onChange: changes.on };
  const site = await startReading(disk, { election, isUnbroken });
  return {
    ...site,
    mirror({ engine: { exportSource: log } }: Site) {
      site.engine.followerLog.snapshotBegin(log);
      site.engine.followerLog.upsert([...log.records()], 0);
      site.engine.followerLog.snapshotEnd(log, log.health);
    },
    lead() {
      election.isLeader = true;
      changes.emit();
    },
  };
}

it('waits for the slow applications after a reboot, until the last one is back', async () => {
  const site = await startReading(await diskWithTen());
  for (const back of [8, 9]) {
    await readAnew(site, range(1, back));
    expect(healthOf(site)).toBe('unknown');
    expect(site.engine.status()).toMatchObject({
      condition: { reason: 'waiting-for-owners', missing: { instances: 10 - back } },
      nativeInstances: back,
      missing: { instances: 0 },
    });
  }
  await readAnew(site, range(1, 10));
  expect([healthOf(site), site.engine.condition.state]).toEqual(['healthy', 'answering']);
});

it.each(['time', 'person'])('exports the rest as absent when a %s ends the wait', async (by) => {
  const site = await startReading(await diskWithTen());
  const { epoch, revision } = site.engine.exportSource;
  const changes = () => site.engine.exportSource.since({ epoch, revision }, 10);
  await readAnew(site, range(1, 9), ownersWaitMs - 1);
  expect(changes()).toEqual([]);
  await (by === 'time' ? site.clock.advanceAsync(1) : site.engine.stopWaiting());
  expect(changes()).toMatchObject([{ key: 'i/s/10', proof: 'absence' }]);
  expect(healthOf(site)).toBe('healthy');
});

it.each([false, true])(
  'sends a returned instance to a site whose snapshot lacked it (restart: %s)',
  async (restarts) => {
    const disk = await diskWithTen();
    let site = await startReading(disk);
    await readAnew(site, range(1, 9));
    const sent = Math.max(
      ...Array.from(site.engine.exportSource.records(), ({ revision }) => revision),
    );
    if (restarts) site = await site.stop().then(() => startReading(disk));
    await readAnew(site, range(1, 10));
    const returned = [...site.engine.exportSource.records()].find(({ key }) => key === 'i/s/10');
    // Its old revision was the next one.
    expect(returned?.revision).toBeGreaterThan(sent + 1);
  },
);

it('does not remove the service of missing instances when only copies are in it', async () => {
  const { engine, feed } = await startReading(await diskWithTen());
  const { epoch, revision } = engine.exportSource;
  const made = { ...service, properties: { [stampKeys.originCluster]: 'b' } };
  feed.seen({ services: [made], instances: [] });
  expect(engine.exportSource.since({ epoch, revision }, 10)).toEqual([]);
});

it.each([
  [8, 'unknown'],
  [7, 'healthy'],
])(
  'leaves only a mass loss to the guard after half the time: %i of 10 back',
  async (back, health) => {
    const site = await startReading(await diskWithTen());
    await readAnew(site, range(1, back), ownersWaitMs / 2 - 1);
    expect(healthOf(site)).toBe('unknown');
    await site.clock.advanceAsync(1);
    expect([healthOf(site), site.proven()]).toEqual([health, []]);
  },
);

it('waits at a registry that has no markers', async () => {
  const site = await startReading(await diskWithTen());
  site.feed.seen({ services: [service], instances: range(2, 10) });
  expect(healthOf(site)).toBe('unknown');
});

it('waits only for what is newer than all surviving registrations', async () => {
  const site = await startReading(await diskWithTen());
  await site.read(range(2, 9), 1_000);
  expect(site.proven()).toEqual(['i/s/1']);
  expect(site.engine.condition).toMatchObject({ missing: { instances: 1 } });
});

it('waits despite the markers if the registry was away at the start, but only for what is missing', async () => {
  for (const [first, health] of [
    [2, 'unknown'],
    [1, 'healthy'],
  ] as const) {
    const site = await startReading(await diskWithTen());
    site.feed.failed({ reason: 'unreachable', detail: '', interrupts: true });
    await site.read(range(first, 10), 1_000);
    expect(healthOf(site)).toBe(health);
  }
});

it('gives the owners their whole time after another outage', async () => {
  const site = await startReading(await diskWithTen());
  await readAnew(site, range(1, 8));
  site.feed.failed({ reason: 'unreachable', detail: '', interrupts: true });
  await site.clock.advanceAsync(ownersWaitMs);
  await readAnew(site, range(1, 8), ownersWaitMs - 1);
  expect(healthOf(site)).toBe('unknown');
});

it('waits again after a restart during a wait, whatever markers have survived', async () => {
  const disk = await diskWithTen();
  const first = await startReading(disk);
  await readAnew(first, range(3, 10), 10_000);
  await first.stop();
  // At Nacos, the copies that the first run has written again look like the old ones.
  const second = await startReading(disk);
  await second.read(range(3, 10), 1_000);
  expect([healthOf(second), second.proven()]).toEqual(['unknown', []]);
});

it('waits after a restore for what the backup does not know, unless the registry has kept its data', async () => {
  const kept = await startReading(await diskWithTen(), { isRestored: true });
  await kept.read(range(1, 12), 1_000);
  const lost = await startReading(await diskWithTen(), { isRestored: true });
  await readAnew(lost, range(1, 12));
  expect([kept, lost].map(healthOf)).toEqual(['healthy', 'unknown']);
  await lost.clock.advanceAsync(ownersWaitMs);
  expect(healthOf(lost)).toBe('healthy');
});

it('goes on waiting at a new leader, which got no record of the missing instances', async () => {
  const leader = await startReading(await diskWithTen());
  await readAnew(leader, range(1, 8));
  const disk = new MemoryDisk();
  const follower = await startFollower(disk);
  follower.mirror(leader);
  await readAnew(follower, range(1, 8));
  expect(follower.engine.condition).toMatchObject({ reason: 'waiting-for-owners' });
  await follower.stop();

  const next = await startFollower(disk);
  await readAnew(next, range(1, 8));
  next.lead();
  await next.clock.advanceAsync(15_000);
  expect(healthOf(next)).toBe('unknown');
  await next.clock.advanceAsync(ownersWaitMs);
  expect(healthOf(next)).toBe('healthy');
});

it('does not wait at a new leader for an instance that it has seen leaving', async () => {
  const follower = await startFollower(await diskWithTen());
  for (const last of [10, 9, 9]) await follower.read(range(1, last), 100);
  follower.lead();
  expect([healthOf(follower), follower.engine.exportSource.size]).toEqual(['healthy', 10]);
});

it('proves at a new leader what it has seen leaving while the former one was frozen', async () => {
  const leader = await startReading(new MemoryDisk());
  await leader.read(range(1, 10), 6_000);
  const follower = await startFollower(new MemoryDisk());
  follower.mirror(leader);
  await follower.read(range(1, 10), ownersWaitMs);
  for (const last of [8, 8, 9]) await follower.read(range(1, last), 100);
  follower.lead();
  expect(follower.proven()).toEqual(['i/s/10']);
});

it.each([
  ['a kill', 'single', 'healthy'],
  ['a kill', 'replica', 'healthy'],
  ['an outage before the kill', 'single', 'unknown'],
  ['an outage before the kill', 'replica', 'unknown'],
  ['an outage at the start', 'single', 'unknown'],
  ['an outage at the start', 'replica', 'unknown'],
])(
  'judges the newest by the history of the registry after %s: %s is %s',
  async (what, role, health) => {
    const outage = { reason: 'unreachable', detail: '', interrupts: true } as const;
    const disk = new MemoryDisk();
    const killed = await startReading(disk);
    await killed.read(range(1, 9), 6_000);
    await killed.read(range(1, 10), 0);
    if (what === 'an outage before the kill') killed.feed.failed(outage);
    await killed.clock.advanceAsync(2_000);

    const replica = role === 'replica' ? await startFollower(disk, true) : undefined;
    const site = replica ?? (await startReading(disk, { isUnbroken: true }));
    if (what === 'an outage at the start') site.feed.failed(outage);
    await site.read(range(1, 8), 100);
    replica?.lead();
    expect(healthOf(site)).toBe(health);
    expect(site.proven()).toEqual(
      role === 'single' && health === 'healthy' ? ['i/s/9', 'i/s/10'] : [],
    );
  },
);

it('lets other sites remove what has provably left, while it waits for the newest', async () => {
  const { engine, read, clock } = await startReading(await diskWithTen());
  await read(range(2, 9), 1_000);
  const log = engine.exportSource;
  const peerChanged = vi.fn();
  const peer = new PeerState('a', 0, clock, {
    peerChanged,
    serviceChanged: vi.fn(),
    reportTo: vi.fn(),
  });
  const removals = log.removed?.() ?? [];
  const earlier = removals.map((each) => ({ ...each, key: 'i/s/0', revision: 1 }));
  const left = () => ['i/s/0', 'i/s/1', 'i/s/10'].filter((key) => peer.hasLeft(key));
  peer.remove([...earlier, ...removals], 1);
  const health = decodeHealth(healthMessage(log.health));
  const beat = { receivedAtMs: 1, clockOffsetMs: 0, roundTripMs: 1, provenEqual: false };
  peer.heartbeat({ ...beat, position: log, health });
  expect(left()).toEqual([]);
  peerChanged.mockClear();
  peer.advance(log);
  expect([left(), peer.provesAbsence, peerChanged.mock.calls.length]).toEqual([
    ['i/s/1'],
    false,
    1,
  ]);
  peer.setStreamState('silent', '');
  expect(left()).toEqual([]);
});
