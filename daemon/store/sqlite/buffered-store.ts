// The writing half of a store. Writes wait in memory, and go to the disk in transactions when write-plan.ts says so.

import { errorMessage } from '../../../proto/error-message.ts';
import { SyncerError } from '../../../proto/errors.ts';
import { backoff, type Backoff } from '../../support/backoff.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import type { Logger } from '../../support/logger.ts';
import type { Random } from '../../support/random.ts';
import { matchesFilter } from '../audit-filter.ts';
import type { AuditEntry, AuditFilter, AuditLog, ExportedKey } from '../ports.ts';
import type { HeldRemoval, Mapping, Store, Tombstone } from '../ports.ts';
import { periodicSaveMs, stateKeys } from '../state-keys.ts';
import type { Operation } from './operations.ts';
import { gatherMs, isAboutInstances, urgencyOf, WritePlan } from './write-plan.ts';
import { WriteQueue } from './write-queue.ts';

/** The first read and the first import happen only once, so nothing is limited for this long. */
const startMs = 30_000;
const markBehind: Operation = { type: 'put-state', key: stateKeys.exportBehind, value: 'true' };
const markCurrent: Operation = { type: 'delete-state', key: stateKeys.exportBehind };

export interface StoreContext {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Writes that reach the disk in their order. */
interface Lane {
  readonly queue: WriteQueue;
  readonly plan: WritePlan;
  /** Writes per transaction. A full one does not wait. */
  readonly batchSize: number;
}

function createLane(batchSize: number, maxWaitMs: number): Lane {
  return { queue: new WriteQueue(), plan: new WritePlan(maxWaitMs), batchSize };
}

export abstract class BufferedStore {
  readonly audit: AuditLog = {
    append: (entry) => this.#add({ type: 'append-audit', entry }),
    read: (filter) => this.#readAudit(filter),
  };
  readonly #file: string;
  readonly #context: StoreContext;
  /** Their rows are scattered, so only a large transaction has several in a page. */
  readonly #instances = createLane(10_000, 3_600_000);
  readonly #others = createLane(1_000, periodicSaveMs);
  readonly #limitedFromMs: number;
  readonly #retry: Backoff;
  /** Since when an exported record waits. */
  #behindSinceMs = Infinity;
  #isMarkedBehind = false;
  #next: { readonly atMs: number; readonly timer: Timer } | undefined;
  #writing: Promise<void> | undefined;
  #failure: { readonly reason: string; readonly retryAtMs: number } | undefined;
  #closing: Promise<void> | undefined;

  constructor(file: string, context: StoreContext) {
    this.#file = file;
    this.#context = context;
    this.#limitedFromMs = context.clock.monotonicMs() + startMs;
    this.#retry = backoff({ initialMs: 100, maxMs: 5000, factor: 2 }, context.random);
  }

  /** Writes one transaction that survives a power cut. Returns how many bytes that took. */
  protected abstract commit(batch: readonly Operation[]): Promise<number>;
  protected abstract readStoredAudit(filter: AuditFilter): Promise<readonly AuditEntry[]>;
  protected abstract closeFile(): Promise<void>;

  get writeError(): string | undefined {
    return this.#failure?.reason;
  }

  putMapping(mapping: Mapping): void {
    this.#add({ type: 'put-mapping', mapping });
  }

