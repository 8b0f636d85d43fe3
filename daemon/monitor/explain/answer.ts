// An answer is a sentence from the catalogues (`why.text.*`), and one thing to do.

import type { Text } from '../../../proto/gen/syncer/control/v1/control.ts';
import { textOf, type TextValue } from '../../../proto/status/health.ts';
import type { MessageKey } from '../../../proto/text/translate.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';

/** Stable words: scripts rely on them. */
export type AnswerCode =
  Extract<MessageKey, `why.text.${string}`> extends `why.text.${infer Code}` ? Code : never;

type Verb = Extract<MessageKey, `why.do.${string}`> extends `why.do.${infer Word}` ? Word : never;

/** What to do next; `target` is the site, service, address or rule concerned. */
export interface Action {
  readonly verb: Verb;
  readonly target: string;
}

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

/** Returns the command for it; for `…-there`, one to run at the other site. `own` is the name of this one. */
export function commandOf({ verb, target }: Action, asked: string, own: string): string {
  const words = commands[verb](target, asked, own).filter((word) => word !== '');
  return ['syncer', ...words.map(shellWord)].join(' ');
}

const commands: Readonly<
  Record<Verb, (target: string, asked: string, own: string) => readonly string[]>
> = {
  resume: (site) => ['resume', site],
  'resume-there': (_site, _asked, own) => ['resume', own],
  'allow-there': (_site, _asked, own) => ['calls', 'allow', own],
  'show-calls': () => ['calls'],
  'edit-rule': () => ['config', 'show'],
  'show-rules': () => ['config', 'show'],
  'add-rule': () => ['status', '--strict'],
  decide: (site) => ['held', 'list', '--cluster', site],
  ask: (subject) => ['why', subject],
  'ask-there': (_site, asked) => ['why', asked],
  'show-instances': (text) => ['instances', text],
  'show-services': (text) => ['services', text],
  'show-activity': (service) => ['activity', '--service', service],
  'show-differences': (site) => ['diff', site],
  'show-site': () => ['status'],
  check: () => ['doctor'],
  watch: () => ['status', '--watch'],
  reopen: (site) => (site === '' ? ['withdraw', '--undo'] : ['retire', site, '--undo']),
};
