// A value of the configuration in words, for the review of changes and for defaults.

import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { readAbsence } from './absence.ts';
import { hiddenJson, kindOf, toText } from './keys.ts';
import { optionalText } from './layout.ts';

/** Choices that other pages name, too. */
const namedElsewhere: Readonly<Record<string, string>> = {
  'registry.kind': 'ui.registry-kind',
  'log.level': 'ui.level',
  'notify.language': 'ui.language',
};

export function choiceLabel(key: string, choice: string, translate: Translate): string {
  const area = namedElsewhere[key];
  const message = area === undefined ? `config.choice.${key}.${choice}` : `${area}.${choice}`;
  return optionalText(message, translate) ?? choice;
}

export function unitLabel(unit: string, translate: Translate): string {
  return optionalText(`ui.settings.unit.${unit}`, translate) ?? unit;
}

/** Never reveals a secret. Lists and structures have several lines. */
export function valueWords(entry: ConfigEntry, valueJson: string, translate: Translate): string {
  const field = kindOf(entry);
  const text = toText(field, valueJson);
  if (text === '' && valueJson !== hiddenJson) return translate('ui.settings.not-set');
  if (field.secret) return translate('ui.settings.hidden');
  if (field.type === 'boolean')
    return translate(text === 'true' ? 'ui.settings.on' : 'ui.settings.off');
  if (field.type === 'absence') {
    const { kind, amount, unit = 's' } = readAbsence(text);
    if (amount === '') return choiceLabel(entry.key, kind, translate);
    const duration = `${amount} ${unitLabel(unit, translate)}`;
    return translate('ui.settings.absence-after', { kind, duration });
  }
  if (field.choices.includes(text)) return choiceLabel(entry.key, text, translate);
  return field.unit === '' ? text : `${text} ${unitLabel(field.unit, translate)}`;
}
