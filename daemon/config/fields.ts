// What a form needs to know about a key: the type of its value, its choices, unit and default. All from the schema.

import type { ConfigField } from '../../proto/gen/syncer/control/v1/settings.ts';
import { kinds } from '../registry/catalog/kinds.ts';
import { driverNames } from '../registry/driver-names.ts';
import type { DriverOption, DriverOptions } from '../registry/option-types.ts';
import { bareSchema, findKey } from './keys.ts';
import { keyFacts } from './schema.ts';
import { textForms } from './values.ts';

/** Returns `undefined` for a key that is not in the schema. */
export function fieldOfKey(path: string): ConfigField | undefined {
  const key = findKey(path);
  if (key === undefined) return undefined;
  const { input, choices } = keyFacts.get(key.schema) ?? {};
  const isFile = textForms.get(bareSchema(key.schema))?.kind === 'path';
  const type = input === 'directory' || input === 'absence' ? input : isFile ? 'file' : key.kind;
  return {
    type,
    secret: key.secret,
    choices: [...(choices ?? key.words)],
    open: choices !== undefined,
    unit: input === 'share' ? input : unitOf(path),
    defaultJson: JSON.stringify(key.defaultValue),
    ...(key.remote !== 'allowed' && { localOnly: true }),
  };
}

export function fieldOfOption(name: string, option: DriverOption): ConfigField {
  const type = option.type === 'whole-number' ? 'number' : option.type;
  return {
    type: option.file === true ? 'file' : type,
    secret: option.secret === true,
    choices: option.type === 'list' ? [] : [...(option.words ?? [])],
    open: false,
    unit: unitOf(name),
    defaultJson: JSON.stringify(option.default),
  };
}

/** Returns no options if `kind` is not the name of a built-in driver. */
export function builtInOptions(kind: unknown): DriverOptions {
  const name = driverNames.find((each) => each === kind);
  return name === undefined ? {} : kinds[name].options;
}

/** The name of every quantity ends with its unit. */
function unitOf(name: string): string {
  const units = { Ms: 'ms', Seconds: 's', Mb: 'MB' };
  return Object.entries(units).find(([suffix]) => name.endsWith(suffix))?.[1] ?? '';
}
