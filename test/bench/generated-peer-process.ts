// The process of generated-peer.ts. Its argument is the order as JSON. It sends its gossip address
// to its parent, and ends on SIGTERM or when its parent is gone.

import { sampleOf } from '../../daemon/model/registry-sample.ts';
import { netTransport } from '../../daemon/mesh/gossip/transport/net-transport.ts';
import { createInProcessPool } from '../../daemon/mesh/gossip/worker/in-process-pool.ts';
import { createGossipPool } from '../../daemon/mesh/gossip/worker/worker-pool.ts';
import { hostPort } from '../../daemon/support/address.ts';
import { readTags, writeTags } from '../../daemon/mesh/membership/tags.ts';
import { defaultLimits } from '../../daemon/mesh/replication/limits.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { MemoryImport } from '../replication/models/memory-import.ts';
import { startSite } from '../replication/models/site.ts';
import { memberSettings } from '../support/member-settings.ts';
import { generateExport, makeInstance } from './generated-export.ts';
import type { GeneratedPeer, PeerOrder } from './generated-peer.ts';

const order = JSON.parse(process.argv[2] ?? '') as PeerOrder;
const { sites = 1, through = [] } = order;
const parts = { clock: systemClock, logger: silentLogger };
const noDifferences = { differences: 0, leftOut: 0, unreachable: 0, impaired: 0, renamed: 0 };
const played: GeneratedPeer['sites'][number][] = [];
let first: string | undefined;
for (let index = 0; index < sites; index++) {
  const gossip = await play(sites === 1 ? order.cluster : `${order.cluster}-${index}`, index);
  first ??= gossip;
}
process.once('SIGTERM', () => process.exit());
process.once('disconnect', () => process.exit());
process.send?.({ gossip: first, sites: played });

/** Returns a sink that reports, like a daemon, that it has all copies of its peer and of these other sites. */
function withAllCopies(cluster: string, others: typeof played): MemoryImport {
  const sink = new MemoryImport(cluster);
  const report = sink.report.bind(sink);
  sink.report = () => {
    const names = [cluster, ...others.map((site) => site.cluster)];
    const origins = names.map((name) => ({ cluster: name, leftOut: [], incomplete: [] }));
    return { ...report(), ...noDifferences, coverage: { origins } };
  };
  return sink;
}

/** Starts one site. Returns its gossip address, if it has one. */
async function play(cluster: string, index: number): Promise<string> {
  const registry = `registry-of-${cluster}`;
  const source = generateExport(cluster, index, order);
  source.health = {
    ...source.health,
    withheld: 0,
    held: {},
    registryVersion: '1.4.8',
    registryNames: { kind: 'servicecenter', ignoresCase: false },
  };
  // Each site behaves as if it were connected to all others, and not only to the daemon.
  const limits = { beatsPerSecond: defaultLimits.beatsPerSecond / sites };
  const state = { source, sinks: new Map() };
  if (order.reportsTo !== undefined)
    state.sinks.set(order.reportsTo, withAllCopies(order.reportsTo, played));
  const site = await startSite(state, { push: 'never', registry, limits, through });
  played.push({ cluster, address: site.address });
  if (order.pushedBy !== undefined) {
    site.replication.connect({ cluster: order.pushedBy, addresses: [], tls: false });
    return '';
  }
  const settings = memberSettings(`${cluster}-1`, {
    tags: writeTags({
      cluster,
      registry,
      rpcPort: site.port,
      tls: false,
      clusterPort: 30_192,
      api: 1,
      holds: sampleOf([makeInstance(cluster, index)]),
    }),
  });
  // A large export would delay gossip in the same thread; hundreds of threads would be too many.
  const pool =
    sites === 1
      ? createGossipPool(settings, parts)
      : createInProcessPool(settings, {
          ...parts,
          random: systemRandom,
          openTransport: netTransport(systemClock),
        });
  if (order.sites !== undefined) {
    pool.onEvent((event) => {
      if (!('member' in event) || event.member.name.startsWith(`${order.cluster}-`)) return;
      const { name, address, status } = event.member;
      const tags = readTags(event.member);
      if (tags === undefined) return;
      const { cluster: peer, rpcPort } = tags;
      if (!state.sinks.has(peer)) state.sinks.set(peer, withAllCopies(peer, []));
      const addresses = [hostPort(address, rpcPort)];
      const liveNodes = status === 'alive' ? [name] : [];
      site.replication.connect({ cluster: peer, addresses, tls: false, liveNodes });
    });
  }
  const { host, port } = await pool.start();
  if (first !== undefined) await pool.join([first]);
  return hostPort(host, port);
}
