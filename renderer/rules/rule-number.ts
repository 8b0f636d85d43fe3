// The daemon calls a rule without a name by its path, which counts from 0. The page Rules counts from 1.

import type { MessageParameters, Translate } from '../../proto/text/message-types.ts';

/** Returns undefined for a rule that has a name. */
export function placeOfRule(rule: unknown): MessageParameters | undefined {
  const [, direction, index] =
    (typeof rule === 'string' ? /^rules\.(export|import)\[(\d+)\]$/.exec(rule) : null) ?? [];
  return direction === undefined ? undefined : { direction, position: Number(index) + 1 };
}

/** Returns the parameters of a text, with its `rule` as the page numbers it. */
export function withRuleNumber(parameters: MessageParameters, t: Translate): MessageParameters {
  const place = placeOfRule(parameters.rule);
  return place === undefined ? parameters : { ...parameters, rule: t('ui.rules.number', place) };
}
