// Applies the compatibility level to a configuration: which level a site has without the setting, and its defaults.

import {
  defaultLevel,
  formerDefaults,
  initialLevelKey,
  isLevel,
  levelKey,
  type Level,
} from '../../proto/compatibility.ts';
import { optionsKey } from './driver-options.ts';
import { builtInOptions } from './fields.ts';
import type { Machine } from './input.ts';
import { findKey } from './keys.ts';
import type { RawValue } from './layers.ts';
import type { ValueSource } from './problems.ts';
import type { Config } from './schema.ts';

/** Adds the level of the data directory unless one is set, and returns the level of the settings. */
export function deriveLevel(
  values: Map<string, RawValue>,
  machine: Machine,
  dataDir: string,
): Level {
  const given = values.get(levelKey)?.value;
  if (isLevel(given)) return given;
  const initial = values.get(initialLevelKey)?.value as Level | undefined;
  const ofData = machine.levelOfData?.(dataDir, initial) ?? defaultLevel;
  if (ofData !== defaultLevel) put(values, levelKey, ofData, { kind: 'derived', from: 'dataDir' });
  return ofData;
}

/** Gives the keys that are not set the default that they have at this level. */
export function addFormerDefaults(values: Map<string, RawValue>, level: Level): void {
  for (const [key, value] of formerDefaults(level)) {
    if (findKey(key) && !values.has(key)) put(values, key, value, { kind: 'default' });
  }
}

/**
 * Does the same for the options of a built-in driver. They stay out of the entry `registry.options`, which is copied as a
 * whole into other files, where they would outlast a raise of the level.
 */
export function withFormerOptions(config: Config, level: Level): Config {
  const { registry } = config;
  const options = { ...formerOptions(registry.kind, level), ...registry.options };
  return { ...config, registry: { ...registry, options } };
}

/** Returns the options of a kind of registry that have another default at this level, by name. */
export function formerOptions(kind: unknown, level: Level): Readonly<Record<string, unknown>> {
  const defaults = formerDefaults(level);
  return Object.fromEntries(
    Object.keys(builtInOptions(kind)).flatMap((name) => {
      const value = defaults.get(`${optionsKey}.${name}`);
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

function put(values: Map<string, RawValue>, key: string, value: unknown, source: ValueSource) {
  values.set(key, { value, source, sourceOf: () => source });
}
