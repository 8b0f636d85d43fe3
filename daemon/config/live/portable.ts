// The settings that a new machine takes over from the one that it replaces. They pass through a manager, from a site that
// may be stolen, into a line that root runs. So they hold no secret, and name no file and no program.

import { hash } from 'node:crypto';
import type { ConfigChange } from '../../../proto/gen/syncer/control/v1/control.ts';
import { isLoginKey, isSiteKey } from '../../../proto/setup/site-keys.ts';
import { driverNames } from '../../registry/driver-names.ts';
import { optionsKey } from '../driver-options.ts';
import { builtInOptions } from '../fields.ts';
import { configKeys } from '../keys.ts';
import type { ConfigView } from './types.ts';

/** Every machine has its own, and `syncer setup` chooses them. */
const ownKey = /^(?:mode|node|clusterName|dataDir|gossip\.join|(?:pool|log|move)\..*)$/;
/** More would not fit into a line. */
const maxValueLength = 32_768;

/** `kind` is that of the registry. */
export function isPortable(key: string, kind: unknown): boolean {
  if (!isSiteKey(key) || isLoginKey(key)) return false;
  if (key === 'registry.kind') return driverNames.some((name) => name === kind);
  if (key.startsWith(optionsKey)) {
    return Object.entries(builtInOptions(kind)).some(
      ([name, { secret, file }]) => key === `${optionsKey}.${name}` && !secret && !file,
    );
  }
  return configKeys.some(
    ({ path, secret, remote }) => path === key && !secret && remote === 'allowed',
  );
}

/** Returns the settings that somebody has set. Those that are not portable have no value. */
export function portableSettings(values: ConfigView['values']): ConfigChange[] {
  const kind = values.find(({ key }) => key === 'registry.kind')?.value;
  return values
    .filter(({ key, source }) => !['default', 'derived'].includes(source) && !ownKey.test(key))
    .flatMap(({ key, value }) =>
      key === optionsKey
        ? Object.entries(value ?? {}).map(([name, one]) => [`${key}.${name}`, one] as const)
        : [[key, value] as const],
    )
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => {
      const valueJson = JSON.stringify(value);
      const isSent = isPortable(key, kind) && valueJson.length <= maxValueLength;
      return isSent ? { key, valueJson } : { key };
    });
}

/** Returns a short text that changes with the rules. With it, any member can tell that a copy of them is outdated. */
export function rulesMark(values: ConfigView['values']): string {
  const rules = values.flatMap(({ key, value }) =>
    key.startsWith('rules.') ? [[key, value]] : [],
  );
  return hash('sha256', JSON.stringify(rules, withSortedKeys), 'base64url').slice(0, 6);
}

/** Replicas may have read the same rules in another order. */
function withSortedKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
