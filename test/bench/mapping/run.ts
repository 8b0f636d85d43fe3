// Benchmark: the mapping of 150,000 copies in etcd. Measures how fast the leader's store writes it, compared with a
// bare loop of the npm package etcd3 that writes the same keys and values, and how long a new replica needs to read
// it. There is one etcd process; the store and the loop run in this process, one after the other.

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { batchesAtOnce, batchSize } from '../../../daemon/store/etcd/pending-writes.ts';
import { startLoneEtcd } from '../../support/lone-etcd.ts';
import { goal, type BenchContext } from '../bench.ts';
import { distribution } from '../statistics.ts';
import { measureReplicas } from './replicas.ts';
import { madeMapping, startCold, writeBare, writeOurs } from './sides.ts';

const counts = { full: 150_000, quick: 20_000 };
const services = 500;
/** The two are measured in turns, so that other load affects both. */
const turns = { full: 3, quick: 1 };

/** Runs the benchmark. Takes about eight minutes, one and a half if quick. Needs `etcd`. */
export async function runMappingBench(context: BenchContext): Promise<object> {
  const { quick, signal, say } = context;
  const count = quick ? counts.quick : counts.full;
  await using stack = new AsyncDisposableStack();
  const root = await mkdtemp(path.join(tmpdir(), 'syncer-mapping-bench-'));
  stack.defer(() => rm(root, { recursive: true, force: true }));
  const [bare, ours, cold]: [number[], number[], number[]] = [[], [], []];
  for (let turn = 1; turn <= (quick ? turns.quick : turns.full); turn += 1) {
    const mappings = Array.from({ length: count }, (_, number) => madeMapping(turn, number));
    for (const side of turn % 2 === 0 ? (['ours', 'bare'] as const) : (['bare', 'ours'] as const)) {
      signal.throwIfAborted();
      // Starts a new etcd each time, because its cost depends on the size of its file.
      const directory = path.join(root, `${side}-${turn}`);
      const member = await startLoneEtcd(directory);
      try {
        if (side === 'bare') {
          bare.push(count / (await writeBare(member.clientUrl, mappings, signal)));
        } else {
          const seconds = await writeOurs(
            member.clientUrl,
            path.join(directory, 'leader'),
            mappings,
          );
          ours.push(count / seconds);
          cold.push(await startCold(member.clientUrl, path.join(directory, 'fresh'), count));
        }
      } finally {
        await member.stop();
        await rm(directory, { recursive: true, force: true });
      }
    }
    say(
      `turn ${turn}: ${Math.round(ours.at(-1) ?? 0)} mappings/s, ` +
        `bare ${Math.round(bare.at(-1) ?? 0)}, cold start ${cold.at(-1)?.toFixed(1)} s`,
    );
  }
  const replicas = await measureReplicas(context, services, count / services);
  const [bareRate, ourRate, coldSeconds] = [bare, ours, cold].map((list) => distribution(list));
  return {
    quick,
    mappings: count,
    keysPerTransaction: 2 * batchSize,
    transactionsAtOnce: batchesAtOnce,
    bareMappingsPerSecond: bareRate,
    mappingsPerSecond: ourRate,
    coldStartSeconds: coldSeconds,
    siteOfThree: replicas,
    goals: [
      goal(
        'mapping: writes, part of a bare etcd3 loop',
        { atLeast: 0.8 },
        (ourRate?.p50 ?? Number.NaN) / (bareRate?.p50 ?? Number.NaN),
      ),
      goal('mapping: s to a fresh replica with all', { atMost: 10 }, coldSeconds?.p50, !quick),
      goal('mapping: s until a replica has joined', { atMost: 10 }, replicas.joinSeconds, !quick),
      goal('mapping: peak MB of a joining replica', { atMost: 500 }, replicas.joinPeakMb, !quick),
    ],
  };
}
