// An error in the configuration in the reader's language.

import { describeConfigProblem, parametersIn } from '../../proto/text/config-problem.ts';
import type {
  ConfigEntry,
  ConfigProblem,
  Text,
} from '../../proto/gen/syncer/control/v1/control.ts';
import type { ConfigField } from '../../proto/gen/syncer/control/v1/settings.ts';
import { textArgument } from '../../proto/status/health.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { fieldKeyOf, labelOf } from './layout.ts';

export function describeProblem(
  problem: ConfigProblem,
  translate: Translate,
): ReturnType<typeof describeConfigProblem> {
  return describeConfigProblem(problem, translate, Date.now());
}

function argumentOf({ arguments: list }: Pick<Text, 'arguments'>, name: string): string {
  return textArgument({ key: '', arguments: list }, name) ?? '';
}

/** Returns the key that a problem is about. The daemon names a part, such as `gossip.join[1]`, only in the arguments. */
export function problemKeyOf(problem: ConfigProblem): string {
  return problem.key || argumentOf(problem, 'key');
}

/** Returns the field at which a problem stands. Of two keys that conflict, that is the one which was changed. */
export function fieldOfProblem(
  problem: ConfigProblem,
  fields: readonly Pick<ConfigEntry, 'key'>[],
  changed: readonly string[],
): string | undefined {
  const other = argumentOf(problem.expects ?? { arguments: [] }, 'other');
  const keys = [problemKeyOf(problem), other, argumentOf(problem, 'needs')].flatMap(
    (key) => fieldKeyOf(key, fields) ?? [],
  );
  return keys.find((key) => changed.includes(key)) ?? keys[0];
}

/** Whether it is about an address like `ftp://host`: the wizard's live check says how to write it. */
export function isNoAddress(problem: ConfigProblem): boolean {
  const value = argumentOf(problem, 'value');
  return (
    problem.code !== 'config.registry-address' &&
    problemKeyOf(problem).startsWith('registry.addresses') &&
    /^(?!https?:)\w+:\/\//i.test(value)
  );
}

/** Returns the text for the field `fieldKey`, without that key and its file, because they are obvious there. */
export function describeAnswer(
  problem: ConfigProblem,
  fieldKey: string,
  translate: Translate,
): ReturnType<typeof describeProblem> {
  const [key, value] = [problemKeyOf(problem), argumentOf(problem, 'value')];
  const { expected = '' } = parametersIn(problem, translate, Date.now());
  if (expected === '' || argumentOf(problem, 'nearest') === 'locked')
    return describeProblem(problem, translate);
  if (!key.startsWith(fieldKey)) {
    const other = labelOf(key, translate);
    return { text: translate('ui.settings.conflict', { other, value }), remedy: '' };
  }
  const text = ['[]', '""', ''].includes(value)
    ? translate('ui.wizard.empty')
    : translate('ui.wizard.wrong', { value, expected });
  // In a field with YAML, the name of the entry says where to look.
  const [, part] = /\.([^[]+)(?:\[\d+\])?$/.exec(key.slice(fieldKey.length)) ?? [];
  return { text: part ? translate('ui.settings.within', { part, text }) : text, remedy: '' };
}

/** Returns what a field takes, for a text that cannot be parsed. */
export function describeUnreadable({ type, unit }: ConfigField, translate: Translate): string {
  const ofUnit: Readonly<Record<string, string>> = {
    share: unit,
    s: 'time',
    ms: 'time',
    MB: 'size',
  };
  return translate('ui.settings.unreadable', { type: ofUnit[unit] ?? type });
}
