// A reader whose HTTP calls go to a small model of a ServiceCenter, on a virtual clock.

import { onTestFinished } from 'vitest';
import { hash52 } from '../../../support/hash.ts';
import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import type { RegistryChange, RegistryCondition, RegistryMemory } from '../../driver.ts';
import { createApi } from './api.ts';
import type { Answer, Call } from './client.ts';
import { serviceCenterSettings } from './options.ts';
import { createReader } from './source.ts';

type Json = Readonly<Record<string, unknown>>;

const ok = (body: unknown): Answer => ({ kind: 'ok', status: 200, body, summary: '' });
const refused = (status: number, code = ''): Answer => {
  return { kind: 'refused', status, code, message: '' };
};

export class FakeRegistry {
  readonly #clock = new VirtualClock();
  readonly services = new Map<string, { service: Json; instances: Map<string, Json> }>();
  readonly changes: RegistryChange[] = [];
  /** Every condition that was reported, and the last one. */
  readonly conditions: RegistryCondition[] = [];
  condition: RegistryCondition | undefined;
  /** Returns the status with which a call fails, if it does. */
  refuses: (path: string) => number | undefined = () => undefined;
  readonly reader = createReader(
    createApi({
      address: '',
      close: async () => undefined,
      call: async (call) => this.#answer(call),
    }),
    serviceCenterSettings({ addresses: ['http://127.0.0.1:1'] }),
    { clock: this.#clock, random: { next: () => 0.5 }, logger: silentLogger },
    () => '',
  );

  async start(memory?: RegistryMemory): Promise<void> {
    const changed = (change: RegistryChange): void => void this.changes.push(change);
    const condition = (next: RegistryCondition): void =>
      void this.conditions.push((this.condition = next));
    this.reader.start({ changed, condition }, memory);
    onTestFinished(() => this.reader.stop());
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

  #answer({ path, body }: Call): Answer {
    const status = this.refuses(path);
    if (status !== undefined) return refused(status);
    this.reader.answered();
    const all = [...this.services.values()];
    if (path.endsWith('/version')) return ok({ version: '1.4.8', config: { enableCache: true } });
    if (path.endsWith('/microservices?noCache=1')) {
      return ok({ services: all.map(({ service }) => service) });
    }
    if (path.endsWith('=statistics')) {
      const count = all.reduce((sum, { instances }) => sum + instances.size, 0);
      return ok({ statistics: { services: { count: all.length }, instances: { count } } });
    }
    if (path.includes('?type=query') && body !== '{}') return this.#find(String(body));
    const [, id] = /\/microservices\/([^/?]+)/.exec(path) ?? [];
    if (id === undefined) return refused(403);
    // The server decodes and cleans a path before it looks for its route.
    if (/%2F|^\.\.?$/.test(id)) return refused(404);
    const found = this.services.get(id);
    if (found === undefined) return refused(400, '400012');
    return ok({ service: found.service, instances: [...found.instances.values()] });
  }

  #find(body: string): Answer {
    const asked = JSON.parse(body) as { services: { service: { serviceName: string } }[] };
    const updated: Json[] = [];
    const indexes: number[] = [];
    for (const [index, { service: key }] of asked.services.entries()) {
      const versions = [...this.services.values()].filter(
        ({ service }) => service.serviceName === key.serviceName,
      );
      const instances = versions.flatMap((each) => [...each.instances.values()]);
      if (versions.length === 0) indexes.push(index);
      else updated.push({ index, rev: String(hash52(JSON.stringify(instances))), instances });
    }
    return ok({ services: { updated, failed: [{ indexes, error: { errorCode: '400012' } }] } });
  }
}
