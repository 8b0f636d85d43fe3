import { beforeEach, describe, expect, it } from 'vitest';
import {
  createConsumersLog,
  tableOf,
  unexplainedSeconds,
  type ConsumersLog,
} from './consumers-log.ts';

const address = '10.0.0.1:80';

describe('the log of what consumers could read', () => {
  let nowMs: number;
  let log: ConsumersLog;
  let atHome: boolean;
  beforeEach(() => {
    nowMs = 0;
    atHome = true;
    log = createConsumersLog({ nowMs: () => nowMs, allowanceMs: 2_000, recoveryMs: 5_000 });
  });
  /** Looks at both sites once a second. */
  const look = (seconds: number, ...shown: string[]): void => {
    for (let count = 0; count < seconds; count += 1) {
      nowMs += 1_000;
      log.look('west', 0, new Set(atHome ? [address] : []));
      log.look('east', 0, new Set(shown));
    }
  };
  const found = () =>
    log.episodes.map((one) => [one.kind, one.explainedMs / 1_000, unexplainedSeconds(one)]);

  it('finds nothing if every change arrives in time', () => {
    log.lives('west', address);
    look(2);
    look(5, address);
    log.ends(address, 'left');
    look(2, address);
    look(5);
    expect(found()).toEqual([]);
    expect(log.lookedSeconds).toBe(13);
  });

  it('counts late, vanished and dead instances', () => {
    log.lives('west', address);
    look(5);
    look(2, address);
    look(3);
    look(1, address);
    log.ends(address, 'left');
    atHome = false;
    look(7, address);
    look(1);
    expect(found()).toEqual([
      ['late', 0, 2],
      ['vanished', 0, 2],
      ['dead', 0, 4],
    ]);
    expect(tableOf(log).at(-1)).toBe('| east | vanished | 0 | 2 | 2.0 |');
  });

  it('does not take an old copy in a slow reading for the copy of a restarted instance', () => {
    log.lives('west', address);
    look(1, address);
    nowMs += 3_000;
    log.look('east', 0, new Set([address]), 2_500);
    look(2);
    look(1, address);
    expect(found().map(([kind]) => kind)).toEqual(['late']);
  });

  it('accepts a stopped syncer as a reason for late and dead instances, but not for vanished ones', () => {
    const over = log.fault({ what: 'killed', sites: ['east'] });
    log.lives('west', address);
    look(4);
    look(1, address);
    look(3);
    over();
    expect(found()).toEqual([
      ['late', 1, 0],
      ['vanished', 0, 1],
    ]);
  });

  it.each([
    [2, []],
    [4, [['vanished', 0, 3]]],
  ])('judges a copy that goes %d looks before its own site is seen to lack it', (looks, wrong) => {
    log.lives('west', address);
    look(4, address);
    look(looks);
    atHome = false;
    look(2);
    expect(found()).toEqual(wrong);
  });

  it('does not accept a fault as a reason long after its end', () => {
    log.lives('west', address);
    look(3, address);
    const over = log.fault({ what: 'killed', sites: ['west'] });
    log.ends(address, 'left');
    atHome = false;
    look(4, address);
    over();
    look(10, address);
    look(1);
    expect(found()).toEqual([['dead', 4, 7]]);
  });

  it('counts a crashed instance as dead once its own registry has dropped it', () => {
    log.lives('west', address);
    look(1, address);
    log.ends(address, 'crashed');
    look(10, address);
    expect(found()).toEqual([]);
    expect([log.lingering(9_000), log.lingering(11_000)]).toEqual([[address], []]);
    atHome = false;
    look(5, address);
    expect(found()).toEqual([['dead', 0, 1]]);
    expect(log.lingering(0)).toEqual([]);
  });

  it('names the servers that have stopped answering, or have never answered', () => {
    look(1);
    nowMs += 3_000;
    expect(log.silent('west', 2, 4_000)).toEqual(['west/1']);
    expect(log.silent('west', 2, 2_000)).toEqual(['west/0', 'west/1']);
  });

  it('counts an instance that has left as alive while its own registry still lists it', () => {
    log.lives('west', address);
    look(3, address);
    log.ends(address, 'left');
    look(10, address);
    expect(found()).toEqual([]);
  });

  it.each([
    [1, []],
    [4, [['dead', 0, 4]]],
  ])(
    'accepts the return of a dead copy only just before its own registry lists it again (%i s)',
    (seconds, wanted) => {
      log.lives('west', address);
      look(3, address);
      log.ends(address, 'left');
      atHome = false;
      look(5);
      look(seconds, address);
      atHome = true;
      look(3, address);
      expect(found()).toEqual(wanted);
    },
  );

  it('does not expect copies of an instance that its own registry has lost', () => {
    log.lives('west', address);
    look(4, address);
    atHome = false;
    look(5);
    atHome = true;
    look(2);
    look(3, address);
    expect(found()).toEqual([]);
  });
});
