// Which moves have ended, by the setting of this site and by what other sites tell. Pure.

import { isBetween, type Move } from '../../model/move.ts';
import type { PeerStatus } from '../types.ts';

export interface RetirementFacts {
  readonly cluster: string;
  /** The setting of this site. */
  readonly move?: Move | undefined;
  readonly peers: readonly Pick<
    PeerStatus,
    'cluster' | 'link' | 'move' | 'isWhole' | 'copies' | 'paused'
  >[];
}

export type SuccessorsOf = (site: string) => readonly string[];

/** Returns the sites that moves have retired, and the moves whose end other sites have told. */
export function endedMoves(
  { cluster: own, move, peers }: RetirementFacts,
  successorsOf: SuccessorsOf,
) {
  const peerOf = (site: string | undefined) => peers.find(({ cluster }) => cluster === site);
  const isGone = ({ from, to, retired }: Move): boolean =>
    (retired === from || retired === to) &&
    retired !== own &&
    peerOf(retired)?.link !== 'connected';
  // Anybody can announce a move. So a site loses copies on the word of another only if it has named that move, too,
  // or if the other is its successor.
  const hasAgreed = ({ from, to, retired }: Move): boolean => {
    if (retired === from && successorsOf(from).includes(to)) return true;
    const peer = peerOf(retired);
    return peer?.copies === 0 || (peer?.move !== undefined && isBetween(peer.move, from, to));
  };
  // Only the two sites of a move decide. What a site said before it went away counts only for itself.
  const told = peers.flatMap(({ cluster, link, move: theirs }) => {
    if (theirs === undefined || ![theirs.from, theirs.to].includes(cluster)) return [];
    const counts = link === (theirs.retired === cluster ? 'left' : 'connected');
    return counts && isGone(theirs) && hasAgreed(theirs) ? [theirs] : [];
  });
  const ended = move !== undefined && isGone(move) ? [move, ...told] : told;
  return { told, sites: [...new Set(ended.flatMap(({ retired }) => retired ?? []))] };
}
