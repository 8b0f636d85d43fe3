// Checks that the registry really has what it accepted from us, and no longer has what we removed: a proxy, or one server
// of a cluster, may accept a write that has no effect. Regular readings usually show it; if none has done so for some
// time, the copy is read by itself. Once a write of a copy was ignored, its next ones succeed only if a read shows them.

import type { Instance, Service, ServiceKey } from '../../model/service.ts';
import { hasSameContent, instanceKey } from '../../registry/codec/instance-fields.ts';
import type {
  InstanceRef,
  RegistryChange,
  RegistryDriver,
  WriteResult,
} from '../../registry/driver.ts';
import { done, failedAs } from '../../registry/write-failure.ts';
import type { Clock, Timer } from '../../support/clock.ts';
import { boundedMap } from '../../support/expiring-map.ts';
import { copyHash } from '../rules/copy.ts';

/** Readings of a busy registry may be seconds apart. */
const verifyAfterMs = 5_000;
const checkIntervalMs = 2_500;
/** A round ends after this many reads that find nothing wrong, so that a working registry gets hardly any. */
const maxReadsPerCheck = 2;
/** Beyond this, only the removals of listed copies are watched. Renewals find the copies that a large import has lost. */
const maxWatched = 10_000;
const maxIgnored = 200_000;

interface WriteVerifierOptions {
  readonly driver: Pick<
    RegistryDriver,
    'putInstance' | 'removeInstance' | 'readInstance' | 'normalise' | 'builtIn'
  >;
  readonly clock: Clock;
  /** Whether the registry answers reads. */
  readonly isReadable: () => boolean;
  /** Whether all copies of this site are to go. Somebody waits for that, so their reads are not limited. */
  readonly isClosed: (site: string) => boolean;
  /** Receives copies that the registry does not have. */
  readonly missing: (refs: readonly InstanceRef[]) => void;
  /**
   * Receives a copy as the registry has it. That may be what it had before our write, which no reading reports. If we
   * removed the copy, `leftFrom` is the service that it was in.
   */
  readonly found: (copy: Instance, leftFrom: Service | undefined) => void;
  /** Whether no other write is under way. */
  readonly isAlone: () => boolean;
  /** Receives the time from a write until a reading showed it. */
  readonly detected: (lagMs: number) => void;
}

export interface Removal {
  readonly service: Service;
  /** The origin of the copy. */
  readonly site: string;
}

type Expected =
  | { readonly type: 'put'; readonly copy: Instance }
  | ({ readonly type: 'removal' } & Removal)
  | { readonly type: 'loss'; readonly service: Service };

interface Awaited {
  readonly ref: InstanceRef;
  readonly expected: Expected;
  /** When the registry accepted the write; `Infinity` while it is under way. */
  atMs: number;
  /** No reading had shown the write before this one. If the two cancel each other out, none will show anything. */
  readonly isRepeat: boolean;
  /** Its time until a reading shows it is typical, because nothing else was under way. */
  isTimed: boolean;
}

export class WriteVerifier {
  readonly #options: WriteVerifierOptions;
  /** Oldest write first. */
  readonly #awaited = new Map<string, Awaited>();
  /** The copies whose last write had no effect. */
  readonly #ignored = boundedMap<string, true>(maxIgnored);
  readonly #abort = new AbortController();
  #timer: Timer | undefined;

  constructor(options: WriteVerifierOptions) {
    this.#options = options;
  }

  put(key: ServiceKey, copy: Instance, signal: AbortSignal): Promise<WriteResult<void>> {
    const { serviceId, instanceId } = copy;
    const ref = { domain: key.domain, project: key.project, serviceId, instanceId };
    const write = () => this.#options.driver.putInstance(key, copy, signal);
    return this.#write(ref, { type: 'put', copy }, write, signal);
  }

  remove(ref: InstanceRef, removal: Removal, signal: AbortSignal): Promise<WriteResult<void>> {
    const write = () => this.#options.driver.removeInstance(ref, removal.site, signal);
    return this.#write(ref, { type: 'removal', ...removal }, write, signal);
  }

  /** A copy has left the view without a reading. If it is still there, no reading reports it, and it would never be removed. */
  onLost(ref: InstanceRef, service: Service): void {
    const key = instanceKey(ref);
    const awaited = this.#awaited.get(key);
    if (awaited?.atMs === Infinity) return;
    if (awaited?.expected.type === 'put') this.#ignored.set(key, true);
    this.#await(key, ref, { type: 'loss', service }).atMs = this.#options.clock.monotonicMs();
  }

