// A proxy before a registry that passes reads on, and can answer writes by itself: `RegistryFixture.answerWrites`.

import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';

/** `success` is the body with which the registry accepts a write. */
export function writeProxy(registryUrl: string, success = '') {
  const { protocol, hostname: host, port, origin } = new URL(registryUrl);
  let status: number | undefined;
  const server = http.createServer((call, reply) => {
    const { method, url: path, headers } = call;
    // ServiceCenter's batch find is a POST.
    const isRead = method === 'GET' || path?.includes('type=query') === true;
    if (status !== undefined && !isRead) {
      call.resume();
      reply.writeHead(status).end(status === 200 ? success : 'refused by the proxy');
      return;
    }
    const target = { host, port, method, path, headers, rejectUnauthorized: false };
    const forward = (protocol === 'https:' ? https : http).request(target, (answer) => {
      reply.writeHead(answer.statusCode ?? 500, answer.headers).flushHeaders();
      answer.pipe(reply);
    });
    call.pipe(forward).on('error', () => reply.destroy());
    reply.on('close', () => forward.destroy());
  });
  return {
    /** The registry's own address until `answerWrites` is called, so that other tests run without the proxy. */
    get url(): string {
      const own = server.address() as AddressInfo | null;
      return own ? registryUrl.replace(origin, `http://127.0.0.1:${own.port}`) : registryUrl;
    },
    answerWrites: async (next: number | undefined): Promise<void> => {
      status = next;
      if (!server.listening) await once(server.listen(0, '127.0.0.1').unref(), 'listening');
    },
  };
}
