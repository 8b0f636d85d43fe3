// The limit of the benchmark: polls one registry, and registers and deletes in the other. It proves no removal, checks
// no owner, stores nothing, and never reads the registry that it writes.

import { setTimeout as wait } from 'node:timers/promises';
import { clientOf, createServices, services } from './applications.ts';
import { Finder } from './finder.ts';

const pauseMs = 100;

/** Mirrors until `signal` aborts. Rejects with the first refusal. */
export async function mirror(from: string, to: string, signal: AbortSignal): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const finder = stack.use(new Finder(from, services));
  const client = stack.adopt(clientOf(to), (each) => each.close());
  await createServices(client);
  const written = new Map<number, ReadonlySet<string>>();
  while (!signal.aborted) {
    const writes: Promise<void>[] = [wait(pauseMs)];
    for (const [index, found] of await finder.changed()) {
      const serviceId = services[index]?.serviceId ?? '';
      const before = written.get(index) ?? new Set<string>();
      const now = new Set(found.map(({ instanceId }) => instanceId));
      for (const instance of found) {
        if (!before.has(instance.instanceId)) writes.push(client.register(serviceId, instance));
      }
      for (const instanceId of before) {
        if (!now.has(instanceId)) writes.push(client.unregister({ serviceId, instanceId }));
      }
      written.set(index, now);
    }
    await Promise.all(writes);
  }
}
