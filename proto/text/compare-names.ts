// The order of names in lists.

/** Created on first use, because that takes a twentieth of the time of `syncer status`. */
let collator: Intl.Collator | undefined;

/** `site-2` comes before `site-10`, in every language of the page. */
export function compareNames(a: string, b: string): number {
  collator ??= new Intl.Collator('en', { numeric: true });
  return collator.compare(a, b) || (a < b ? -1 : 1);
}