  onReading(change: Pick<RegistryChange, 'instances' | 'removedInstances'>): void {
    if (this.#awaited.size === 0) return;
    for (const instance of change.instances) this.#seen(instanceKey(instance), instance);
    for (const ref of change.removedInstances) this.#seen(instanceKey(ref), undefined);
  }

  /** Yields the accepted removals that no read has shown yet. Their copies are no longer in the view. */
  *unconfirmedRemovals(): Iterable<Removal> {
    for (const { expected, atMs } of this.#awaited.values()) {
      if (expected.type === 'removal' && atMs !== Infinity) yield expected;
    }
  }

  stop(): void {
    this.#timer?.cancel();
    this.#abort.abort(new Error('the syncer stops'));
  }

  async #write(
    ref: InstanceRef,
    expected: Expected,
    write: () => Promise<WriteResult<void>>,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> {
    const key = instanceKey(ref);
    const earlier = this.#awaited.get(key);
    // A watch may report the write before its answer arrives.
    const awaited = this.#await(key, ref, expected);
    const beganMs = this.#options.clock.monotonicMs();
    try {
      const written = await write();
      const isDoubted = written.ok && this.#ignored.has(key);
      const result = isDoubted ? await this.#readBack(awaited, signal) : written;
      const nowMs = this.#options.clock.monotonicMs();
      if (result.ok) awaited.atMs = nowMs;
      else if (result.failure.code === 'ignored')
        this.#options.driver.builtIn?.writeIgnored?.(nowMs - beganMs);
      awaited.isTimed = expected.type === 'put' && !awaited.isRepeat && this.#options.isAlone();
      return result;
    } finally {
      if (awaited.atMs === Infinity && this.#awaited.delete(key) && earlier !== undefined) {
        this.#awaited.set(key, earlier);
      }
    }
  }

  async #readBack({ ref, expected }: Awaited, signal: AbortSignal): Promise<WriteResult<void>> {
    const answer = await this.#options.driver.readInstance(ref, signal);
    if (!answer.ok) return answer;
    if (!this.#shows(answer.value, expected)) {
      const action = expected.type === 'put' ? 'register' : 'remove';
      return failedAs('ignored', `${action} ${ref.instanceId}`);
    }
    this.#ignored.delete(instanceKey(ref));
    this.#awaited.delete(instanceKey(ref));
    return done;
  }

  #shows(found: Instance | undefined, expected: Expected): boolean {
    if (expected.type !== 'put') return found === undefined;
    if (found === undefined) return false;
    const hashOf = (copy: Instance): number => copyHash(this.#options.driver.normalise(copy));
    return hasSameContent(found, expected.copy) || hashOf(found) === hashOf(expected.copy);
  }

  #seen(key: string, found: Instance | undefined): void {
    const awaited = this.#awaited.get(key);
    if (awaited === undefined) return;
    const { expected, atMs, isRepeat, isTimed } = awaited;
    // The answer to the write will replace this older state in the view.
    if (atMs === Infinity && !this.#shows(found, expected)) return;
    this.#awaited.delete(key);
    const { clock, detected } = this.#options;
    const isContradicted = (found === undefined) === (expected.type === 'put');
    if (isContradicted && !isRepeat) this.#ignored.set(key, true);
    else if (isTimed) detected(clock.monotonicMs() - atMs);
  }

  #await(key: string, ref: InstanceRef, expected: Expected): Awaited {
    const isRepeat = this.#awaited.delete(key);
    const awaited = { ref, expected, atMs: Infinity, isRepeat, isTimed: false };
    const hasRoom = this.#awaited.size < maxWatched || (expected.type === 'removal' && !isRepeat);
    if (hasRoom && !this.#abort.signal.aborted) {
      this.#awaited.set(key, awaited);
      this.#timer ??= this.#options.clock.after(checkIntervalMs, () => void this.#check());
    }
    return awaited;
  }

  async #check(): Promise<void> {
    const { clock, isReadable, isClosed } = this.#options;
    const { signal } = this.#abort;
    const beforeMs = clock.monotonicMs() - verifyAfterMs;
    const due = [...this.#awaited].filter(([, { atMs }]) => atMs <= beforeMs);
    due.sort(([, one], [, other]) => Number(one.isRepeat) - Number(other.isRepeat));
    let readsLeft = maxReadsPerCheck;
    try {
      for (const [key, awaited] of due) {
        const { expected } = awaited;
        const mayRead = readsLeft > 0 || (expected.type === 'removal' && isClosed(expected.site));
        if (!mayRead || !isReadable() || this.#awaited.get(key) !== awaited) continue;
        if (!(await this.#wasIgnored(key, awaited))) readsLeft -= 1;
      }
    } catch (error) {
      // Only stopping may interrupt a request; anything else is a fault in the driver.
      if (!signal.aborted) throw error;
    }
    this.#timer = undefined;
    if (this.#awaited.size === 0 || signal.aborted) return;
    this.#timer = clock.after(checkIntervalMs, () => void this.#check());
  }

  /** Reads a copy by itself, and corrects the view. */
  async #wasIgnored(key: string, awaited: Awaited): Promise<boolean> {
    const { driver, missing, found } = this.#options;
    const { ref, expected } = awaited;
    const answer = await driver.readInstance(ref, this.#abort.signal);
    if (this.#awaited.get(key) !== awaited) return false;
    this.#awaited.delete(key);
    if (!answer.ok) {
      // A copy that cannot be read goes last, so that it does not hold up the others.
      this.#awaited.set(key, awaited);
      return false;
    }
    const wasIgnored = !this.#shows(answer.value, expected);
    if (wasIgnored) this.#ignored.set(key, true);
    const leftFrom = expected.type === 'put' ? undefined : expected.service;
    if (answer.value !== undefined) found(answer.value, leftFrom);
    else if (wasIgnored) missing([ref]);
    return wasIgnored;
  }
}
