import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { silentLogger } from '../../support/logger.ts';
import { systemClock } from '../../support/clock.ts';
import { systemRandom } from '../../support/random.ts';
import { startMaintenance } from './maintenance.ts';

let peer: Server;
beforeAll(async () => {
  peer = createServer((_request, response) => response.end('{"etcdserver":"3.5.36"}'));
  await new Promise<void>((resolve) => peer.listen(0, '127.0.0.1', resolve));
});
afterAll(() => void peer.close());

/** Returns who was made etcd's leader, and how many members answer. */
async function run(leads: boolean, leaderId: string, refuses = '') {
  const alive = `http://127.0.0.1:${(peer.address() as AddressInfo).port}`;
  const members = [
    { id: '1', name: 'one', peerUrls: [alive] },
    { id: '2', name: 'two', peerUrls: ['http://127.0.0.1:1'] },
    { id: '3', name: 'three', peerUrls: [alive] },
    { id: '4', name: 'four', peerUrls: [alive] },
  ];
  const moved: string[] = [];
  const maintenance = startMaintenance({
    etcd: {
      get: async () => ({ entry: undefined, revision: 1 }),
      members: async () => members,
      status: async () => ({
        version: '3.5.36',
        dbBytes: 1,
        usedBytes: 1,
        memberId: '1',
        leaderId,
      }),
      moveLeader: async (id) => {
        if (id === refuses) throw new Error('it has not caught up');
        moved.push(id);
      },
      defragment: async () => undefined,
      isFull: async () => false,
      endFull: async () => undefined,
      silentEndpoints: async () => [],
    },
    own: true,
    replicas: () => ['one', 'two', 'three'],
    leads: () => leads,
    clock: systemClock,
    random: systemRandom,
    logger: silentLogger,
  });
  const isDue = leads && leaderId === '1';
  while (maintenance.view.answering === undefined || (isDue && moved.length === 0)) {
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  // Wait long enough to notice a move that should not happen.
  if (!isDue) await new Promise((resolve) => setTimeout(resolve, 50));
  maintenance.stop();
  return { moved, answering: maintenance.view.answering, silent: maintenance.view.silent };
}

it("moves etcd's lead to an answering member that is not beside our leader", async () => {
  expect(await run(true, '1')).toEqual({ moved: ['3'], answering: 3, silent: ['two'] });
  expect((await run(true, '1', '3')).moved).toEqual(['4']);
  expect((await run(true, '3')).moved).toEqual([]);
  expect((await run(false, '1')).moved).toEqual([]);
});
