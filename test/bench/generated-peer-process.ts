// The process of generated-peer.ts. Its argument is the order as JSON. It sends its gossip address
// to its parent, and ends on SIGTERM or when its parent is gone.

import { answerLookup, lookupQuery } from '../../daemon/api/control/lookup.ts';
import { sampleOf } from '../../daemon/model/registry-sample.ts';
import type { PoolEvent, PoolSettings } from '../../daemon/mesh/gossip/pool.ts';
import { createGossipPool } from '../../daemon/mesh/gossip/worker/worker-pool.ts';
import { hostPort } from '../../daemon/support/address.ts';
import { readTags, writeTags } from '../../daemon/mesh/directory/tags.ts';
import { defaultLimits } from '../../daemon/mesh/replication/limits.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { MemoryImport } from '../replication/models/memory-import.ts';
import { startSite } from '../replication/models/site.ts';
import { memberSettings } from '../support/member-settings.ts';
import { generateExport, makeInstance } from './generated-export.ts';
import { startMembers } from './generated-gossip.ts';
import type { GeneratedPeer, PeerOrder } from './generated-peer.ts';

const order = JSON.parse(process.argv[2] ?? '') as PeerOrder;
const { sites = 1 } = order;
const noDifferences = { differences: 0, leftOut: 0, unreachable: 0, impaired: 0, renamed: 0 };
const played: GeneratedPeer['sites'][number][] = [];
process.once('SIGTERM', () => process.exit());
process.once('disconnect', () => process.exit());
const members: Awaited<ReturnType<typeof play>>[] = [];
for (let index = 0; index < sites; index++) {
  members.push(await play(sites === 1 ? order.cluster : `${order.cluster}-${index}`, index));
}
process.send?.({ gossip: order.pushedBy === undefined ? await startGossip() : '', sites: played });

/** Returns a sink that reports, like a daemon, that it has all copies of its peer and of these other sites. */
function withAllCopies(cluster: string, others: typeof played): MemoryImport {
  const sink = new MemoryImport(cluster);
  const report = sink.report.bind(sink);
  sink.report = () => {
    const names = [cluster, ...others.map((site) => site.cluster)];
    const origins = names.map((name) => ({
      cluster: name,
      leftOut: [],
      incomplete: [],
      withheld: [],
    }));
    return { ...report(), ...noDifferences, coverage: { origins } };
  };
  return sink;
}

/** Starts the replication of one site. */
async function play(cluster: string, index: number) {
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
  const sinks = new Map<string, MemoryImport>();
  if (order.reportsTo !== undefined)
    sinks.set(order.reportsTo, withAllCopies(order.reportsTo, played));
  const site = await startSite({ source, sinks }, { push: 'never', registry, limits });
  played.push({ cluster, address: site.address });
  if (order.pushedBy !== undefined) {
    site.replication.connect({ cluster: order.pushedBy, addresses: [], tls: false });
  }
  const settings = memberSettings(`${cluster}-1`, {
    tags: writeTags({
      cluster,
      registry,
      rpcPort: site.port,
      tls: false,
      clusterPort: 30_192,
      api: 1,
      version: '0.6.0',
      holds: sampleOf([makeInstance(cluster, index)]),
    }),
  });
  /** Imports from the daemons in the pool. */
  const follow = (event: PoolEvent): void => {
    if (!('member' in event) || event.member.name.startsWith(`${order.cluster}-`)) return;
    const { name, address, status } = event.member;
    const tags = readTags(event.member);
    if (tags === undefined) return;
    const { cluster: peer, rpcPort } = tags;
    if (!sinks.has(peer)) sinks.set(peer, withAllCopies(peer, []));
    const addresses = [hostPort(address, rpcPort)];
    const liveNodes = status === 'alive' ? [name] : [];
    site.replication.connect({ cluster: peer, addresses, tls: false, liveNodes });
  };
  return { settings, follow };
}

/** Starts the gossip of the sites. Returns the address to join. */
async function startGossip(): Promise<string> {
  const all = members.map(({ settings }) => settings);
  const [only] = all;
  const { pools, address } =
    only !== undefined && sites === 1 ? await startInThread(only) : await startMembers(all);
  // A query waits for all members. These answer as a site does that lacks the service.
  for (const pool of pools)
    pool.answer(lookupQuery, (query) => answerLookup({ lookup: () => [] }, query));
  if (order.sites === undefined) return address;
  for (const [index, { follow }] of members.entries()) pools[index]?.onEvent(follow);
  return address;
}

/** A large export would delay gossip in the same thread. */
async function startInThread(settings: PoolSettings) {
  const pool = createGossipPool(settings, { clock: systemClock, logger: silentLogger });
  const { host, port } = await pool.start();
  return { pools: [pool], address: hostPort(host, port) };
}
