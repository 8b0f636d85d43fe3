// Works out the edits that take one recorded change back, for the page and the command line. Pure. The edits are planned
// and applied like any others, so the daemon refuses them if the configuration changes meanwhile.

import { SyncerError } from '../errors.ts';
import type { RecordedChange, ValueChange } from '../gen/syncer/control/v1/changes.ts';
import type { ConfigChange, ConfigState } from '../gen/syncer/control/v1/control.ts';
import { withoutChanges } from './list-changes.ts';
import { fingerprint } from './pairing.ts';

export interface Undo {
  /** Without secrets. */
  readonly changes: ConfigChange[];
  /** The rules afterwards, for their plan; `undefined` if they stay. */
  readonly rules: string | undefined;
  /** Send `rollBackConfig` instead of `changes`, because only the previous file has the old secrets. */
  readonly rollsBack: boolean;
}

const rulesPrefix = 'rules.';

/** `otherNode` is the replica that recorded the change, unless `config` is its own. Throws `config.no-undo`. */
export function deriveUndo(
  { source, values, valueCount, version }: RecordedChange,
  config: Pick<ConfigState, 'entries' | 'version'>,
  otherNode?: string,
): Undo {
  if (source === 'syncer') throw refusal('syncer');
  if (valueCount > values.length) throw refusal('large');
  if (otherNode !== undefined && values.some(({ ofSite }) => !ofSite))
    throw refusal('node', otherNode);
  const secret = values.find((value) => value.secret);
  if (secret !== undefined && version !== config.version) throw refusal('secret', secret.key);

  const present = new Map(config.entries.map(({ key, valueJson }) => [key, parsed(valueJson)]));
  const changes: ConfigChange[] = [];
  for (const [key, ofKey] of Map.groupBy(
    values.filter((value) => !value.secret),
    (value) => value.key,
  )) {
    const value = restored(key, ofKey, present.get(key));
    if (fingerprint(value) === fingerprint(present.get(key))) continue;
    present.set(key, value);
    const isUnset = value === null || ofKey.some(({ wasDefault }) => wasDefault);
    changes.push(isUnset ? { key } : { key, valueJson: JSON.stringify(value) });
  }
  if (changes.length === 0 && secret === undefined) throw refusal('undone');

  const section = [...present]
    .filter(([key, value]) => key.startsWith(rulesPrefix) && value !== null)
    .map(([key, value]) => [key.slice(rulesPrefix.length), value] as const);
  const changesRules = changes.some(({ key }) => key.startsWith(rulesPrefix));
  return {
    changes,
    rules: changesRules ? JSON.stringify({ rules: Object.fromEntries(section) }) : undefined,
    rollsBack: secret !== undefined,
  };
}

/** Returns the values as an undo changes them. */
export function reversed(values: readonly ValueChange[]): readonly ValueChange[] {
  return values.map((value) => ({
    ...value,
    beforeJson: value.afterJson,
    afterJson: value.beforeJson,
    beforeIndex: value.afterIndex,
    afterIndex: value.beforeIndex,
  }));
}

function restored(key: string, changes: readonly ValueChange[], present: unknown): unknown {
  const { beforeJson, afterJson, beforeIndex, afterIndex } = changes[0] ?? {};
  if ((beforeIndex ?? afterIndex) !== undefined) {
    const list = Array.isArray(present) ? withoutChanges(present, changes) : undefined;
    if (list !== undefined) return list;
  } else if (
    [beforeJson, afterJson].some((json) => fingerprint(parsed(json)) === fingerprint(present))
  ) {
    return parsed(beforeJson);
  }
  throw refusal('later', key);
}

function parsed(json = 'null'): unknown {
  return JSON.parse(json);
}

function refusal(why: string, name = ''): SyncerError {
  return new SyncerError('config.no-undo', { why, name });
}
