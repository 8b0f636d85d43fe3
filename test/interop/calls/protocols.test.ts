// Node's own clients and servers, between two edges through a relay.

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import http from 'node:http';
import http2 from 'node:http2';
import { createServer, type Server } from 'node:net';
import { buffer } from 'node:stream/consumers';
import tls from 'node:tls';
import * as grpc from '@grpc/grpc-js';
import { expect, it, onTestFinished } from 'vitest';
import { WebSocket, WebSocketServer } from 'ws';
import { listen, untilCopy, type Address } from '../../calls/calls.ts';
import { joinAll } from '../../network/edge-sites.ts';
import { changesCross } from '../../network/machines.ts';
import { testAuthority } from '../../support/certificates.ts';
import { newFolder } from '../move/resources.ts';
import { allowCalls, createSites } from './sites.ts';

/** A server that returns what it gets, and its client. */
interface Echo {
  readonly server: Server;
  send(address: Address, body: Buffer<ArrayBuffer>): Promise<Buffer>;
}

const protocols: Readonly<Record<string, () => Echo>> = {
  http1: () => ({
    server: http.createServer((request, response) => request.pipe(response)),
    async send({ host, port }, body) {
      const response = await fetch(`http://${host}:${port}`, { method: 'POST', body });
      return Buffer.from(await response.arrayBuffer());
    },
  }),

  http2: () => ({
    server: http2.createServer((request, response) => request.pipe(response)),
    send({ host, port }, body) {
      const session = http2.connect(`http://${host}:${port}`);
      return buffer(session.request({ ':method': 'POST' }).end(body)).finally(() =>
        session.close(),
      );
    },
  }),

  grpc() {
    const same = (bytes: Buffer): Buffer => bytes;
    const server = new grpc.Server();
    onTestFinished(() => server.forceShutdown());
    const echo = (stream: grpc.ServerDuplexStream<Buffer, Buffer>) =>
      stream.on('data', (bytes: Buffer) => stream.write(bytes)).on('end', () => stream.end());
    server.register('/echo/Echo', echo, same, same, 'bidi');
    const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
    return {
      server: createServer((socket) => injector.injectConnection(socket)),
      async send({ host, port }, body) {
        const client = new grpc.Client(`${host}:${port}`, grpc.credentials.createInsecure(), {
          'grpc.enable_http_proxy': 0,
        });
        const stream = client.makeBidiStreamRequest('/echo/Echo', same, same);
        const answers: Buffer[] = [];
        // Each message waits for the answer to the one before.
        for (let at = 0; at < body.length; at += 500_000) {
          stream.write(body.subarray(at, at + 500_000));
          answers.push(...((await once(stream, 'data')) as [Buffer]));
        }
        expect(await once(stream.end(), 'status')).toMatchObject([{ code: grpc.status.OK }]);
        client.close();
        return Buffer.concat(answers);
      },
    };
  },

  websocket() {
    const server = http.createServer();
    new WebSocketServer({ server }).on('connection', (socket) =>
      socket.on('message', (data) => socket.send(data)),
    );
    return {
      server,
      async send({ host, port }, body) {
        const socket = new WebSocket(`ws://${host}:${port}`);
        await once(socket, 'open');
        socket.send(body);
        const [answer] = (await once(socket, 'message')) as [Buffer];
        socket.close(1000);
        expect((await once(socket, 'close'))[0]).toBe(1000);
        return answer;
      },
    };
  },

  tls() {
    const { caFile, certFile, keyFile } = testAuthority(newFolder()).issue('orders', [
      'DNS:orders',
    ]);
    const keys = {
      ca: readFileSync(caFile),
      cert: readFileSync(certFile),
      key: readFileSync(keyFile),
    };
    return {
      server: tls.createServer({ ...keys, requestCert: true, allowHalfOpen: true }, (socket) =>
        socket.pipe(socket),
      ),
      send: (address, body) =>
        buffer(tls.connect({ ...address, ...keys, servername: 'orders' }).end(body)),
    };
  },
};

it('carries HTTP/1.1, HTTP/2, gRPC streams, WebSocket and mutual TLS at the same time', async (context) => {
  const { start, provide, ownAddress } = createSites(context, 3);
  const machines = await Promise.all([
    start('hub', 'hub', { settings: { peers: { relayCalls: true } } }),
    start('kiosk', 'edge'),
    start('lab', 'edge'),
  ]);
  const [hub, kiosk, lab] = machines;
  const echoes = Object.entries(protocols).map(([name, create]) => ({ name, echo: create() }));
  for (const { name, echo } of echoes)
    await provide(lab, name, await listen(echo.server, ownAddress));
  await joinAll(hub, [kiosk, lab]);
  await changesCross(machines);
  await allowCalls(kiosk, lab, Object.keys(protocols));

  const calls = echoes.map(async ({ name, echo }) => {
    const copy = await untilCopy(kiosk.url, name, 'UP');
    // The second is more than the window of a stream.
    for (const body of [randomBytes(10), randomBytes(6_000_000)])
      expect((await echo.send(copy, body)).equals(body), name).toBe(true);
  });
  await Promise.all(calls);
  await expect.poll(() => kiosk.ask('why grpc')).toContain('→ hub → lab →');
});
