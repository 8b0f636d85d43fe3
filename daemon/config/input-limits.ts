// Refuses settings that are too deep or too large before they are parsed, and names the key and its limit.

import {
  findExcess,
  usualLimits,
  type Excess,
  type Limits,
  type Step,
} from '../../proto/text/yaml-limits.ts';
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
  return excess && excessProblem(excess, sourceName({ kind: 'file', file, line: excess.line }));
}

/** Checks the JSON of one key or, without a key, an object with several. */
export function jsonLimitProblem(
  json: string,
  source: string,
  key?: string,
): ConfigProblem | undefined {
  const excess = findExcess(json, limits, key?.split('.'));
  return excess && excessProblem(excess, source);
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

function keyOf(path: readonly Step[]): string {
  const steps = path.map((step) => (typeof step === 'number' ? `[${step}]` : step && `.${step}`));
  return steps.join('').replace(/^\./, '');
}
