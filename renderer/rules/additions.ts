// What can be added: new rules, and further parts of a rule. Missing values are empty, and are asked for. Pure.

import type { Direction } from '../../proto/rules/rules-text.ts';
import type { MessageKey, Translate } from '../../proto/text/translate.ts';
import { choosesInstances } from './sentence.ts';
import { listOf, recordOf, valueAt, withValue, type Path, type TypedRule } from './slots.ts';

const rewrite = { from: '', to: '' };

export const newRules: Readonly<
  Record<Direction, readonly { readonly key: MessageKey; readonly rule: TypedRule }[]>
> = {
  export: [
    { key: 'ui.rules.new.keep', rule: { match: { service: '' }, action: 'exclude' } },
    { key: 'ui.rules.new.offer-to', rule: { match: { service: '' }, action: 'include', to: [''] } },
    {
      key: 'ui.rules.new.except',
      rule: { match: { service: '' }, action: 'include', except: [''] },
    },
    {
      key: 'ui.rules.new.rename',
      rule: { match: { service: '' }, action: 'include', rename: { service: '' } },
    },
    { key: 'ui.rules.new.addresses', rule: { action: 'include', endpoints: [rewrite] } },
  ],
  import: [
    { key: 'ui.rules.new.leave-out', rule: { match: { service: '' }, action: 'exclude' } },
    {
      key: 'ui.rules.new.reserve',
      rule: { match: { service: '' }, action: 'include', reserve: 1 },
    },
    {
      key: 'ui.rules.new.put',
      rule: { match: { cluster: '', service: '' }, action: 'include', rename: { app: '' } },
    },
    {
      key: 'ui.rules.new.rename',
      rule: { match: { service: '' }, action: 'include', rename: { service: '' } },
    },
    {
      key: 'ui.rules.new.addresses',
      rule: { match: { cluster: '' }, action: 'include', endpoints: [rewrite] },
    },
  ],
};

export interface Addition {
  readonly text: string;
  readonly isEffect: boolean;
  readonly rule: TypedRule;
  /** The value to ask for. */
  readonly path: Path;
}

const nameFields = ['service', 'app', 'version', 'environment'];

/** Returns the parts that the rule lacks and may have. `domain` and `project` are rare, and are left to the YAML tab. */
export function additionsTo(
  rule: TypedRule,
  direction: Direction,
  t: Translate,
): readonly Addition[] {
  const add = (text: string, path: Path, value: unknown = '', asked = path): readonly Addition[] =>
    valueAt(rule, path) === undefined
      ? [{ text, isEffect: path[0] !== 'match', rule: withValue(rule, path, value), path: asked }]
      : [];
  const condition = (
    field: string,
    path: Path = ['match', field],
    value = '',
  ): readonly Addition[] => add(t('ui.rules.add.condition', { field }), path, value);
  const end = (key: string): number => listOf(rule[key]).length;
  const hasEffects = Object.keys(rule).some((key) => !['name', 'match', 'action'].includes(key));
  const conditions = [
    ...(direction === 'import' ? condition('cluster') : []),
    ...nameFields.flatMap((field) =>
      condition(field, undefined, field === 'environment' ? '*' : ''),
    ),
    ...condition('tag', ['match', 'tag', '']),
    ...(hasEffects
      ? []
      : [...condition('property', ['match', 'property', '']), ...condition('address')]),
  ];
  if (rule.action !== 'include' || choosesInstances(rule)) return conditions;
  const lastRewrite = ['endpoints', end('endpoints') - 1];
  return [
    ...conditions,
    ...(direction === 'export'
      ? [
          ...add(t('ui.rules.add.to'), ['to', end('to')]),
          ...add(t('ui.rules.add.except'), ['except', end('except')]),
          ...(typeof rule.calls === 'boolean'
            ? []
            : add(t('ui.rules.add.calls'), ['calls', end('calls')])),
        ]
      : [
          ...add(t('ui.rules.add.reserve'), ['reserve'], 1),
          ...add(t('ui.rules.add.absence'), ['absence'], 'keep'),
          ...add(t('ui.rules.add.unreachable'), ['unreachable'], 'show'),
          ...add(t('ui.rules.add.merge'), ['merge'], true),
          ...add(t('ui.rules.add.via'), ['via'], 'pool'),
        ]),
    ...nameFields.flatMap((field) =>
      add(
        t('ui.rules.add.rename', { field }),
        ['rename', field],
        field === 'environment' ? '{environment}' : '',
      ),
    ),
    ...add(t('ui.rules.add.addresses'), ['endpoints', end('endpoints')], rewrite, [
      'endpoints',
      end('endpoints'),
      'from',
    ]),
    ...('from' in recordOf(valueAt(rule, lastRewrite))
      ? add(t('ui.rules.add.ports'), [...lastRewrite, 'ports'], {})
      : []),
  ];
}

/** Returns the rule with the other action. A rule that excludes has no use for effects. */
export function inverted({ name, match, action }: TypedRule): TypedRule {
  return {
    ...(name === undefined ? {} : { name }),
    ...(match === undefined ? {} : { match }),
    action: action === 'exclude' ? 'include' : 'exclude',
  };
}
