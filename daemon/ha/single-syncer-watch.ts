// Watches for a syncer in single mode, which runs while a cluster is formed or dissolved. It writes
// without asking etcd, so the replicas may not write. A record in etcd prevents any term. It is
// deleted when the syncer has left the pool or is a replica itself. If gossip reports it as failed,
// the record stays, because the syncer may only be cut off and still write.

import type { EtcdKv, EtcdWrite } from '../support/etcd/kv.ts';
import { every, type Clock } from '../support/clock.ts';
import type { Logger } from '../support/logger.ts';
import { noSingleSyncer, singleSyncerKey } from './keys.ts';

/** A syncer of our cluster as the pool shows it. */
export interface PoolSyncer {
  readonly name: string;
  readonly status: string;
  /** Whether it runs in single mode. */
  readonly isSingle: boolean;
}

/** Returns the write that records `node` as running in single mode. */
export function singleSyncerWrite(node: string): EtcdWrite {
  return { type: 'put', key: singleSyncerKey, value: JSON.stringify({ node }) };
}

function readRecord(value: Uint8Array | undefined): string | undefined {
  if (value === undefined) return undefined;
  return (JSON.parse(Buffer.from(value).toString()) as { node: string }).node;
}

/** Returns what to do with the record. */
export function decideSingleSyncerRecord(
  recorded: string | undefined,
  pool: readonly PoolSyncer[],
): { readonly type: 'record'; readonly node: string } | { readonly type: 'clear' | 'keep' } {
  const running = pool.find(({ status, isSingle }) => status === 'alive' && isSingle);
  if (running !== undefined) {
    return running.name === recorded ? { type: 'keep' } : { type: 'record', node: running.name };
  }
  if (recorded === undefined) return { type: 'keep' };
  const at = pool.find(({ name }) => name === recorded);
  const hasLeft = at?.status === 'left' || (at?.status === 'alive' && !at.isSingle);
  return { type: hasLeft ? 'clear' : 'keep' };
}

export interface SingleSyncerWatch {
  /** The syncer that runs in single mode, according to the pool or else to etcd. `undefined` if there is none. */
  readonly node: string | undefined;
  /** Compares the record with the pool now. */
  check(): void;
}

/** How often the record is read. */
const pollIntervalMs = 1_000;

/** Keeps the record up to date until `signal` aborts. Calls `changed` when it names another syncer or none. */
export function watchSingleSyncer(
  options: {
    readonly etcd: Pick<EtcdKv, 'get' | 'commit'>;
    readonly pool: () => readonly PoolSyncer[];
    readonly changed: () => void;
    readonly clock: Clock;
    readonly logger: Logger;
  },
  signal: AbortSignal,
): SingleSyncerWatch {
  const { etcd, pool, changed, clock, logger } = options;
  let recorded: string | undefined;
  let isUpdating = false;
  let hasCompared = false;

  /** A syncer that was cut off before etcd first answered has no record yet. Later, a missing record was forgotten. */
  const syncers = (): readonly PoolSyncer[] =>
    pool().map((one) =>
      !hasCompared && one.isSingle && one.status === 'failed' ? { ...one, status: 'alive' } : one,
    );
  const shown = (): string | undefined =>
    syncers().find(({ status, isSingle }) => status === 'alive' && isSingle)?.name ?? recorded;

  const update = async (): Promise<void> => {
    const { entry } = await etcd.get(singleSyncerKey);
    const before = recorded;
    recorded = readRecord(entry?.value);
    const decision = decideSingleSyncerRecord(recorded, syncers());
    // Guarded by what was read, because another replica may have written meanwhile.
    const guard =
      entry === undefined
        ? noSingleSyncer
        : { key: singleSyncerKey, changedRevision: entry.changedRevision };
    if (decision.type === 'record') {
      await etcd.commit([guard], [singleSyncerWrite(decision.node)]);
      recorded = decision.node;
    } else if (decision.type === 'clear') {
      const { succeeded } = await etcd.commit([guard], [{ type: 'delete', key: singleSyncerKey }]);
      if (succeeded) {
        logger.info(
          { single: recorded },
          `${recorded ?? ''} no longer runs in single mode: a replica may lead`,
        );
        recorded = undefined;
      }
    }
    hasCompared = true;
    if (before !== recorded) changed();
  };

  const check = (): void => {
    if (isUpdating || signal.aborted) return;
    isUpdating = true;
    update()
      .catch((error: unknown) => {
        logger.debug({ error: String(error) }, 'could not read from etcd which syncer runs alone');
      })
      .finally(() => (isUpdating = false));
  };

  const timer = every(clock, pollIntervalMs, check);
  signal.addEventListener('abort', () => timer.cancel());
  check();
  return {
    get node() {
      return shown();
    },
    check,
  };
}

/**
 * Deletes the record after a person has confirmed that the syncer stopped for good. Returns false
 * if it names another one or does not exist.
 */
export async function forgetSingleSyncer(
  etcd: Pick<EtcdKv, 'get' | 'commit'>,
  node: string,
): Promise<boolean> {
  const { entry } = await etcd.get(singleSyncerKey);
  if (entry === undefined || readRecord(entry.value) !== node) return false;
  const guard = { key: singleSyncerKey, changedRevision: entry.changedRevision };
  const { succeeded } = await etcd.commit([guard], [{ type: 'delete', key: singleSyncerKey }]);
  return succeeded;
}
