// Compares a follower's export log with the leader's. Whatever the leader writes, and wherever its stream is cut, the
// two logs become equal, and a peer that moves from one to the other misses nothing.

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { ExportHealth, LogEntry, Position } from '../../model/records.ts';
import { defaultRules } from '../../model/rules.ts';
import { seededRandom } from '../../support/random.ts';
import { VirtualClock } from '../../support/virtual-clock.fixture.ts';
import { LocalView } from '../local/local-view.ts';
import { compileRules } from '../rules/rules.ts';
import { ExportLog } from './export-log.ts';
import { Exporter } from './exporter.ts';
import { endedGap } from './start-gap.fixture.ts';
import { FollowerLog, viewedWithinMs } from './follower-log.ts';
import { nullStore, OfferingLog } from './offers.ts';

const random = seededRandom(1);
const healthy = { state: 'healthy', reason: '' } as const;

async function freshLog(): Promise<ExportLog> {
  const log = new ExportLog('west', nullStore);
  await log.load(new Map());
  return log;
}

async function place(follows = () => true) {
  const [leader, follower] = [await freshLog(), await freshLog()];
  const clock = new VirtualClock();
  const mirror = new FollowerLog(follower, follows, clock);
  const at = (): Position => ({ epoch: leader.epoch, revision: leader.revision });
  /** Applies what the leader's stream sends: what is missing, or a snapshot if that is not known. */
  const stream = (cutAfter = Number.POSITIVE_INFINITY): void => {
    const { position } = mirror;
    const missing = position === undefined ? undefined : leader.since(position, 1_000);
    if (missing === undefined) {
      mirror.snapshotBegin(at());
      mirror.upsert([...leader.records()].slice(0, cutAfter), 0);
      if (leader.size <= cutAfter) mirror.snapshotEnd(at(), healthy);
      return;
    }
    for (const entry of missing.slice(0, cutAfter)) {
      if (entry.type === 'removal') mirror.remove([entry], 0);
      else mirror.upsert([entry], 0);
      mirror.advance({ epoch: leader.epoch, revision: entry.revision });
    }
    if (missing.length <= cutAfter) mirror.advance(at());
  };
  return { leader, follower, mirror, stream, clock };
}

const textsOf = (log: ExportLog): ReadonlyMap<string, string> =>
  new Map([...log.records()].map(({ key, payload }) => [key, Buffer.from(payload).toString()]));

function read(reader: Map<string, string>, entries: readonly LogEntry[]): void {
  for (const entry of entries) {
    if (entry.type === 'removal') reader.delete(entry.key);
    else reader.set(entry.key, Buffer.from(entry.payload).toString());
  }
}

const steps = fc.array(
  fc.oneof(
    fc.record({ type: fc.constant('write' as const), key: fc.nat(8), content: fc.nat(3) }),
    fc.record({ type: fc.constant('remove' as const), key: fc.nat(8) }),
    fc.record({ type: fc.constant('stream' as const), cutAfter: fc.option(fc.nat(4)) }),
  ),
  { maxLength: 60 },
);

