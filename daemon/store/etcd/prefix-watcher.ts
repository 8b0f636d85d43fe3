// Follows one prefix of etcd, like a reflector in client-go: lists it, watches it from that revision, and starts again
// if the watch ends, hangs or is compacted, or if etcd was replaced.

import { backoff, type Backoff } from '../../support/backoff.ts';
import { every, type Timer } from '../../support/clock.ts';
import type { EtcdChange, EtcdKv, EtcdWatch } from '../../support/etcd/kv.ts';
import { grpcReason } from '../../support/grpc-reason.ts';
import type { StoreContext } from '../sqlite/buffered-store.ts';

/** etcd replays missed changes in parts, up to 100 ms apart. After this time without one, there are no more. */
const quietMs = 250;

export const retryDelays = { initialMs: 100, maxMs: 2_000, factor: 2 };

/** `apart`: there is no etcd yet. `away`: etcd does not answer. `cluster status --json` prints these words. */
export type WatchState = 'apart' | 'reading' | 'following' | 'away';

export interface WatchOptions {
  readonly prefix: string;
  /** A watch can hang without an error. It is replaced if it is silent for this long while it may be missing a change. */
  readonly resyncMs: number;
  /**
   * Whether every transaction also writes the key that equals the prefix. The revision of that marker shows whether a
   * change is missing. Without a marker, any write to etcd may be one.
   */
  readonly writesMarker?: boolean;
}

/** With a checkpoint, a new watch resumes at the last revision, and the prefix is listed only if that fails. */
export interface Checkpoint {
  /** 0 if there is none yet. */
  readonly revision: number;
  save(revision: number): void;
}

export interface List {
  readonly revision: number;
  apply(): void;
}

interface WatchHandler {
  /** Reads the prefix. Once a later list has begun, `isCurrent` returns false, and `apply` is not called. */
  list(etcd: EtcdKv, isCurrent: () => boolean): Promise<List>;
  apply(changes: readonly EtcdChange[], revision: number): void;
  /** The watcher has advanced, or has caught up. */
  advanced(): void;
}

export class PrefixWatcher {
  readonly #options: WatchOptions;
  readonly #checkpoint: Checkpoint | undefined;
  readonly #handler: WatchHandler;
  readonly #context: StoreContext;
  readonly #retry: Backoff;
  #checks: Timer | undefined;
  #isClosed = false;
  #etcd: EtcdKv | undefined;
  #state: WatchState = 'apart';
  #error = 'no etcd yet';
  #revision: number;
  /** No change up to this revision is missing. It exceeds `#revision` if the newest writes concerned other keys. */
  #syncedRevision = 0;
  #mustList: boolean;
  #watch: EtcdWatch | undefined;
  #openedMs = 0;
  #isSilent = true;
  #timer: Timer | undefined;
  /** Each attempt supersedes the one before, whose answers and events are then ignored. */
  #attempt = 0;
  #latest: Promise<void> = Promise.resolve();

  constructor(
    options: WatchOptions,
    checkpoint: Checkpoint | undefined,
    handler: WatchHandler,
    context: StoreContext,
  ) {
    this.#options = options;
    this.#checkpoint = checkpoint;
    this.#handler = handler;
    this.#context = context;
    this.#retry = backoff(retryDelays, context.random);
    this.#revision = checkpoint?.revision ?? 0;
    this.#mustList = this.#revision === 0;
  }

  get state(): WatchState {
    return this.#state;
  }
  /** Why it is not following, or empty. */
  get error(): string {
    return this.#error;
  }
  /** All changes up to this revision have been applied. */
  get revision(): number {
    return this.#revision;
  }
  /** Throws if there is no etcd yet. */
  get etcd(): EtcdKv {
    if (this.#etcd === undefined) throw new Error(this.#error);
    return this.#etcd;
  }

  attach(etcd: EtcdKv): void {
    if (this.#isClosed) return;
    this.#checks ??= every(
      this.#context.clock,
      this.#options.resyncMs,
      () => void this.#checkWatch(),
    );
    this.#etcd = etcd;
    this.restart();
  }

  /** Resolves once a list that began no earlier than this call is applied. Rejects if etcd does not answer. */
  refresh(): Promise<void> {
    this.#mustList = true;
    return this.#reopen();
  }

  /** Replaces the watch in the background, and retries until that succeeds. */
  restart(): void {
    this.#reopen().catch(() => undefined);
  }

  close(): void {
    this.#isClosed = true;
    this.#checks?.cancel();
    this.#supersede();
    this.#latest = Promise.resolve();
  }

  async #reopen(): Promise<void> {
    if (this.#isClosed) return;
    this.#latest = this.#open(this.etcd, this.#supersede());
    await this.#latest;
  }

  /** Ends the current attempt. Returns a function that tells whether the next one is still current. */
  #supersede(): () => boolean {
    this.#watch?.stop();
    this.#watch = undefined;
    this.#timer?.cancel();
    const attempt = ++this.#attempt;
    return () => attempt === this.#attempt;
  }

