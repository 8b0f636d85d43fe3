// What the data directory remembers about rules: those in force, and the settings that they were last read from. Only
// a difference from those settings counts as a change. Every version since the second build of 0.1.0 rewrites the file at
// its start, so its format also tells which one was the last to use the directory.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { defaultLevel, levelKey, levels, type Level } from '../../proto/compatibility.ts';
import type { Rule } from '../model/rules.ts';
import { ruleValuesOf } from './rule-values.ts';
import type { ConfigEntry } from './load.ts';
import { knownName } from './site-name.ts';

const values = z.record(z.string(), z.unknown());

/** The rules of a site as its replicas share them (ha/site-rules.ts). */
export const siteRulesSchema = z.object({
  values,
  /** Chosen when the site first shares rules. Revisions are only comparable under the same id. */
  id: z.string(),
  revision: z.int(),
  /** Whether the values came from the syncer that led before rules were shared. */
  isFromLeader: z.boolean(),
  /** The keys that people have changed since. */
  decided: z.array(z.string()),
  /** The replica that made the last change. */
  node: z.string(),
  /** The former leader whose rules are not known yet, and rules that withhold what it withheld. */
  awaited: z
    .object({ node: z.string(), withheld: z.array(z.custom<Rule>()).optional() })
    .optional(),
});
export type SiteRules = z.infer<typeof siteRulesSchema>;

const settingsSchema = z.object({
  values,
  file: z.string(),
  modifiedMs: z.number(),
  outline: z.array(z.tuple([z.string(), z.number()]).readonly()).readonly(),
  keys: z.array(z.string()).readonly().optional(),
  /** Otherwise their level is only that of the data directory. */
  namesLevel: z.boolean().optional(),
});
/** The rules in the file and the variables of this syncer. */
export type RuleSettings = z.infer<typeof settingsSchema>;

/**
 * Why changed settings may be an accident: their file is gone, the file is older than the last one, or
 * another replica has changed the same key.
 */
const doubt = z.enum(['lost', 'older', 'conflict']);
export type ConfirmationReason = z.infer<typeof doubt>;

const recordSchema = z.object({
  values,
  settings: settingsSchema,
  /** The compatibility level while the settings name none. */
  levelOfData: z.enum(levels),
  /** Missing until this syncer has been a replica. */
  site: siteRulesSchema.optional(),
  /** Changed settings that wait for a person, because the file looks damaged or outdated, or because they would remove so many copies. */
  pending: z
    .object({ values: values.optional(), copies: z.int(), doubt: doubt.optional() })
    .optional(),
});
export type RulesRecord = z.infer<typeof recordSchema>;

/** The format of 0.2.0. */
const levellessSchema = recordSchema.omit({ levelOfData: true });

/** The format of 0.1.0. */
const earlierSchema = z.object({
  entries: z.array(z.custom<ConfigEntry>((entry) => typeof entry === 'object' && entry !== null)),
  copies: z.int(),
});

export function rulesRecordFile(dataDir: string): string {
  return join(dataDir, 'rules-in-force.json');
}

/** Returns `undefined` if the data directory has no record that can be read. */
export function readRulesRecord(dataDir: string): RulesRecord | undefined {
  try {
    const found: unknown = JSON.parse(readFileSync(rulesRecordFile(dataDir), 'utf8'));
    const record = recordSchema.safeParse(found).data;
    if (record !== undefined) return record;
    const levelless = levellessSchema.safeParse(found).data;
    return levelless
      ? atLevel(levelless, '0.2.0')
      : atLevel(upgraded(earlierSchema.parse(found)), '0.1.0');
  } catch {
    return undefined;
  }
}

/** Returns the level that the site in a data directory has without the setting. */
export function levelOfData(dataDir: string): Level {
  // The first build of 0.1.0 stored neither its rules nor its name.
  const unrecorded = (): Level => (knownName(dataDir)?.kind === 'unnamed' ? '0.1.0' : defaultLevel);
  return readRulesRecord(dataDir)?.levelOfData ?? unrecorded();
}

type Levelless = z.infer<typeof levellessSchema>;

/** A version without levels had its own behaviour, whatever a later one had stored before a downgrade. */
function atLevel(record: Levelless, level: Level): RulesRecord {
  const withLevel = <Holder extends Pick<Levelless, 'values'>>(holder: Holder): Holder => ({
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

function upgraded({ entries, copies }: z.infer<typeof earlierSchema>): Levelless {
  const [file = ''] = entries.flatMap(({ source }) => (source.kind === 'file' ? source.file : []));
  // All that is known of the file is that it was not blank.
  const outline = file === '' ? [] : [['', 0] as const];
  const inForce = ruleValuesOf(entries);
  const settings = { values: inForce, file, modifiedMs: 0, outline };
  return { values: inForce, settings, ...(copies > 0 && { pending: { copies } }) };
}
