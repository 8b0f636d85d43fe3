// The limit of the benchmark: polls one registry, and registers and deletes in the other. It proves no removal, checks
// no owner, stores nothing, and never reads the registry that it writes. With `checks`, it adds only what makes a
// removal safe: a read past the origin's cache for each service, a read of the owner for each copy, and no removal from
// when over half of the instances are missing until as many are back.

import { setTimeout as wait } from 'node:timers/promises';
import { Agent, request } from 'undici';
import { isMassLoss } from '../../../daemon/registry/informer/loss-window.ts';
import { clientOf, createServices, instances, services } from './applications.ts';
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
  /** By service: the copies to remove. */
  const dead = new Map<string, readonly string[]>();
  let isHolding = false;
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
      if (gone.length > 0) dead.set(serviceId, [...(dead.get(serviceId) ?? []), ...gone]);
      written.set(index, now);
    }
    const listed = [...written.values()].reduce((sum, { size }) => sum + size, 0);
    isHolding = checks && (isHolding ? listed < instances : isMassLoss(instances, listed));
    if (!isHolding) {
      for (const [serviceId, ids] of dead) writes.push(remove(serviceId, ids));
      dead.clear();
    }
    await Promise.all(writes);
  }
}
