// The daemon's errors and warnings about a draft, each with the rule and the line that it is about. Pure.

import { isNode } from 'yaml';
import type { PreviewRulesResponse } from '../../proto/gen/syncer/control/v1/control.ts';
import { describeConfigProblem } from '../../proto/text/config-problem.ts';
import { textArgument } from '../../proto/status/health.ts';
import { warningText } from '../../proto/rules/plan-text.ts';
import {
  readRules,
  sectionPath,
  type Direction,
  type RuleEdit,
} from '../../proto/rules/rules-text.ts';
import { parseYaml } from '../../proto/rules/yaml-edit.ts';
import type { Translate } from '../../proto/text/translate.ts';
import { pathOfName, withValue, type Path } from './slots.ts';

export interface Note {
  readonly tone: 'warn' | 'bad';
  readonly text: string;
  /** More is shared than the rule says, so the plan lists it first. */
  readonly sharesMore?: true;
  /** From 1. */
  readonly line: number | undefined;
  readonly rule: { readonly direction: Direction; readonly index: number } | undefined;
  /** The name that matches nothing, and where the rule has it. */
  readonly name?: { readonly value: string; readonly path: Path };
  /** The closest known name, and the edit that uses it. */
  readonly fix?: { readonly value: string; readonly edit: RuleEdit };
}

/** `text` is the draft that the daemon has answered about. */
export function collectNotes(
  text: string,
  { problems, effects }: Pick<PreviewRulesResponse, 'problems' | 'effects'>,
  t: Translate,
): readonly Note[] {
  const errors = problems.map((problem): Note => {
    const argument = (name: string): string =>
      textArgument({ key: '', arguments: problem.arguments }, name) ?? '';
    const line = argument('line') || /:(\d+)$/.exec(argument('source'))?.[1];
    const [, direction, index] = /^rules\.(export|import)\[(\d+)\]/.exec(argument('key')) ?? [];
    const said = describeConfigProblem(problem, t, 0);
    return {
      tone: 'bad',
      // The line is shown beside it.
      text: `${said.text} ${said.remedy}`
        .replace(/^YAML:\d+[:：] ?(?=\D)|\s*[(（]YAML:\d+[)）]/, '')
        .trim(),
      line: line === undefined ? undefined : Number(line),
      rule:
        direction === undefined
          ? undefined
          : { direction: direction as Direction, index: Number(index) },
    };
  });
  const warnings = effects?.warnings ?? [];
  if (warnings.length === 0) return errors;
  const [rules, document] = [readRules(text), parseYaml(text)];
  const lineOf = (path: Path): number | undefined => {
    const node: unknown = document.getIn([...sectionPath(document), ...path], true);
    if (isNode(node)) return text.slice(0, node.range?.[0]).split('\n').length;
    return path.length > 2 ? lineOf(path.slice(0, -1)) : undefined;
  };
  return warnings.map((warning): Note => {
    const { index, kind, value, suggestion } = warning;
    const place = { direction: warning.direction as Direction, index };
    const rule = rules?.[place.direction][index];
    const path = rule !== undefined && kind === 'name' ? pathOfName(rule, warning) : [];
    const note = {
      tone: 'warn',
      text: warningText(warning, t),
      line: lineOf([place.direction, index, ...path]),
      rule: place,
      ...(kind === 'wider' && ({ sharesMore: true } as const)),
    } as const;
    if (rule === undefined || path.length === 0 || path.includes(-1)) return note;
    const edit = { ...place, kind: 'replace', rule: withValue(rule, path, suggestion) } as const;
    return {
      ...note,
      name: { value, path },
      ...(suggestion !== '' && { fix: { value: suggestion, edit } }),
    };
  });
}