  deleteMapping(mapping: Parameters<Store['deleteMapping']>[0]): void {
    const { cluster, originServiceId, originInstanceId } = mapping;
    this.#add({
      type: 'delete-mapping',
      mapping: { cluster, originServiceId, originInstanceId },
    });
  }

  startEpoch(epoch: string): void {
    this.#add({ type: 'start-epoch', epoch });
  }

  putExported(entry: ExportedKey): void {
    // Copy only these fields, because the caller's object may have a payload.
    const { kind, key, revision, hash, originTimeMs } = entry;
    this.#add({ type: 'put-exported', entry: { kind, key, revision, hash, originTimeMs } });
  }

  putTombstone(entry: Tombstone): void {
    const { kind, key, revision, proof, originTimeMs } = entry;
    this.#add({ type: 'put-tombstone', entry: { kind, key, revision, proof, originTimeMs } });
  }

  trimTombstones(upToRevision: number): void {
    this.#add({ type: 'trim-tombstones', upToRevision });
  }

  putHeld(held: HeldRemoval): void {
    this.#add({ type: 'put-held', held });
  }

  deleteHeld(id: string): void {
    this.#add({ type: 'delete-held', id });
  }

  putState(key: string, value: string): void {
    this.#add({ type: 'put-state', key, value });
  }

  deleteState(key: string): void {
    this.#add({ type: 'delete-state', key });
  }

  trimAudit(beforeMs: number): void {
    this.#add({ type: 'trim-audit', beforeMs });
  }

  /** Waits until everything written so far is on the disk. Rejects with `store.unwritable`. */
  async flush(): Promise<void> {
    await this.#flush(this.#others);
    await this.#flush(this.#instances);
  }

  async #flush(lane: Lane): Promise<void> {
    // It does not wait for an empty queue, because on a slow disk new writes may arrive during each transaction.
    for (let isLast = false; !isLast;) {
      while (this.#writing !== undefined) await this.#writing;
      if (lane.queue.size === 0) break;
      isLast = lane.queue.size <= lane.batchSize;
      await this.#run(() => this.#writeBatch(lane));
      const reason = this.writeError;
      if (reason !== undefined)
        throw new SyncerError('store.unwritable', { file: this.#file, reason });
    }
  }

  /** Writes everything pending, and closes the file. If the disk refuses, the rest is lost, which is logged. */
  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  async #close(): Promise<void> {
    this.#next?.timer.cancel();
    try {
      await this.flush();
    } catch (thrown) {
      this.#context.logger.error(
        { reason: errorMessage(thrown), lost: this.#waiting },
        'state could not be saved before the daemon stopped',
      );
    }
    await this.closeFile();
  }

  get #waiting(): number {
    return this.#instances.queue.size + this.#others.queue.size;
  }

  #add(operation: Operation): void {
    const { clock, logger } = this.#context;
    if (this.#closing !== undefined) {
      logger.error({ type: operation.type }, 'state changed after the store was closed');
      return;
    }
    const nowMs = clock.monotonicMs();
    const { queue, plan } = isAboutInstances(operation) ? this.#instances : this.#others;
    queue.add(operation);
    plan.add(nowMs < this.#limitedFromMs ? 'urgent' : urgencyOf(operation), nowMs);
    if (operation.type === 'put-exported')
      this.#behindSinceMs = Math.min(this.#behindSinceMs, nowMs);
    this.#schedule();
  }

  get #markDueMs(): number {
    return this.#isMarkedBehind ? Infinity : this.#behindSinceMs + gatherMs;
  }

  #schedule(): void {
    if (this.#writing !== undefined || this.#closing !== undefined) return;
    const { clock } = this.#context;
    const dueMs = Math.min(dueMsOf(this.#others), dueMsOf(this.#instances), this.#markDueMs);
    const atMs = Math.max(dueMs, this.#failure?.retryAtMs ?? 0);
    if (atMs >= (this.#next?.atMs ?? Infinity)) return;
    this.#next?.timer.cancel();
    const delayMs = Math.max(0, Math.ceil(atMs - clock.monotonicMs()));
    this.#next = {
      atMs,
      timer: clock.after(delayMs, () => void this.#run(() => this.#writeDue())),
    };
  }

  /** Only one write runs at a time. Never rejects. */
  #run(write: () => Promise<void>): Promise<void> {
    this.#next?.timer.cancel();
    this.#next = undefined;
    this.#writing = write().finally(() => {
      this.#writing = undefined;
      this.#schedule();
    });
    return this.#writing;
  }

  async #writeDue(): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs();
    if (dueMsOf(this.#instances) <= nowMs) await this.#writeBatch(this.#instances);
    else if (this.#markDueMs <= nowMs)
      this.#isMarkedBehind = await this.#tryCommit([markBehind], this.#instances);
    else if (dueMsOf(this.#others) <= nowMs) await this.#writeBatch(this.#others);
  }

  async #writeBatch(lane: Lane): Promise<void> {
    const { queue, plan, batchSize } = lane;
    const isAll = queue.size <= batchSize;
    const batch = [...queue.take(batchSize)];
    if (isAll) plan.clear();
    const behindSinceMs = this.#behindSinceMs;
    const hasExport = lane === this.#instances && behindSinceMs < Infinity;
    if (hasExport) batch.push(isAll ? markCurrent : markBehind);
    if (hasExport && isAll) this.#behindSinceMs = Infinity;
    if (await this.#tryCommit(batch, lane)) {
      queue.written();
      if (hasExport) this.#isMarkedBehind = !isAll;
    } else {
      queue.refused();
      plan.add('urgent', this.#context.clock.monotonicMs());
      if (hasExport) this.#behindSinceMs = behindSinceMs;
    }
  }

  /** Returns whether the disk took it. */
  async #tryCommit(batch: readonly Operation[], { plan, batchSize }: Lane): Promise<boolean> {
    const { clock, logger } = this.#context;
    try {
      const bytes = await this.commit(batch);
      const nowMs = clock.monotonicMs();
      // Waiting longer would not have made a full batch cheaper, and the rest of a large import should follow it soon.
      if (nowMs >= this.#limitedFromMs && batch.length < batchSize) plan.wrote(bytes, nowMs);
    } catch (thrown) {
      const reason = errorMessage(thrown);
      if (this.writeError !== reason) logger.warn({ reason }, 'state cannot be saved');
      this.#failure = { reason, retryAtMs: clock.monotonicMs() + this.#retry.nextMs() };
      return false;
    }
    if (this.#failure !== undefined) {
      const { auditDropped } = this.#others.queue;
      logger.info({ waiting: this.#waiting, auditDropped }, 'state is being saved again');
    }
    this.#failure = undefined;
    this.#retry.reset();
    return true;
  }

  /** A window that shows the activity reads it all the time, so this only writes what is due anyway. */
  async #readAudit(filter: AuditFilter): Promise<readonly AuditEntry[]> {
    const { queue, batchSize } = this.#others;
    if (queue.size >= batchSize) await this.#flush(this.#others).catch(() => undefined);
    while (this.#writing !== undefined) await this.#writing;
    const waiting = [...queue.auditWaiting()].filter((entry) => matchesFilter(entry, filter));
    const written = await this.readStoredAudit(filter);
    return [...waiting.reverse(), ...written].slice(0, Math.max(0, filter.limit));
  }
}

function dueMsOf({ queue, plan, batchSize }: Lane): number {
  return queue.size >= batchSize ? 0 : plan.dueMs;
}
