// Decides whether the old registry can be switched off. Whatever is not known for sure prevents a yes. Pure.

import type {
  MoveCounts,
  MoveObstacle,
  MoveReport,
  MoveSide,
} from '../../../../proto/gen/syncer/control/v1/move.ts';
import type { MoveFacts } from '../../../../proto/gen/syncer/replication/v1/replication.ts';

export interface Findings {
  readonly from: MoveSide;
  readonly to: MoveSide;
  readonly counts: MoveCounts;
  /** How many applications and addresses the old registry names as its clients. */
  readonly clients: number;
  readonly oldFacts: MoveFacts | undefined;
  /** Instances of the old site that are known here, with those that the report leaves out. */
  readonly knownAtOld: number;
}

export function judgeMove(findings: Findings): Pick<MoveReport, 'verdict' | 'obstacles'> {
  const { from, to, counts, clients, oldFacts, knownAtOld } = findings;
  const about = (side: MoveSide, code: string, count: number): MoveObstacle[] =>
    count > 0 ? [{ code, site: side.site?.name ?? '', count }] : [];
  const when = (isSo: boolean, side: MoveSide, code: string): MoveObstacle[] =>
    isSo ? [{ code, site: side.site?.name ?? '', count: 0 }] : [];

  const outdated = [from, to].flatMap((side) => when(side.state !== 'current', side, side.state));
  if (outdated.length > 0) return { verdict: 'unknown', obstacles: outdated };

  const { hidden: hiddenAtOld = 0 } = from;
  // What rules hide at the new site may be the twins of what seems to be at the old one only, and of what is hidden there.
  const mayBeTwins = counts.onlyOld + hiddenAtOld <= (to.hidden ?? 0);
  const against = [
    ...(mayBeTwins ? [] : about(from, 'only-old', counts.onlyOld)),
    ...about(from, 'asked', clients),
  ];
  const doubts = [
    ...about(from, 'hidden', hiddenAtOld),
    ...when(from.hidden === undefined, from, 'hidden-unknown'),
    ...(mayBeTwins ? about(to, 'maybe-hidden', counts.onlyOld) : []),
    ...about(from, 'blind-spots', oldFacts?.blindSpots ?? 0),
    ...when(oldFacts === undefined && from.callers !== 'not-asked', from, 'no-facts'),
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
