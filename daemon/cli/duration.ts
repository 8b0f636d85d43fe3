// Lengths of time on the command line.

import { durationMs } from '../../proto/text/duration.ts';
import { wrongArgument } from '../../proto/errors.ts';
import { textOption, type OptionValues } from './command.ts';

/** Ten years. Much longer durations would end at an invalid date. */
const longestMs = 3_650 * 86_400_000;

/**
 * Returns a duration in milliseconds, above 0 and at most ten years. Throws `request.wrong-argument`, which names the
 * `option`.
 */
export function durationFrom(option: string, text: string): number {
  const ms = durationMs(text);
  if (ms !== undefined && ms > 0 && ms <= longestMs) return ms;
  throw wrongArgument(option, text, '30m, 1h, 1d');
}

export function durationOption(options: OptionValues, name: string): number | undefined {
  const text = textOption(options, name);
  return text === undefined ? undefined : durationFrom(`--${name}`, text);
}
