// The report of a move, from the services of both sites and what their syncers have told. Pure.

import type {
  MoveCounts,
  MoveReport,
  MoveRequest,
  MoveSide,
} from '../../../proto/gen/syncer/control/v1/move.ts';
import { moveStates } from '../../../proto/text/move-text.ts';
import type { Move, SiteService } from '../../model/move.ts';
import { compareStrings } from '../../support/compare-strings.ts';
import { pageOf } from '../../api/control/page-request.ts';
import { takePage } from '../../api/control/page.ts';
import type { Steps } from '../../support/steps.ts';
import { tellsCallers } from './caller-index.ts';
import { failingCallers } from './calls.ts';
import { clientFinder } from './clients.ts';
import { gapsBetween, type KnownNames } from './content.ts';
import { matchServices, type Match, type Matches, type Side } from './match-services.ts';
import { buildRow, type ServiceRow } from './service-rows.ts';
import { judgeMove } from './verdict.ts';

export interface ReportSide extends Side, Pick<MoveSide, 'state' | 'hidden'> {
  readonly own: boolean;
}

export interface ReportInput {
  readonly old: ReportSide;
  readonly fresh: ReportSide;
  /** The recorded move between the two sites. */
  readonly move: Move | undefined;
  readonly known: KnownNames;
  readonly nowMs: number;
}

const maxOtherCallers = 100;

/** Takes one step per service, which is shown as it is at its step. */
export function* buildReport(
  { old, fresh, move, known, nowMs }: ReportInput,
  request: Omit<MoveRequest, 'from' | 'to'>,
): Steps<MoveReport> {
  const matches = matchServices(old, fresh);
  const leftOut = leftOutOf(matches, [old, fresh], request.except);
  const listed = matches.all.filter((match) => !leftOut.has(match));
  // The list was split at commas, which the name of a key may contain.
  const except = `,${request.except.join(',')},`.toLowerCase();
  const isLeftOut = (name: string): boolean =>
    name !== '' && except.includes(`,${name.toLowerCase()},`);
  const clientsOf = clientFinder(matches, isLeftOut);
  const evidenceOf = (side: Side) => ({
    ...clientsOf(side),
    coverage: coverageOf(side),
    kind: side.kind,
  });
  const [atOld, atNew] = [evidenceOf(old), evidenceOf(fresh)];
  const named = Map.groupBy(fresh.facts?.services ?? [], ({ origins: [origin = 0] }) =>
    matches.byOrigin.get(origin),
  );
  const rows: ServiceRow[] = [];
  for (const match of listed) {
    yield;
    rows.push(buildRow(match, atOld, atNew, named.get(match) ?? []));
  }
  const [oldContent, newContent] = [old.facts?.content, fresh.facts?.content];
  const counts = countsOf(rows);
  const from = sideOf(
    old,
    sum(rows, (row) => row.atOld),
    nowMs,
  );
  const to = sideOf(
    fresh,
    sum(rows, (row) => row.atNew),
    nowMs,
  );
  const leftOutNames = [...leftOut].flatMap(
    (match) => (match.old[0] ?? match.new[0])?.here.name ?? [],
  );

  const text = request.text.toLowerCase();
  const wanted = rows.filter(
    ({ name, app, state }) =>
      (request.states.length === 0 || request.states.includes(state)) &&
      (name.toLowerCase().includes(text) || app.toLowerCase().includes(text)),
  );
  const page = yield* takePage(
    wanted,
    inOrder,
    pageOf({ ...request, sortBy: '', descending: false }),
  );
  return {
    from,
    to,
    recorded: move !== undefined,
    sinceMs: move?.sinceMs,
    measuredMs: nowMs,
    ...judgeMove({
      from,
      to,
      counts,
      clients: atOld.names.size,
      rows,
      oldFacts: old.facts,
      isLeftOut,
      gaps: oldContent && newContent && gapsBetween(oldContent, newContent, known, isLeftOut),
      failingCallers: failingCallers(old.facts?.calls, fresh.facts?.calls, known.sites),
      knownAtOld: sum(old.services, ({ instances }) => instances),
    }),
    counts,
    services: page.rows.map(({ onlyNew: _counted, ...row }) => row),
    total: page.total,
    otherCallers: atOld.unknownCallers.slice(0, maxOtherCallers),
    leftOut: leftOutNames.sort(),
  };
}

function leftOutOf(
  { all, byOrigin }: Matches,
  sides: readonly Side[],
  except: readonly string[],
): ReadonlySet<Match> {
  const isNamed = ({ here, exported }: SiteService): boolean =>
    except.some((name) => isSame(name, here.name) || isSame(name, exported.name));
  const servers = sides
    .flatMap(({ facts }) => facts?.services ?? [])
    .flatMap(({ isRegistry, origins }) => (isRegistry ? origins : []))
    .flatMap((digest) => byOrigin.get(digest) ?? []);
  return new Set([
    ...servers,
    ...all.filter((match) => [...match.old, ...match.new].some(isNamed)),
  ]);
}

function isSame(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

function coverageOf({ facts, kind }: Side): string {
  return facts?.callers ?? (kind === '' || tellsCallers(kind) ? 'not-asked' : 'never');
}

function sideOf(side: ReportSide, instances: number, nowMs: number): MoveSide {
  const { site: name, kind, own, state, hidden, facts } = side;
  return {
    site: { name, kind, own },
    state,
    instances,
    hidden,
    callers: coverageOf(side),
    missingCopies: facts?.missingCopies,
    exclusions: facts?.exclusions ?? [],
    provenEqualMs: facts?.provenAgoMs === undefined ? undefined : nowMs - facts.provenAgoMs,
  };
}

function countsOf(rows: readonly ServiceRow[]): MoveCounts {
  const count = (fits: (row: ServiceRow) => boolean): number => rows.filter(fits).length;
  return {
    notMoved: count(({ state }) => state === 'not-moved'),
    moving: count(({ state }) => state === 'moving'),
    twice: count(({ state }) => state === 'twice'),
    moved: count(({ state }) => state === 'moved'),
    onlyOld: sum(rows, (row) => row.onlyOld),
    onlyNew: sum(rows, (row) => row.onlyNew),
    asking: count(({ asks }) => asks === 'yes'),
    probablyAsking: count(({ asks }) => asks === 'probably'),
    maybeAsking: count(({ asks, atOld }) => asks === 'unknown' && atOld > 0),
    movedInstances: sum(rows, (row) => (row.state === 'moved' ? row.atNew : 0)),
    movedUnknown: count(({ asks, state }) => asks === 'unknown' && state === 'moved'),
    movedAsking: count(({ asks, state }) => asks === 'yes' && state === 'moved'),
    movedWithStep: count(({ nextStep, state }) => nextStep !== 'none' && state === 'moved'),
  };
}

const steps = [
  'name',
  'group',
  'point',
  'restart',
  'bring-up',
  'look-up',
  'turn-off',
  'move-callers',
  'remove-dead',
  'none',
];

function inOrder(left: ServiceRow, right: ServiceRow): number {
  return (
    moveStates.indexOf(left.state) - moveStates.indexOf(right.state) ||
    steps.indexOf(left.nextStep) - steps.indexOf(right.nextStep) ||
    right.onlyOld - left.onlyOld ||
    compareStrings(left.name, right.name) ||
    compareStrings(left.id, right.id)
  );
}

function sum<Item>(items: readonly Item[], count: (item: Item) => number): number {
  return items.reduce((total, item) => total + count(item), 0);
}
