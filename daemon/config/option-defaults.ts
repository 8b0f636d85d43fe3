// Reads options of the driver from the environment, for containers. A mounted configuration file would be read-only, so
// that rules and settings could no longer be saved.

import { optionsKey } from './driver-options.ts';
import { readYaml, type Layer, type RawValue } from './layers.ts';

const variable = 'SYNCER_REGISTRY_DEFAULTS';

/** Adds the options of the variable to those of the file. The file wins, so that each option can still be changed. */
export function withOptionDefaults(
  file: Layer,
  environment: Readonly<Record<string, string | undefined>>,
): Layer {
  const text = environment[variable]?.trim() ?? '';
  if (text === '') return file;
  const read = readYaml(`${optionsKey}: { ${text.replace(/^\{(.*)\}$/s, '$1')} }`, variable);
  const problems = [...file.problems, ...read.problems];
  const defaults = read.values.get(optionsKey);
  const given = file.values.get(optionsKey) ?? defaults;
  if (!isMap(defaults?.value) || !isMap(given?.value)) return { ...file, problems };
  const own = given.value;
  const merged: RawValue = {
    value: { ...defaults.value, ...own },
    source: given.source,
    sourceOf: (inner) => ((inner[0] ?? '') in own ? given : defaults).sourceOf(inner),
  };
  return { values: new Map(file.values).set(optionsKey, merged), problems };
}

function isMap(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
