// Finds the few rules that may match a service. Trying each of 1,000 rules on each of 7,500 services takes seconds.

import type { ServiceMatch } from '../../model/rules.ts';
import { namesOf } from './dubbo-names.ts';
import type { Tagged } from './verdict.ts';

/** Rules are found by a piece of this length of their pattern for the service or the app. */
const pieceLength = 4;
const bitsPerCharacter = 7;
const pieceMask = 2 ** (pieceLength * bitsPerCharacter) - 1;
/** Trying this many rules is faster than looking for them. */
const fewRules = 32;

/** Returns a function that gives the ascending positions of all matches that may fit one of some services. */
export function indexMatches(
  matches: readonly ServiceMatch[],
): (services: readonly Tagged[]) => readonly number[] {
  const all = [...matches.keys()];
  if (all.length <= fewRules) return () => all;
  const always: number[] = [];
  const byPiece = new Map<number, number[]>();
  const sharing = (piece: number): number => byPiece.get(piece)?.length ?? 0;
  for (const [position, { service = '', app = '' }] of matches.entries()) {
    // Whatever fits a pattern contains each text between its wildcards.
    const pieces = piecesOf(`${service}*${app}`.split(/[*?]/));
    const [rarest] = pieces.sort((one, other) => sharing(one) - sharing(other));
    if (rarest === undefined) always.push(position);
    else if (byPiece.has(rarest)) byPiece.get(rarest)?.push(position);
    else byPiece.set(rarest, [position]);
  }
  return (services) => {
    const found = new Set(always);
    for (const service of services) {
      for (const piece of piecesOf([...namesOf(service), service.app]))
        for (const position of byPiece.get(piece) ?? []) found.add(position);
    }
    return [...found].sort((a, b) => a - b);
  };
}

/** Returns a hash of each piece, which is cheaper than its text. Pieces that share one only add a rule to try. */
function piecesOf(texts: readonly string[]): number[] {
  const pieces: number[] = [];
  for (const text of texts) {
    for (let at = 0, hash = 0; at < text.length; at++) {
      hash = ((hash << bitsPerCharacter) ^ text.charCodeAt(at)) & pieceMask;
      if (at >= pieceLength - 1) pieces.push(hash);
    }
  }
  return pieces;
}
