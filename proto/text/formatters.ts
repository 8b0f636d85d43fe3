// Formats the numbers, dates and plurals in messages. The first use of `Intl.NumberFormat` reads the data of all
// languages, which takes 5 MB and a fifteenth of the time of `syncer status`. So usual numbers do without it.

import type { Formatters } from 'intl-messageformat';

/** Both of our languages write such a number as it is, with commas between the thousands. */
const usualNumber = /^(0|[1-9]\d*)(\.\d{1,3})?$/;

/** Returns a function that creates one object for each list of arguments. */
function memoized<Args extends unknown[], Made>(create: (...args: Args) => Made) {
  const known = new Map<string, Made>();
  return (...args: Args): Made => {
    const key = JSON.stringify(args);
    const made = known.get(key) ?? create(...args);
    known.set(key, made);
    return made;
  };
}

const numberFormat = memoized<Parameters<Formatters['getNumberFormat']>, Intl.NumberFormat>(
  (locale, options) => new Intl.NumberFormat(locale, options),
);

/** Returns the same as `Intl.NumberFormat` without options. */
export function formatNumber(value: number, locale: string | string[] | undefined): string {
  const [, whole, fraction = ''] = usualNumber.exec(String(value)) ?? [];
  if (whole === undefined) return numberFormat(locale).format(value);
  return whole.replace(/\B(?=(\d{3})+$)/g, ',') + fraction;
}

export const formatters: Formatters = {
  getNumberFormat: (locale, options) =>
    options === undefined
      ? ({ format: (value: number) => formatNumber(value, locale) } as Intl.NumberFormat)
      : numberFormat(locale, options),
  getDateTimeFormat: memoized((locale, options) => new Intl.DateTimeFormat(locale, options)),
  getPluralRules: memoized((locale, options) => new Intl.PluralRules(locale, options)),
};
