// An HTTP proxy before a registry, which counts the calls of each second by method.

import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface CountingProxy extends Disposable {
  readonly url: string;
  /** Returns the calls that were answered in each second since `sinceMs`, a time of `performance.now`. */
  timeline(sinceMs: number): readonly Readonly<Record<string, number>>[];
}

export async function startCountingProxy(registryUrl: string): Promise<CountingProxy> {
  const { hostname: host, port } = new URL(registryUrl);
  const calls: { readonly atMs: number; readonly method: string }[] = [];
  const server = createServer((call, reply) => {
    const { method = '', url: path, headers } = call;
    const forward = request({ host, port, method, path, headers }, (answer) => {
      calls.push({ atMs: performance.now(), method });
      answer.pipe(reply.writeHead(answer.statusCode ?? 500, answer.headers));
    });
    call.pipe(forward).on('error', () => reply.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    timeline(sinceMs) {
      const seconds: (Record<string, number> | undefined)[] = [];
      for (const { atMs, method } of calls) {
        if (atMs < sinceMs) continue;
        const counts = (seconds[Math.floor((atMs - sinceMs) / 1000)] ??= {});
        counts[method] = (counts[method] ?? 0) + 1;
      }
      return Array.from(seconds, (counts) => counts ?? {});
    },
    [Symbol.dispose]: () => server.close().closeAllConnections(),
  };
}
