// Converts the configuration and its errors to messages, and the edits of a client back.

import type {
  ApplyConfigResponse,
  Argument,
  ConfigChange,
  ConfigProblem,
  ConfigState,
  ValidateConfigResponse,
} from '../../../proto/gen/syncer/control/v1/control.ts';
import { textArguments } from '../../../proto/health.ts';
import { SyncerError, wrongArgument } from '../../../proto/errors.ts';
import type { MessageParameters } from '../../../proto/translate.ts';
import type {
  ConfigEdit,
  ConfigError,
  ConfigResult,
  ConfigValidation,
  ConfigView,
} from '../../config/live/types.ts';

export function viewConfig(view: ConfigView): ConfigState {
  return {
    version: view.version,
    file: view.file,
    previousVersion: view.previousVersion ?? '',
    secretsSealed: view.secretsSealed,
    sharesRules: view.sharesRules,
    entries: view.values.map((entry) => ({
      key: entry.key,
      // `undefined`, for an option that is off, cannot be written as JSON.
      valueJson: JSON.stringify(entry.value ?? null),
      effective: entry.effective,
      source: entry.source,
      locked: entry.locked,
      live: entry.live,
      about: entry.about ?? {},
    })),
  };
}

export function viewValidation(verdict: ConfigValidation): ValidateConfigResponse {
  return {
    problems: verdict.problems.map(viewProblem),
    restartKeys: [...verdict.restartKeys],
    losses: (verdict.losses ?? []).map((loss) => ({ ...loss })),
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
    expects: expects && { key: expects.key, arguments: argumentsOf(expects.parameters) },
  };
}

/** Returns an error as an error. What the key may be stays a message, which each reader gets in their language. */
export function errorOf({ code, parameters, expects }: ConfigError): SyncerError {
  const message = expects === undefined ? {} : { expects: JSON.stringify(expects) };
  return new SyncerError(code, { ...parameters, ...message });
}

function argumentsOf(parameters: MessageParameters): Argument[] {
  const values = Object.entries(parameters).map(
    ([name, value]) => [name, typeof value === 'boolean' ? String(value) : value] as const,
  );
  return textArguments(Object.fromEntries(values));
}

/** Returns the edits that a client sent. Throws `request.wrong-argument` if a value is not JSON. */
export function editsOf(changes: readonly ConfigChange[]): readonly ConfigEdit[] {
  return changes.map(({ key, valueJson }) => {
    if (valueJson === undefined) return { key, value: undefined };
    try {
      return { key, value: JSON.parse(valueJson) as unknown };
    } catch (cause) {
      throw wrongArgument(key, valueJson, 'JSON', cause);
    }
  });
}
