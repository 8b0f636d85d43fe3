// The formats of `rules-in-force.json`. config/migration.ts upgrades the older ones.

import * as z from 'zod';
import type { Rule } from '../../model/rules.ts';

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
  /** Only 0.5.0 reads it. */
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
  /** Only 0.5.0 reads it. */
  levelOfData: z.string(),
  /** Missing until this syncer has been a replica. */
  site: siteRulesSchema.optional(),
  /** Changed settings that wait for a person, because the file looks damaged or outdated, or because they would remove so many copies. */
  pending: z
    .object({ values: values.optional(), copies: z.int(), doubt: doubt.optional() })
    .optional(),
});
export type RulesRecord = z.infer<typeof recordSchema>;

/** See config/live/rules-copy.ts. */
export const rulesCopySchema = z.object({ names: z.array(z.string()), record: recordSchema });

/** The format of 0.2.0. A record with the level of a later version must not pass for it. */
const levellessSchema = recordSchema.extend({ levelOfData: z.never().exactOptional() });

/** The format of 0.1.0. */
const earlierSchema = z.object({
  entries: z.array(z.custom<object>((entry) => typeof entry === 'object' && entry !== null)),
  copies: z.int(),
});
export type EarlierRecord = z.infer<typeof earlierSchema>;

export const rulesFileSchema = z.union([recordSchema, levellessSchema, earlierSchema]);
