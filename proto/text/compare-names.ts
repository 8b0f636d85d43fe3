// The order of names in lists.

/**
 * Ignores case, and puts `site-2` before `site-10`. `Intl.Collator` would add a twentieth to the time of a command, and
 * take a second for a page of 150,000 addresses.
 */
export function compareNames(a: string, b: string): number {
  const [one, other] = [a.toLowerCase(), b.toLowerCase()];
  if (one === other) return a < b ? -1 : 1;
  let at = 0;
  while (one.charCodeAt(at) === other.charCodeAt(at)) at += 1;
  const isNumber = isDigit(one, at - 1) || (isDigit(one, at) && isDigit(other, at));
  const longer = isNumber ? endOfNumber(one, at) - endOfNumber(other, at) : 0;
  return longer || (one < other ? -1 : 1);
}

function isDigit(text: string, at: number): boolean {
  const sign = text.charAt(at);
  return sign >= '0' && sign <= '9';
}

function endOfNumber(text: string, from: number): number {
  let end = from;
  while (isDigit(text, end)) end += 1;
  return end;
}
