// Problems of a configuration, and the sources of its values.

import { describeError, errorMessageKeys, reasonKeyOf } from '../../proto/errors.ts';
import type { ErrorCode } from '../../proto/errors.ts';
import type { Text } from '../../proto/gen/syncer/control/v1/control.ts';
import { textOf, type TextValue } from '../../proto/status/health.ts';
import { redact, redacted } from '../../proto/text/redact.ts';
import type { MessageKey, MessageParameters, Translate } from '../../proto/text/translate.ts';

/** Where a value was found. */
export type ValueSource =
  | { readonly kind: 'flag'; readonly name: string }
  | { readonly kind: 'environment'; readonly name: string }
  | { readonly kind: 'file'; readonly file: string; readonly line: number }
  | { readonly kind: 'default' }
  /** A default that depends on the machine or on another key. */
  | { readonly kind: 'derived'; readonly from: string };

/** A message with its parameters, translated when it is shown. */
export interface Message {
  readonly key: MessageKey;
  readonly parameters: MessageParameters;
}

export interface ConfigProblem {
  readonly code: ErrorCode;
  readonly parameters: MessageParameters;
  /** The key of a message about valid values, which becomes the parameter `expected`. */
  readonly expects?: Message;
}

/** Returns what is wrong and what to do, in the translator's language. */
export function describeProblem(
  problem: ConfigProblem,
  translate: Translate,
): { readonly text: string; readonly remedy: string } {
  const { code, parameters, expects } = problem;
  if (expects === undefined) return describeError({ code, parameters }, translate);
  const expected = translate(expects.key, expects.parameters);
  return describeError({ code, parameters: { ...parameters, expected } }, translate);
}

/** Returns what is wrong, for readers of any language. */
export function textOfProblem({ code, parameters, expects }: ConfigProblem): Text {
  const values = valuesOf(parameters);
  const reason = reasonKeyOf(parameters);
  return textOf(errorMessageKeys(code).text, {
    ...values,
    ...(reason === undefined ? {} : { reason: textOf(reason, values) }),
    ...(expects === undefined
      ? {}
      : { expected: textOf(expects.key, valuesOf(expects.parameters)) }),
  });
}

function valuesOf(parameters: MessageParameters): Readonly<Record<string, TextValue>> {
  return Object.fromEntries(
    Object.entries(parameters).map(([name, value]) => [
      name,
      typeof value === 'boolean' ? String(value) : value,
    ]),
  );
}

/** Returns a source as people write it: `--sc-addr`, `SYNCER_SC_ADDR`, `syncer.yaml:12`, `default`. */
export function describeSource(source: ValueSource, translate: Translate): string {
  switch (source.kind) {
    case 'default':
      return translate('config.source.default');
    case 'derived':
      return translate('config.source.derived', { from: source.from });
    default:
      return sourceName(source);
  }
}

/** Returns the name of a source, which is the same in every language. */
export function sourceName(source: ValueSource): string {
  switch (source.kind) {
    case 'flag':
      return `--${source.name}`;
    case 'environment':
      return source.name;
    case 'file':
      return `${source.file}:${source.line}`;
    case 'derived':
      return source.from;
    case 'default':
      return 'default';
  }
}

/** A file with more errors than this is usually the wrong file, and describing each takes time. */
export const maxProblems = 30;

/** Returns the first problems, and one that says if there are more. */
export function capped(problems: readonly ConfigProblem[]): readonly ConfigProblem[] {
  if (problems.length <= maxProblems) return problems;
  const more: ConfigProblem = {
    code: 'config.too-many-mistakes',
    parameters: { limit: maxProblems },
  };
  return [...problems.slice(0, maxProblems), more];
}

/** Limits notices like errors. */
export function cappedNotices(notices: readonly Message[]): readonly Message[] {
  if (notices.length <= maxProblems) return notices;
  const shown = notices.slice(0, maxProblems - 1);
  const parameters = { count: notices.length - shown.length };
  return [...shown, { key: 'notices.config.more', parameters }];
}

/** Formats any value as one line of at most 200 characters. Hides what looks like a secret. */
export function showValue(value: unknown): string {
  if (typeof value === 'string') return cut(value === '' ? '""' : withoutSecrets(value));
  try {
    return value === undefined ? '' : cut(withoutSecrets(JSON.stringify(value)));
  } catch {
    // A YAML alias may point at its own parent.
    return '(a value that contains itself)';
  }
}

/** A mistyped value may also be an account in an address without a scheme, or `password:x` without its space. */
function withoutSecrets(text: string): string {
  return redact(text)
    .slice(0, 2_000)
    .replaceAll(/(^|[\s",;])[^\s"/:@<>]+:[^\s"/@]+@(?=[\w[])/g, `$1${redacted}@`)
    .replaceAll(/((?:password|secret|token)(?:[:：] ?| ))[^\s"]+/gi, `$1${redacted}`);
}

function cut(text: string): string {
  const line = text.replaceAll(/\p{Cc}+/gu, ' ');
  return line.length > 200 ? `${line.slice(0, 199)}…` : line;
}
