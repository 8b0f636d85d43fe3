// Checks one value against its schema. Every error becomes a problem with its key,
// value, source and the closest valid value.

import * as z from 'zod';
import { isSecretName } from '../../proto/text/redact.ts';
import type { MessageKey, MessageParameters } from '../../proto/text/translate.ts';
import { unknownKey } from './layers.ts';
import type { RawValue } from './layers.ts';
import { nearest } from '../support/nearest.ts';
import { maxProblems, showValue, sourceName } from './problems.ts';
import { redacted } from '../../proto/text/redact.ts';
import type { ConfigProblem, Message } from './problems.ts';

/** Returns the problems of a value, if any. */
export function checkValue(
  path: string,
  schema: z.ZodType,
  raw: RawValue,
  secret: boolean,
): readonly ConfigProblem[] {
  const result = schema.safeParse(raw.value);
  if (result.success) return [];
  // The errors of its entries would push the limit of a list out of those that are shown.
  const tooLong = result.error.issues.filter(
    (one) => one.code === 'too_big' && one.origin === 'array',
  );
  const issues = tooLong.length > 0 ? tooLong : result.error.issues;
  // One more than is shown, so that `capped` can tell.
  return issues.slice(0, maxProblems + 1).flatMap((issue) => {
    const key = path + innerPath(issue.path);
    const source = raw.sourceOf(issue.path);
    if (issue.code === 'unrecognized_keys') {
      const shape = shapeAt(schema, issue.path) ?? {};
      const known = Object.keys(shape);
      // `service: x` of a rule belongs under `match:`.
      const inner = (name: string): string | undefined => {
        const group = known.find((one) => shapeAt(schema, [...issue.path, one])?.[name]);
        return group === undefined ? undefined : `${group}.${name}`;
      };
      return issue.keys
        .slice(0, maxProblems + 1)
        .map((name) =>
          unknownKey(
            `${key}.${name}`,
            raw.sourceOf([...issue.path, name]),
            siteKey(key, name) ?? inner(name) ?? nearest(name, known),
          ),
        );
    }
    const value = valueAt(raw.value, issue.path);
    if (value === undefined) {
      return [
        {
          code: 'config.missing-value' as const,
          parameters: { key, source: sourceName(source) },
          expects: expectation(issue),
        },
      ];
    }
    const words = issue.code === 'invalid_value' ? issue.values.map(String) : [];
    const near = typeof value === 'string' ? nearest(value, words) : undefined;
    const shown = secret || isSecretName(key) ? redacted : showValue(value);
    return [
      {
        code: 'config.wrong-value' as const,
        parameters: { key, value: shown, source: sourceName(source), nearest: near ?? 'none' },
        expects: expectation(issue),
      },
    ];
  });
}

/** The page says “site”, but a rule has `match.cluster` for where a service comes from, and `to` for where it goes. */
function siteKey(parent: string, name: string): string | undefined {
  const direction = /^rules\.(export|import)\[\d+\](?:\.match)?$/.exec(parent)?.[1];
  if (direction === undefined || !/^(?:site|cluster)s?$/.test(name)) return undefined;
  if (direction === 'export') return 'to';
  return parent.endsWith('.match') ? 'cluster' : 'match.cluster';
}

function expectation(issue: z.core.$ZodIssue): Message {
  switch (issue.code) {
    case 'custom':
      return {
        key: issue.params?.expects as MessageKey,
        parameters: (issue.params?.parameters ?? {}) as MessageParameters,
      };
    case 'invalid_value':
      return {
        key: 'config.expects.one-of',
        parameters: { words: issue.values.map(String).join(', ') },
      };
    case 'too_small':
      return {
        key:
          issue.origin === 'number' || issue.origin === 'int'
            ? 'config.expects.at-least'
            : 'config.expects.not-empty',
        parameters: { minimum: Number(issue.minimum) },
      };
    case 'too_big':
      return {
        key:
          issue.origin === 'number' || issue.origin === 'int'
            ? 'config.expects.at-most'
            : 'config.expects.not-longer',
        parameters: { maximum: Number(issue.maximum) },
      };
    case 'invalid_union':
      return {
        key: issue.message === 'config.expects.callers' ? issue.message : 'config.expects.group',
        parameters: {},
      };
    case 'invalid_type':
      return { key: typeExpectation(issue.expected), parameters: {} };
    default:
      return { key: 'config.expects.other', parameters: { detail: issue.message } };
  }
}

function typeExpectation(type: string): MessageKey {
  switch (type) {
    case 'number':
      return 'config.expects.number';
    case 'int':
      return 'config.expects.whole-number';
    case 'boolean':
      return 'config.expects.boolean';
    case 'array':
      return 'config.expects.list';
    case 'object':
    case 'record':
      return 'config.expects.group';
    default:
      return 'config.expects.text';
  }
}

/** `[0].match.service` */
function innerPath(path: readonly PropertyKey[]): string {
  return path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${String(step)}`)).join('');
}

function valueAt(value: unknown, path: readonly PropertyKey[]): unknown {
  let found = value;
  for (const step of path) {
    if (typeof found !== 'object' || found === null) return undefined;
    found = (found as Record<PropertyKey, unknown>)[step];
  }
  return found;
}

/** The allowed keys of the object at an inner path. */
function shapeAt(
  schema: z.ZodType,
  path: readonly PropertyKey[],
): Readonly<Record<string, unknown>> | undefined {
  let found: unknown = schema;
  const bare = (): void => {
    while (found instanceof z.ZodPrefault || found instanceof z.ZodExactOptional) {
      found = found.unwrap();
    }
  };
  for (const step of path) {
    bare();
    if (found instanceof z.ZodArray) found = found.element;
    else if (found instanceof z.ZodObject) found = found.shape[String(step)];
  }
  bare();
  return found instanceof z.ZodObject ? found.shape : undefined;
}
