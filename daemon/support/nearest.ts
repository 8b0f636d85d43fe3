// Finds the closest valid word for a wrong one.

import editDistance from 'damerau-levenshtein';

/**
 * Returns the closest candidate, ignoring case. If exactly one begins with the whole word (`--join` of `--join-addr`),
 * it is that one, otherwise the one with the fewest edits (insert, delete, replace, swap neighbours). `undefined` if
 * more than a third of the word would change.
 */
export function nearest(word: string, candidates: Iterable<string>): string | undefined {
  const wrong = word.slice(0, 100).toLowerCase();
  const all = [...candidates];
  const remainders = all.map((one) => beyond(wrong, one.toLowerCase()));
  for (const continues of [/^[-_.]/, /^./]) {
    const longer = all.filter((_, index) => continues.test(remainders[index] ?? ''));
    if (longer.length === 1) return longer[0];
  }
  let best: string | undefined;
  let bestDistance = Math.max(1, Math.floor(wrong.length / 3)) + 1;
  for (const candidate of all) {
    // Every additional or missing letter is an edit.
    if (Math.abs(candidate.length - wrong.length) >= bestDistance) continue;
    const distance = editDistance(wrong, candidate.toLowerCase()).steps;
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return best;
}

/** Returns the rest of a text after this beginning, or nothing if it begins differently. */
function beyond(beginning: string, text: string): string {
  return beginning.length > 2 && text.startsWith(beginning) ? text.slice(beginning.length) : '';
}
