// Adopts the copies that a Go syncer has registered. They have no stamp, so only its mapping tells them from native
// instances. Each is reported as a copy from the first read on, and gets its stamp in place before any other write.

import { errorMessage } from '../../proto/error-message.ts';
import { InstanceMap } from '../model/instance-map.ts';
import type { Instance, ServiceKey } from '../model/service.ts';
import { isAdopted, stampAdopted, type InstanceStamp } from '../model/stamp.ts';
import type { Timer } from '../support/clock.ts';
import type {
  DriverEnvironment,
  InstanceRef,
  RegistryChange,
  RegistryDriver,
  RegistryObserver,
  WriteResult,
} from './driver.ts';
import { eachLimited } from './each-limited.ts';
import { done } from './write-failure.ts';

/** A cached list may lack a copy for this long after it was registered. */
const listDelayMs = 60_000;
const retryMs = 2_000;
const concurrency = 8;

export interface AdoptionOptions extends Pick<DriverEnvironment, 'clock' | 'logger'> {
  /** Returns the origin if the mapping proves this instance to be a copy. */
  originOf(instance: Instance, key: ServiceKey): InstanceStamp | undefined;
  /** Every proven copy has its stamp or is gone, so the mapping must not be used again. */
  finished(adopted: number): void;
}

interface Copy {
  readonly key: ServiceKey;
  readonly ref: InstanceRef;
  readonly origin: InstanceStamp;
  /** `doubtful`: a read showed it without its stamp again, or after its removal. */
  state: 'unstamped' | 'stamped' | 'doubtful' | 'native';
}

/** Returns a driver that reports and writes the proven copies like any other. */
export function adoptCopies(inner: RegistryDriver, options: AdoptionOptions): RegistryDriver {
  const adoption = new Adoption(inner, options);
  return {
    ...inner,
    start: (observer, memory) => inner.start(adoption.observe(observer), memory),
    stop() {
      adoption.stop();
      return inner.stop();
    },
    async putInstance(key, copy, signal) {
      const stamped = await adoption.stamp(copy, signal);
      return stamped.ok ? inner.putInstance(key, copy, signal) : stamped;
    },
    async removeInstance(ref, originCluster, signal) {
      const stamped = await adoption.stamp(ref, signal);
      return stamped.ok ? inner.removeInstance(ref, originCluster, signal) : stamped;
    },
  };
}

class Adoption {
  readonly #driver: RegistryDriver;
  readonly #options: AdoptionOptions;
  readonly #copies = new InstanceMap<Copy>();
  readonly #keys = new Map<string, ServiceKey>();
  readonly #stopping = new AbortController();
  #observer: RegistryObserver | undefined;
  #timer: Timer | undefined;
  /** Until when a copy may appear for the first time. Later, its id may belong to an application. */
  #openUntilMs = Infinity;
  #isFinished = false;
  #hasWarned = false;

  constructor(driver: RegistryDriver, options: AdoptionOptions) {
    this.#driver = driver;
    this.#options = options;
  }

