// A simulated registry: services, instances, leases, and the ways in which a registry fails. It
// records every write by applications and syncers, to check the invariants.

import { bucketSize } from '../../daemon/sync/apply/rate-limiter.ts';
import { hash } from 'node:crypto';
import {
  leaseSecondsOf,
  serviceKeyText,
  type Instance,
  type Service,
  type ServiceKey,
} from '../../daemon/model/service.ts';
import {
  readInstanceStamp,
  readServiceStamp,
  type InstanceStamp,
} from '../../daemon/model/stamp.ts';
import type { Clock } from '../../daemon/support/clock.ts';

export interface HeldInstance {
  readonly instance: Instance;
  /** When it was registered, by the wall clock. A change keeps that time. */
  readonly registeredMs: number;
  renewedMs: number;
}
export interface HeldService {
  service: Service;
  readonly instances: Map<string, HeldInstance>;
}

/** How the registry answers. */
export type RegistryMode =
  /** Correctly. */
  | 'well'
  /** The port refuses connections. */
  | 'down'
  /** It accepts calls but never answers. */
  | 'hanging'
  /** It answers 500. */
  | 'failing'
  /** Its cache has only the first instance of each service. */
  | 'cold'
  /** Its cache lacks the first instance of each service, which is too few to look like a loss. */
  | 'incomplete';

type Ref = Pick<Instance, 'serviceId' | 'instanceId'>;

/** After a burst, the writes of one instance by one process are at least this far apart. */
const windowMs = 500;

export class ModelRegistry {
  readonly services = new Map<string, HeldService>();
  readonly clock: Clock;
  manner: RegistryMode = 'well';
  latencyMs = 1;
  /** Writes beyond this rate wait for their turn. */
  callsPerSecond = Infinity;
  #busyUntilMs = 0;
  /** Number of starts. Each cuts all connections. */
  starts = 1;
  /** When syncers last put each instance, as many times as one may at once (daemon/sync/apply/rate-limiter.ts). */
  readonly #puts = new Map<string, { readonly writer: object; readonly atMs: number }[]>();
  readonly violations: string[] = [];
  writes = 0;
  /** Runs before a syncer removes a copy. */
  onRemoval: ((copy: Instance) => void) | undefined;
  /** No lease ends before this. */
  #nextExpiryMs = Infinity;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Returns an id by the default rule: derived from the key, so equal in all registries. */
  static idOf(service: Service): string {
    return hash('sha1', serviceKeyText(service), 'hex').slice(0, 32);
  }

  get isReachable(): boolean {
    return ['well', 'cold', 'incomplete'].includes(this.manner);
  }

