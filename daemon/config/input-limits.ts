// Refuses settings that are too deep or too large before they are parsed, and names the key and its limit.

import {
  findExcess,
  usualLimits,
  type Excess,
  type Limits,
  type Step,
} from '../../proto/text/yaml-limits.ts';
import { findKey } from './keys.ts';
import { showValue, sourceName, type ConfigProblem } from './problems.ts';
import { maxRules } from './schema.ts';

const limits: Limits = {
  ...usualLimits,
  entries: maxRules,
  // Room for a bundle of certificates among the options of a driver.
  length: 300_000,
  // Only rules, and the anchors that they use, have a reason to be large.
  outside: { keys: /^(?:(?:rules|export|import)(?:\.|$)|x-)/, values: 30_000 },
};

/** How much of the path helps to find the cause. */
const namedSteps = {
  entries: Infinity,
  length: Infinity,
  depth: 2,
  values: 2,
  lines: 0,
};

/** Far more than there are keys. */
const maxEdits = 1_000;

export function fileLimitProblem(text: string, file: string): ConfigProblem | undefined {
  const excess = findExcess(text, limits);
  return excess && settingProblem(excess, sourceName({ kind: 'file', file, line: excess.line }));
}

/** Checks the JSON of one key or, without a key, an object with several. */
export function jsonLimitProblem(
  json: string,
  source: string,
  key?: string,
): ConfigProblem | undefined {
  const excess = findExcess(json, limits, key?.split('.'));
  return excess && settingProblem(excess, source);
}

export function editCountProblem(count: number, source: string): ConfigProblem | undefined {
  if (count <= maxEdits) return undefined;
  return excessProblem({ kind: 'entries', limit: maxEdits, path: [] }, source);
}

export function excessProblem(
  { kind, limit, path }: Omit<Excess, 'line'>,
  source: string,
): ConfigProblem {
  const key = keyOf(path.slice(0, namedSteps[kind])) || 'none';
  return { code: 'config.too-complex', parameters: { source, key: showValue(key), kind, limit } };
}

/** Names the limit of the schema, if that has a lower one. */
function settingProblem(excess: Excess, source: string): ConfigProblem {
  // A file of rules needs no `rules:`.
  const isRuleList = ['export', 'import'].includes(String(excess.path[0]));
  const path = isRuleList ? ['rules', ...excess.path] : excess.path;
  const maximum = excess.kind === 'entries' || excess.kind === 'length' ? limitAt(path) : undefined;
  if (maximum === undefined) return excessProblem({ ...excess, path }, source);
  return {
    code: 'config.wrong-value',
    parameters: { key: showValue(keyOf(path)), value: '[…]', source, nearest: 'none' },
    expects: { key: 'config.expects.not-longer', parameters: { maximum } },
  };
}

function keyOf(path: readonly Step[]): string {
  const steps = path.map((step) => (typeof step === 'number' ? `[${step}]` : step && `.${step}`));
  return steps.join('').replace(/^\./, '');
}

/** Shows the schema a long list at this path, and returns the limit that it names. */
function limitAt(path: readonly Step[]): number | undefined {
  let value: unknown = Array.from({ length: maxRules + 1 });
  for (const [depth, step] of path.toReversed().entries()) {
    const key = findKey(path.slice(0, path.length - depth).join('.'));
    const issue = key?.schema.safeParse(value).error?.issues.find(({ code }) => code === 'too_big');
    if (issue?.code === 'too_big') return Number(issue.maximum);
    value = typeof step === 'number' ? [value] : { [step]: value };
  }
  return undefined;
}
