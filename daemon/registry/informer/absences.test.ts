import { describe, expect, it } from 'vitest';
import { Absences } from './absences.ts';
import { answered, unseen, type Circumstances, type Continuity } from './trust.ts';

interface Entry {
  readonly key: string;
  readonly leaseMs: number;
  readonly lastPresentMs: number;
  readonly deregistered?: boolean;
  readonly isYoung?: boolean;
}

/** A registry of named entries that answers each 200 ms, and what is removed from it. */
function scene(names: readonly string[]) {
  const absences = new Absences<Entry>();
  const listed = new Set(names);
  const missing = new Map<string, Entry>();
  let continuity: Continuity = unseen;
  let nowMs = 0;
  const poll = (overrides: Partial<Circumstances> = {}) => {
    nowMs += 200;
    continuity = answered(continuity, nowMs);
    absences.keepOnly([...missing.values()]);
    const open = [...missing.values()].filter((entry) => absences.of(entry) === undefined);
    absences.listed = listed.size;
    absences.addLost(open, 'absent', nowMs);
    const defaults = { empty: listed.size === 0, lastEmptyMs: undefined, serversDiffer: false };
    const { gone, matured } = absences.judge(() => ({
      ...defaults,
      totalsAgree: true,
      nowMs,
      continuity,
      ...overrides,
    }));
    for (const { entry } of gone) {
      absences.forget(entry);
      missing.delete(entry.key);
    }
    expect(matured).toEqual([]);
    return gone.map(({ entry, proof }) => `${entry.key} ${proof}`);
  };
  poll();
  return {
    poll,
    wait(ms: number) {
      for (let waited = 0; waited < ms; waited += 200) poll();
    },
    freeze: (ms: number) => void (nowMs += ms),
    come: (...ids: string[]) => ids.forEach((id) => listed.add(id)),
    go(ids: readonly string[], more: Partial<Entry> = {}) {
      for (const id of ids) {
        listed.delete(id);
        missing.set(id, { key: id, leaseMs: 120_000, lastPresentMs: nowMs, ...more });
      }
    },
  };
}

const many = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`);

describe('what leaves a registry that answers', () => {
  it('is believed at once in a restart loop: as many are there as before', () => {
    const { poll, come, go, wait } = scene(many('a', 3));
    for (const [old, next] of ['ab', 'bc', 'cd', 'de']) {
      go(many(old!, 3));
      come(...many(next!, 3));
      expect(poll()).toEqual(many(old!, 3).map((id) => `${id} tombstone`));
      wait(3_800);
    }
  });

  it('is believed at once while short-lived ones come and go beside lasting ones', () => {
    const { poll, come, go } = scene(many('lasting', 20));
    for (let index = 0; index < 100; index++) {
      come(`short${index}`);
      if (index >= 15) go([`short${index - 15}`]);
      expect(poll()).toEqual(index >= 15 ? [`short${index - 15} tombstone`] : []);
    }
  });

  it('waits when most is gone at once, until as many are there again', () => {
    const { poll, come, go } = scene(many('old', 10));
    go(many('old', 10));
    expect(poll()).toEqual([]);
    come(...many('new', 9));
    expect(poll()).toEqual([]);
    come('new9');
    expect(poll()).toEqual(many('old', 10).map((id) => `${id} tombstone`));
  });

  it('goes at once, however much it is, where the registry shows that it was deregistered', () => {
    const { poll, go } = scene(many('a', 10));
    go(many('a', 10), { deregistered: true });
    expect(poll({ serversDiffer: true, totalsAgree: false })).toHaveLength(10);
  });

  it('does not count what was deregistered as lost', () => {
    const { poll, go } = scene(many('a', 20));
    go(many('a', 12), { deregistered: true });
    go(['a19']);
    expect(poll()).toContain('a19 tombstone');
  });
});

describe('what leaves a registry that was frozen for half a lease', () => {
  it('is believed at once if its lease cannot have ended, while the others wait', () => {
    const { poll, go, wait, freeze } = scene(['young', ...many('old', 3)]);
    freeze(60_000);
    wait(5_000);
    go(['young'], { isYoung: true });
    go(['old0']);
    expect(poll()).toEqual(['young tombstone']);
  });

  it('waits if it was not seen since, because the process may have been replaced', () => {
    const { poll, go, freeze } = scene(['young', ...many('old', 3)]);
    freeze(60_000);
    go(['young'], { isYoung: true });
    expect(poll()).toEqual([]);
  });
});