  /** Accepts a write, and returns how long its answer takes. */
  answersInMs(): number {
    const nowMs = this.clock.monotonicMs();
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs) + 1_000 / this.callsPerSecond;
    return this.#busyUntilMs - nowMs + this.latencyMs;
  }

  find({ serviceId, instanceId }: Ref): HeldInstance | undefined {
    return this.services.get(serviceId)?.instances.get(instanceId);
  }

  findService(key: ServiceKey): HeldService | undefined {
    const text = serviceKeyText(key);
    return [...this.services.values()].find(({ service }) => serviceKeyText(service) === text);
  }

  instancesOf(serviceId: string, from: 'cache' | 'database'): readonly HeldInstance[] {
    const all = [...(this.services.get(serviceId)?.instances.values() ?? [])];
    if (from === 'database') return all;
    if (this.manner === 'cold') return all.slice(0, 1);
    return this.manner === 'incomplete' ? all.slice(1) : all;
  }

  /** Finds or creates a service, and returns its id. A second registration's content is ignored. */
  putService(service: Service): string {
    const found = this.findService(service);
    if (found !== undefined) return found.service.serviceId;
    const serviceId = ModelRegistry.idOf(service);
    this.services.set(serviceId, { service: { ...service, serviceId }, instances: new Map() });
    return serviceId;
  }

  /** Deletes a service, and all that was booked about it. */
  forget(serviceId: string): void {
    this.services.delete(serviceId);
    for (const key of this.#puts.keys())
      if (key.startsWith(`${serviceId}/`)) this.#puts.delete(key);
  }

  /** Registers an instance, or renews it if it is alive. */
  register(serviceId: string, instance: Instance): boolean {
    const held = this.services.get(serviceId);
    if (held === undefined) return false;
    const renewedMs = this.clock.monotonicMs();
    const version = held.service.version;
    held.instances.set(instance.instanceId, {
      instance: { ...instance, serviceId, version },
      registeredMs: held.instances.get(instance.instanceId)?.registeredMs ?? this.clock.nowMs(),
      renewedMs,
    });
    this.#nextExpiryMs = Math.min(this.#nextExpiryMs, renewedMs + leaseSecondsOf(instance) * 1000);
    return true;
  }

  renew(serviceId: string, instanceId: string): boolean {
    this.expire();
    const held = this.services.get(serviceId)?.instances.get(instanceId);
    if (held === undefined) return false;
    held.renewedMs = this.clock.monotonicMs();
    return true;
  }

  unregister(serviceId: string, instanceId: string): boolean {
    return this.services.get(serviceId)?.instances.delete(instanceId) ?? false;
  }

  /** Removes instances whose lease has expired. */
  expire(): void {
    const nowMs = this.clock.monotonicMs();
    if (this.manner === 'down' || nowMs <= this.#nextExpiryMs) return;
    this.#nextExpiryMs = Infinity;
    for (const { instances } of this.services.values()) {
      for (const [instanceId, { instance, renewedMs }] of instances) {
        const endMs = renewedMs + leaseSecondsOf(instance) * 1000;
        if (nowMs > endMs) instances.delete(instanceId);
        else this.#nextExpiryMs = Math.min(this.#nextExpiryMs, endMs);
      }
    }
  }

  /** Restarts. If it keeps its data, every lease starts afresh (servicecenter.md §12). */
  restart(keepsData: boolean): void {
    this.starts++;
    this.manner = 'well';
    if (!keepsData) this.services.clear();
    for (const { instances } of this.services.values()) {
      for (const held of instances.values()) held.renewedMs = this.clock.monotonicMs();
    }
  }

  /** Records a put of a syncer's process, and reports violations. */
  bookPut(writer: object, copy: Instance, isIgnored: boolean): void {
    const key = `${copy.serviceId}/${copy.instanceId}`;
    const atMs = this.clock.monotonicMs();
    const before = (this.#puts.get(key) ?? []).filter((put) => put.writer === writer);
    const [first] = before;
    if (before.length === bucketSize && first !== undefined && atMs - first.atMs < windowMs) {
      this.violations.push(`${bucketSize + 1} puts of ${key} within ${atMs - first.atMs} ms`);
    }
    this.#puts.set(key, [...before, { writer, atMs }].slice(-bucketSize));
    const replaced = this.#bookWrite('put', copy);
    const epoch = readInstanceStamp(copy.properties)?.epoch ?? 0;
    if (!isIgnored && replaced !== undefined && replaced.epoch > epoch) {
      this.violations.push(
        `a put of epoch ${epoch} reached ${key} of the later epoch ${replaced.epoch}`,
      );
    }
  }

  /** Records a removal by a syncer, and reports violations. */
  bookRemoval(ref: Ref): void {
    const held = this.find(ref);
    if (held !== undefined && this.#bookWrite('remove', ref)) this.onRemoval?.(held.instance);
  }

  /** Reports a violation if a syncer changes or deletes the service of an application. */
  bookServiceWrite({ name, properties }: Service): void {
    if (readServiceStamp(properties) !== undefined) return;
    this.violations.push(`a syncer's write reached the native service ${name}`);
  }

  /** Returns the stamp of the copy that the write reaches. */
  #bookWrite(kind: 'put' | 'remove', ref: Ref): InstanceStamp | undefined {
    this.writes++;
    const there = this.find(ref);
    const stamp = there && readInstanceStamp(there.instance.properties);
    if (there !== undefined && stamp === undefined) {
      this.violations.push(
        `a syncer's ${kind} reached the native instance ${ref.serviceId}/${ref.instanceId}`,
      );
    }
    return stamp;
  }
}
