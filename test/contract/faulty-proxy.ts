// Proxies that make one server of a cluster fail for one driver, and a load balancer.

import { once } from 'node:events';
import http from 'node:http';
import https from 'node:https';
import net from 'node:net';
import { buffer } from 'node:stream/consumers';
import { setTimeout as wait } from 'node:timers/promises';
import { FrameCutter } from '../../daemon/registry/drivers/zookeeper/client/bytes.ts';
import { operations, xids } from '../../daemon/registry/drivers/zookeeper/client/protocol.ts';
import { freePort } from '../support/free-port.ts';

export const failures = [
  'refuses connections',
  'is silent',
  'hangs',
  'is slow',
  'answers errors',
  'answers nonsense',
  'answers writes with a page',
  'hangs on writes',
  'fails writes',
  'is stale',
] as const;
export type Failure = (typeof failures)[number];

export interface FaultyProxy {
  readonly url: string;
  fail(failure: Failure): void;
  close(): void;
}

const slowMs = 3_000;
/** Every HTTP registry is served below this path, as by an ingress. */
const gatewayPath = '/gateway/lab';

interface Place {
  readonly host?: string;
  readonly port?: number;
}

/** `target` returns the server for a request on a connection. */
export async function httpProxy(
  target: (connection?: net.Socket) => string,
  place: Place = {},
): Promise<FaultyProxy> {
  const state: State = {};
  const lastAnswers = new Map<
    string,
    { readonly head: http.IncomingMessage; readonly parts: Buffer[] }
  >();
  const handle = async (
    call: http.IncomingMessage,
    reply: http.ServerResponse,
  ): Promise<unknown> => {
    const { method, url = '', headers } = call;
    const body = await buffer(call);
    const { failure } = state;
    if (failure === 'is silent') return undefined;
    if (!url.startsWith(gatewayPath)) return reply.writeHead(404).end();
    // ServiceCenter's batch find is a POST.
    const isWrite = method !== 'GET' && !url.includes('type=query');
    if (failure === 'hangs' || (isWrite && failure === 'hangs on writes')) return undefined;
    if (failure === 'answers errors' || (isWrite && failure === 'fails writes'))
      return reply.writeHead(500).end('broken');
    if (failure === 'answers nonsense' || (isWrite && failure === 'answers writes with a page'))
      return reply.end('<h1>Welcome</h1>');
    if (failure === 'is slow') await wait(slowMs);
    const key = `${url} ${body.toString()}`;
    const last = failure === 'is stale' && !isWrite ? lastAnswers.get(key) : undefined;
    if (last)
      return reply
        .writeHead(last.head.statusCode!, last.head.headers)
        .end(Buffer.concat(last.parts));

    const { protocol, hostname: host, port } = new URL(target(call.socket));
    const path = url.slice(gatewayPath.length);
    const isWatch = /[?&](watch|index)=/.test(url);
    /** A watch from before the failure reports nothing any more. */
    const isMute = (): boolean => isWatch && state.failure?.includes('writes') === false;
    const options = { host, port, method, path, headers, rejectUnauthorized: false };
    const forward = (protocol === 'https:' ? https : http).request(options, (head) => {
      const parts: Buffer[] = [];
      if (!isMute()) reply.writeHead(head.statusCode!, head.headers).flushHeaders();
      head.on('data', (part: Buffer) => parts.push(part) > 0 && !isMute() && reply.write(part));
      head.on('end', () => {
        if (!isWatch) lastAnswers.set(key, { head, parts });
        if (!isMute()) reply.end();
      });
    });
    reply.on('close', () => reply.writableEnded || forward.destroy());
    return forward.on('error', () => reply.destroy()).end(body);
  };
  const server = http.createServer({ keepAliveTimeout: 60_000 }, (call, reply) => {
    handle(call, reply).catch(() => reply.destroy());
  });
  return listen(server, state, gatewayPath + new URL(target()).pathname.replace(/\/$/, ''), place);
}

const zooKeeperWrites: readonly number[] = [
  operations.create,
  operations.createContainer,
  operations.delete,
  operations.setData,
  operations.multi,
];

export const zooKeeperProxy: typeof httpProxy = (target, place = {}) => {
  const state: State = {};
  let lastChange = 0n;
  const send = (socket: net.Socket, message: Buffer): unknown => {
    const length = Buffer.alloc(4);
    length.writeInt32BE(message.length);
    return socket.write(Buffer.concat([length, message]));
  };
  const onMessage = (
    socket: net.Socket,
    handle: (message: Buffer, isFirst: boolean) => unknown,
  ): void => {
    const cutter = new FrameCutter(2 ** 26);
    let count = 0;
    socket.on('data', (chunk: Buffer) => {
      for (const message of cutter.take(chunk))
        if (state.failure !== 'is silent') handle(message, count++ === 0);
    });
  };
  const server = net.createServer((near) => {
    const far = net.connect(Number(new URL(target(near)).port), '127.0.0.1');
    const end = (): unknown => [near.destroy(), far.destroy()];
    for (const socket of [near, far]) socket.on('error', end).on('close', end);
    near.once('readable', () => {
      const start = near.read() as Buffer | null;
      // The driver asks for the version in plain text.
      if (start === null || start[0] !== 0) return void end();
      near.unshift(start);
      onMessage(near, (message, isFirst) => {
        const { failure } = state;
        const operation = isFirst ? operations.ping : message.readInt32BE(4);
        const isWrite = zooKeeperWrites.includes(operation);
        if (failure === 'answers nonsense') return near.end('not serving requests');
        if (operation === operations.ping) return send(far, message);
        if (failure === 'hangs' || (isWrite && failure === 'hangs on writes')) return undefined;
        if (failure !== 'answers errors' && !(isWrite && failure === 'fails writes'))
          return send(far, message);
        return send(near, Buffer.concat([message.subarray(0, 4), Buffer.alloc(12, 0xff)]));
      });
      return undefined;
    });
    onMessage(far, (message, isFirst) => {
      if (state.failure === 'is slow') return setTimeout(send, slowMs, near, message);
      if (isFirst) return send(near, message);
      const isStale = state.failure === 'is stale';
      if (message.readInt32BE() === xids.event) return isStale || send(near, message);
      if (isStale) message.writeBigInt64BE(lastChange, 4);
      else lastChange = message.readBigInt64BE(4);
      return send(near, message);
    });
  });
  return listen(server, state, '', place);
};

interface State {
  failure?: Failure;
}

async function listen(
  server: net.Server,
  state: State,
  path: string,
  place: Place,
): Promise<FaultyProxy> {
  const { host = '127.0.0.1', port = await freePort() } = place;
  const sockets = new Set<net.Socket>();
  server.on('connection', (socket) => sockets.add(socket));
  await once(server.listen(port, host), 'listening');
  const close = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return {
    url: `http://${host}:${port}${path}`,
    close,
    fail(failure) {
      state.failure = failure;
      if (failure === 'refuses connections') close();
    },
  };
}
