// Measures a site of three replicas with many copies: the memory of each replica, and how long a third one with an
// empty directory needs until it has the mapping, the registry and the peer's export.

import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { memberAccess } from '../../../daemon/ha/etcd-member/member.ts';
import { createEtcdClient } from '../../../daemon/support/etcd/client.ts';
import { factsPrefix } from '../../../daemon/store/etcd/mapping.ts';
import type { LogLine } from '../../support/daemon.ts';
import { freePort } from '../../support/free-port.ts';
import { poll } from '../../support/poll.ts';
import type { BenchContext } from '../bench.ts';
import { startGeneratedPeer } from '../generated-peer.ts';
import { startCountingLab } from '../leases/counting-lab.ts';
import { isImported, startMeasuredDaemon, type MeasuredDaemon } from '../measured-daemon.ts';
import { memoryMb } from '../process-load.ts';
import { round } from '../statistics.ts';

const peer = 'shanghai';
const nodes = ['syncer011', 'syncer012', 'syncer013'] as const;
const importLimitMs = 600_000;
/** How long a new replica needs to compare what it has read, and to release the memory that it used for that. */
const restMs = 15_000;

export interface ReplicaFigures {
  /** From the start of the process until it has read the mapping, the registry and the peer's export. */
  readonly joinSeconds: number;
  /** The most resident memory that its daemon has had, also during the rest afterwards. */
  readonly joinPeakMb: number;
  /** From the start of the process until it has read the mapping. */
  readonly coldStartSeconds: number;
  /** From the moment when the replica's own etcd member answered. */
  readonly readSeconds: number;
  /** Resident memory of each daemon and of its etcd, the leader first. */
  readonly replicas: readonly { readonly rssMb: number; readonly etcdRssMb: number }[];
}

/** Imports `services` × `instancesPerService` copies with two replicas, then starts the third one. */
export async function measureReplicas(
  context: BenchContext,
  services: number,
  instancesPerService: number,
): Promise<ReplicaFigures> {
  const { say, signal } = context;
  const copies = services * instancesPerService;
  await using stack = new AsyncDisposableStack();
  const root = await mkdtemp(path.join(tmpdir(), 'syncer-replicas-bench-'));
  stack.defer(() => rm(root, { recursive: true, force: true }));
  // A lab with the usual limit has no room for 150,000 copies.
  const registry = stack.use(await startCountingLab());
  const generated = stack.use(
    await startGeneratedPeer({ cluster: peer, services, instancesPerService }),
  );
  const start = async (node: string): Promise<MeasuredDaemon> =>
    stack.use(
      await startMeasuredDaemon(context, {
        cluster: 'beijing',
        node,
        registries: [registry.url],
        join: [generated.gossip],
        dataDir: path.join(root, node),
        flags: ['--mode', 'cluster', '--cluster-port', String(await freePort())],
      }),
    );
  const first = [await start(nodes[0]), await start(nodes[1])];
  await Promise.race(
    first.map((daemon) =>
      daemon.until(
        ({ peers }) => {
          const found = peers?.peers.find(({ cluster }) => cluster === peer);
          return isImported(found, copies);
        },
        importLimitMs,
        1_000,
      ),
    ),
  );
  await poll(
    async () => ((await countMappings(path.join(root, nodes[0]))) === copies ? true : undefined),
    importLimitMs,
    500,
  );
  say(`${copies} copies and their mapping are there; the third replica starts`);
  const startMs = Date.now();
  const third = await start(nodes[2]);
  const logged = async (isWanted: (line: LogLine) => boolean): Promise<number> => {
    const line = await third.until(() => third.daemon.log.find(isWanted), importLimitMs);
    return Number(line.time);
  };
  const mappingMs = await logged(
    ({ msg, mappings }) => msg === 'the mapping was read from etcd' && mappings === copies,
  );
  const registryMs = await logged(({ msg }) => msg === 'registry answering');
  const exportMs = await logged((line) => line.peer === peer && line.records === copies + services);
  const member = third.daemon.log.find(({ msg }) => msg.startsWith('the members of etcd: '));
  await new Promise((resolve) => setTimeout(resolve, restMs));
  signal.throwIfAborted();
  return {
    joinSeconds: round((Math.max(mappingMs, registryMs, exportMs) - startMs) / 1_000),
    joinPeakMb: round(memoryMb(third.daemon.pid).peak),
    coldStartSeconds: round((mappingMs - startMs) / 1_000),
    readSeconds: round((mappingMs - Number(member?.time)) / 1_000),
    replicas: await Promise.all(
      [...first, third].map(async ({ daemon }, index) => ({
        rssMb: round(memoryMb(daemon.pid).rss),
        etcdRssMb: round(await etcdRssMb(path.join(root, nodes[index] ?? ''))),
      })),
    ),
  };
}

async function countMappings(dataDir: string): Promise<number> {
  const client = createEtcdClient(memberAccess(path.join(dataDir, 'etcd')));
  try {
    return (await client.read(factsPrefix, 'keys')).entries.length;
  } finally {
    client.close();
  }
}

async function etcdRssMb(dataDir: string): Promise<number> {
  return memoryMb(Number(await readFile(path.join(dataDir, 'etcd', 'etcd.pid'), 'utf8'))).rss;
}
