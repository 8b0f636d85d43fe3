// Stands between a daemon and its registry, passes on all bytes unchanged, and counts the HTTP requests.

import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';

export interface CallCounter extends Disposable {
  readonly url: string;
  calls(): number;
}

/** A client writes the head of a request at once, so this line is never split. */
const requestLine = /(?:GET|HEAD|POST|PUT|DELETE) \S+ HTTP\/1\.1\r\n/g;

export async function countCalls(registryUrl: string): Promise<CallCounter> {
  const { hostname: host, port } = new URL(registryUrl);
  let calls = 0;
  const server = createServer({ noDelay: true }, (client) => {
    client.on('data', (bytes) => {
      calls += bytes.toString('latin1').match(requestLine)?.length ?? 0;
    });
    // The daemon sees a failure as the end of its connection.
    pipeline(client, connect({ host, port: Number(port), noDelay: true }), client, () => undefined);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    calls: () => calls,
    [Symbol.dispose]: () => void server.close(),
  };
}
