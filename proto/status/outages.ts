// Services with nothing up, in the words of the verdict and of notifications.

import type { Condition, Text } from '../gen/syncer/control/v1/control.ts';
import { having } from './conditions.ts';
import { textArgument, textOf } from './health.ts';

/** More would not fit below a headline, or into a notification. */
const maxNamed = 3;

export interface OutageWords {
  readonly headline: Text;
  /** The newest first. */
  readonly named: readonly Text[];
  /** The condition, if there is just one. */
  readonly only: Condition | undefined;
}

/** Names the newest outage, so that each new one changes the headline. */
export function outageWords(conditions: readonly Condition[]): OutageWords | undefined {
  const all = conditions
    .filter(having('area', 'outage'))
    .sort((a, b) => (b.sinceMs ?? 0) - (a.sinceMs ?? 0));
  const [newest] = all;
  if (newest === undefined) return undefined;
  const more = all.reduce((sum, one) => sum + countOf(one), 0) - 1;
  const service = textArgument(newest.text, 'name') ?? newest.subject;
  const time = { atMs: newest.sinceMs ?? 0 };
  return {
    headline: textOf('health.verdict.outage', { service, more, time }),
    named: all.slice(0, maxNamed).flatMap(({ text }) => text ?? []),
    only: more === 0 ? newest : undefined,
  };
}

function countOf({ text }: Condition): number {
  const value = text?.arguments.find(({ name }) => name === 'count')?.value;
  return value?.$case === 'number' ? value.number : 1;
}
