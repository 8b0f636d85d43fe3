// Which keys differ between two configurations, and which of them take effect without a restart.

import { isDeepStrictEqual } from 'node:util';
import type { Layer } from '../layers.ts';
import type { ConfigEntry, LoadedConfig } from '../load.ts';
import { redacted } from '../../../proto/text/redact.ts';
import { isOfRules } from '../rule-values.ts';

/** Keys that take effect at once. All others need a restart. */
export function isLive(key: string): boolean {
  return key === 'log.level' || key.startsWith('notify.') || isOfRules(key);
}

/** Whether a key decides how the site is reached. A site without a registry is no relay. */
export function affectsReach(key: string): boolean {
  const isOfGroup = /^(?:gossip|rpc|tls|pool|peers)\./.test(key) && key !== 'peers.relayCalls';
  return isOfGroup || ['mode', 'node', 'clusterName', 'registry.kind'].includes(key);
}

export function isLocked({ kind }: ConfigEntry['source']): boolean {
  return kind === 'flag' || kind === 'environment';
}

/** Returns the keys whose values differ. */
export function changedKeys(before: LoadedConfig, after: LoadedConfig): readonly string[] {
  const old = new Map(before.entries.map((entry) => [entry.key, comparable(before, entry)]));
  return after.entries
    .filter((entry) => old.get(entry.key) !== comparable(after, entry))
    .map(({ key }) => key);
}

export function restartKeysOf(running: LoadedConfig, after: LoadedConfig): readonly string[] {
  return changedKeys(running, after).filter((key) => !isLive(key));
}

/** A secret is displayed as hidden, but compared by its value. */
export function comparable(
  { config }: LoadedConfig,
  { key, value }: ConfigEntry,
): string | undefined {
  return JSON.stringify(value === redacted ? valueAt(config, key) : value);
}

/** Returns the value of a key such as `registry.tls.ca`, secret or not. */
export function valueAt(config: unknown, key: string): unknown {
  let found = config;
  for (const name of key.split('.')) {
    found = typeof found === 'object' && found !== null ? Reflect.get(found, name) : undefined;
  }
  return found;
}

/** Returns the keys that two files set differently. Unlike loading them, this reads and runs nothing that they name. */
export function writtenChanges(
  { values: one }: Layer,
  { values: other }: Layer,
): readonly string[] {
  return [...new Set([...one.keys(), ...other.keys()])].filter(
    (key) => !isDeepStrictEqual(one.get(key)?.value, other.get(key)?.value),
  );
}
