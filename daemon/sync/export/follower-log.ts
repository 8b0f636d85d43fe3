// Keeps the export log of a follower equal to the leader's, through the leader's own replication stream. Epoch and
// revisions are the same, so that peers can switch between replicas without a snapshot. While the leader is silent
// the log stays as it is, and its health is unknown.

import { decodeHealthReason } from '../../model/health-reason.ts';
import type {
  ExportHealth,
  ExportRecord,
  ImportSink,
  StreamState,
  PeerHeartbeat,
  Position,
  RemovalRecord,
} from '../../model/records.ts';
import type { Clock } from '../../support/clock.ts';
import { isLoss } from '../local/condition.ts';
import { hasReached } from '../peers/catch-up.ts';
import type { ExportLog } from './export-log.ts';

/**
 * By then, our own view of the registry shows what the leader had exported. The removal of an instance that left
 * during a takeover waits this long.
 */
export const viewedWithinMs = 10_000;

export class FollowerLog implements ImportSink {
  readonly #log: ExportLog;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  /** When the newest records arrived, by key, the oldest first. */
  readonly #arrived = new Map<string, number>();
  /** False while this replica leads: then it writes the log itself. */
  readonly #follows: () => boolean;
  /** Keys that the current snapshot has named so far. */
  #named: Set<string> | undefined;
  /** Whether the log has content, not only the hashes from the store. */
  #isComplete = false;
  /** A heartbeat may overtake the records that it counts. Until these are here, its health would prove them absent. */
  #early: Pick<PeerHeartbeat, 'position' | 'health'> | undefined;

  constructor(log: ExportLog, follows: () => boolean, clock: Pick<Clock, 'monotonicMs'>) {
    this.#log = log;
    this.#clock = clock;
    this.#follows = follows;
  }

  get cluster(): string {
    return this.#log.cluster;
  }

  get position(): Position | undefined {
    if (this.#named !== undefined || !this.#isComplete) return undefined;
    return { epoch: this.#log.epoch, revision: this.#log.revision };
  }

  /** The keys of records that may be newer than our own view of the registry. */
  get newest(): ReadonlySet<string> {
    this.#forgetOld();
    return new Set(this.#arrived.keys());
  }

  #forgetOld(): void {
    const fromMs = this.#clock.monotonicMs() - viewedWithinMs;
    for (const [key, atMs] of this.#arrived) {
      if (atMs >= fromMs) return;
      this.#arrived.delete(key);
    }
  }

  /** Marks the log as complete, because this replica has filled it as the leader. */
  filled(): void {
    this.#isComplete = true;
    this.#named = this.#early = undefined;
  }

  snapshotBegin(position: Position): void {
    if (!this.#follows()) return;
    this.#log.adoptEpoch(position.epoch);
    // Until its end, the log lacks records, and nobody may take it for the whole.
    this.#log.markReady(false);
    this.#named = new Set();
    this.#early = undefined;
  }

  upsert(records: readonly ExportRecord[], _receivedAtMs: number): void {
    if (!this.#follows()) return;
    const nowMs = this.#clock.monotonicMs();
    for (const record of records) {
      this.#named?.add(record.key);
      this.#arrived.delete(record.key);
      this.#arrived.set(record.key, nowMs);
      this.#log.mirror({ type: 'upsert', ...record });
    }
  }

  snapshotEnd(position: Position, health: PeerHeartbeat['health']): void {
    if (!this.#follows() || this.#named === undefined) return;
    // A leader has no content to send for the instances that it has been waiting for since its start.
    this.#log.setPartial(isLoss(decodeHealthReason(health.reason).code ?? ''));
    this.#log.mirrorSnapshotEnd(this.#named, position.revision);
    this.#named = undefined;
    this.#isComplete = true;
    this.#log.setHealth(health);
    this.#log.markReady();
    this.#log.notify();
  }

  remove(removals: readonly RemovalRecord[], _receivedAtMs: number): void {
    if (!this.#follows()) return;
    for (const removal of removals) this.#log.mirror({ type: 'removal', ...removal });
  }

  advance(position: Position): void {
    if (!this.#follows()) return;
    this.#log.mirrorTo(position.revision);
    if (this.#early !== undefined) this.#takeHealth(this.#early.position, this.#early.health);
    this.#log.notify();
  }

  heartbeat(beat: PeerHeartbeat): void {
    this.#forgetOld();
    if (!this.#follows()) return;
    if (beat.health.withheld !== undefined) this.#log.withhold(beat.health.withheld);
    const { unmeasured = [], canary } = beat.health;
    const isChanged = canary?.originTimeMs !== this.#log.health.canary?.originTimeMs;
    this.#log.updateHealth({ unmeasured, ...(isChanged ? { canary } : {}) });
    const position = this.#early?.position ?? beat.position;
    if (this.#takeHealth(position, beat.health) || isChanged) this.#log.notify();
  }

  /** Returns whether the health of the log has changed. */
  #takeHealth(position: Position, health: ExportHealth): boolean {
    const isHealthy = health.state === 'healthy';
    const provesMore = isHealthy && this.#log.health.state !== 'healthy';
    const isEarly = provesMore && !hasReached(this.position, position);
    this.#early = isEarly ? { position, health } : undefined;
    if (isEarly) return false;
    if (isHealthy) this.#log.setPartial(false);
    return this.#log.setHealth(health);
  }

  setStreamState(state: StreamState, reason: string): void {
    // Another leader may count otherwise.
    if (state !== 'connected') this.#early = undefined;
    if (!this.#follows() || state === 'connected' || state === 'connecting') return;
    const health = { state: 'unknown', reason: `the leader is not heard: ${reason}` } as const;
    if (this.#log.setHealth(health)) this.#log.notify();
  }

  digests(): readonly number[] {
    return this.#log.digests();
  }

  bucket(index: number): ReadonlyMap<string, number> {
    return new Map([...this.#log.bucket(index)].map(({ key, hash }) => [key, hash]));
  }

  /** There are no copies of our own instances. */
  report(): undefined {
    return undefined;
  }
}
