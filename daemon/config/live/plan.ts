// What a change of the configuration would do. Nothing is written here: write.ts commits the plan.

import { isManager } from '../../model/person.ts';
import { withLastResults } from '../../support/memoised.ts';
import type { LoadedConfig } from '../load.ts';
import { sourceName } from '../problems.ts';
import { defaultRuleValues, ruleKeys } from '../rule-values.ts';
import { ruleSettingsOf, type ActiveRules } from './active-rules.ts';
import { changedKeys, isLocked, isLive, restartKeysOf } from './diff.ts';
import { configErrorOf, lockedKeyError, memberNameErrors, noFile } from './errors.ts';
import type { ConfigFile } from './file.ts';
import { remoteProblems } from './remote-change.ts';
import { partsOf } from './trial-parts.ts';
import { trialSeconds } from './trial.ts';
import type { ApplyOptions, ConfigEdit, ConfigValidation } from './types.ts';

interface PlanInput {
  readonly file: Omit<ConfigFile, 'read' | 'write'>;
  /** `undefined` if the file cannot be read. */
  readonly text: string | undefined;
  readonly atStart: LoadedConfig;
  readonly rules: ActiveRules;
}

export interface ChangeRequest extends ApplyOptions {
  readonly edits: readonly ConfigEdit[];
  /** The text that a rollback restores. */
  readonly previous?: string;
  readonly withNotices?: boolean | undefined;
}

export type PlannedChange = NonNullable<ReturnType<typeof planChange>['change']>;

/** A request without edits brings the rules that wait into force. A rollback of secrets has no edits either. */
export function confirmsRules({ edits, previous }: ChangeRequest): boolean {
  return edits.length === 0 && previous === undefined;
}

/** Returns the problems of a text that a manager must not write. Call it before anything else loads that text. */
export function managerProblems(input: PlanInput, candidate: string, request: ChangeRequest) {
  const { file, text = '', atStart } = input;
  if (!isManager(request.requester?.by)) return [];
  const edits = request.previous === undefined ? request.edits : undefined;
  const running = atStart.config;
  const found = running && remoteProblems({ file, text, candidate, edits, running });
  return (found ?? atStart.problems).map(configErrorOf);
}

/** Returns the verdict on a request and, unless that has problems, what to write. */
export function planChange(input: PlanInput, request: ChangeRequest) {
  const { file, text, rules } = input;
  const { edits, requester } = request;
  const plain = text === undefined ? undefined : (request.previous ?? file.edited(text, edits));
  const refusals = plain === undefined ? [] : managerProblems(input, plain, request);
  if (refusals.length > 0) return { verdict: { problems: refusals, restartKeys: [] } };
  const candidate = plain === undefined ? undefined : file.sealed(plain);
  const after = file.load(candidate);
  const settings = ruleSettingsOf(after, file.path, candidate ?? '');
  // The rules that the person wants exactly as they are in `after`.
  const editedKeys = confirmsRules(request)
    ? rules.editedKeys(settings)
    : ruleKeys.filter((key) => edits.some((edit) => `${key}.`.startsWith(`${edit.key}.`)));
  const ruleChange = rules.changeOf(settings, editedKeys);
  const load = withLastResults(1, (other: string | undefined) => file.load(other));
  const triedKeysFrom = (former: string | undefined): readonly string[] =>
    requester === undefined || former === candidate
      ? []
      : changedKeys(load(former), after).filter((key) => !isLive(key));
  const isLocal = !isManager(requester?.by);
  // A person at the machine is only told of a trial that asks for more than a start.
  const isTrialShown = (keys: readonly string[]): boolean =>
    (isLocal ? partsOf({ keys, isLocal }) : keys).length > 0;

  const judge = (): ConfigValidation => {
    const renames = request.changesMembership === true ? [] : memberNameErrors(after, edits);
    if (renames.length > 0) return { problems: renames, restartKeys: [] };
    const locked = after.entries
      .filter(({ key, source }) => isLocked(source) && edits.some((edit) => edit.key === key))
      .map(({ key, source }) => lockedKeyError(key, sourceName(source)));
    const problems = [...(file.path === '' ? [noFile] : []), ...after.problems].map(configErrorOf);
    return {
      problems: [...locked, ...problems],
      restartKeys: restartKeysOf(input.atStart, after),
      ...(request.withNotices === true && { notices: after.notices }),
      ...(isTrialShown(triedKeysFrom(text)) && { trialSeconds }),
    };
  };
  const verdict = judge();
  if (text === undefined || candidate === undefined || verdict.problems.length > 0)
    return { verdict };

  const requestedKeys = request.overwrites === true ? ruleKeys : editedKeys;
  // Going back restores the rules that were in force, which may not be those that the file had.
  const inForce = rules.overridden
    .filter((key) => requestedKeys.includes(key))
    .map((key) => ({ key, value: rules.values[key] ?? defaultRuleValues[key] }));
  const isEdited = candidate !== text;
  // `undefined` if the file stays as it is.
  const former =
    isEdited || (edits.length > 0 && inForce.length > 0) ? file.edited(text, inForce) : undefined;
  const triedKeys = former === undefined ? [] : triedKeysFrom(former);
  const change = { candidate, former, isEdited, after, requestedKeys, triedKeys, ruleChange };
  return { verdict, change: { ...change, loadBefore: () => load(text) } };
}
