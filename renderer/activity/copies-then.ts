// Finds the copies of a service at an earlier time, from the log of decisions. Anything that the log does
// not prove is reported as unknown, not guessed from the present copies.

import type { Activity, InstanceRow } from '../../proto/gen/syncer/control/v1/control.ts';
import type { DaemonClient } from '../../proto/ipc/contract.ts';
import { readAll, type Page } from './older.ts';

export interface CopyThen {
  readonly instance: string;
  readonly cluster: string;
  /** The decision that proves it: the last one before that time, or otherwise the first one after. */
  readonly proof: Activity;
}

export interface CopiesThen {
  readonly there: readonly CopyThen[];
  /** Copies that are here now and of which the log proves nothing for that time. */
  readonly unknown: number;
}

/** The entries that are read for one answer. More reach further back. */
const maxEntries = 10_000;

/** Returns the copies, or undefined if the log does not go back far enough. An empty `cluster` means all. */
export async function copiesThen(
  daemon: Pick<DaemonClient, 'activity' | 'instances'>,
  { service, cluster, atMs }: { service: string; cluster: string; atMs: number },
): Promise<CopiesThen | undefined> {
  const nothing = { cluster: '', service: '', instance: '', action: '' };
  const older = await daemon.activity({ ...nothing, limit: 1, beforeMs: atMs + 1 });
  if (older.entries.length === 0 || older.missingReplicas.length > 0) return undefined;
  const read = (page: Page) => daemon.activity({ ...nothing, service, cluster, ...page });
  const entries = await readAll(read, undefined, maxEntries);
  const oldestMs = entries.at(-1)?.timeMs ?? 0;
  if (entries.length >= maxEntries && oldestMs > atMs) return undefined;
  const page = { offset: 0, limit: 10_000, sortBy: '', descending: false };
  const { rows } = await daemon.instances({ page, text: service, cluster, state: '' });
  const named = new Set(proofsOf(entries, atMs).map(({ instance }) => instance));
  const unknown = rows.filter((row) => isCopyOf(row, service) && !named.has(row.instanceId));
  return { there: provenThere(entries, atMs), unknown: unknown.length };
}

/** Returns the copies that existed at `atMs`. `entries` are sorted from new to old. */
export function provenThere(entries: readonly Activity[], atMs: number): readonly CopyThen[] {
  return proofsOf(entries, atMs)
    .filter(({ action, timeMs }) => (timeMs <= atMs ? action !== 'removed' : action !== 'created'))
    .map((proof) => ({ instance: proof.instance, cluster: proof.cluster, proof }));
}

/** Returns for each copy the decision that shows whether it existed at `atMs`, if there is one. */
function proofsOf(entries: readonly Activity[], atMs: number): readonly Activity[] {
  const proofs = new Map<string, Activity>();
  for (const entry of entries) {
    if (entry.instance === '' || !changes.has(entry.action)) continue;
    const known = proofs.get(entry.instance);
    // The newest entry up to `atMs` counts, or otherwise the oldest one after it.
    if (known === undefined || known.timeMs > atMs) proofs.set(entry.instance, entry);
  }
  // A large import names no copies. It may have brought one that changed later, or one that was removed before.
  const imports = entries.filter(({ action }) => action === 'imported');
  const isInDoubt = ({ action, cluster, timeMs }: Activity): boolean =>
    imports.some((each) => {
      if (each.cluster !== cluster) return false;
      if (timeMs > atMs) return each.timeMs > atMs;
      return action === 'removed' && each.timeMs > timeMs && each.timeMs <= atMs;
    });
  return [...proofs.values()].filter((proof) => !isInDoubt(proof));
}

const changes: ReadonlySet<string> = new Set(['created', 'updated', 'removed']);

function isCopyOf({ key, state }: InstanceRow, service: string): boolean {
  return key?.name === service && !['native', 'pending', 'left-out'].includes(state);
}
