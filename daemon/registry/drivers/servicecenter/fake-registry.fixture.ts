// A driver whose HTTP calls go to a small model of a ServiceCenter, on a virtual clock.

import { onTestFinished } from 'vitest';
import { hash52 } from '../../../support/hash.ts';
import type { RegistryChange, RegistryCondition, RegistryMemory } from '../../driver.ts';
import type { Answer } from '../../http/answer.ts';
import type { Call } from './client.ts';
import { driverWith, ok, refused } from './driver.fixture.ts';

type Json = Readonly<Record<string, unknown>>;

export const ids = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`);

export class FakeRegistry {
  readonly #running = driverWith((call) => this.#answer(call));
  readonly #clock = this.#running.clock;
  readonly driver = this.#running.driver;
  readonly interrupt = this.#running.interrupt;
  readonly calls: Call[] = [];
  readonly services = new Map<string, { service: Json; instances: Map<string, Json> }>();
  readonly changes: RegistryChange[] = [];
  /** Every condition that was reported, and the last one. */
  readonly conditions: RegistryCondition[] = [];
  condition: RegistryCondition | undefined;
  /** Returns the status with which a call fails, if it does. */
  refuses: (path: string) => number | undefined = () => undefined;
  /** Instances that only a read past the cache shows. */
  findsLack: ReadonlySet<string> = new Set();
  /** Services that look deleted, although their instances are found. */
  readonly hiddenServices = new Set<string>();
  extraInTotals = 0;
  version: Json = { version: '1.4.8', config: { enableCache: true } };

  /** The reason of every condition that was reported, or `answering`. */
  get states(): readonly string[] {
    return this.conditions.map((each) => (each.state === 'answering' ? each.state : each.reason));
  }

  async start(memory?: RegistryMemory): Promise<void> {
    const changed = (change: RegistryChange): void => void this.changes.push(change);
    const condition = (next: RegistryCondition): void =>
      void this.conditions.push((this.condition = next));
    this.driver.start({ changed, condition }, memory);
    onTestFinished(() => this.driver.stop());
    await this.pass(10_000);
  }

  async pass(forMs: number): Promise<void> {
    await this.#clock.advanceAsync(forMs);
  }

  addService(serviceId: string, fields: Json = {}): void {
    const service = { serviceId, serviceName: serviceId, appId: 'shop', version: '1', ...fields };
    this.services.set(serviceId, { service, instances: new Map() });
  }

  register(serviceId: string, instanceIds: readonly string[], fields: Json = {}): void {
    if (!this.services.has(serviceId)) this.addService(serviceId);
    const timestamp = String(Math.floor(this.#clock.nowMs() / 1_000));
    const healthCheck = { mode: 'push', interval: 30, times: 3 };
    for (const instanceId of instanceIds) {
      const instance = { serviceId, instanceId, timestamp, healthCheck, ...fields };
      this.services.get(serviceId)?.instances.set(instanceId, instance);
    }
  }

  deregister(serviceId: string, instanceIds: readonly string[]): void {
    for (const id of instanceIds) this.services.get(serviceId)?.instances.delete(id);
  }

  /** Returns the ids of the instances that were reported in a service. */
  reported(service: string): readonly string[] {
    const all = this.changes.flatMap(({ instances }) => instances);
    return all.flatMap(({ serviceId, instanceId }) => (serviceId === service ? [instanceId] : []));
  }

  /** Returns the proofs of the removals that were reported in a service. */
  removed(service: string): readonly string[] {
    const all = this.changes.flatMap(({ removedInstances }) => removedInstances);
    return all.flatMap(({ serviceId, proof }) => (serviceId === service ? [proof] : []));
  }

  #answer(call: Call): Answer {
    const { method, path, body } = call;
    this.calls.push(call);
    const status = this.refuses(path);
    if (status !== undefined) return refused(status);
    const all = [...this.services.values()];
    if (path.endsWith('/version')) return ok(this.version);
    if (path.endsWith('/microservices?noCache=1')) {
      return ok({
        services: [...this.services].flatMap(([id, { service }]) =>
          this.hiddenServices.has(id) ? [] : [service],
        ),
      });
    }
    if (path.endsWith('=statistics')) {
      const count = all.reduce((sum, { instances }) => sum + instances.size, this.extraInTotals);
      return ok({ statistics: { services: { count: all.length }, instances: { count } } });
    }
    if (path.includes('?type=query') && body !== '{}') return this.#find(String(body));
    if (path.endsWith('/microservices')) return this.#create(String(body));
    if (path.includes('/existence'))
      return this.#exists(new URLSearchParams(path).get('serviceName') ?? '');
    const [, id] = /\/microservices\/([^/?]+)/.exec(path) ?? [];
    if (id === undefined) return refused(403);
    // The server decodes and cleans a path before it looks for its route.
    if (/%2F|^\.\.?$/.test(id)) return refused(404);
    const found = this.services.get(id);
    if (found === undefined) return refused(400, '400012');
    const [, instanceId] = /\/instances\/([^/?]+)/.exec(path) ?? [];
    if (instanceId !== undefined) {
      const instance = found.instances.get(instanceId);
      if (method === 'DELETE') found.instances.delete(instanceId);
      return instance === undefined ? refused(400, '400017') : ok({ instance });
    }
    if (method === 'POST' && path.endsWith('/instances')) {
      const { instance } = JSON.parse(String(body)) as { instance: Json & { instanceId: string } };
      found.instances.set(instance.instanceId, { ...instance, serviceId: id });
      return ok();
    }
    if (this.hiddenServices.has(id) && !path.includes('/instances')) return refused(400, '400012');
    return ok({ service: found.service, instances: [...found.instances.values()] });
  }

  #create(body: string): Answer {
    const { service } = JSON.parse(body) as { service: Json & { serviceName: string } };
    if (!this.services.has(service.serviceName)) this.addService(service.serviceName, service);
    return this.#exists(service.serviceName);
  }

  #exists(serviceId: string): Answer {
    return this.services.has(serviceId) ? ok({ serviceId }) : refused(400, '400012');
  }

  #find(body: string): Answer {
    const asked = JSON.parse(body) as { services: { service: { serviceName: string } }[] };
    const updated: Json[] = [];
    const indexes: number[] = [];
    for (const [index, { service: key }] of asked.services.entries()) {
      const versions = [...this.services.values()].filter(
        ({ service }) => service.serviceName === key.serviceName,
      );
      const instances = versions
        .flatMap((each) => [...each.instances.values()])
        .filter(({ instanceId }) => !this.findsLack.has(String(instanceId)));
      if (versions.length === 0) indexes.push(index);
      else updated.push({ index, rev: String(hash52(JSON.stringify(instances))), instances });
    }
    return ok({ services: { updated, failed: [{ indexes, error: { errorCode: '400012' } }] } });
  }
}
