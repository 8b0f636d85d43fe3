// The client keeps one connection to a real etcd, and replaces it only if it is broken. A new connection costs a
// handshake and fails the calls that wait for it, which on a busy machine ends the leader's term.
// @module-tag etcd

import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { EtcdMember } from '../../daemon/ha/etcd-member/member.ts';
import { createEtcdClient } from '../../daemon/support/etcd/client.ts';
import { startLoneEtcd } from '../support/lone-etcd.ts';
import { poll } from '../support/poll.ts';

let root: string;
let etcd: EtcdMember;

beforeAll(async () => {
  root = mkdtempSync(path.join(tmpdir(), 'syncer-etcd-connection-'));
  etcd = await startLoneEtcd(root);
}, 90_000);

afterAll(async () => {
  await etcd.stop();
  rmSync(root, { recursive: true, force: true });
});

/** Returns a client that has connected, and the sockets of all its connections. A paused socket delays its requests. */
async function connected() {
  const sockets: Socket[] = [];
  const server = createServer((socket) => {
    sockets.push(socket);
    const onward = connect(Number(new URL(etcd.clientUrl).port), '127.0.0.1');
    socket.on('data', (bytes) => onward.write(bytes)).on('close', () => onward.destroy());
    onward.pipe(socket);
    for (const end of [socket, onward]) end.on('error', () => socket.destroy());
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const client = createEtcdClient({ endpoints: [`http://127.0.0.1:${port}`] });
  onTestFinished(() => {
    client.close();
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const answers = () => poll(async () => (await client.get('/way')).revision, 30_000);
  await answers();
  return { client, sockets, answers };
}

it('renews a lease and ends watches without connecting again', async () => {
  const { client, sockets, answers } = await connected();
  const lease = await client.grant(60);
  for (let count = 0; count < 20; count += 1) {
    expect(await client.keepAlive(lease)).toBeGreaterThan(0);
    const watch = client.watch('/way', 1, { changed: () => undefined, ended: () => undefined });
    await answers();
    watch.stop();
  }
  expect(sockets).toHaveLength(1);
});

it('keeps its connection when calls miss their deadline together', async () => {
  const { client, sockets, answers } = await connected();
  const lease = await client.grant(60);
  sockets[0]?.pause();
  const calls = [client.get('/way'), client.keepAlive(lease), client.unheardMs(lease)];
  await Promise.all(calls.map((call) => expect(call).rejects.toThrow(/deadline/i)));
  sockets[0]?.resume();
  await answers();
  expect(sockets).toHaveLength(1);
});

it('connects again if its connection is cut', async () => {
  const { sockets, answers } = await connected();
  sockets[0]?.destroy();
  await answers();
  expect(sockets).toHaveLength(2);
});

it('connects again if its connection stays silent', async () => {
  const { client, sockets } = await connected();
  sockets[0]?.pause();
  await expect(client.get('/way')).rejects.toThrow(/deadline/i);
  await expect(client.get('/way')).rejects.toThrow(/deadline/i);
  expect((await client.get('/way')).revision).toBeGreaterThan(0);
  expect(sockets).toHaveLength(2);
});
