// A simulated registry: services, instances, leases, and the ways in which a registry fails. It
// records every write by applications and syncers, to check the invariants.

import { bucketSize } from '../../daemon/sync/apply/rate-limiter.ts';
import { hash } from 'node:crypto';
import {
  leaseSecondsOf,
  serviceKeyText,
  type Instance,
  type Service,
} from '../../daemon/model/service.ts';
import { readInstanceStamp } from '../../daemon/model/stamp.ts';
import type { Clock } from '../../daemon/support/clock.ts';

interface HeldInstance {
  instance: Instance;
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
  /** It lists only a part of its contents. */
  | 'cold';

interface SyncerWrite {
  readonly writer: number;
  readonly kind: 'put' | 'remove';
  readonly serviceId: string;
  readonly instanceId: string;
}

export class ModelRegistry {
  readonly services = new Map<string, HeldService>();
  readonly clock: Clock;
  manner: RegistryMode = 'well';
  latencyMs = 1;
  /** Calls beyond this rate wait for their turn. */
  callsPerSecond = Infinity;
  #busyUntilMs = 0;
  /** Number of starts. A reader sees a restart only as a gap. */
  starts = 1;
  /** When syncers last put each instance, as many times as one may at once (daemon/sync/apply/rate-limiter.ts). */
  readonly #puts = new Map<string, { readonly writer: number; readonly atMs: number }[]>();
  readonly violations: string[] = [];
  writes = 0;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Returns an id by the default rule: derived from the key, so equal in all registries. */
  static idOf(service: Service): string {
    return hash('sha1', serviceKeyText(service), 'hex').slice(0, 32);
  }

  /** Accepts a call, and returns how long its answer takes. */
  answersInMs(): number {
    const nowMs = this.clock.monotonicMs();
    this.#busyUntilMs = Math.max(this.#busyUntilMs, nowMs) + 1_000 / this.callsPerSecond;
    return this.#busyUntilMs - nowMs + this.latencyMs;
  }

  /** Finds or creates a service, and returns its id. A second registration's content is ignored. */
  putService(service: Service): string {
    const found = [...this.services.values()].find(
      (each) => serviceKeyText(each.service) === serviceKeyText(service),
    );
    if (found !== undefined) return found.service.serviceId;
    const serviceId = ModelRegistry.idOf(service);
    this.services.set(serviceId, { service: { ...service, serviceId }, instances: new Map() });
    return serviceId;
  }

  /** Registers an instance, or renews it if it is alive. */
  register(serviceId: string, instance: Instance): boolean {
    const held = this.services.get(serviceId);
    if (held === undefined) return false;
    const renewedMs = this.clock.monotonicMs();
    const version = held.service.version;
    held.instances.set(instance.instanceId, {
      instance: { ...instance, serviceId, version },
      renewedMs,
    });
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
    if (this.manner === 'down') return;
    const nowMs = this.clock.monotonicMs();
    for (const { instances } of this.services.values()) {
      for (const [instanceId, { instance, renewedMs }] of instances) {
        if (nowMs - renewedMs > leaseSecondsOf(instance) * 1000) instances.delete(instanceId);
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

  /** Records a write of a syncer, and reports violations. `windowMs` is the time in which one more put is allowed. */
  book(write: SyncerWrite, windowMs: number): void {
    this.writes++;
    const key = `${write.serviceId}/${write.instanceId}`;
    if (write.kind === 'put') {
      const { writer } = write;
      const atMs = this.clock.monotonicMs();
      const before = (this.#puts.get(key) ?? []).filter((put) => put.writer === writer);
      const [first] = before;
      if (before.length === bucketSize && first !== undefined && atMs - first.atMs < windowMs) {
        this.violations.push(`${bucketSize + 1} puts of ${key} within ${atMs - first.atMs} ms`);
      }
      this.#puts.set(key, [...before, { writer, atMs }].slice(-bucketSize));
    }
    const there = this.services.get(write.serviceId)?.instances.get(write.instanceId);
    if (there !== undefined && readInstanceStamp(there.instance.properties) === undefined) {
      this.violations.push(`a syncer's ${write.kind} reached the native instance ${key}`);
    }
  }
}
