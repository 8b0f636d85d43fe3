// Problems of what is stored: decisions that the disk refuses, and state that was lost.

import type { StorageState } from '../../api/control/ports.ts';
import { condition, type Condition } from './condition.ts';

/** How long the status tells of lost state. A restart ends that earlier, and the activity keeps it. */
const lossShownMs = 86_400_000;

/** `storeTrouble` is that of the state file, which has a condition of its own. */
export function storageConditions(
  { unsaved, lost }: StorageState,
  storeTrouble: string | undefined,
  nowMs: number,
): readonly Condition[] {
  const found: Condition[] = [];
  if (unsaved !== undefined && storeTrouble === undefined) {
    found.push(condition('store-trouble', { subject: '', values: { detail: unsaved } }));
  }
  if (lost !== undefined && nowMs - lost.atMs < lossShownMs) {
    const { atMs: sinceMs, ...values } = lost;
    found.push(condition('state-lost', { subject: '', sinceMs, values }));
  }
  return found;
}
