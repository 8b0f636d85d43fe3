// The process of played-edges.ts. Its first message is the order, and it answers each message with its counts. An edge has
// the product's links, transport and replication, but no gossip, sync engine or registry.

import { Buffer } from 'node:buffer';
import { linkProtocol, openLink } from '../../../daemon/mesh/links/handshake.ts';
import {
  asAnnounced,
  asTunnelRoute,
  serveTunnel,
} from '../../../daemon/mesh/links/tunnel-services.ts';
import { subscribeProtocol } from '../../../daemon/mesh/replication/framed/subscribe.ts';
import { canaryQuietMs, defaultLimits } from '../../../daemon/mesh/replication/limits.ts';
import { transportOf } from '../../../daemon/mesh/trust/transport.fixture.ts';
import { eachLimited } from '../../../daemon/registry/each-limited.ts';
import { Member } from '../../../proto/gen/syncer/link/v1/link.ts';
import { signMember } from '../../../daemon/mesh/links/member-record.ts';
import { Network, type MemberRoute } from '../../../daemon/mesh/links/network.ts';
import { TunnelStream } from '../../../daemon/mesh/links/tunnels.ts';
import { writeTags } from '../../../daemon/mesh/directory/tags.ts';
import type { Replication } from '../../../daemon/mesh/replication/replication.ts';
import { ClosedPool } from '../../../daemon/mesh/trust/closed-pool.ts';
import { Roster } from '../../../daemon/mesh/trust/roster.ts';
import { readSiteKey } from '../../../daemon/mesh/trust/site-key.ts';
import { systemClock as clock } from '../../../daemon/support/clock.ts';
import { silentLogger as logger } from '../../../daemon/support/logger.ts';
import { systemRandom as random } from '../../../daemon/support/random.ts';
import { startSite } from '../../replication/models/site.ts';
import { generateExport } from '../generated-export.ts';
import type { PlayedCounts, PlayedOrder } from './played-edges.ts';
import { playReports } from './played-reports.ts';
import { ports, workstation, type Membership } from './pool.ts';

/** The service of the tunnels between played edges. A relay passes on any. */
const playedService = 'played';
/** About the size of a heartbeat, and of its echo, within TLS. */
const heartbeat = Buffer.alloc(150);
const joiningAtOnce = 6;
const realDaemons = 3;

const replications: Replication[] = [];
/** The ends that were accepted, so a tunnel only counts if the hub has passed it on. */
const tunnels = new Set<TunnelStream>();
let interruptions = 0;

process.once('disconnect', () => process.exit());
process.on('message', (message: PlayedOrder | 'counts') => void answer(message));

async function answer(message: PlayedOrder | 'counts'): Promise<void> {
  if (message !== 'counts') {
    await eachLimited([...message.memberships.entries()], joiningAtOnce, ([index, one]) =>
      play(one, index, message),
    );
  }
  const streams = replications
    .flatMap((replication) => replication.streams())
    .filter(({ direction, state }) => direction === 'import' && state === 'connected').length;
  process.send?.({ streams, tunnels: tunnels.size, interruptions } satisfies PlayedCounts);
}

async function play(
  { content, secret }: Membership,
  index: number,
  { address: host, memberships }: PlayedOrder,
): Promise<void> {
  const { site } = content;
  const roster = new Roster(content.founder, content.statements);
  const pool = new ClosedPool(
    { content, key: readSiteKey(secret), roster, file: undefined },
    clock,
  );
  const source = generateExport(site, index, { services: 1, instancesPerService: 2 });
  const transport = transportOf(pool, { protocols: [subscribeProtocol] });
  // It has streams only with the real daemons, but must treat them as in a pool of the whole size.
  const beatsPerSecond =
    (defaultLimits.beatsPerSecond * realDaemons) / (memberships.length + realDaemons - 1);
  const { replication } = await startSite(
    { source, sinks: new Map() },
    { node: site, push: 'never', transport, limits: { beatsPerSecond } },
  );
  replications.push(replication);

  const network = new Network({
    self: signMember(memberOf(site, host), pool),
    pinned: () => [],
    serve: (stream, open) =>
      open.service === playedService ? acceptTunnel(stream) : serveTunnel(transport, stream, open),
    clock,
    logger,
  });
  transport.paths.updateSelf(asAnnounced(network.self));
  const manage = playReports(pool, transport, memberships);
  network.onRoutes((changes) => {
    for (const { before, now } of changes) {
      const member = (now ?? before)?.member;
      if (member === undefined) continue;
      // Its roster has only the real daemons.
      if (roster.rootsOf(member.site).length > 0) {
        transport.paths.update(asAnnounced(member), now && asTunnelRoute(network, now));
        if (member.site === workstation) manage(now && { site: workstation, address: member.rpc });
        else replication.connect({ cluster: member.site, addresses: [member.rpc], tls: true });
      } else if (before === undefined && now !== undefined) holdTunnel(now);
    }
  });

  const [{ rpc: address } = { rpc: '' }] = content.neighbours;
  const { signal } = new AbortController();
  const dial = async (): Promise<unknown> =>
    openLink(
      network,
      address,
      await transport.connectAt(address, linkProtocol, { signal }),
      signal,
    );
  // A busy hub may miss the deadline of a handshake.
  const dialUntilLinked = (attempts = 5): Promise<unknown> =>
    attempts === 1 ? dial() : dial().catch(() => dialUntilLinked(attempts - 1));
  network.onLink(({ link }) => {
    if (link.state !== 'suspended') return;
    interruptions++;
    void dialUntilLinked();
  });
  await dialUntilLinked();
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
    version: '0.6.0',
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
    clock.after(canaryQuietMs, beat);
  };
  clock.after(random.next() * canaryQuietMs, beat);
}

function acceptTunnel(stream: TunnelStream): boolean {
  tunnels.add(stream);
  stream.once('close', () => tunnels.delete(stream)).pipe(stream);
  return true;
}
