import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { TunnelServer } from './tunnel-server.ts';

it('drops the connection of a tunnel that closes while it connects', async () => {
  await using rpc = createServer().listen(0, '127.0.0.1');
  await once(rpc, 'listening');
  const server = new TunnelServer({ host: '127.0.0.1', port: (rpc.address() as AddressInfo).port });
  const stream = new PassThrough();
  server.serve(stream, {} as never);
  stream.once('readable', () => stream.destroy()).write('hello');
  const [socket] = await once(rpc, 'connection');
  expect(await socket.toArray()).toEqual([]);
});