describe('a follower’s export log', () => {
  it('knows to whom something was offered that has just left', async () => {
    const log = new OfferingLog('west', nullStore);
    await log.load(new Map());
    const mirror = new FollowerLog(log, () => true, new VirtualClock());
    const at = { epoch: 'e', revision: 1 };
    const head = { kind: 'instance', key: 'i/s/1', originTimeMs: 1 } as const;
    mirror.snapshotBegin(at);
    const payload = Buffer.from('x');
    mirror.upsert([{ ...head, revision: 1, hash: 1, payload, offeredTo: ['b'] }], 0);
    mirror.snapshotEnd(at, healthy);
    mirror.remove([{ ...head, revision: 2, proof: 'tombstone' }], 0);
    const told = (site: string) => log.offerFor(site).removed?.().length;
    expect([told('b'), told('c')]).toEqual([1, 0]);
  });

  it('keeps what the leader exported last when it takes over, until its own view must show it', async () => {
    const { leader, follower, mirror, stream, clock } = await place();
    const exporter = new Exporter(
      follower,
      new LocalView(),
      compileRules(defaultRules),
      endedGap(),
    );
    exporter.follow();
    exporter.condition({ state: 'answering' }, 0);
    leader.upsert('instance', 'i/s/old', Buffer.from('1'), 1);
    stream();
    clock.advance(viewedWithinMs + 1);
    leader.upsert('instance', 'i/s/new', Buffer.from('1'), 1);
    stream();
    const position = { epoch: leader.epoch, revision: leader.revision };
    const removed = (): readonly string[] | undefined =>
      follower.since(position, 9)?.map(({ type, key }) => `${type} ${key}`);
    const { newest } = mirror;
    exporter.lead(random, newest, 0);
    expect(removed()).toEqual(['removal i/s/old']);
    expect(textsOf(follower)).toEqual(new Map([['i/s/new', '1']]));
    exporter.confirm(newest, 0);
    expect(removed()).toEqual(['removal i/s/old', 'removal i/s/new']);
  });

  it('becomes equal to the leader’s, and serves a peer that comes from there', async () => {
    let moved = 0;
    await fc.assert(
      fc.asyncProperty(steps, fc.nat(60), async (list, moveAt) => {
        const { leader, follower, stream } = await place();
        const reader = new Map<string, string>();
        let position: Position = { epoch: leader.epoch, revision: 0 };
        for (const [index, step] of list.entries()) {
          if (step.type === 'stream') stream(step.cutAfter ?? undefined);
          else if (step.type === 'remove') leader.remove(`k${step.key}`, 'tombstone', 1);
          else leader.upsert('instance', `k${step.key}`, Buffer.from(`${step.content}`), 1);
          if (index === moveAt) {
            read(reader, leader.since(position, 1_000) ?? []);
            position = { epoch: leader.epoch, revision: leader.revision };
          }
        }
        stream();
        expect({ epoch: follower.epoch, revision: follower.revision }).toEqual({
          epoch: leader.epoch,
          revision: leader.revision,
        });
        expect(textsOf(follower)).toEqual(textsOf(leader));
        expect(follower.digests()).toEqual(leader.digests());
        expect(follower.ready).toBe(true);
        // The peer continues at the follower. If that does not know what is missing, it returns `undefined`.
        const missing = follower.since(position, 1_000);
        if (missing === undefined) return;
        read(reader, missing);
        expect(reader).toEqual(textsOf(leader));
        moved += 1;
      }),
    );
    expect(moved).toBeGreaterThan(10);
  });

  it('requests an interrupted snapshot again, and keeps what it has', async () => {
    const { leader, follower, mirror, stream } = await place();
    for (let key = 0; key < 5; key += 1) leader.upsert('instance', `k${key}`, Buffer.from('x'), 1);
    stream(2);
    expect(mirror.position).toBeUndefined();
    expect(follower.ready).toBe(false);
    stream();
    expect(follower.size).toBe(5);
    expect(mirror.position).toEqual({ epoch: leader.epoch, revision: leader.revision });
  });

  it('stays unchanged while the leader is silent, with unknown health', async () => {
    const { leader, follower, mirror, stream } = await place();
    leader.upsert('instance', 'k', Buffer.from('x'), 1);
    stream();
    expect(follower.health).toEqual(healthy);
    mirror.setStreamState('silent', 'no word for 10 s');
    expect(follower.health).toEqual({
      state: 'unknown',
      reason: 'the leader is not heard: no word for 10 s',
    });
    expect(follower.size).toBe(1);
  });

  it('accepts nothing from others while this replica leads', async () => {
    let follows = true;
    const { leader, follower, mirror, stream } = await place(() => follows);
    leader.upsert('instance', 'k', Buffer.from('x'), 1);
    stream();
    follows = false;
    const before = { epoch: follower.epoch, revision: follower.revision };
    mirror.snapshotBegin({ epoch: 'another', revision: 9 });
    mirror.upsert([{ ...leader.record('k')!, key: 'other', revision: 9 }], 0);
    mirror.remove(
      [{ kind: 'instance', key: 'k', revision: 10, proof: 'tombstone', originTimeMs: 1 }],
      0,
    );
    mirror.advance({ epoch: 'another', revision: 10 });
    mirror.snapshotEnd({ epoch: 'another', revision: 10 }, healthy);
    mirror.setStreamState('left', 'it stops');
    expect({ epoch: follower.epoch, revision: follower.revision }).toEqual(before);
    expect([...textsOf(follower).keys()]).toEqual(['k']);
    expect(follower.health).toEqual(healthy);
  });
});

it('goes on reporting its own links', async () => {
  const { leader, follower, mirror } = await place();
  const position = { epoch: leader.epoch, revision: leader.revision };
  const links = [{ cluster: 'east', state: 'connected', sinceMs: 1 }] as const;
  follower.updateHealth({ links });
  mirror.snapshotBegin(position);
  mirror.snapshotEnd(position, { ...healthy, links: [{ ...links[0], state: 'silent' }] });
  expect(follower.health).toEqual({ ...healthy, links });
});

it('becomes healthy only with the records that the heartbeat of the leader counts', async () => {
  const { leader, follower, mirror, stream } = await place();
  const beat = (health: ExportHealth): void =>
    mirror.heartbeat({
      position: { epoch: leader.epoch, revision: leader.revision },
      health,
      clockOffsetMs: 0,
      roundTripMs: 0,
      provenEqual: false,
      receivedAtMs: 0,
    });
  stream();
  beat({ state: 'unknown', reason: 'waiting-for-owners' });
  leader.upsert('instance', 'i/s/awaited', Buffer.from('back'), 0);
  beat(healthy);
  expect(follower.health.state).toBe('unknown');
  // Later changes do not put it off.
  leader.upsert('instance', 'i/s/later', Buffer.from('new'), 0);
  beat(healthy);
  stream(1);
  expect([...textsOf(follower).keys()]).toEqual(['i/s/awaited']);
  expect(follower.health.state).toBe('healthy');
});
