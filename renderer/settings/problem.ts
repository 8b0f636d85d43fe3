// An error in the configuration in the reader's language.

import { describeConfigProblem, parametersIn } from '../../proto/text/config-problem.ts';
import type { ConfigProblem } from '../../proto/gen/syncer/control/v1/control.ts';
import { textArgument } from '../../proto/status/health.ts';
import type { Translate } from '../../proto/text/translate.ts';

export function describeProblem(
  problem: ConfigProblem,
  translate: Translate,
): ReturnType<typeof describeConfigProblem> {
  return describeConfigProblem(problem, translate, Date.now());
}

/** Returns the key that a problem is about. The daemon names an item, such as `gossip.join[1]`, only in the arguments. */
export function problemKeyOf({ key, arguments: list }: ConfigProblem): string {
  const named = textArgument({ key: '', arguments: list }, 'key') ?? '';
  return key === '' && named.endsWith(']') ? named : key;
}

/** Whether it is about an address like `ftp://host`: the wizard's live check says how to write it. */
export function isNoAddress(problem: ConfigProblem): boolean {
  const value = textArgument({ key: '', arguments: problem.arguments }, 'value') ?? '';
  return (
    problem.code !== 'config.registry-address' &&
    problemKeyOf(problem).startsWith('registry.addresses') &&
    /^(?!https?:)\w+:\/\//i.test(value)
  );
}

/** Returns the text for a field, without the key and its file, because they are obvious there. */
export function describeAnswer(
  problem: ConfigProblem,
  translate: Translate,
): ReturnType<typeof describeProblem> {
  const of = (name: string): string =>
    textArgument({ key: '', arguments: problem.arguments }, name) ?? '';
  const value = of('value');
  const { expected = '' } = parametersIn(problem, translate, Date.now());
  if (expected === '' || of('nearest') === 'locked') return describeProblem(problem, translate);
  const text = ['[]', '""', ''].includes(value)
    ? translate('ui.wizard.empty')
    : translate('ui.wizard.wrong', { value, expected });
  return { text, remedy: '' };
}
