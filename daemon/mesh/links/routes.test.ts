import fc from 'fast-check';
import { expect, it } from 'vitest';
import { Member, type Routes } from '../../../proto/gen/syncer/link/v1/link.ts';
import { RouteTable, type Neighbour } from './routes.ts';

interface End extends Neighbour {
  isOpen: boolean;
  readonly inbox: Routes[];
}

/** Members named by their number, whose announcements wait until the test delivers them. */
function createMesh(relays: readonly boolean[], pinned: readonly string[] = []) {
  const tables = relays.map((isMirror, at) => {
    const self = Member.create({ id: `${at}`, site: `${at}`, relays: isMirror });
    return new RouteTable<End>(self, { pinned: () => pinned, onChange: () => undefined });
  });
  /** By `from to`. */
  const ends = new Map<string, End>();
  const toggle = (a: number, b: number): void => {
    const pairs =
      a === b
        ? []
        : ([
            [a, b],
            [b, a],
          ] as const);
    if (ends.has(`${a} ${b}`)) {
      const old = pairs.map(([from, to]) => [from, ends.get(`${from} ${to}`)!] as const);
      for (const [from, end] of old) tables[from]!.remove(end);
      for (const [from, to] of pairs) ends.delete(`${from} ${to}`);
      return;
    }
    for (const [from, to] of pairs) {
      const announce = (routes: Routes): void => void ends.get(`${to} ${from}`)!.inbox.push(routes);
      ends.set(`${from} ${to}`, { peer: tables[to]!.self, isOpen: true, inbox: [], announce });
    }
    for (const [from, to] of pairs) tables[from]!.add(ends.get(`${from} ${to}`)!);
  };
  /** Returns false if nothing waits. */
  const deliver = (choice = 0): boolean => {
    const waiting = [...ends].filter(([, { inbox }]) => inbox.length > 0);
    if (waiting.length === 0) return false;
    const [key, end] = waiting[choice % waiting.length]!;
    tables[Number.parseInt(key)]!.receive(end, end.inbox.shift()!);
    return true;
  };
  const settle = (): void => {
    while (deliver());
  };
  const relaysOf = (from: number, to: number): string[] | undefined =>
    tables[from]!.best.get(`${to}`)?.relays.map(({ id }) => id);
  return { tables, ends, toggle, deliver, settle, relaysOf };
}

it('ends with a shortest route to exactly the members that relays connect', () => {
  const node = fc.nat(5);
  const step = fc.oneof(
    fc.record({ link: fc.tuple(node, node) }),
    fc.record({ deliver: fc.nat() }),
    fc.record({ switches: node }),
  );
  const relays = fc.array(fc.boolean(), { minLength: 6, maxLength: 6 });
  fc.assert(
    fc.property(relays, fc.array(step, { maxLength: 80 }), (first, steps) => {
      const { tables, ends, toggle, deliver, settle, relaysOf } = createMesh(first);
      for (const one of steps) {
        if ('link' in one) toggle(...one.link);
        else if ('deliver' in one) deliver(one.deliver);
        else {
          const table = tables[one.switches]!;
          table.self = { ...table.self, relays: !table.self.relays };
        }
      }
      settle();
      for (const from of tables.keys()) {
        const hops = new Map([[from, 0]]);
        for (const [at, count] of hops) {
          if (at !== from && !tables[at]!.self.relays) continue;
          for (const to of tables.keys())
            if (ends.has(`${at} ${to}`) && !hops.has(to)) hops.set(to, count + 1);
        }
        for (const to of tables.keys()) {
          const expected = to === from || !hops.has(to) ? undefined : hops.get(to)! - 1;
          expect(relaysOf(from, to)?.length).toBe(expected);
        }
      }
    }),
  );
});

it('keeps its route while an equal one appears, and leaves a suspended link', () => {
  const { tables, ends, toggle, settle, relaysOf } = createMesh([false, true, true, false]);
  for (const relay of [2, 1]) {
    toggle(0, relay);
    toggle(relay, 3);
    settle();
  }
  expect(relaysOf(0, 3)).toEqual(['2']);
  const link = ends.get('0 2')!;
  link.isOpen = false;
  tables[0]!.reconsider(link);
  expect(relaysOf(0, 3)).toEqual(['1']);
});

it('prefers a pinned relay to a shorter route', () => {
  const { toggle, settle, relaysOf } = createMesh([false, true, true, false], ['2']);
  for (const [a, b] of [
    [0, 1],
    [1, 3],
    [0, 2],
    [2, 1],
  ] as const)
    toggle(a, b);
  settle();
  expect(relaysOf(0, 3)).toEqual(['2', '1']);
});

it('ignores a neighbour that announces itself as another site', () => {
  const { tables, toggle, settle, relaysOf } = createMesh([true, true]);
  toggle(0, 1);
  tables[1]!.self = { ...tables[1]!.self, site: 'other' };
  settle();
  expect(relaysOf(0, 1)).toBeUndefined();
});
