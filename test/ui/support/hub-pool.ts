// Four real daemons: a manager, a hub, and two edges that nobody can connect to. The line to the hub can be broken.

import { once } from 'node:events';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { controlAddress } from '../../../proto/control/address.ts';
import { connectControl } from '../../../proto/control/client.ts';
import type { ManagedSite, State } from '../../../proto/gen/syncer/control/v1/control.ts';
import { startSites, type Site } from '../../e2e/sites.ts';
import { freePort } from '../../support/free-port.ts';
import { poll } from '../../support/poll.ts';
import { askSyncer } from '../../support/run-syncer.ts';

/** `garbled`: the port is open, but another program answers. */
type Line = 'whole' | 'cut' | 'garbled';

export interface HubPool {
  readonly manager: Site;
  readonly hub: Site;
  readonly edge: Site;
  readonly otherEdge: Site;
  readonly all: readonly Site[];
  setLineToHub(line: Line): Promise<void>;
  metricsOf(site: Site): Promise<string>;
  close(): Promise<void>;
}

/** All that a window or the tray gets from its daemon. */
interface Heard {
  readonly state: State;
  readonly managed: readonly ManagedSite[];
}

export async function run({ dataDir }: Site, line: string): Promise<string> {
  const { code, out, error } = await askSyncer(dataDir, line.split(' '));
  if (code !== 0) throw new Error(`"${line}" ended with ${code}: ${error}${out}`);
  return out;
}

export async function hear({ dataDir }: Site): Promise<Heard> {
  const client = await connectControl(controlAddress(dataDir), { version: 'test' });
  try {
    const state = await client.call('getState', {});
    for await (const { sites } of client.stream('watchManagedSites', {}, AbortSignal.any([])))
      return { state, managed: sites };
    throw new Error('the list of managed sites has ended');
  } finally {
    client.close();
  }
}

/** A pool of two has no edges. */
export async function startHubPool(count: 2 | 4): Promise<HubPool> {
  const [nowhere = 0, ...ports] = await Promise.all(Array.from({ length: 13 }, freePort));
  const line = await openLine(ports[5]!);
  const advertised = (port: number) => ['--rpc-advertise-addr', `127.0.0.1:${port}`];
  const flagsOf = [[], advertised(line.port), advertised(nowhere), advertised(nowhere)];
  const metrics = ports.slice(8).map((port) => `127.0.0.1:${port}`);
  const sites = await startSites('lab', count, (at) => ({
    gossipPort: ports[at]!,
    rpcPort: ports[at + 4]!,
    join: [],
    flags: [
      '--profile',
      'local',
      '--ui-addr',
      '127.0.0.1:0',
      '--metrics-addr',
      metrics[at]!,
      ...flagsOf[at]!,
    ],
    env: {
      SYNCER_GUARD_COUNT: '0',
      SYNCER_REACH_TRY: 'off',
      ...(at > 1 && { SYNCER_PEERS_RELAY_THROUGH: 'shanghai' }),
    },
  }));
  const [manager, hub, edge, otherEdge] = sites.all as [Site, Site, Site, Site];
  for (const site of sites.all.slice(1)) {
    await run(site, `join ${JSON.parse(await run(manager, 'invite --json')).code}`);
    await poll(() => run(site, 'managers allow beijing --role admin --yes'), 60_000, 500);
  }
  return {
    manager,
    hub,
    edge,
    otherEdge,
    all: sites.all,
    setLineToHub: line.set,
    metricsOf: async (site) =>
      (await fetch(`http://${metrics[sites.all.indexOf(site)]}/metrics`)).text(),
    async close() {
      await line.set('cut');
      await sites.close();
    },
  };
}

async function openLine(to: number) {
  const sockets = new Set<Socket>();
  let isGarbled = false;
  const server = createServer((near) => {
    const far = isGarbled ? undefined : connect(to, '127.0.0.1');
    for (const socket of far ? [near, far] : [near]) {
      sockets.add(socket);
      socket.on('error', () => undefined);
      socket.on('close', () => [near, far].map((end) => end?.destroy()));
    }
    if (far === undefined) near.end('HTTP/1.1 400 Bad Request\r\n\r\n');
    else near.pipe(far).pipe(near);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const set = async (line: Line): Promise<void> => {
    isGarbled = line === 'garbled';
    for (const socket of sockets) socket.destroy();
    sockets.clear();
    if (line === 'cut') server.close();
    else if (!server.listening) await once(server.listen(port, '127.0.0.1'), 'listening');
  };
  return { port, set };
}
