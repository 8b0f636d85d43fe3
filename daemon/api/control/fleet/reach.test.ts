import { Channel, credentials, Server, ServerCredentials } from '@grpc/grpc-js';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import type { Role } from '../../../../proto/control/roles.ts';
import { ManagerServiceService } from '../../../../proto/gen/syncer/manager/v1/manager.ts';
import type { MemberChannels, SyncerEndpoint } from '../../../mesh/member-channels.ts';
import { callBackHandler, reachOf } from './reach.ts';

const hub = { site: 'hub', node: 'hub-1', address: 'hub:31191', isAlive: true, version: '0.5.0' };
const usual = {
  role: 'administrator' as Role,
  callsBack: true,
  /** The address of the hub in the manager's gossip. */
  known: hub.address,
  /** Where the request of the manager arrives. */
  arrivesAt: hub.node,
};

/** A hub whose connection to its manager works in every case. */
async function managedHub(given: typeof usual, gone: readonly SyncerEndpoint[] = []) {
  const awaitedCallers = new Set<string>();
  const atManager = {
    roster: { siteOf: () => hub.site },
    rootAt: () => '',
    syncers: () => [{ ...hub, address: given.known }],
  } as unknown as MemberChannels;
  const callBack = callBackHandler(
    atManager,
    {
      reporters: () => [{ node: hub.node } as never],
      list: () => [{ name: 'edge', connected: false } as never],
    },
    {
      async *send(_method, _request, { name }) {
        if (given.arrivesAt === 'nowhere') throw new Error('away');
        if (given.arrivesAt === hub.node) awaitedCallers.delete(name);
        yield Buffer.alloc(0);
      },
    },
    new AbortController().signal,
  );
  const server = new Server();
  if (given.callsBack) server.addService(ManagerServiceService, { callBack });
  const bind = promisify(server.bindAsync.bind(server));
  const address = `127.0.0.1:${await bind('127.0.0.1:0', ServerCredentials.createInsecure())}`;
  onTestFinished(() => server.forceShutdown());
  const ops = { site: 'ops', node: 'ops', address, isAlive: true };
  const channels = {
    roster: { has: (site: string) => site !== 'expelled' },
    presentName: (site: string) => (site === 'renamed' ? 'lab' : site),
    syncers: () => [hub, ...gone, ops],
    async connect(to: SyncerEndpoint) {
      if (to !== ops) throw new Error('away');
      const channel = new Channel(address, credentials.createInsecure(), {});
      return { channel, close: () => channel.close() };
    },
  } as unknown as MemberChannels;
  const managers = { roles: () => new Map([['ops', given.role]]), awaitedCallers };
  return reachOf({ channels, managers }, hub, () => ['lab', 'edge']);
}

it.each([
  ['its request arrives', {}, true],
  ['only the hub can dial out', { arrivesAt: 'nowhere' }, false],
  ['another replica answers', { arrivesAt: 'hub-2' }, false],
  ['it still has the former address', { known: 'hub:30191' }, false],
  ['it may only look', { role: 'viewer' }, false],
  ['it is still starting', { callsBack: false }, false],
] as const)('whether a manager is back if %s', async (_name, given, isBack) => {
  expect(await (await managedHub({ ...usual, ...given })).manager()).toBe(isBack);
});

it('believes no gossip about sites that are gone', async () => {
  const gone = Array.from({ length: 8 }, (_, at) => ({ ...hub, site: `s${at}`, node: `s${at}` }));
  const reach = await managedHub(usual, gone);
  expect(await reach.missing(['s0', 'lab', 'renamed', 'expelled', 'ops'])).toEqual(['s0']);
});

it('misses a site that the hub reaches, and its manager does not', async () => {
  expect(await (await managedHub(usual)).missing(['lab', 'edge'])).toEqual(['edge']);
});
