// The options of lists that come in pages.

import type { PageRequest } from '../../proto/gen/syncer/control/v1/control.ts';
import { wrongArgument } from '../../proto/errors.ts';
import { textOption, type OptionSpec, type OptionValues } from './command.ts';
import type { Session } from './session.ts';

export const pageOptions: readonly OptionSpec[] = [
  { flags: '--sort <column>', about: 'cli.option.sort' },
  { flags: '--desc', about: 'cli.option.desc' },
  { flags: '--limit <rows>', about: 'cli.option.limit' },
  { flags: '--offset <rows>', about: 'cli.option.offset' },
];

/** Returns the page that the options ask for. Throws `request.wrong-argument`. */
export function pageFrom(options: OptionValues): PageRequest {
  return {
    offset: numberOption(options, 'offset', 4_294_967_295) ?? 0,
    limit: numberOption(options, 'limit', 10_000) ?? 0,
    sortBy: textOption(options, 'sort') ?? '',
    descending: options.desc === true,
  };
}

/**
 * Returns the value of an option as a whole number, or `undefined` if it was not given. Throws
 * `request.wrong-argument` if it is not a number or above `largest`.
 */
export function numberOption(
  options: OptionValues,
  name: string,
  largest: number,
): number | undefined {
  const text = textOption(options, name);
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) <= largest) return Number(text);
  throw wrongArgument(`--${name}`, text, `0..${largest}`);
}

/** Prints which part of the list was shown, unless it was complete. */
export function printRemainder(
  session: Session,
  page: PageRequest,
  shown: number,
  total: number,
): void {
  if (shown === total) return;
  const first = page.offset + 1;
  const last = page.offset + shown;
  session.line();
  session.line(
    shown === 0
      ? session.t('cli.say.page-empty', { total })
      : session.t('cli.say.page', { first, last, total }),
  );
}
