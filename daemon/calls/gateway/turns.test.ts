import { once } from 'node:events';
import { connect as connectHttp2, performServerHandshake, type Http2Stream } from 'node:http2';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { expect, it, onTestFinished } from 'vitest';
import { Session, sessionOptions } from './session.ts';
import { ignore, splice } from './splice.ts';
import { Traffic } from './traffic.ts';

const calls = 40;
const block = Buffer.alloc(64 * 2 ** 10);

function endlessSender(): Socket {
  const sender: Duplex = new Duplex({ read: () => void sender.push(block) });
  return Object.assign(sender, { resetAndDestroy: () => sender.destroy() }) as unknown as Socket;
}

it.for(['downloads', 'uploads'])('shares a full window among all %s', async (direction) => {
  const listener = createServer({ noDelay: true }).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const near = connect((listener.address() as AddressInfo).port, '127.0.0.1').setNoDelay();
  const [accepted] = await Promise.all([once(listener, 'connection'), once(near, 'connect')]);
  const far = accepted[0] as Socket;
  const server = new Session(performServerHandshake(far, sessionOptions), far);
  const client = new Session(
    connectHttp2('http://gateway', { ...sessionOptions, createConnection: () => near }),
    near,
  );
  onTestFinished(() => {
    for (const { http2 } of [client, server]) http2.destroy();
    listener.close();
  });

  const sender = direction === 'uploads' ? client : server;
  const counter = new Traffic().of('other', 'out');
  const received: { blocks: number }[] = [];
  await new Promise<void>((resolve) => {
    const use = (session: typeof sender, stream: Http2Stream): void => {
      stream.on('error', ignore);
      if (session === sender) {
        splice(endlessSender(), stream, counter, session);
        return;
      }
      const call = { blocks: 0 };
      received.push(call);
      stream.on('data', ({ length }: Buffer) => {
        call.blocks += length / block.length;
        if (call.blocks >= 20) resolve();
      });
    };
    server.http2.on('stream', (stream) => use(server, stream));
    for (let call = 0; call < calls; call++) {
      use(client, client.http2.request({ ':method': 'CONNECT', ':authority': 'instance' }));
    }
  });
  expect(received.filter(({ blocks }) => blocks >= 10)).toHaveLength(calls);
});
