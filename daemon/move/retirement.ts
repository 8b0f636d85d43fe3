// What a syncer does when it learns that a move has ended, and one of its two sites is retired (`move.retired`). Pure.

import type { Move } from '../model/move.ts';
import { endedMoves, type RetirementFacts, type SuccessorsOf } from '../sync/views/ended-moves.ts';

export interface Retirement {
  /** Sites whose copies are to be removed here. */
  readonly close: readonly string[];
  /** This site is the retired one. */
  readonly leaves: boolean;
  /** What the setting of this site should be. The same object if it is right. */
  readonly move: Move | undefined;
}

export function assessRetirement(
  facts: RetirementFacts,
  successorsOf: SuccessorsOf = () => [],
): Retirement {
  const { cluster: own, move, peers } = facts;
  const peerOf = (site: string) => peers.find(({ cluster }) => cluster === site);
  const { told, sites } = endedMoves(facts, successorsOf);
  // The copies that replace theirs are not written during a pause.
  const close = sites.filter(
    (site) => peerOf(site)?.paused !== true || peerOf(site)?.copies === 0 || site === move?.retired,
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
