// An error in the configuration, as a daemon reports it, in the reader's language.

import { describeError, isErrorCode } from '../errors.ts';
import type { ConfigProblem } from '../gen/syncer/control/v1/control.ts';
import { parametersOf, renderText } from '../status/health.ts';
import type { MessageParameters, Translate } from './translate.ts';

export function describeConfigProblem(
  problem: ConfigProblem,
  translate: Translate,
  nowMs: number,
): { readonly text: string; readonly remedy: string } {
  const { code, key } = problem;
  // A newer daemon may know more codes.
  if (!isErrorCode(code)) return { text: `${key} ${code}`.trim(), remedy: '' };
  return describeError({ code, parameters: parametersIn(problem, translate, nowMs) }, translate);
}

/** Returns the parameters of its text. `expected` is what the key may be. */
export function parametersIn(
  { arguments: list, expects }: ConfigProblem,
  translate: Translate,
  nowMs: number,
): MessageParameters {
  const parameters = parametersOf(list, translate, nowMs);
  if (expects === undefined) return parameters;
  return { ...parameters, expected: renderText(expects, translate, nowMs) };
}
