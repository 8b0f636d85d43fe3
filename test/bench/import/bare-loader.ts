// The limit of an import: sends the same bodies as fast as the connections allow, without reading,
// planning, checking or storing anything.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { Pool } from 'undici';
import { memoryMb } from '../process-load.ts';

export interface Bodies {
  readonly services: readonly { readonly serviceId: string; readonly body: string }[];
  readonly instances: readonly { readonly serviceId: string; readonly body: string }[];
}

export interface LoadOrder {
  readonly url: string;
  readonly bodies: Bodies;
  readonly concurrency: number;
}

export interface Load {
  readonly seconds: number;
  /** Processor time of all threads, from the first request to the last answer. */
  readonly cpuMs: number;
}

export const root = '/v4/default/registry';
export const headers = { 'content-type': 'application/json', 'x-domain-name': 'default' };

/** Reads the services and instances of a registry, as request bodies that register them again with the same ids. */
export async function readBodies(url: string): Promise<Bodies> {
  const pool = new Pool(url, { connections: 8 });
  try {
    const { services } = (await get(pool, '/microservices?noCache=1')) as {
      services: { serviceId: string; serviceName: string }[];
    };
    const own = services.filter(({ serviceName }) => serviceName !== 'SERVICECENTER');
    const instances: { serviceId: string; body: string }[] = [];
    await atOnce(own, 8, async ({ serviceId }) => {
      const path = `/microservices/${serviceId}/instances?noCache=1`;
      const { instances: found = [] } = (await get(pool, path)) as { instances?: object[] };
      for (const instance of found) {
        instances.push({ serviceId, body: JSON.stringify({ instance }) });
      }
    });
    return {
      services: own.map((service) => ({
        serviceId: service.serviceId,
        body: JSON.stringify({ service }),
      })),
      instances,
    };
  } finally {
    await pool.destroy();
  }
}

/** Sends all bodies with `node:http`, services first, in a process of its own. Rejects after the first refusal. */
export async function loadBodies(
  order: LoadOrder,
  signal: AbortSignal,
): Promise<Load & { readonly rssPeakMb: number }> {
  const child = fork(new URL('./bare-loader-process.ts', import.meta.url));
  const exited = once(child, 'exit');
  const answer = (): Promise<unknown[]> =>
    Promise.race([
      once(child, 'message', { signal }),
      exited.then(() => Promise.reject(new Error('the bare loader failed'))),
    ]);
  try {
    await answer();
    child.send(order);
    const [load] = (await answer()) as [Load];
    return { ...load, rssPeakMb: memoryMb(child.pid ?? 0).peak };
  } finally {
    child.kill('SIGTERM');
    await exited;
  }
}

async function get(pool: Pool, path: string): Promise<unknown> {
  const answer = await pool.request({ method: 'GET', path: root + path, headers });
  if (answer.statusCode !== 200) throw new Error(`GET ${path}: ${answer.statusCode}`);
  return answer.body.json();
}

/** Calls `run` for all items, `concurrency` at a time. Rejects with the first error. */
export async function atOnce<T>(
  items: readonly T[],
  concurrency: number,
  run: (item: T) => Promise<void>,
): Promise<void> {
  const left = items.values();
  const worker = async (): Promise<void> => {
    for (const item of left) await run(item);
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
}
