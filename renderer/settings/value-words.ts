// A value of the configuration in words, for the review of changes and for defaults.

import type { ConfigEntry } from '../../proto/gen/syncer/control/v1/control.ts';
import { durationMs } from '../../proto/text/duration.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { absenceOf, hiddenJson, kindOf, toText } from './keys.ts';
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

const unitMs = Object.entries({ d: 86_400_000, h: 3_600_000, m: 60_000 });

/** In the largest unit that needs no fraction. */
function durationWords(ms: number, translate: Translate): string {
  const [unit, size] = unitMs.find(([, each]) => ms % each === 0) ?? ['s', 1_000];
  return `${ms / size} ${unitLabel(unit, translate)}`;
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
    const { kind, duration } = absenceOf(text);
    const ms = durationMs(duration);
    if (ms === undefined) return choiceLabel(entry.key, kind, translate);
    return translate('ui.settings.absence-after', { kind, duration: durationWords(ms, translate) });
  }
  if (field.choices.includes(text)) return choiceLabel(entry.key, text, translate);
  return field.unit === '' ? text : `${text} ${unitLabel(field.unit, translate)}`;
}
