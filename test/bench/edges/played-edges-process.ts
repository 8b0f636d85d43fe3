// The process of played-edges.ts. Its first message is the order, and it answers each message with its counts. An edge has
// the product's links, gate and replication, but no gossip, sync engine or registry.

import { Buffer } from 'node:buffer';
import { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { dialLink } from '../../../daemon/mesh/links/handshake.ts';
import { signMember } from '../../../daemon/mesh/links/member-record.ts';
import { Network, type MemberRoute } from '../../../daemon/mesh/links/network.ts';
import { TunnelPaths } from '../../../daemon/mesh/transport/paths.ts';
import { TunnelServer } from '../../../daemon/mesh/transport/tunnel-server.ts';
import { TunnelStream } from '../../../daemon/mesh/links/tunnels.ts';
import { writeTags } from '../../../daemon/mesh/directory/tags.ts';
import { defaultLimits, tunnelLimits } from '../../../daemon/mesh/replication/limits.ts';
import type { Replication } from '../../../daemon/mesh/replication/replication.ts';
import { poolCertificates } from '../../../daemon/mesh/trust/certificates.ts';
import { ClosedPool } from '../../../daemon/mesh/trust/closed-pool.ts';
import { createGate } from '../../../daemon/mesh/transport/gate.ts';
import { Roster } from '../../../daemon/mesh/trust/roster.ts';
import { readSiteKey } from '../../../daemon/mesh/trust/site-key.ts';
import { systemClock as clock } from '../../../daemon/support/clock.ts';
import { silentLogger as logger } from '../../../daemon/support/logger.ts';
import { systemRandom as random } from '../../../daemon/support/random.ts';
import { startSite } from '../../replication/models/site.ts';
import { generateExport } from '../generated-export.ts';
import type { PlayedCounts, PlayedOrder } from './played-edges.ts';
import { ports, type Membership } from './pool.ts';

/** The service of the tunnels between played edges. A relay passes on any. */
const playedService = 'played';
/** About the size of a heartbeat, and of its echo, within TLS. */
const heartbeat = Buffer.alloc(150);
const { quietMs = 0 } = tunnelLimits(defaultLimits);

const tokens = { list: '', learn: () => undefined, onChange: () => () => undefined };
const replications: Replication[] = [];
/** The ends that were accepted, so a tunnel only counts if the hub has passed it on. */
const tunnels = new Set<TunnelStream>();
let interruptions = 0;

process.once('disconnect', () => process.exit());
process.on('message', (message: PlayedOrder | 'counts') => void answer(message));

async function answer(message: PlayedOrder | 'counts'): Promise<void> {
  if (message !== 'counts') {
    for (const [index, one] of message.memberships.entries()) {
      await play(one, index, message.address);
    }
  }
  const streams = replications
    .flatMap((replication) => replication.streams())
    .filter(({ direction, state }) => direction === 'import' && state === 'connected').length;
  process.send?.({ streams, tunnels: tunnels.size, interruptions } satisfies PlayedCounts);
}

async function play({ content, secret }: Membership, index: number, host: string): Promise<void> {
  const { site } = content;
  const roster = new Roster(content.founder, content.statements);
  const pool = new ClosedPool(
    { content, key: readSiteKey(secret), roster, file: undefined },
    clock,
  );
  const source = generateExport(site, index, { services: 1, instancesPerService: 2 });
  const gate = createGate(pool, { clock, logger, greets: false, tokens });
  const { replication, port } = await startSite(
    { source, sinks: new Map() },
    { node: site, push: 'never', certificates: poolCertificates(pool, gate) },
  );
  replications.push(replication);

  const server = new TunnelServer({ host: '127.0.0.1', port });
  const { tunnelOf } = server;
  const network = new Network({
    self: signMember(memberOf(site, host), pool),
    pinned: [],
    serve: (stream, open) =>
      open.service === playedService ? acceptTunnel(stream) : server.serve(stream, open),
    clock,
    logger,
  });
  pool.linkService = {
    accept: (socket) => void socket.destroy(),
    isTunnel: (caller) => tunnelOf(caller) !== undefined,
    seesOlder: () => false,
    answer: () => Promise.resolve(undefined),
  };
  const answers = (): Promise<boolean> => Promise.resolve(false);
  const onDirect = (): void => undefined;
  const paths = new TunnelPaths({ network, answers, onDirect, tunnelOf, clock, random });
  replication.usePaths(paths);
  network.onRoutes((changes) => {
    for (const { before, now } of changes) {
      const member = (now ?? before)?.member;
      if (member === undefined) continue;
      // Its roster has only the real daemons.
      if (roster.rootsOf(member.site).length > 0) {
        paths.update(member, now);
        replication.connect({ cluster: member.site, addresses: [member.rpc], tls: true });
      } else if (before === undefined && now !== undefined) holdTunnel(now);
    }
  });

  const [{ site: hub, rpc: address } = { site: '', rpc: '' }] = content.neighbours;
  const options = { signal: new AbortController().signal, preferProxy: false };
  const dial = (): Promise<unknown> => dialLink(network, pool, { site: hub, address }, options);
  network.onLink(({ link }) => {
    if (link.state !== 'suspended') return;
    interruptions++;
    void dial();
  });
  await dial();
}

/** Like real edges behind different routers, all have the same address. */
function memberOf(site: string, host: string): Member {
  const { gossipPort: port, rpcPort } = ports;
  const tags = writeTags({
    cluster: site,
    registry: `registry-of-${site}`,
    rpcPort,
    tls: true,
    clusterPort: 30_192,
    api: 1,
    hasLinks: true,
  });
  const rpc = `${host}:${rpcPort}`;
  return Member.create({ id: site, site, node: site, host, port, tags, rpc, dialsOut: true });
}

function holdTunnel({ member, link }: MemberRoute): void {
  const open = { to: member.id, service: playedService, from: '', relays: [] };
  const stream = new TunnelStream(link.tunnels.open(open)).resume();
  const beat = (): void => {
    if (!stream.writable) return;
    stream.write(heartbeat);
    clock.after(quietMs, beat);
  };
  clock.after(random.next() * quietMs, beat);
}

function acceptTunnel(stream: TunnelStream): boolean {
  tunnels.add(stream);
  stream.once('close', () => tunnels.delete(stream)).pipe(stream);
  return true;
}
