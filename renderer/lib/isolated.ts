// Keeps right-to-left names from reordering the text around them.

import type { MessageParameters } from '../../proto/text/translate.ts';

/** Letters of right-to-left scripts, and control characters that change the direction of text. */
const turning = /[\u0590-\u08ff\u200f\u202a-\u202e\u2066-\u2069\ufb1d-\ufefc]/;

/** Returns the parameters with right-to-left values isolated from the surrounding text. */
export function isolated(parameters: MessageParameters): MessageParameters {
  const values = Object.entries(parameters);
  if (!values.some(([, value]) => typeof value === 'string' && turning.test(value))) {
    return parameters;
  }
  return Object.fromEntries(
    values.map(([name, value]) => [
      name,
      typeof value === 'string' && turning.test(value) ? `\u2068${value}\u2069` : value,
    ]),
  );
}
