// Tells the control API whether decisions are on the disk, so that a command reports success only for those that are.

import { statfs } from 'node:fs/promises';
import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import type { ControlBackend, Storage } from './ports.ts';
import type { StorageState } from '../../monitor/health/storage-conditions.ts';
import { because } from '../../model/reason.ts';
import type { Store } from '../../store/ports.ts';
import { Moment, every, type Clock } from '../../support/clock.ts';

/** A part that keeps decisions in a `StoredFile`. */
interface FileOwner {
  readonly writeError: string | undefined;
  retryWrites(): void;
}

export interface StorageOptions {
  /** The store on this machine's disk. */
  readonly store: Pick<Store, 'flush' | 'origin' | 'audit' | 'writeError'>;
  /** In cluster mode, a command is durable once etcd has it. */
  readonly sharedOrders: { flush(): Promise<void> } | undefined;
  readonly files: readonly FileOwner[];
  readonly markers: StorageState['markers'];
  readonly isReplica?: boolean;
  readonly restored?: (() => StorageState['restored']) | undefined;
  readonly suspended?: () => StorageState['suspended'];
  readonly mapping?: () => StorageState['mapping'];
  readonly clock: Clock;
}

/** How soon a refused write is tried again, and an expiry is stored. */
const retryIntervalMs = 3_000;
const restartBytes = 512 * 1024;

/** Call it before sync starts, which makes an incident of a loss that is recorded here. */
export function watchStorage(parts: StorageOptions): Storage & { stop(): void } {
  const { store, sharedOrders, files, markers, isReplica, clock } = parts;
  const started = new Moment(clock);
  const lost = recordLoss(store, started.dateMs);
  const unsaved = (): string | undefined =>
    files.find((file) => file.writeError !== undefined)?.writeError;
  const retryWrites = (): void => {
    for (const file of files) file.retryWrites();
  };
  const timer = every(clock, retryIntervalMs, retryWrites);

  return {
    state: () => ({
      unsaved: unsaved(),
      lost: lost && { ...lost, atMs: started.dateMs },
      restored: parts.restored?.(),
      suspended: parts.suspended?.(),
      mapping: parts.mapping?.(),
      markers,
      isReplica,
    }),
    async confirmOverrides() {
      await store.flush().catch((error: unknown) => {
        if (!(error instanceof SyncerError)) throw error;
        throw new SyncerError('store.not-durable', error.parameters, error);
      });
      await sharedOrders?.flush().catch((error: unknown) => {
        const reason = errorMessage(error);
        throw new SyncerError('store.not-shared', { reason }, error);
      });
    },
    async flush() {
      retryWrites();
      const refusal = await store.flush().then(
        () => undefined,
        () => store.writeError,
      );
      return unsaved() ?? refusal;
    },
    stop() {
      timer.cancel();
      retryWrites();
    },
  };
}

/** Stores what waits. Rejects if the disk refuses that, or has no room for what a stop and a start write. */
export async function prepareRestart({
  storage,
  identity,
}: Pick<ControlBackend, 'identity' | 'storage'>): Promise<void> {
  const reason = await storage.flush();
  if (reason !== undefined) throw new SyncerError('store.restart-unsaved', { reason });
  const disk = await statfs(identity.dataDirectory).catch(() => undefined);
  // Some file systems report no size.
  if (disk === undefined || disk.blocks === 0) return;
  const free = process.getuid?.() === 0 ? disk.bfree : disk.bavail;
  if (free * disk.bsize < restartBytes)
    throw new SyncerError('store.restart-unsaved', { reason: 'ENOSPC' });
}

function recordLoss(
  { origin, audit }: StorageOptions['store'],
  atMs: number,
): StorageState['lost'] {
  if (origin.kind !== 'rebuilt') return undefined;
  const facts = { detail: origin.detail, orders: origin.hasOverrides === true ? 'kept' : 'lost' };
  const reason = because('state-lost', { ...facts, how: `orders_${facts.orders}` });
  audit.append({ timeMs: atMs, action: 'started', cluster: '', service: '', instance: '', reason });
  return { atMs, ...facts };
}
