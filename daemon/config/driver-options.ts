// The options of drivers as keys of the configuration (`registry.options.<name>`), checked by the driver's
// own description. Those of external drivers are shown and explained like any other key.

import * as z from 'zod';
import { errorMessage } from '../../proto/error-message.ts';
import { shapeOfCredentials } from '../registry/access.ts';
import { driverNames } from '../registry/driver-names.ts';
import { kinds } from '../registry/catalog/kinds.ts';
import { chooseDriver, UnknownDriver, type ChosenDriver } from '../registry/plugin/choose.ts';
import type { DriverDescription, LocalText } from '../registry/plugin/definition.ts';
import { takesCredentials } from '../registry/plugin/option-values.ts';
import { shapeOfOptions } from '../registry/settings.ts';
import { nearest } from '../support/nearest.ts';
import { asMeant } from './coerce.ts';
import { checkValue } from './check.ts';
import { checkForKind, checkLogin } from './kind-rules.ts';
import type { RawValue } from './layers.ts';
import { type ConfigProblem, type ValueSource } from './problems.ts';
import { isSecretName, redacted } from '../../proto/text/redact.ts';
import { noRegistry } from '../../proto/status/workstation.ts';

/** The key of all options. */
export const optionsKey = 'registry.options';

/** How credentials among the options of an external driver are shown. */
const credentialsOption: DriverDescription['options'] = {
  credentials: {
    type: 'text',
    secret: true,
    about: { en: 'Login, such as a tokenFile', 'zh-CN': '登录方式，例如 tokenFile' },
  },
};

/** One option with its present value. */
export interface DriverOptionEntry {
  readonly key: string;
  readonly value: unknown;
  readonly source: ValueSource;
  readonly about: LocalText;
}

export interface DriverOptionsReading {
  readonly problems: readonly ConfigProblem[];
  /** `undefined` for a built-in or unusable driver. */
  readonly entries: readonly DriverOptionEntry[] | undefined;
  /** The options for the driver, if any were given. */
  readonly value?: unknown;
  /** One of them is a secret, and there are no `entries` that hide it alone. */
  readonly isSecret?: boolean;
}

/** Returns the options of the configured driver, and the problems of both. */
export function readDriverOptions(
  values: ReadonlyMap<string, RawValue>,
  choose: (wanted: string) => ChosenDriver = chooseDriver,
): DriverOptionsReading {
  const kind = values.get('registry.kind');
  // A former site keeps its options for later. Without a driver, nothing says which of them are secret.
  if (kind?.value === noRegistry)
    return { problems: [], entries: undefined, isSecret: values.has(optionsKey) };
  const chosen = tryChoose(typeof kind?.value === 'string' ? kind.value : 'servicecenter', choose);
  // Only the driver could tell which of its options are secret.
  if (!chosen.ok) return { problems: [chosen.problem], entries: undefined, isSecret: true };
  const given = values.get(optionsKey);
  if (chosen.driver.kind === 'built-in') {
    const about = kinds[chosen.driver.name];
    const forKind = checkForKind(about, values);
    if (given === undefined) return { problems: forKind, entries: undefined };
    // Credentials among the options count as `registry.credentials`, but allow more kinds of login.
    const credentials = shapeOfCredentials(about.login).exactOptional();
    const { value, problems } = check(about.options, given, { credentials });
    const isSecret = Object.keys(value).some(
      (name) => isSecretName(name) || about.options[name]?.secret === true,
    );
    return { problems: [...problems, ...forKind], entries: undefined, value, isSecret };
  }
  const { options, login } = chosen.driver.description;
  const source: ValueSource = kind?.source ?? { kind: 'default' };
  const raw = given ?? { value: {}, source, sourceOf: () => source };
  const credentials = takesCredentials(chosen.driver.description)
    ? { credentials: shapeOfCredentials(login ?? []).exactOptional() }
    : {};
  const { value, problems } = check(options, raw, credentials);
  const shown = value.credentials === undefined ? options : { ...credentialsOption, ...options };
  return {
    ...(given === undefined ? {} : { value }),
    problems: [...problems, ...(login === undefined ? [] : checkLogin(login, values))],
    entries: Object.entries(shown).map(([name, option]) => ({
      key: `${optionsKey}.${name}`,
      ...(value[name] === undefined
        ? { value: option.default, source: { kind: 'default' } }
        : {
            value: option.secret === true ? redacted : value[name],
            source: raw.sourceOf([name]),
          }),
      about: option.about,
    })),
  };
}

/** Returns the corrected options and their problems. Secrets are never shown. */
function check(
  options: DriverDescription['options'],
  raw: RawValue,
  secrets: Readonly<Record<string, z.ZodType>> = {},
): {
  readonly value: Readonly<Record<string, unknown>>;
  readonly problems: readonly ConfigProblem[];
} {
  const shape: Readonly<Record<string, z.ZodType>> = {
    ...shapeOfOptions(options).shape,
    ...secrets,
  };
  const reader = { variables: {}, changed: () => undefined };
  const value = asMeant(z.strictObject(shape), raw.value, reader) as Record<string, unknown>;
  const isSecret = (name: string): boolean => name in secrets || options[name]?.secret === true;
  const open = (all: object): object =>
    Object.fromEntries(Object.entries(all).filter(([name]) => !isSecret(name)));
  const problems = [
    ...checkValue(
      optionsKey,
      z.strictObject(open(shape)),
      { ...raw, value: open(value) },
      false,
    ).map(withWholeKey),
    ...Object.entries(shape).flatMap(([name, one]): readonly ConfigProblem[] =>
      !isSecret(name) || (value[name] === undefined && one instanceof z.ZodExactOptional)
        ? []
        : checkValue(
            `${optionsKey}.${name}`,
            one,
            {
              value: value[name],
              source: raw.sourceOf([name]),
              sourceOf: (inner) => raw.sourceOf([name, ...inner]),
            },
            true,
          ),
    ),
  ];
  return { value, problems };
}

/** Returns the closest option, as written in the configuration. */
function withWholeKey(problem: ConfigProblem): ConfigProblem {
  const near = problem.parameters.nearest;
  if (problem.code !== 'config.unknown-key' || near === 'none') return problem;
  const nearest = `${optionsKey}.${String(near)}`;
  return { ...problem, parameters: { ...problem.parameters, nearest } };
}

function tryChoose(
  wanted: string,
  choose: (wanted: string) => ChosenDriver,
):
  | { readonly ok: true; readonly driver: ChosenDriver }
  | { readonly ok: false; readonly problem: ConfigProblem } {
  try {
    return { ok: true, driver: choose(wanted) };
  } catch (thrown) {
    return { ok: false, problem: problemOf(wanted, thrown) };
  }
}

function problemOf(name: string, thrown: unknown): ConfigProblem {
  const known = driverNames.join(', ');
  if (thrown instanceof UnknownDriver) {
    const near = nearest(name, driverNames) ?? 'none';
    return { code: 'registry.plugin-unknown', parameters: { name, nearest: near, known } };
  }
  const reason = errorMessage(thrown);
  return { code: 'registry.plugin-broken', parameters: { name, reason, known } };
}
