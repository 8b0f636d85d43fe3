// Opens the settings and the data directory of versions before 0.6.0, whose sites each had a compatibility level. It never
// rewrites the settings, which may be a read-only ConfigMap.

import { compareVersions } from '../../proto/versions.ts';
import type { ReviewReason } from '../model/review.ts';
import { hasDataFile, readDataFile } from '../store/data-dir/files.ts';
import { parseJson, readJson, writeJson, type ContentOf } from '../store/data-dir/json.ts';
import type { EarlierRecord, RulesRecord } from '../store/data-dir/rules-schema.ts';
import { readAddress } from '../support/address.ts';
import type { ConfigEntry } from './load.ts';
import type { RetiredValues } from './retired.ts';
import { ruleValuesOf, type RuleValues } from './rule-values.ts';
import type { Config } from './schema.ts';
import { knownName } from './site-name.ts';

/** What was decided at the first start of a version without levels. */
export type Migration = ContentOf<'migration.json'>;

/** The level's key among the rules of a site. Without it, 0.5.0 takes the level 0.2.0. */
const levelKey = 'compatibility';
/** Every site has the behaviour of this level. */
const lastLevel = '0.5.0';

/** Decides once, before this start writes what would hide the former version. Throws `data-dir.unusable`. */
export function migrate(config: Config, retired: RetiredValues): Migration {
  const { dataDir, registry } = config;
  const stored = readJson(dataDir, 'migration.json');
  if (stored !== undefined) return stored;
  const review = reasonToReview(config, retired);
  const migration = {
    ...(review && { review }),
    sharesNamespace:
      registry.kind === 'kubernetes' &&
      sharesNamespace(dataDir) &&
      registry.options.isolate === false,
  };
  writeJson(dataDir, 'migration.json', migration);
  return migration;
}

export function isMigrated(dataDir: string): boolean {
  return hasDataFile(dataDir, 'migration.json');
}

function reasonToReview(
  { dataDir, registry, rules }: Config,
  retired: RetiredValues,
): ReviewReason | undefined {
  // A site that has lost its data directory has only its settings to tell.
  const level = hasRun(dataDir) ? formerLevel(dataDir) : (retired[levelKey] ?? lastLevel);
  if (level === undefined || isBelow(level, '0.2.0')) return 'rules';
  if (/^(?:false|no|off|0)$/i.test(retired['registry.options.dubboDefaults'] ?? '')) return 'dubbo';
  const matchesVersion = [...rules.export, ...rules.import].some(({ match }) => 'version' in match);
  return registry.kind === 'nacos' && matchesVersion && isBelow(level, '0.4.0')
    ? 'version'
    : undefined;
}

/** A replica with an empty data directory learns the level from the rules of its site. */
export function reviewReasonOf(
  { review }: Migration,
  inForce: RuleValues,
): ReviewReason | undefined {
  return review ?? (inForce[levelKey] === '0.1.0' ? 'rules' : undefined);
}

/** Whether a Kubernetes site has run without `isolate`, which was off by default. Its callers know the copies by that namespace. */
export function sharesNamespace(dataDir: string): boolean {
  return readJson(dataDir, 'migration.json')?.sharesNamespace ?? hasRun(dataDir);
}

/** Returns the syncers with which a version without admission has exchanged instances. They stay admitted. */
export function formerPeers(dataDir: string): readonly { site: string; host: string }[] {
  const { sites = [], areAdmitted = false } = readJson(dataDir, 'sites.json') ?? {};
  return (areAdmitted ? [] : sites).flatMap(([site, syncers]) =>
    syncers
      .flatMap(({ rpc, gossip = rpc }) => [rpc, gossip])
      .map((address) => ({ site, host: readAddress(address).host })),
  );
}

/** Whether a site with its own CA has left its closed pool by that, as sites did before 0.4.0. */
export function leftPoolForOwnCa(dataDir: string): boolean {
  const isMarked = hasDataFile(dataDir, 'own-ca');
  if (hasDataFile(dataDir, 'migration.json')) return isMarked;
  // Only versions since 0.4.0 wrote `level.json`.
  const hasLeft = isMarked || (hasRun(dataDir) && !hasDataFile(dataDir, 'level.json'));
  return hasLeft && isBelow(formerLevel(dataDir) ?? '0.2.0', '0.4.0');
}

/** Returns `undefined` if the data directory has no record that can be read. */
export function readRulesRecord(dataDir: string): RulesRecord | undefined {
  return readDataFile(dataDir, 'rules-in-force.json', (text) => {
    const found = parseJson('rules-in-force.json', text);
    if ('entries' in found) return atLevel(upgraded(found), '0.1.0');
    return found.levelOfData === undefined ? atLevel(found, '0.2.0') : found;
  });
}

/**
 * Returns the first record of a data directory, or one in place of a damaged one. Records keep their levels for 0.5.0, which
 * may be another replica, or take over again after a failed trial.
 */
export function newRulesRecord(settings: RulesRecord['settings'], dataDir?: string): RulesRecord {
  const level = dataDir !== undefined && hasRun(dataDir) ? formerLevel(dataDir) : undefined;
  return atLevel({ values: settings.values, settings }, level ?? lastLevel);
}

/** Returns a changed record with the levels that it had. Those of the site's other replicas take precedence. */
export function keepLevels(record: RulesRecord, before: RulesRecord): RulesRecord {
  const { values, namesLevel } = before.settings;
  const settings = {
    ...record.settings,
    values: keepLevel(record.settings.values, values),
    namesLevel,
  };
  return { ...record, settings };
}

export function keepLevel(values: RuleValues, before: RuleValues): RuleValues {
  return { ...values, [levelKey]: before[levelKey] ?? '0.2.0' };
}

function hasRun(dataDir: string): boolean {
  return hasDataFile(dataDir, 'rules-in-force.json') || hasDataFile(dataDir, 'state.db');
}

/** Returns `undefined` if the files that tell are damaged. */
function formerLevel(dataDir: string): string | undefined {
  const level =
    readRulesRecord(dataDir)?.values[levelKey] ?? readJson(dataDir, 'level.json')?.inForce;
  if (typeof level === 'string') return level;
  if (hasDataFile(dataDir, 'rules-in-force.json') || hasDataFile(dataDir, 'migration.json'))
    return undefined;
  // The first build of 0.1.0 stored neither its rules nor its name.
  return knownName(dataDir)?.kind === 'unnamed' ? '0.1.0' : '0.2.0';
}

const isBelow = (level: string, other: string): boolean => compareVersions(level, other) < 0;

function atLevel(record: Omit<RulesRecord, 'levelOfData'>, level: string): RulesRecord {
  const { values, settings } = record;
  const former = { [levelKey]: level };
  return {
    ...record,
    values: keepLevel(values, former),
    settings: { ...settings, values: keepLevel(settings.values, former) },
    levelOfData: level,
  };
}

/** Converts the format of 0.1.0. */
function upgraded({ entries: stored, copies }: EarlierRecord): Omit<RulesRecord, 'levelOfData'> {
  const entries = stored as readonly ConfigEntry[];
  const [file = ''] = entries.flatMap(({ source }) => (source.kind === 'file' ? source.file : []));
  // All that is known of the file is that it was not blank.
  const outline = file === '' ? [] : [['', 0] as const];
  const inForce = ruleValuesOf(entries);
  const settings = { values: inForce, file, modifiedMs: 0, outline };
  return { values: inForce, settings, ...(copies > 0 && { pending: { copies } }) };
}
