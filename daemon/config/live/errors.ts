// Errors of the configuration file as a whole, and all errors as the control API reports them.

import { SyncerError } from '../../../proto/errors.ts';
import { createTranslator } from '../../../proto/text/translate.ts';
import { shellWord } from '../../../proto/text/typed-text.ts';
import { findKey } from '../keys.ts';
import type { LoadedConfig } from '../load.ts';
import type { ConfigProblem } from '../problems.ts';
import type { ConfigEdit, ConfigError } from './types.ts';

const english = createTranslator('en');

/** The error of changing a key in the file that a flag or a variable sets. */
export function lockedKeyError(key: string, source: string): ConfigError {
  const parameters = { key, value: '', source, nearest: 'locked' };
  return { code: 'config.wrong-value', parameters, key };
}

/** The error of giving a member of a closed pool another name in its settings, if `edits` do that. */
export function memberNameErrors(
  { config, isMember }: LoadedConfig,
  edits: readonly ConfigEdit[],
): readonly ConfigError[] {
  const key = 'clusterName';
  const [site, value] = [config?.clusterName, edits.find((edit) => edit.key === key)?.value];
  if (site === undefined || typeof value !== 'string' || value === site || isMember?.() !== true)
    return [];
  return [{ code: 'config.member-name', parameters: { key, site, value: shellWord(value) }, key }];
}

/** A daemon that was started without a file has nowhere to keep a change. */
export const noFile: ConfigProblem = {
  code: 'config.missing-value',
  parameters: { key: '--config', source: 'daemon' },
  expects: { key: 'config.expects.config-file', parameters: {} },
};

/** Returns a problem with the key that it is about, if it is one. */
export function configErrorOf(problem: ConfigProblem): ConfigError {
  const key = String(problem.parameters.key ?? '');
  const { expects } = problem;
  const expected =
    expects === undefined ? {} : { expected: english(expects.key, expects.parameters) };
  return {
    code: problem.code,
    parameters: { ...problem.parameters, ...expected },
    key: findKey(key) === undefined ? '' : key,
    ...(expects === undefined ? {} : { expects }),
  };
}

/** Returns an error as an error. What the key may be stays a message, which each reader gets in their language. */
export function errorOf({ code, parameters, expects }: ConfigError): SyncerError {
  const message = expects === undefined ? {} : { expects: JSON.stringify(expects) };
  return new SyncerError(code, { ...parameters, ...message });
}
