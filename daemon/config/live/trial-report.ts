// What the status says of a change after its trial: that it was undone, or which sites have not come back.

import { textOf } from '../../../proto/status/health.ts';
import { createTranslator, type MessageKey } from '../../../proto/text/translate.ts';
import { because, readReason, type Reason } from '../../model/reason.ts';
import type { LoadedConfig } from '../load.ts';
import type { Trial, TrialRecord } from './trial.ts';
import { snapshotOf } from './value-changes.ts';

export const reportedMs = 86_400_000;
/** The other sites get this long after the manager to reconnect. */
const graceMs = 15_000;
const english = createTranslator('en');

/** Returns the values that are set for these keys, without secrets. */
export function shownValues(loaded: LoadedConfig, keys: readonly string[]): Record<string, string> {
  const { values } = snapshotOf(loaded);
  const shown = (key: string): string => {
    const { json = '""', isSet = false, digest } = values[key] ?? {};
    const items = isSet && digest === undefined ? [JSON.parse(json) as unknown].flat() : [];
    // Options and webhooks may have secrets under any name.
    return items.some((item) => typeof item === 'object') ? '' : items.join(', ').slice(0, 200);
  };
  return Object.fromEntries(keys.map((key) => [key, shown(key)]));
}

export function reportOf(record: TrialRecord | undefined, nowMs: number) {
  if (record === undefined) return {};
  const { by, keys, values = {}, undone, sites = [], passedMs = nowMs } = record;
  const ageMs = nowMs - (undone?.atMs ?? passedMs);
  const fields = keys.reduceRight<Reason | 'none'>((rest, key) => {
    const labelKey = `config.label.${key}` as MessageKey;
    const label = english(labelKey) === `%${labelKey}%` ? key : textOf(labelKey);
    const value = values[key] ?? '';
    return because('trial-field', { label, value, hasValue: String(value !== ''), rest });
  }, 'none');
  if (ageMs >= reportedMs) return {};
  if (undone === undefined)
    return ageMs < graceMs ? {} : { missing: { by, fields, sites: sites.join(', ') } };
  const cause = readReason(undone.cause);
  if (record.isEdit === true)
    return {
      undone: because('trial-edit-undone', { fields, cause, kept: record.keptAs ?? 'none' }),
    };
  return { undone: because('trial-undone', { by, keys: keys.join(', '), fields, cause }) };
}

/** Returns true once after an undo, for the history. */
export function takeUndo(trial: Trial): boolean {
  const { record } = trial;
  if (record?.undone === undefined || record.undone.isRecorded) return false;
  trial.store({ ...record, undone: { ...record.undone, isRecorded: true } });
  return true;
}

/** Ends the report. A change that is on trial, or still in the file after its undo, stays recorded. */
export function dismissReport(trial: Trial): void {
  const { record } = trial;
  if (record?.texts === undefined) trial.store(undefined);
  else if (record.undone) trial.store({ ...record, undone: { ...record.undone, atMs: 0 } });
}
