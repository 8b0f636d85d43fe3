// Shortens the output of a failed version to what a sentence can quote.

import { parseLogLine } from '../../proto/log/log-ring.ts';
import { redact } from '../../proto/text/redact.ts';

const shown = { lines: 4, characters: 200 };
/** Node prints these around the message of an uncaught error. */
const aroundError = /^\s*(?:at |\^*$|[}\]],?$|Node\.js v\d)/;

export function lastLines(output: string): string {
  return output
    .split('\n')
    .filter((line) => !aroundError.test(line))
    .slice(-shown.lines)
    .map((line) =>
      redact(parseLogLine(line)?.message ?? line)
        .trim()
        .slice(0, shown.characters),
    )
    .join(' | ');
}
