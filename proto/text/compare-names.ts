// The order of names in lists.

/** Created on first use, because that takes a twentieth of the time of `syncer status`. */
let collator: Intl.Collator | undefined;
/** So short lists of usual names do without it. For long ones it pays. */
let comparisonsLeft = 1_000;

/** The collator orders these characters by their codes. */
const usualName = /^(?!.*\d{11})[a-z\d.-]*$/;

const withLongNumbers = (name: string): string =>
  name.replaceAll(/\d+/g, (digits) => digits.padStart(10, '0'));

/** `site-2` comes before `site-10`, in every language of the page. */
export function compareNames(a: string, b: string): number {
  if (comparisonsLeft-- > 0 && usualName.test(a) && usualName.test(b)) {
    const [one, other] = [withLongNumbers(a), withLongNumbers(b)];
    return (one === other ? a < b : one < other) ? -1 : 1;
  }
  collator ??= new Intl.Collator('en', { numeric: true });
  return collator.compare(a, b) || (a < b ? -1 : 1);
}
