// After a move or a rename, a unit file or a script still starts the daemon with the flags and variables of the old site.
// They are ignored for as long as they keep the values that they had then.

import { hash } from 'node:crypto';
import type { ConfigInput } from '../config/input.ts';
import { readEnvironment, readFlags, type Layer } from '../config/layers.ts';
import { withOptionDefaults } from '../config/option-defaults.ts';
import { sourceName } from '../config/problems.ts';
import { readMoveRecord } from './record.ts';

type Given = ConfigInput['flags'];

/** Whether a key describes the site, and not the machine, and so changes when a move is finished. */
export function isSiteKey(key: string): boolean {
  return /^(?:clusterName$|calls\.(?:serve|ports)$|(?:registry|rules|guard|move|goSyncer)\.)/.test(
    key,
  );
}

/** Returns the hashes of the flags and variables that set keys of the site. Hashes, because some are secrets. */
export function siteFlagsOf(
  { flags, environment }: ConfigInput,
  isRetired = isSiteKey,
): readonly string[] {
  return [readFlags(flags), readVariables(environment)].flatMap((layer) =>
    hashesOf(layer, isRetired),
  );
}

/** Returns the input without the flags and variables of a retired site, and their names. */
export function withoutRetiredFlags(
  input: ConfigInput,
  dataDir: string,
): { readonly input: ConfigInput; readonly names: readonly string[] } {
  const ignored = ignoredIn(dataDir);
  const names: string[] = [];
  if (ignored.length === 0) return { input, names };
  const without = (given: Given, read: (given: Given) => Layer): Given =>
    Object.fromEntries(
      Object.entries(given).filter((entry) => {
        const layer = read(Object.fromEntries([entry]));
        if (!hashesOf(layer).some((one) => ignored.includes(one))) return true;
        names.push(...[...layer.values.values()].map(({ source }) => sourceName(source)));
        return false;
      }),
    );
  const flags = without(input.flags, readFlags);
  const environment = without(input.environment, readVariables);
  return { input: { ...input, flags, environment }, names };
}

/** The options of the old driver would be unknown to the new one. */
function readVariables(environment: Given): Layer {
  return withOptionDefaults(readEnvironment(environment), environment);
}

function hashesOf({ values }: Layer, isRetired = isSiteKey): readonly string[] {
  return [...values]
    .filter(([key]) => isRetired(key))
    .map(([key, { value }]) => hash('sha256', JSON.stringify([key, value]), 'hex'));
}

function ignoredIn(dataDir: string): readonly string[] {
  try {
    return readMoveRecord(dataDir).ignored;
  } catch {
    // This user may not read it. If it is damaged, the daemon refuses to start.
    return [];
  }
}
