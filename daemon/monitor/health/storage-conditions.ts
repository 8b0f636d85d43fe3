// Problems of what is stored: decisions that the disk refuses, and state that was lost or restored.

import type { Suspended } from '../../../proto/gen/syncer/control/v1/control.ts';
import { suspendedLists } from '../../../proto/status/suspended.ts';
import { restoreShownMs } from '../../store/data-dir/restore.ts';
import type { MappingLocation } from '../../store/ports.ts';
import { condition, type Condition } from './condition.ts';

/** When the data directory was found restored, and the tokens that are valid now. */
export interface RestoreReport {
  readonly atMs: number;
  readonly count: number;
  readonly names: string;
  readonly managers: string;
}

export interface StorageState {
  /** Why a decision that is in force is not in its file, if that is so. */
  readonly unsaved?: string | undefined;
  /** Set if this run found the state file damaged or missing. `orders` is `kept` or `lost`. */
  readonly lost?:
    | { readonly atMs: number; readonly detail: string; readonly orders: string }
    | undefined;
  readonly restored?: RestoreReport | undefined;
  readonly suspended?: Suspended | undefined;
  /** Set if the mapping belongs in etcd. Replicas that run their own have no `addresses`. */
  readonly mapping?: (MappingLocation & { readonly addresses: readonly string[] }) | undefined;
  /** The files that say that a `waiting` site was in a closed pool. */
  readonly markers?: readonly string[] | undefined;
  /** A replica recovers from the loss of its data in another way. */
  readonly isReplica?: boolean | undefined;
}

/** How long the status tells of lost state. A restart ends that earlier, and the activity keeps it. */
const lossShownMs = 86_400_000;

/** `storeProblem` is that of the state file, which has a condition of its own. */
export function storageConditions(
  { unsaved, lost, restored, suspended }: StorageState,
  storeProblem: string | undefined,
  nowMs: number,
): readonly Condition[] {
  const found: Condition[] = [];
  if (unsaved !== undefined && storeProblem === undefined) {
    found.push(condition('store-trouble', { values: { detail: unsaved } }));
  }
  if (lost !== undefined && nowMs - lost.atMs < lossShownMs) {
    const { atMs: sinceMs, ...values } = lost;
    found.push(condition('state-lost', { sinceMs, values }));
  }
  const lists = suspended && suspendedLists(suspended);
  if (lists !== undefined) found.push(condition('access-suspended', { values: lists }));
  if (suspended === undefined && restored !== undefined && nowMs - restored.atMs < restoreShownMs) {
    const { atMs: sinceMs, ...values } = restored;
    found.push(condition('state-restored', { sinceMs, values }));
  }
  return found;
}

export function mappingConditions({ mapping }: StorageState): readonly Condition[] {
  if (mapping?.problem === undefined) return [];
  const { sinceMs, ...values } = mapping.problem;
  const subject = mapping.addresses.join(', ');
  const found = condition('mapping-not-in-etcd', { subject, sinceMs, values });
  // Replicas of this site run beside a single syncer during each switch of the mode.
  return [values.reason !== 'replicas' ? found : { ...found, severity: 'info' }];
}
