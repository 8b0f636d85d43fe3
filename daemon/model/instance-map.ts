// A map with a service id and an instance id as its key. It builds no string per entry: there may be 150,000.

import type { Instance } from './service.ts';

type Pair = Pick<Instance, 'serviceId' | 'instanceId'>;

export class InstanceMap<T> {
  readonly #services = new Map<string, Map<string, T>>();
  #size = 0;

  get size(): number {
    return this.#size;
  }
  get({ serviceId, instanceId }: Pair): T | undefined {
    return this.#services.get(serviceId)?.get(instanceId);
  }
  set({ serviceId, instanceId }: Pair, value: T): void {
    let instances = this.#services.get(serviceId);
    if (instances === undefined) this.#services.set(serviceId, (instances = new Map<string, T>()));
    if (!instances.has(instanceId)) this.#size += 1;
    instances.set(instanceId, value);
  }
  delete({ serviceId, instanceId }: Pair): void {
    const instances = this.#services.get(serviceId);
    if (instances?.delete(instanceId) !== true) return;
    this.#size -= 1;
    if (instances.size === 0) this.#services.delete(serviceId);
  }
  *values(): Iterable<T> {
    for (const instances of this.#services.values()) yield* instances.values();
  }
}
