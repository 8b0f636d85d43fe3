// The process of generated-peer.ts. Its argument is the order as JSON. It sends its gossip address
// to its parent, and ends on SIGTERM or when its parent is gone.

import { netTransport } from '../../daemon/mesh/gossip/transport/net-transport.ts';
import { createInProcessPool } from '../../daemon/mesh/gossip/worker/in-process-pool.ts';
import { createGossipPool } from '../../daemon/mesh/gossip/worker/worker-pool.ts';
import { hostPort } from '../../daemon/support/address.ts';
import { readTags, writeTags } from '../../daemon/mesh/membership/tags.ts';
import { encodeInstance, encodeService } from '../../daemon/model/record-codec.ts';
import { instanceRecordKey, serviceRecordKey } from '../../daemon/model/records.ts';
import type { Instance, Service } from '../../daemon/model/service.ts';
import { defaultLimits } from '../../daemon/mesh/replication/limits.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { MemoryExport } from '../replication/models/memory-export.ts';
import { startSite } from '../replication/models/site.ts';
import { memberSettings } from '../support/member-settings.ts';
import type { GeneratedPeer, PeerOrder } from './generated-peer.ts';

const order = JSON.parse(process.argv[2] ?? '') as PeerOrder;
const { services, instancesPerService, sites = 1, through = [] } = order;
const parts = { clock: systemClock, logger: silentLogger };
const played: GeneratedPeer['sites'][number][] = [];
let first: string | undefined;
for (let index = 0; index < sites; index++) {
  const gossip = await play(sites === 1 ? order.cluster : `${order.cluster}-${index}`, index);
  first ??= gossip;
}
process.once('SIGTERM', () => process.exit());
process.once('disconnect', () => process.exit());
process.send?.({ gossip: first, sites: played });

/** Starts one site. Returns its gossip address, if it has one. */
async function play(cluster: string, index: number): Promise<string> {
  const registry = `registry-of-${cluster}`;
  const source = new MemoryExport(cluster);
  for (let number = index * services; number < (index + 1) * services; number++) {
    const service = makeService(number);
    source.put('service', serviceRecordKey(service), encodeService(service));
    for (let at = 0; at < instancesPerService; at++) {
      const instance = makeInstance(service.serviceId, number * instancesPerService + at);
      source.put('instance', instanceRecordKey(instance), encodeInstance(instance));
    }
  }
  // Each site behaves as if it were connected to all others, and not only to the daemon.
  const limits = { beatsPerSecond: defaultLimits.beatsPerSecond / sites };
  const state = { source, sinks: new Map() };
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
  if (sites > 1) {
    pool.onEvent((event) => {
      if (event.type !== 'member-joined') return;
      const tags = readTags(event.member);
      if (tags === undefined || tags.cluster.startsWith(`${order.cluster}-`)) return;
      const addresses = [hostPort(event.member.address, tags.rpcPort)];
      site.replication.connect({ cluster: tags.cluster, addresses, tls: false });
    });
  }
  const { host, port } = await pool.start();
  if (first !== undefined) await pool.join([first]);
  return hostPort(host, port);
}

function makeService(number: number): Service {
  return {
    serviceId: String(number).padStart(32, '0'),
    domain: 'default',
    project: 'default',
    environment: ['development', 'testing', 'acceptance', 'production'][number % 4] ?? '',
    app: `bench-${number % 7}`,
    name: `generated-${String(number).padStart(5, '0')}`,
    version: '1.0.0',
    alias: '',
    description: '',
    level: 'BACK',
    status: 'UP',
    registerBy: 'SDK',
    framework: { name: 'java-chassis', version: '2.8.30' },
    properties: { team: `t${number % 11}` },
    tags: {},
    schemas: [],
    paths: [],
  };
}

/** About 200 bytes of properties. */
function makeInstance(serviceId: string, number: number): Instance {
  const host = `10.${(number >> 16) & 255}.${(number >> 8) & 255}.${number & 255}`;
  return {
    serviceId,
    instanceId: String(number).padStart(32, '0'),
    endpoints: [`rest://${host}:8080?sslEnabled=false`, `highway://${host}:7070`],
    hostName: `host-${number}`,
    status: 'UP',
    properties: { region: 'south-7', rack: String(number % 97), note: 'n'.repeat(150) },
    healthCheck: { mode: 'push', port: 0, interval: 30, times: 3, url: '' },
    dataCenterInfo: undefined,
    version: '1.0.0',
  };
}
