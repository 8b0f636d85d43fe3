// Decides whether the old registry can be switched off. Whatever is not known for sure prevents a yes. Pure.

import type {
  MoveCounts,
  MoveObstacle,
  MoveReport,
  MoveService,
  MoveSide,
} from '../../../proto/gen/syncer/control/v1/move.ts';
import type { MoveFacts } from '../../../proto/gen/syncer/replication/v1/replication.ts';
import { placeObstacles } from '../../../proto/text/move-text.ts';
import type { Gaps } from './content.ts';

export interface Findings {
  readonly from: MoveSide;
  readonly to: MoveSide;
  readonly counts: MoveCounts;
  /** How many applications and addresses the old registry names as its clients. */
  readonly clients: number;
  readonly rows: readonly MoveService[];
  /** Whether the operator has accepted the loss of what has this name. */
  readonly isLeftOut: (name: string) => boolean;
  /** `undefined` if one of the sites has not told what it has. */
  readonly gaps: Gaps | undefined;
  /** The sites whose calls through the pool do not reach the new site; `undefined` if it has not told. */
  readonly failingCallers: readonly string[] | undefined;
  readonly oldFacts: MoveFacts | undefined;
  /** Instances of the old site that are known here, with those that the report leaves out. */
  readonly knownAtOld: number;
}

const maxNames = 20;

export function judgeMove(findings: Findings): Pick<MoveReport, 'verdict' | 'obstacles'> {
  const { from, to, counts, clients, oldFacts, knownAtOld, gaps, failingCallers } = findings;
  const { copies = [], sites = [] } = oldFacts?.content ?? {};
  const hasThirdSites = copies.length + sites.length > 0;

  const outdated = [from, to].flatMap((side) => when(side.state !== 'current', side, side.state));
  if (outdated.length > 0) return { verdict: 'unknown', obstacles: outdated };

  const { hidden: hiddenAtOld = 0 } = from;
  // What rules hide at the new site may be the twins of what seems to be at the old one only, and of what is hidden there.
  const mayBeTwins = counts.onlyOld + hiddenAtOld <= (to.hidden ?? 0);
  const against = [
    ...(mayBeTwins ? [] : about(from, 'only-old', counts.onlyOld)),
    ...about(from, 'asked', clients),
    ...listing(to, 'unreached', gaps?.unreached ?? []),
    ...listing(to, 'lacking', gaps?.lacking ?? []),
    ...listing(to, 'uncallable', failingCallers?.filter((site) => !findings.isLeftOut(site)) ?? []),
    // A former name no longer matters once all its callers have moved.
    ...(hasThirdSites || from.instances + clients > 0 ? withStep(findings, 'name', 'renamed') : []),
    ...withStep(findings, 'group', 'own-group'),
  ];
  const doubts = [
    ...about(from, 'hidden', hiddenAtOld),
    ...when(from.hidden === undefined, from, 'hidden-unknown'),
    ...(mayBeTwins ? about(to, 'maybe-hidden', counts.onlyOld) : []),
    ...unseen(findings),
    ...when(gaps === undefined && hasThirdSites, to, 'uncompared'),
    ...when(failingCallers === undefined, to, 'calls-unknown'),
    ...when(oldFacts?.content === undefined && from.callers !== 'not-asked', from, 'no-facts'),
    ...when(from.callers === 'failed', from, 'callers-failed'),
    ...when(from.callers === 'not-asked', from, 'callers-not-asked'),
    ...about(from, 'may-ask', counts.maybeAsking),
  ];
  if (against.length > 0) return { verdict: 'no', obstacles: [...against, ...doubts] };
  if (doubts.length > 0) return { verdict: 'unknown', obstacles: doubts };

  const last = [
    // Its export, or the number of instances that it withholds, is still on the way.
    ...when((oldFacts?.instances ?? 0) > knownAtOld, from, 'incomplete'),
    // An empty registry is more likely the wrong namespace than the end of a move.
    ...when(to.instances + (to.hidden ?? 0) === 0, to, 'empty'),
  ];
  return { verdict: last.length > 0 ? 'unknown' : 'yes', obstacles: last };
}

/** What the old registry holds, or may hold, besides the services of the report. */
function unseen({ from, oldFacts, isLeftOut }: Findings): MoveObstacle[] {
  const { places = [] } = oldFacts?.content ?? {};
  return Object.entries(placeObstacles).flatMap(([code, kind]) => {
    const all = places.flatMap((place) => (place.kind === kind ? place.name : []));
    const names = all.filter((name) => name === '' || ![name, `${code}:${name}`].some(isLeftOut));
    // Facts without places only count their blind spots.
    const unnamed = kind === 'blind-spot' && all.length === 0 ? (oldFacts?.blindSpots ?? 0) : 0;
    return about(from, code, names.length + unnamed, names);
  });
}

function obstacle(
  { site }: MoveSide,
  code: string,
  count = 0,
  all: readonly string[] = [],
): MoveObstacle {
  const names = [...new Set(all)].filter((name) => name !== '').sort();
  return { code, site: site?.name ?? '', count, names: names.slice(0, maxNames) };
}

function when(isSo: boolean, side: MoveSide, code: string): MoveObstacle[] {
  return isSo ? [obstacle(side, code)] : [];
}

function about(
  side: MoveSide,
  code: string,
  count: number,
  names?: readonly string[],
): MoveObstacle[] {
  return count > 0 ? [obstacle(side, code, count, names)] : [];
}

function listing(side: MoveSide, code: string, names: readonly string[]): MoveObstacle[] {
  return about(side, code, names.length, names);
}

function withStep({ to, rows }: Findings, step: string, code: string): MoveObstacle[] {
  const found = rows.filter(({ nextStep }) => nextStep === step);
  return about(
    to,
    code,
    found.length,
    found.flatMap(({ stepNames }) => stepNames),
  );
}