  async #open(etcd: EtcdKv, isCurrent: () => boolean): Promise<void> {
    if (this.#state !== 'following') this.#state = 'reading';
    try {
      const canResume = this.#checkpoint !== undefined && !this.#mustList;
      const head = canResume ? (await etcd.get(this.#options.prefix)).revision : 0;
      // An etcd that is behind our revision is another one, or was restored from a backup.
      const isResumed = !isCurrent() || (canResume && head >= this.#revision);
      const list = isResumed ? undefined : await this.#list(etcd, isCurrent);
      if (isCurrent()) {
        if (list !== undefined) {
          list.apply();
          this.#mustList = false;
          this.#advance(list.revision);
        }
        this.#startWatch(etcd, list?.revision ?? head, isCurrent);
        if (list !== undefined) this.#caughtUp(list.revision);
        return;
      }
    } catch (error) {
      if (isCurrent()) {
        this.#fail(grpcReason(error));
        throw error;
      }
    }
    await this.#latest;
  }

  #list(etcd: EtcdKv, isCurrent: () => boolean): Promise<List> {
    if (this.#checkpoint !== undefined) {
      // A list that ends halfway leaves a cache that no watch can resume from.
      this.#mustList = true;
      this.#advance(0);
    }
    return this.#handler.list(etcd, isCurrent);
  }

  /** `head` is etcd's revision, up to which the watch first replays the changes that we have missed. */
  #startWatch(etcd: EtcdKv, head: number, isCurrent: () => boolean): void {
    const progressed = (): void => {
      this.#timer?.cancel();
      if (Math.max(this.#revision, this.#syncedRevision) >= head) this.#caughtUp(head);
      // The watch may never report `head` itself, because that revision may concern other keys.
      else this.#timer = this.#context.clock.after(quietMs, () => this.#caughtUp(head));
    };
    this.#syncedRevision = this.#revision;
    this.#openedMs = this.#context.clock.monotonicMs();
    this.#watch = etcd.watch(this.#options.prefix, this.#revision + 1, {
      started: () => {
        if (isCurrent()) progressed();
      },
      changed: (changes, revision) => {
        if (!isCurrent()) return;
        this.#isSilent = false;
        // No syncer deletes the marker. The prefix was wiped, which must not count as the deletion of each value.
        if (changes.some(({ type, key }) => type === 'delete' && key === this.#options.prefix)) {
          this.#mustList = true;
          this.restart();
          return;
        }
        this.#handler.apply(changes, revision);
        this.#advance(revision);
        progressed();
      },
      ended: ({ reason, compacted }) => {
        if (!isCurrent()) return;
        this.#mustList ||= compacted;
        this.#fail(reason);
      },
    });
  }

  #advance(revision: number): void {
    if (revision !== this.#revision) this.#checkpoint?.save(revision);
    this.#revision = revision;
  }

  #caughtUp(head: number): void {
    this.#syncedRevision = Math.max(head, this.#revision);
    this.#state = 'following';
    this.#error = '';
    this.#retry.reset();
    this.#handler.advanced();
  }

  #fail(reason: string): void {
    this.#supersede();
    this.#state = 'away';
    this.#error = reason;
    this.#timer = this.#context.clock.after(this.#retry.nextMs(), () => this.restart());
  }

  async #checkWatch(): Promise<void> {
    const [watch, wasSilent] = [this.#watch, this.#isSilent];
    this.#isSilent = true;
    if (watch === undefined || !wasSilent) return;
    const synced = this.#syncedRevision;
    const answer = await this.etcd.get(this.#options.prefix).catch(() => undefined);
    if (answer === undefined || watch !== this.#watch || synced !== this.#syncedRevision) return;
    const { entry, revision } = answer;
    const newest = this.#options.writesMarker === true ? (entry?.changedRevision ?? 0) : revision;
    if (newest <= synced && revision >= synced) return;
    // A watch that etcd accepted this long ago had nothing more to replay. Resuming at the last change of an idle
    // prefix instead would sooner or later meet a compaction, and cost a full list.
    const ageMs = this.#context.clock.monotonicMs() - this.#openedMs;
    if (ageMs > this.#options.resyncMs / 2) this.#advance(synced);
    this.restart();
  }
}
