// The command for the action of an answer of `syncer why`.

import type { MessageKey } from '../text/translate.ts';
import { shellWord } from '../text/typed-text.ts';

export type Verb =
  Extract<MessageKey, `why.do.${string}`> extends `why.do.${infer Word}` ? Word : never;

/** What to do next; `target` is the site, service, address or rule concerned. */
export interface Action<Word = Verb> {
  readonly verb: Word;
  readonly target: string;
}

/** For `…-there`, the command is to be run at the other site. `own` is the name of this one. */
export function commandOf({ verb, target }: Action, asked: string, own: string): string {
  const words = commands[verb](target, asked, own).filter((word) => word !== '');
  return ['syncer', ...words.map(shellWord)].join(' ');
}

/**
 * The same for a manager of `site`, which must not offer the command that the site has sent. Empty if a name could pass for
 * an option, or mean something to any shell.
 */
export function commandForManager(
  { verb, target }: Action<string>,
  asked: string,
  site: string,
): string {
  const isPlain = (name: string): boolean => /^(?![@-])[\p{L}\p{N}_.:/@+[\]-]*$/u.test(name);
  if (!Object.hasOwn(commands, verb) || ![target, asked, site].every(isPlain)) return '';
  const command = commandOf({ verb: verb as Verb, target }, asked, site);
  return verb.endsWith('-there') ? command : `${command} --at ${shellWord(site)}`;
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
  'add-rule': () => ['status'],
  decide: (site) => ['held', 'list', '--site', site],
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