  observe(observer: RegistryObserver): RegistryObserver {
    this.#observer = observer;
    return {
      changed: (change) => observer.changed(this.#translate(change)),
      condition: (condition) => observer.condition(condition),
      consumerViewChanged: (key) => observer.consumerViewChanged?.(key),
    };
  }

  stop(): void {
    this.#timer?.cancel();
    this.#stopping.abort(new Error('the driver stops'));
  }

  /** Writes the stamp, if this is a proven copy that lacks it. */
  async stamp(
    ref: Pick<InstanceRef, 'serviceId' | 'instanceId'>,
    signal: AbortSignal,
  ): Promise<WriteResult<void>> {
    const copy = this.#copies.get(ref);
    const { builtIn } = this.#driver;
    if (copy?.state !== 'unstamped' || builtIn === undefined) return done;
    const result = await builtIn.adoptInstance(copy.key, copy.ref, copy.origin, signal);
    if (result.ok && this.#copies.get(ref)?.state === 'unstamped') copy.state = 'stamped';
    return result;
  }

  #translate(change: RegistryChange): RegistryChange {
    if (this.#isFinished && this.#copies.size === 0) return change;
    const nowMs = this.#options.clock.monotonicMs();
    this.#openUntilMs = Math.min(this.#openUntilMs, nowMs + listDelayMs);
    const isOpen = nowMs < this.#openUntilMs;
    if (isOpen) for (const service of change.services) this.#keys.set(service.serviceId, service);
    const instances = change.instances.flatMap(
      (instance) => this.#reported(instance, isOpen) ?? [],
    );
    for (const ref of change.removedInstances) {
      const copy = this.#copies.get(ref);
      // From now on, whatever has this id and no stamp is confirmed by a read, and then native.
      if (copy !== undefined && copy.state !== 'native') copy.state = 'stamped';
    }
    if (!this.#isFinished) this.#workAfter(0);
    return { ...change, instances };
  }

  /** Returns what the observer is told about an instance, if anything. */
  #reported(instance: Instance, isOpen: boolean): Instance | undefined {
    const copy =
      this.#copies.get(instance) ??
      (isOpen && !isAdopted(instance) ? this.#prove(instance) : undefined);
    if (copy === undefined) return instance;
    if (isAdopted(instance)) copy.state = 'stamped';
    if (isAdopted(instance) || copy.state === 'native') return instance;
    if (copy.state === 'unstamped') return stampAdopted(instance, copy.origin);
    // Either the read is older than our write, or an application has registered with this id.
    copy.state = 'doubtful';
    this.#workAfter(0);
    return undefined;
  }

  #prove(instance: Instance): Copy | undefined {
    const { serviceId, instanceId } = instance;
    const key = this.#keys.get(serviceId);
    const origin = key && this.#options.originOf(instance, key);
    if (origin === undefined || key === undefined) return undefined;
    const ref = { domain: key.domain, project: key.project, serviceId, instanceId };
    const copy: Copy = { key, ref, origin, state: 'unstamped' };
    this.#copies.set(ref, copy);
    return copy;
  }

  #workAfter(delayMs: number): void {
    if (this.#timer !== undefined || this.#stopping.signal.aborted) return;
    this.#timer = this.#options.clock.after(delayMs, () => void this.#work());
  }

  /** Copies whose site is silent get no other write, so their stamp is written here. */
  async #work(): Promise<void> {
    const { clock, logger } = this.#options;
    const open = (): Copy[] =>
      [...this.#copies.values()].filter(
        ({ state }) => state === 'unstamped' || state === 'doubtful',
      );
    await eachLimited(open(), concurrency, async (copy) => {
      const failure = await this.#settle(copy).catch(errorMessage);
      if (failure === undefined || this.#hasWarned) return;
      this.#hasWarned = true;
      if (this.#stopping.signal.aborted) return;
      logger.warn({ error: failure }, 'a copy of the Go syncer could not be adopted yet');
    });
    this.#timer = undefined;
    if (open().length > 0 || clock.monotonicMs() < this.#openUntilMs) this.#workAfter(retryMs);
    else if (!this.#isFinished && !this.#stopping.signal.aborted) {
      this.#isFinished = true;
      this.#keys.clear();
      this.#options.finished(this.#copies.size);
    }
  }

  /** Returns why it failed, if it did. A follower waits until the leader has written the stamp. */
  async #settle(copy: Copy): Promise<string | undefined> {
    const { signal } = this.#stopping;
    const result =
      copy.state === 'doubtful'
        ? await this.#confirm(copy, signal)
        : await this.#driver.background?.run(
            (permit) => this.stamp(copy.ref, permit.signal),
            signal,
          );
    return typeof result === 'object' && !result.ok ? result.failure.detail : undefined;
  }

  async #confirm(copy: Copy, signal: AbortSignal): Promise<WriteResult<unknown>> {
    const read = await this.#driver.readInstance(copy.ref, signal);
    if (!read.ok || copy.state !== 'doubtful') return read;
    const found = read.value;
    copy.state = found === undefined || isAdopted(found) ? 'stamped' : 'native';
    if (found !== undefined && copy.state === 'native') {
      this.#observer?.changed({
        services: [],
        instances: [found],
        removedInstances: [],
        removedServices: [],
        seenAtMs: this.#options.clock.nowMs(),
      });
    }
    return read;
  }
}
