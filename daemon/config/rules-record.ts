// What the data directory remembers about rules: those in force, and the settings that they were last read from. Only
// a difference from those settings counts as a change. Every version since the second build of 0.1.0 rewrites the file at
// its start, so its format also tells which one was the last to use the directory.

import { isDeepStrictEqual } from 'node:util';
import { defaultLevel, levelKey, type Level } from '../../proto/compatibility.ts';
import { SyncerError } from '../../proto/errors.ts';
import { hasDataFile, readDataFile } from '../store/data-dir/files.ts';
import { parseJson, readJson, writeJson, type ContentOf } from '../store/data-dir/json.ts';
import type {
  EarlierRecord,
  LevellessRecord,
  RuleSettings,
  RulesRecord,
} from '../store/data-dir/rules-schema.ts';
import { dataPath } from '../store/data-dir/table.ts';
import { levelIn, ruleValuesOf } from './rule-values.ts';
import type { ConfigEntry } from './load.ts';
import { knownName } from './site-name.ts';

/** Returns `undefined` if the data directory has no record that can be read. */
export function readRulesRecord(dataDir: string): RulesRecord | undefined {
  return readDataFile(dataDir, 'rules-in-force.json', (text) => {
    const found = parseJson('rules-in-force.json', text);
    if ('entries' in found) return atLevel(upgraded(found), '0.1.0');
    return found.levelOfData === undefined ? atLevel(found, '0.2.0') : found;
  });
}

/** Throws `data-dir.unusable`. */
export function writeRulesRecord(dataDir: string, record: RulesRecord): void {
  writeJson(dataDir, 'rules-in-force.json', record);
  const levels = { inForce: levelIn(record.values), ofSettings: levelIn(record.settings.values) };
  if (!isDeepStrictEqual(levels, readJson(dataDir, 'level.json')))
    writeJson(dataDir, 'level.json', levels);
}

/** Whether no site has run in a data directory. */
export function isUnused(dataDir: string): boolean {
  const traces = ['rules-in-force.json', 'level.json', 'site.json', 'state.db'] as const;
  return !traces.some((name) => hasDataFile(dataDir, name));
}

/** Returns the level that the site in a data directory has without the setting. `initial` is `initialCompatibility`. */
export function levelOfData(dataDir: string, initial?: Level): Level {
  if (isUnused(dataDir)) return initial ?? defaultLevel;
  const record = readRulesRecord(dataDir);
  if (record === undefined) return unrecordedLevels(dataDir)?.ofSettings ?? defaultLevel;
  // In the manifests, `initial` has replaced the variable that gave running sites their level.
  const isReplaced = initial !== undefined && record.settings.keys?.includes(levelKey) !== true;
  return isReplaced ? levelIn(record.settings.values) : record.levelOfData;
}

/**
 * Returns the record for a data directory without a usable one: the rules of the settings, at the level that the site
 * has had. Throws `data-dir.level-unknown`.
 */
export function rebuiltRecord(dataDir: string, settings: RuleSettings, ofData: Level): RulesRecord {
  const levels = unrecordedLevels(dataDir);
  if (levels === undefined && settings.namesLevel !== true && isDamaged(dataDir)) {
    const file = dataPath(dataDir, 'rules-in-force.json');
    throw new SyncerError('data-dir.level-unknown', { file });
  }
  const at = (level = levelIn(settings.values)) => ({ ...settings.values, [levelKey]: level });
  return {
    values: at(levels?.inForce),
    settings: { ...settings, values: at(levels?.ofSettings) },
    levelOfData: ofData,
  };
}

function isDamaged(dataDir: string): boolean {
  return hasDataFile(dataDir, 'rules-in-force.json') && readRulesRecord(dataDir) === undefined;
}

/** What the other files tell of the level. */
function unrecordedLevels(dataDir: string): ContentOf<'level.json'> | undefined {
  // The first build of 0.1.0 stored neither its rules nor its name.
  const isFirstBuild =
    !hasDataFile(dataDir, 'rules-in-force.json') && knownName(dataDir)?.kind === 'unnamed';
  return (
    readJson(dataDir, 'level.json') ??
    (isFirstBuild ? { inForce: '0.1.0', ofSettings: '0.1.0' } : undefined)
  );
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
