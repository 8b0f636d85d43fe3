// The memory of the gateways with many ports and open connections.

import { readFileSync } from 'node:fs';
import type { BenchContext } from '../bench.ts';
import { memoryMb } from '../process-load.ts';
import { spent } from '../process-tree.ts';
import { round } from '../statistics.ts';
import { startSetting, type Way } from './setting.ts';

const connectionsPerPort = 5;

export async function measureMemory(context: BenchContext) {
  await using stack = new AsyncDisposableStack();
  const ports = context.quick ? 100 : 1_000;
  const { ways } = await startSetting(context, stack, { instances: ports });
  const pool = await measure(ways.pool, 'syncer-gateway');
  const ssh = await measure(ways.ssh, 'ssh');
  return {
    measured: { ssh, pool },
    figures: ['importing', 'exporting'].map((side, index) => ({
      name: `${ports} ports, ${ports * connectionsPerPort} connections: ${side} gateway`,
      unit: 'MB',
      measured: pool.rssPeakMb[index] ?? Number.NaN,
      limit: { of: 'ssh -L', value: ssh.rssPeakMb[index] ?? Number.NaN },
      goal: { atMost: 200 },
    })),
    goals: [],
  };
}

/** Returns the figures of both ends: those of the largest process with that title. */
async function measure({ consumer, addresses, pids }: Way, title: string) {
  const read = (figure: keyof ReturnType<typeof memoryMb>): readonly number[] =>
    pids.map((root) => {
      const found = [...spent(root).keys()].filter((pid) =>
        readFileSync(`/proc/${pid}/comm`, 'utf8').startsWith(title),
      );
      if (found.length === 0) throw new Error(`process ${root} has started no ${title}`);
      return round(Math.max(...found.map((pid) => memoryMb(pid)[figure])));
    });
  await consumer.run('timeCalls', addresses[0], 0);
  const rssBeforeMb = read('rss');
  for (let turn = 0; turn < connectionsPerPort; turn++) await consumer.run('hold', addresses);
  return { rssBeforeMb, rssPeakMb: read('peak'), anonymousMb: read('anonymous') };
}
