// Converts the configuration and its errors to messages, and the edits of a client back.

import type {
  ApplyConfigResponse,
  Argument,
  ConfigChange,
  ConfigEntry,
  ConfigProblem,
  ConfigState,
  RuleLoss,
  Text,
  ValidateConfigResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import type { AddressCheck, ConfigField } from '../../../proto/gen/syncer/control/v1/settings.ts';
import { textArguments } from '../../../proto/status/health.ts';
import { wrongArgument } from '../../../proto/errors.ts';
import { locales, type MessageParameters } from '../../../proto/text/translate.ts';
import { editCountProblem, jsonLimitProblem } from '../../config/input-limits.ts';
import { configErrorOf, errorOf } from '../../config/live/errors.ts';
import type { ConfigProblem as FoundProblem, Message } from '../../config/problems.ts';
import { optionsKey } from '../../config/driver-options.ts';
import { builtInOptions, fieldOfKey, fieldOfOption } from '../../config/fields.ts';
import type {
  ConfigEdit,
  ConfigError,
  ConfigResult,
  ConfigValidation,
  ConfigView,
} from '../../config/live/types.ts';
import { inLanguage } from '../../registry/plugin/definition.ts';
import { kindKey } from '../../config/address-settings.ts';
import { localReasonOf } from '../../config/live/remote-keys.ts';

export function viewConfig(view: ConfigView): ConfigState {
  return {
    version: view.version,
    file: view.file,
    previousVersion: view.previousVersion ?? '',
    secretsSealed: view.secretsSealed,
    sharesRules: view.sharesRules,
    entries: view.values.map((value) => viewEntry(value, fieldOfKey(value.key))),
    driverOptions: driverOptionsOf(view.values),
  };
}

/** Locks the keys that a manager cannot change. */
export function forManager(state: ConfigState): ConfigState {
  const kind: unknown = JSON.parse(
    state.entries.find(({ key }) => key === kindKey)?.valueJson ?? 'null',
  );
  const lock = (entry: ConfigEntry): ConfigEntry => {
    const localOnly = localReasonOf(entry.key, kind);
    return localOnly === undefined ? entry : { ...entry, locked: true, localOnly };
  };
  return {
    ...state,
    entries: state.entries.map(lock),
    driverOptions: state.driverOptions.map(lock),
  };
}

type ConfigValue = ConfigView['values'][number];

function viewEntry(entry: ConfigValue, field: ConfigField | undefined): ConfigEntry {
  return {
    key: entry.key,
    // `undefined`, for an option that is off, cannot be written as JSON.
    valueJson: JSON.stringify(entry.value ?? null),
    effective: entry.effective,
    source: entry.source,
    derivedFrom: entry.derivedFrom,
    locked: entry.locked,
    live: entry.live,
    about: entry.about ?? {},
    field,
  };
}

/** Splits the options of a built-in driver into one entry each. Those of external drivers are entries already. */
function driverOptionsOf(values: readonly ConfigValue[]): ConfigEntry[] {
  const kind = values.find(({ key }) => key === 'registry.kind')?.value;
  const whole = values.find(({ key }) => key === optionsKey);
  if (typeof whole?.value !== 'object' || whole.value === null) return [];
  const given = new Map<string, unknown>(Object.entries(whole.value));
  return Object.entries(builtInOptions(kind)).map(([name, option]) => {
    const entry = {
      ...whole,
      key: `${optionsKey}.${name}`,
      value: given.get(name) ?? option.default,
      source: given.has(name) || whole.locked ? whole.source : 'default',
      about: Object.fromEntries(locales.map((each) => [each, inLanguage(option.about, each)])),
    };
    return viewEntry(entry, fieldOfOption(name, option));
  });
}

export function viewValidation(
  verdict: ConfigValidation,
  losses: RuleLoss[] = [],
  checks: AddressCheck[] = [],
): ValidateConfigResponse {
  const { trialSeconds: seconds, notices } = verdict;
  return {
    problems: verdict.problems.map(viewProblem),
    restartKeys: [...verdict.restartKeys],
    losses,
    values: [...(verdict.values ?? [])],
    ...(notices && { notices: { texts: notices.map(viewMessage) } }),
    ...(seconds === undefined
      ? checks.length > 0 && { own: { checks } }
      : { trial: { seconds, checks } }),
  };
}

export function viewApplyResult(outcome: ConfigResult): ApplyConfigResponse {
  const { problems, restartKeys } = viewValidation(outcome);
  return { version: outcome.version, problems, restartKeys };
}

export function viewProblem(configError: ConfigError): ConfigProblem {
  const { code, parameters, key, expects } = configError;
  return {
    code,
    arguments: argumentsOf(parameters),
    key,
    expects: expects && viewMessage(expects),
  };
}

/** Throws the problem, if there is one. */
export function refuse(problem: FoundProblem | undefined): void {
  if (problem !== undefined) throw errorOf(configErrorOf(problem));
}

function viewMessage({ key, parameters }: Message): Text {
  return { key, arguments: argumentsOf(parameters) };
}

function argumentsOf(parameters: MessageParameters): Argument[] {
  const values = Object.entries(parameters).map(
    ([name, value]) => [name, typeof value === 'boolean' ? String(value) : value] as const,
  );
  return textArguments(Object.fromEntries(values));
}

/** Returns the edits that a client sent. Throws `request.wrong-argument` if a value is not JSON, or an exceeded limit. */
export function editsOf(changes: readonly ConfigChange[]): readonly ConfigEdit[] {
  refuse(editCountProblem(changes.length, 'changes'));
  return changes.map(({ key, valueJson }) => {
    refuse(jsonLimitProblem(valueJson ?? 'null', 'valueJson', key));
    if (valueJson === undefined) return { key, value: undefined };
    try {
      return { key, value: JSON.parse(valueJson) as unknown };
    } catch (cause) {
      throw wrongArgument(key, valueJson, 'JSON', cause);
    }
  });
}
