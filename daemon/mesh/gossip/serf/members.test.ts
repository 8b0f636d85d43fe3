import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import type { Node } from '../memberlist/node.ts';
import { LamportClock } from './lamport.ts';
import { MemberTable } from './members.ts';
import { encodeTags } from './tags.ts';

const hour = 3_600_000;

function node(name: string, state: Node['state'] = 'alive'): Node {
  return {
    name,
    addr: Uint8Array.of(10, 0, 0, 1),
    port: 7946,
    meta: encodeTags({ of: name }),
    versions: { pMin: 1, pMax: 5, pCur: 2, dMin: 2, dMax: 5, dCur: 4 },
    state,
  };
}

function setUp(): {
  table: MemberTable;
  clock: VirtualClock;
  lamport: LamportClock;
  changes: string[];
  refuted: () => number;
} {
  const clock = new VirtualClock();
  const lamport = new LamportClock();
  const changes: string[] = [];
  let refuted = 0;
  const table = new MemberTable({
    self: 'me',
    clock,
    lamport,
    retention: { reconnectTimeoutMs: 24 * hour, tombstoneTimeoutMs: 24 * hour },
    changed: (change, member) => changes.push(`${change} ${member.name} ${member.status}`),
    refute: () => (refuted += 1),
    isLeaving: () => false,
  });
  table.nodeJoined(node('me'));
  changes.length = 0;
  return { table, clock, lamport, changes, refuted: () => refuted };
}

describe('MemberTable', () => {
  it('reports a death as a failure, but after a leave intent as a departure', () => {
    const { table, changes } = setUp();
    for (const name of ['a', 'b', 'c']) table.nodeJoined(node(name));
    table.nodeLeft(node('a', 'dead'));
    expect(table.leaveIntent('b', 5, false)).toBe(true);
    expect(table.get('b')?.status).toBe('leaving');
    table.nodeLeft(node('b', 'dead'));
    table.nodeLeft(node('c', 'left'));
    expect(['a', 'b', 'c'].map((name) => table.get(name)?.status)).toEqual([
      'failed',
      'left',
      'left',
    ]);
    expect(changes.slice(3)).toEqual([
      'failed a failed',
      'updated b leaving',
      'left b left',
      'left c left',
    ]);
    table.nodeJoined(node('a'));
    expect(table.get('a')).toMatchObject({ status: 'alive', tags: { of: 'a' } });
  });

  it('applies the newest intent that arrived before its member', () => {
    const { table } = setUp();
    expect(table.joinIntent('late', 3)).toBe(true);
    expect(table.leaveIntent('late', 5, false)).toBe(true);
    expect(table.joinIntent('late', 4)).toBe(false);
    table.nodeJoined(node('late'));
    expect(table.get('late')).toMatchObject({ status: 'leaving', statusLTime: 5 });
    expect(table.joinIntent('late', 6)).toBe(true);
    expect(table.get('late')?.status).toBe('alive');
  });

  it('passes on only what changed something, and nothing from a merge', () => {
    const { table, lamport } = setUp();
    table.nodeJoined(node('a'));
    expect(table.leaveIntent('a', 5, false)).toBe(true);
    expect(table.leaveIntent('a', 5, false)).toBe(false);
    table.nodeLeft(node('a', 'dead'));
    // Two members that merge each other's tombstones must not keep increasing the clock.
    const before = lamport.time;
    for (let round = 0; round < 100; round += 1) {
      table.mergeLeft('a', table.get('a')?.statusLTime ?? 0);
    }
    expect(table.get('a')?.statusLTime).toBe(5);
    expect(lamport.time - before).toBeLessThanOrEqual(1);
  });

  it('accepts a join intent one newer than a leave, in whatever order they arrive', () => {
    const { table } = setUp();
    table.nodeJoined(node('a'));
    table.mergeLeft('a', 5);
    expect(table.get('a')?.status).toBe('leaving');
    expect(table.joinIntent('a', 6)).toBe(true);
    expect(table.get('a')?.status).toBe('alive');
    // A member that has the join intent but has not seen the member alive yet still reports that it
    // left.
    table.mergeLeft('a', 6);
    expect(table.get('a')?.status).toBe('alive');
  });

  it('marks a failed member as left if a push/pull says so, but not a returning one', () => {
    const { table } = setUp();
    table.nodeJoined(node('a'));
    table.joinIntent('a', 4);
    table.nodeLeft(node('a', 'dead'));
    table.mergeLeft('a', 4);
    expect(table.get('a')).toMatchObject({ status: 'left', isRejoining: false });
    table.joinIntent('a', 8);
    expect(table.get('a')).toMatchObject({ status: 'left', isRejoining: true });
    table.nodeJoined(node('a'));
    expect(table.get('a')).toMatchObject({ status: 'alive', isRejoining: false });
  });

  it('contradicts a leave intent about this member', () => {
    const { table, refuted } = setUp();
    expect(table.leaveIntent('me', 9, true)).toBe(false);
    expect(refuted()).toBe(1);
    expect(table.get('me')?.status).toBe('alive');
  });

  it('prunes failed members at once, and live ones when they have left', () => {
    const { table, changes } = setUp();
    table.nodeJoined(node('a'));
    table.nodeJoined(node('b'));
    table.nodeLeft(node('a', 'dead'));
    table.leaveIntent('a', 7, true);
    expect(table.get('a')).toBeUndefined();
    table.leaveIntent('b', 8, true);
    expect(table.get('b')?.status).toBe('leaving');
    table.nodeLeft(node('b', 'dead'));
    expect(table.get('b')).toBeUndefined();
    expect(changes.filter((change) => change.startsWith('reaped'))).toHaveLength(2);
  });

  it('forgets failed and left members after a day, and intents after five minutes', () => {
    const { table, clock } = setUp();
    table.nodeJoined(node('a'));
    table.nodeJoined(node('b'));
    table.nodeLeft(node('a', 'dead'));
    table.nodeLeft(node('b', 'left'));
    table.joinIntent('nobody', 3);
    clock.advance(6 * 60_000);
    table.reap();
    expect([table.size, table.waitingIntents]).toEqual([3, 0]);
    clock.advance(24 * hour);
    table.reap();
    expect(table.size).toBe(1);
  });

  it('limits the intents of unknown members, and refuses time jumps', () => {
    const { table } = setUp();
    for (let index = 0; index < 10_000; index += 1) table.joinIntent(`x${index}`, 1);
    expect(table.waitingIntents).toBe(4096);
    expect(table.joinIntent('me', Number.MAX_SAFE_INTEGER)).toBe(false);
    expect(table.leaveIntent('me', Number.MAX_SAFE_INTEGER, false)).toBe(false);
  });

  it('passes an intent on at most once, in any order of events', () => {
    const intent = fc.record({
      kind: fc.constantFrom('join', 'leave', 'nodeJoined', 'nodeLeft'),
      name: fc.constantFrom('a', 'b'),
      lTime: fc.integer({ min: 1, max: 30 }),
    });
    fc.assert(
      fc.property(fc.array(intent, { maxLength: 100 }), (steps) => {
        const { table } = setUp();
        const passed: string[] = [];
        for (const { kind, name, lTime } of steps) {
          if (kind === 'nodeJoined') table.nodeJoined(node(name));
          else if (kind === 'nodeLeft') table.nodeLeft(node(name, 'dead'));
          else {
            const isNew =
              kind === 'join'
                ? table.joinIntent(name, lTime)
                : table.leaveIntent(name, lTime, false);
            if (isNew) passed.push(`${name} ${lTime}`);
          }
        }
        expect(new Set(passed).size).toBe(passed.length);
      }),
    );
  });
});
