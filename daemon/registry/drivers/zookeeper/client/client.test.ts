// Tests a session over several connections, with servers that speak the protocol and misbehave.

import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { ByteReader, ByteWriter, FrameCutter } from './bytes.ts';
import { ZooKeeperClient, type ClientOptions } from './client.ts';
import { operations } from './protocol.ts';

interface Fake {
  readonly port: number;
  /** Operations in the order of their arrival, including `connect <session>`. */
  readonly heard: string[];
  /** How the server treats the first message of a connection. */
  welcome: 'yes' | 'expired' | 'close' | 'no data';
  /**
   * `silent`: accepts everything and answers nothing. `old`: it knows no watches of trees. `locked`:
   * it requires a login.
   */
  answers: 'all' | 'silent' | 'endless' | 'old' | 'locked';
  cut(): void;
}

async function fake(): Promise<Fake> {
  const sockets = new Set<Socket>();
  let sessions = 0n;
  const server: Server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
    socket.on('close', () => sockets.delete(socket));
    const cutter = new FrameCutter(1_000_000);
    let isBegun = false;
    socket.on('data', (chunk: Buffer) => {
      for (const message of cutter.take(chunk)) {
        const from = new ByteReader(message);
        if (isBegun) answer(socket, from);
        else begin(socket, from);
        isBegun = true;
      }
    });
  });
  const begin = (socket: Socket, from: ByteReader): void => {
    from.int();
    const lastSeen = from.long();
    const timeout = from.int();
    const session = from.long();
    self.heard.push(`connect ${session}`);
    if (self.welcome === 'close' || (self.welcome === 'no data' && lastSeen > 0n)) socket.destroy();
    else if (self.answers !== 'silent') {
      const isExpired = self.welcome !== 'yes' && session !== 0n;
      const id = isExpired ? 0n : session === 0n ? (sessions += 1n) : session;
      const to = new ByteWriter()
        .int(0)
        .int(isExpired ? 0 : timeout)
        .long(id);
      socket.write(to.buffer(Buffer.alloc(16)).boolean(false).frame());
    }
  };
  const answer = (socket: Socket, from: ByteReader): void => {
    const xid = from.int();
    const operation = from.int();
    const name = Object.entries(operations).find(([, number]) => number === operation)?.[0];
    self.heard.push(name ?? String(operation));
    if (self.answers === 'silent') return;
    const to = new ByteWriter().int(xid).long(7n).int(0);
    if (self.answers === 'old' && operation === operations.setWatches2) {
      socket.end(new ByteWriter().int(xid).long(7n).int(-6).frame());
    } else if (self.answers === 'locked') {
      socket.end(new ByteWriter().int(xid).long(0n).int(-124).frame());
    } else if (self.answers === 'endless') socket.write(Buffer.from([0x7f, 0, 0, 0]));
    else if (operation === operations.getChildren) {
      socket.write(to.list(['a'], (each) => to.text(each)).frame());
    } else socket.write(to.frame());
  };
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const cut = (): void => sockets.forEach((socket) => socket.destroy());
  onTestFinished(() => {
    cut();
    server.close();
  });
  const { port } = server.address() as AddressInfo;
  const self: Fake = { port, heard: [], welcome: 'yes', answers: 'all', cut };
  return self;
}

function connectTo(servers: readonly Fake[], options: Partial<ClientOptions> = {}) {
  const events: string[] = [];
  const client = new ZooKeeperClient({
    servers: servers.map(({ port }) => `127.0.0.1:${port}`).join(','),
    answerTimeoutMs: 200,
    onConnected: ({ renewed }) => events.push(renewed ? 'new session' : 'same session'),
    onDisconnected: ({ message }) => events.push(message),
    ...options,
  });
  onTestFinished(() => client.close({ keepSession: true }));
  return { client, events };
}

const soon = (): AbortSignal => AbortSignal.timeout(10_000);

it('keeps its session after a lost connection, and sets its watches again', async () => {
  const server = await fake();
  const { client, events } = connectTo([server]);
  await client.connected(soon());
  expect(await client.children('/x', true)).toEqual(['a']);
  await client.watchTree('/');
  server.cut();
  await expect.poll(() => events).toContain('same session');
  expect(server.heard).toEqual([
    ...['connect 0', 'ping', 'getChildren', 'addWatch', 'connect 1', 'setWatches2', 'ping'],
  ]);
});

it('connects to a server that is older than the last one, without recursive watches', async () => {
  const server = await fake();
  const { client, events } = connectTo([server]);
  await client.connected(soon());
  await client.watchTree('/');
  server.answers = 'old';
  server.cut();
  await expect.poll(() => events).toContain('same session');
});

it('continues the session of an earlier process, and begins another one if it has expired', async () => {
  const server = await fake();
  const first = connectTo([server]);
  await first.client.connected(soon());
  const { session } = first.client;
  await first.client.close({ keepSession: true });
  const second = connectTo([server], { session });
  await second.client.connected(soon());
  expect(second.events).toEqual(['same session']);
  server.welcome = 'expired';
  server.cut();
  await expect.poll(() => second.events).toContain('new session');
  expect(second.client.session.id).not.toBe(session.id);
});

it('connects to the next server if one no longer answers', async () => {
  const servers = [await fake(), await fake()];
  const { client, events } = connectTo(servers);
  await client.connected(soon());
  const [frozen, other] = servers[0]!.heard.length > 0 ? servers : [...servers].reverse();
  frozen!.answers = 'silent';
  await expect(client.children('/')).rejects.toThrow(/no answer for \d+ ms/);
  await client.connected(soon());
  expect(client.address).toBe(`127.0.0.1:${other!.port}`);
  expect(events.at(-1)).toBe('same session');
});

it('keeps its session while all servers start, or elect a leader', async () => {
  const server = await fake();
  const { client, events } = connectTo([server]);
  await client.connected(soon());
  server.welcome = 'close';
  server.cut();
  await expect.poll(() => events.at(-1)).toMatch(/may have no quorum.* or expect TLS/);
  server.welcome = 'yes';
  await client.connected(soon());
  expect(events.at(-1)).toBe('same session');
});

it('begins a new session if all servers have lost what it has seen', async () => {
  const server = await fake();
  const { client, events } = connectTo([server]);
  await client.connected(soon());
  server.welcome = 'no data';
  server.cut();
  await expect.poll(() => events.filter((each) => each === 'new session').length).toBe(2);
});

it('reports that a server requires a login', async () => {
  const server = await fake();
  server.answers = 'locked';
  const { events } = connectTo([server]);
  await expect.poll(() => events.length).toBeGreaterThan(1);
  expect(new Set(events)).toEqual(new Set(['use the server: a login is required (-124)']));
});

it('rejects an endless answer', async () => {
  const server = await fake();
  const { client } = connectTo([server], { maxResponseBytes: 1_000 });
  await client.connected(soon());
  server.answers = 'endless';
  await expect(client.children('/')).rejects.toThrow(/an answer of \d+ bytes/);
});
