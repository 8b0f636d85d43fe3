// An HTTP gateway in front of servers on loopback. It forwards or refuses each call by its path.

import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';

/** Runs one until the test ends, and returns its URL. `route` returns the port to forward to, or a refusal. */
export async function startGateway(
  route: (path: string) => number | { readonly status: number },
): Promise<string> {
  const gateway = createServer((call, reply) => {
    const { method, url: path = '', headers } = call;
    const port = route(path);
    if (typeof port !== 'number') {
      reply.writeHead(port.status).end();
      return;
    }
    const forward = request({ host: '127.0.0.1', port, method, path, headers }, (answer) => {
      reply.writeHead(answer.statusCode ?? 500, answer.headers);
      answer.pipe(reply);
    });
    call.pipe(forward).on('error', () => reply.destroy());
  }).listen(0, '127.0.0.1');
  // As long as a Java server announces in the headers that we pass on. Otherwise, calls would run into closed connections.
  gateway.keepAliveTimeout = 60_000;
  onTestFinished(() => gateway.close().closeAllConnections());
  await once(gateway, 'listening');
  return `http://127.0.0.1:${(gateway.address() as AddressInfo).port}`;
}
