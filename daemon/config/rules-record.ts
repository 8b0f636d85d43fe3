// What the data directory remembers about rules: those in force, and the settings that they were last read from. Only
// a difference from those settings counts as a change. Every version since the second build of 0.1.0 rewrites the file at
// its start, so its format also tells which one was the last to use the directory.

import { defaultLevel, levelKey, type Level } from '../../proto/compatibility.ts';
import { readDataFile } from '../store/data-dir/files.ts';
import { parseJson } from '../store/data-dir/json.ts';
import type {
  EarlierRecord,
  LevellessRecord,
  RulesRecord,
} from '../store/data-dir/rules-schema.ts';
import { ruleValuesOf } from './rule-values.ts';
import type { ConfigEntry } from './load.ts';
import { knownName } from './site-name.ts';

/** Returns `undefined` if the data directory has no record that can be read. */
export function readRulesRecord(dataDir: string): RulesRecord | undefined {
  return readDataFile(dataDir, 'rules-in-force.json', (text) => {
    const found = parseJson('rules-in-force.json', text);
    if ('levelOfData' in found) return found;
    return 'entries' in found ? atLevel(upgraded(found), '0.1.0') : atLevel(found, '0.2.0');
  });
}

/** Returns the level that the site in a data directory has without the setting. */
export function levelOfData(dataDir: string): Level {
  // The first build of 0.1.0 stored neither its rules nor its name.
  const unrecorded = (): Level => (knownName(dataDir)?.kind === 'unnamed' ? '0.1.0' : defaultLevel);
  return readRulesRecord(dataDir)?.levelOfData ?? unrecorded();
}

/** A version without levels had its own behaviour, whatever a later one had stored before a downgrade. */
function atLevel(record: LevellessRecord, level: Level): RulesRecord {
  const withLevel = <Holder extends Pick<LevellessRecord, 'values'>>(holder: Holder): Holder => ({
    ...holder,
    values: { ...holder.values, [levelKey]: level },
  });
  const { pending } = record;
  return {
    ...withLevel(record),
    settings: withLevel(record.settings),
    ...(pending?.values && { pending: withLevel({ ...pending, values: pending.values }) }),
    levelOfData: level,
  };
}

function upgraded({ entries: stored, copies }: EarlierRecord): LevellessRecord {
  const entries = stored as readonly ConfigEntry[];
  const [file = ''] = entries.flatMap(({ source }) => (source.kind === 'file' ? source.file : []));
  // All that is known of the file is that it was not blank.
  const outline = file === '' ? [] : [['', 0] as const];
  const inForce = ruleValuesOf(entries);
  const settings = { values: inForce, file, modifiedMs: 0, outline };
  return { values: inForce, settings, ...(copies > 0 && { pending: { copies } }) };
}
