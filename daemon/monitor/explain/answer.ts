// An answer is a sentence from the catalogues (`why.text.*`), and one thing to do.

import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf, type TextValue } from '../../../proto/status/health.ts';
import type { MessageKey } from '../../../proto/text/translate.ts';
import type { Action, Verb } from '../../../proto/status/why-command.ts';

/** Stable words: scripts rely on them. */
export type AnswerCode =
  Extract<MessageKey, `why.text.${string}`> extends `why.text.${infer Code}` ? Code : never;

export interface Answer {
  readonly code: AnswerCode;
  readonly sentence: Text;
  readonly action: Action;
}

export function answer(
  code: AnswerCode,
  values: Readonly<Record<string, TextValue>>,
  verb: Verb,
  target = '',
): Answer {
  return { code, sentence: textOf(`why.text.${code}`, values), action: { verb, target } };
}

/** Whether consumers here should reach it, as far as is known. */
export function isReachable(code: string): boolean {
  return [
    'here',
    'unconfirmed',
    'registered-twice',
    'other-tool',
    'kept-home',
    'paused-there',
    'refused-there',
  ].includes(code);
}
