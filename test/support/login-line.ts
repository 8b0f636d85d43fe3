// A proxy that does what the client libraries of applications do: it logs in, and uses the next server of
// the registry if one does not answer.

import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { request } from 'undici';

export interface LoginLine {
  readonly url: string;
  close(): Promise<void>;
}

type Headers = Readonly<Record<string, string>>;

/** The strictest registry ends logins after 30 minutes. */
const loginHoldsMs = 10 * 60_000;
const answerLimitMs = 5_000;
const ofTheConnection = new Set(['host', 'connection', 'content-length', 'accept-encoding']);

/** Starts a proxy for `servers` (`http://host:port`). `login` returns the headers that they require. */
export async function layLoginLine(
  servers: readonly string[],
  login: () => Promise<Headers> = () => Promise.resolve({}),
): Promise<LoginLine> {
  let headers: Headers | undefined;
  let heldMs = 0;
  let answeredLast = servers[0] ?? '';
  const loggedIn = async (): Promise<Headers> => {
    if (headers === undefined) {
      headers = await login();
      heldMs = Date.now();
    } else if (Date.now() - heldMs > loginHoldsMs) {
      // The old login is still valid, and the server that gives new ones may be down. So no call waits for it.
      heldMs = Date.now();
      login().then(
        (renewed) => (headers = renewed),
        () => (heldMs = 0),
      );
    }
    return headers;
  };

  const answer = async (call: IncomingMessage, reply: ServerResponse): Promise<void> => {
    const parts: Buffer[] = [];
    for await (const part of call) parts.push(part as Buffer);
    const own = Object.fromEntries(
      Object.entries(call.headers).filter(([name]) => !ofTheConnection.has(name)),
    );
    let last: unknown;
    for (const server of new Set([answeredLast, ...servers])) {
      try {
        const { statusCode, headers, body } = await request(`${server}${call.url ?? ''}`, {
          method: call.method as 'GET',
          headers: { ...own, ...(await loggedIn()) },
          ...(parts.length === 0 ? {} : { body: Buffer.concat(parts) }),
          headersTimeout: answerLimitMs,
          bodyTimeout: answerLimitMs,
        });
        const content = Buffer.from(await body.arrayBuffer());
        answeredLast = server;
        reply.writeHead(statusCode, { 'content-type': String(headers['content-type']) });
        reply.end(content);
        return;
      } catch (error) {
        last = error;
      }
    }
    reply.writeHead(502);
    reply.end(String(last));
  };

  const server = createServer((call, reply) => void answer(call, reply));
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  return {
    url: `http://127.0.0.1:${typeof address === 'object' && address !== null ? address.port : 0}`,
    async close() {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}
