// The limit of the benchmark: polls one registry, and registers and deletes in the other. It proves no removal, checks
// no owner, stores nothing, and never reads the registry that it writes. With `checks`, it adds only the reads that make
// a removal safe: one past the origin's cache for each service, and one of the owner for each copy.

import { setTimeout as wait } from 'node:timers/promises';
import { Agent, request } from 'undici';
import { clientOf, createServices, services } from './applications.ts';
import { Finder } from './finder.ts';

const pauseMs = 100;

/** Mirrors until `signal` aborts. Rejects with the first refusal. */
export async function mirror(
  from: string,
  to: string,
  checks: boolean,
  signal: AbortSignal,
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const finder = stack.use(new Finder(from, services));
  const client = stack.adopt(clientOf(to), (each) => each.close());
  const dispatcher = stack.adopt(new Agent({ connections: 16 }), (each) => each.destroy());
  const check = async (url: string, path: string): Promise<void> => {
    if (!checks) return;
    const target = `${url}/v4/default/registry/microservices/${path}?noCache=1`;
    const { statusCode, body } = await request(target, {
      dispatcher,
      headers: { 'x-domain-name': 'default' },
    });
    const text = await body.text();
    if (statusCode !== 200) throw new Error(`GET ${path}: ${statusCode} ${text}`);
  };
  const remove = async (serviceId: string, ids: readonly string[]): Promise<void> => {
    await check(from, `${serviceId}/instances`);
    await Promise.all(
      ids.map(async (instanceId) => {
        await check(to, `${serviceId}/instances/${instanceId}`);
        await client.unregister({ serviceId, instanceId });
      }),
    );
  };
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
      const gone = [...before].filter((instanceId) => !now.has(instanceId));
      if (gone.length > 0) writes.push(remove(serviceId, gone));
      written.set(index, now);
    }
    await Promise.all(writes);
  }
}
