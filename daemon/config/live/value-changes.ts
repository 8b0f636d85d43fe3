// The difference between two configurations, in a form that may be stored and shown to viewers.

import { randomUUID, scryptSync } from 'node:crypto';
import type { ValueChange } from '../../../proto/gen/syncer/control/v1/changes.ts';
import { itemChanges } from '../../../proto/rules/list-changes.ts';
import { redact, redacted } from '../../../proto/text/redact.ts';
import type { LoadedConfig } from '../load.ts';
import { defaultRuleValues, differingKeys, isOfRules, serveKey } from '../rule-values.ts';
import { comparable } from './diff.ts';
import type { RuleStep } from './types.ts';

/** The settings of one syncer, without the rules of its site. */
export interface SettingsSnapshot {
  readonly salt: string;
  readonly values: Readonly<Record<string, SeenValue>>;
}

interface SeenValue {
  readonly json?: string | undefined;
  readonly isSet: boolean;
  /** Only of a secret. */
  readonly digest?: string;
}

/** Enough to notice a change, and too little to identify a secret. */
const digestBytes = 2;
const unset: SeenValue = { isSet: false };

/** Only snapshots with the same salt can be compared. */
export function snapshotOf(loaded: LoadedConfig, salt: string = randomUUID()): SettingsSnapshot {
  const values: Record<string, SeenValue> = {};
  for (const entry of loaded.entries.filter(({ key }) => !isOfRules(key))) {
    const json = comparable(loaded, entry);
    const text = json ?? '';
    const isSet = entry.source.kind !== 'default' && entry.source.kind !== 'derived';
    if (entry.value === redacted || redact(text) !== text) {
      const digest = scryptSync(text, salt, digestBytes, { cost: 1_024 }).toString('hex');
      values[entry.key] = { json: '"(hidden)"', isSet, digest };
    } else if (json !== undefined) values[entry.key] = { json, isSet };
  }
  return { salt, values };
}

export function settingChanges(
  before: SettingsSnapshot,
  after: SettingsSnapshot,
): readonly ValueChange[] {
  return Object.keys({ ...before.values, ...after.values }).flatMap((key) => {
    const [old, now] = [before.values[key] ?? unset, after.values[key] ?? unset];
    // A default follows the version and other keys.
    if (!old.isSet && !now.isSet) return [];
    if (old.json === now.json && old.digest === now.digest) return [];
    const secret = (old.digest ?? now.digest) !== undefined;
    return {
      key,
      beforeJson: old.json,
      afterJson: now.json,
      secret,
      wasDefault: !old.isSet,
      ofSite: false,
    };
  });
}

/** Leaves out the keys of a move, which has entries of its own. */
export function ruleChanges({ before, after }: RuleStep): readonly ValueChange[] {
  return differingKeys(before, after)
    .filter((key) => !key.startsWith('move.'))
    .flatMap((key): readonly ValueChange[] => {
      const [old, now] = [before, after].map(
        (values): unknown => values[key] ?? defaultRuleValues[key],
      );
      const common = { key, secret: false, wasDefault: false, ofSite: true };
      return key !== serveKey && Array.isArray(old) && Array.isArray(now)
        ? itemChanges(old, now).map((item) => ({ ...common, ...item }))
        : [{ ...common, beforeJson: JSON.stringify(old), afterJson: JSON.stringify(now) }];
    });
}
