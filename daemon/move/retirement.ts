// What a syncer does when it learns that a move has ended, and one of its two sites is retired (`move.retired`). Pure.

import { isBetween, type Move } from '../model/move.ts';
import type { PeerStatus } from '../sync/types.ts';

export interface RetirementFacts {
  readonly cluster: string;
  /** The setting of this site. */
  readonly move?: Move | undefined;
  readonly peers: readonly Pick<
    PeerStatus,
    'cluster' | 'link' | 'move' | 'isWhole' | 'copies' | 'paused'
  >[];
}

export interface Retirement {
  /** Sites whose copies are to be removed here. */
  readonly close: readonly string[];
  /** This site is the retired one. */
  readonly leaves: boolean;
  /** What the setting of this site should be. The same object if it is right. */
  readonly move: Move | undefined;
}

export function assessRetirement(
  { cluster: own, move, peers }: RetirementFacts,
  successorsOf: (site: string) => readonly string[] = () => [],
): Retirement {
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
  const close = [...new Set(ended.flatMap(({ retired }) => retired ?? []))]
    // The copies that replace theirs are not written during a pause.
    .filter(
      (site) =>
        peerOf(site)?.paused !== true || peerOf(site)?.copies === 0 || site === move?.retired,
    );
  return { close, leaves: move?.retired === own, move: move && updated(move) };

  function updated(setting: Move): Move | undefined {
    const { from, to, retired } = setting;
    if (retired === undefined) {
      // The new site goes on telling it, for sites that are away now.
      const isOver = told.some((one) => one.from === from && one.to === to && one.retired === from);
      return isOver ? { ...setting, retired: from } : setting;
    }
    // Somebody uses the name again. Its next absence must not remove its copies.
    const peer = peerOf(retired);
    const isBack =
      peer?.link === 'connected' && peer.isWhole === true && peer.move?.retired !== retired;
    return isBack ? undefined : setting;
  }
}
