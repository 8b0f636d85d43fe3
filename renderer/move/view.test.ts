import { expect, it } from 'vitest';
import {
  ListMovesResponse,
  MoveCounts,
  MoveReport,
  MoveService,
} from '../../proto/gen/syncer/control/v1/move.ts';
import { createTranslator } from '../../proto/text/translate.ts';
import { chooseHeading, type Known } from './heading.ts';
import { endsOf, pairOf, qualifiersOf, rowsOf, segmentsOf } from './view.ts';

const t = createTranslator('en');
const [old, fresh] = [
  { name: 'east', kind: 'eureka', own: true },
  { name: 'east-2', kind: 'nacos', own: false },
];
const ready = MoveReport.fromPartial({
  from: { site: old, state: 'current' },
  to: { site: fresh, state: 'current' },
  recorded: true,
  verdict: 'yes',
});
const list = ListMovesResponse.fromPartial({ moves: [{ from: 'east', to: 'east-2' }] });

it('shows the sites of the address, or else the recorded move', () => {
  expect(pairOf({ from: 'a', to: 'b' }, list)).toEqual({ from: 'a', to: 'b' });
  expect(pairOf({ from: 'a' }, list)).toEqual({ from: 'east', to: 'east-2' });
  expect(pairOf({ view: 'choose' }, list)).toBeUndefined();
});

it('draws each of a few services, and each state of many', () => {
  const drawn = (counts: Partial<MoveCounts>) =>
    segmentsOf(MoveCounts.fromPartial(counts)).map(({ state, count }) => `${state} ${count}`);
  expect(drawn({ moved: 2, notMoved: 1 })).toEqual(['moved 1', 'moved 1', 'not-moved 1']);
  expect(drawn({ moved: 4_999, notMoved: 1 })).toEqual(['moved 4999', 'not-moved 1']);
});

it('folds moved services, but hides none that needs a step or was searched for', () => {
  const report = MoveReport.fromPartial({
    counts: { notMoved: 1, moved: 30 },
    total: 31,
    services: [
      { name: 'a', state: 'not-moved', nextStep: 'point' },
      { name: 'b', state: 'moved', nextStep: 'move-callers' },
      { name: 'c', state: 'moved', nextStep: 'none' },
    ],
  });
  expect(rowsOf(report, false)).toMatchObject({
    open: [{ name: 'a' }, { name: 'b' }],
    more: 0,
    folded: { count: 30, isLoaded: false },
  });
  expect(rowsOf(report, true)).toEqual({ open: report.services, more: 28 });
});

it('tells services of the same name apart', () => {
  const services = [
    { id: '1', name: 'a', app: 'shop', environment: 'testing' },
    { id: '2', name: 'a', app: 'bank' },
    { id: '3', name: 'b', app: 'bank' },
  ].map((one) => MoveService.fromPartial(one));
  expect(Object.fromEntries(qualifiersOf(services))).toEqual({ 1: 'shop · testing', 2: 'bank' });
});

it('lets the new site finish only when the syncer of the old one is gone', () => {
  const atNew = (state: string) =>
    MoveReport.fromPartial({ recorded: true, from: { state }, to: { site: { own: true } } });
  expect(endsOf(ready)).toEqual({ finish: true, cancel: true });
  expect(endsOf({ ...ready, recorded: false })).toEqual({ finish: false, cancel: false });
  expect(['current', 'silent'].map((state) => endsOf(atNew(state)).finish)).toEqual([false, true]);
});

it('does not keep a verdict that is out of date, or that of a move that is ending', () => {
  const known: Known = {
    list,
    pair: list.moves[0],
    report: ready,
    isCurrent: true,
    ending: undefined,
  };
  const toneOf = (change: Partial<Known>) =>
    chooseHeading({ ...known, ...change }, t, String)?.tone;
  const secondDaemon = { site: 'east-2', state: 'finishing', problem: '', dataDirectory: '' };
  expect(toneOf({})).toBe('good');
  expect(toneOf({ isCurrent: false })).toBe('unknown');
  expect(toneOf({ list: { ...list, secondDaemon } })).toBe('busy');
});
