// Downloads over a long line, and how much they delay small calls and the synchronisation.

import { goal, type BenchContext } from '../bench.ts';
import { delayOf } from '../edges/pool.ts';
import { distribution, round, type Distribution } from '../statistics.ts';
import { byWay, startSetting } from './setting.ts';

const roundTripMs = 100;
const downloads = 8;
/** Registrations at a time. */
const lanes = 3;
const speedUpMs = 3_000;

export async function measureSlowLink(context: BenchContext, megabits: number) {
  const { quick, signal } = context;
  await using stack = new AsyncDisposableStack();
  const line = { roundTripMs, megabits, lossPercent: 0 };
  const { hub, exporter, ways } = await startSetting(context, stack, { line });
  const ms = quick ? 2_000 : 8_000;
  const percentOfLine = (bytes: { count: number; ms: number }): number =>
    round((100 * bytes.count * 8) / (bytes.ms * megabits * 1_000));
  let changes = 0;
  const timeSync = async (): Promise<Distribution> => {
    const endMs = performance.now() + ms;
    const samples: number[] = [];
    const lane = async (): Promise<void> => {
      while (performance.now() < endMs)
        samples.push(await delayOf(exporter, hub, ++changes, signal));
    };
    await Promise.all(Array.from({ length: lanes }, lane));
    return distribution(samples);
  };

  const millisecondsToSyncAlone = await timeSync();
  const measured = await byWay(ways, async ({ consumer, addresses: [address] }) => {
    await consumer.run('download', address, 1, speedUpMs);
    const one = await consumer.run('countBytes', ms / 2);
    await consumer.run('download', address, downloads, speedUpMs);
    const [all, calls, millisecondsToSync] = await Promise.all([
      consumer.run('countBytes', ms),
      consumer.run('timeCalls', address, ms),
      timeSync(),
    ]);
    await consumer.run('download', address, 0, 0);
    // Its answer comes after all that is still queued, so the line is free for the next way.
    await consumer.run('timeCalls', address, 0);
    return {
      oneDownloadPercent: percentOfLine(one),
      allDownloadsPercent: percentOfLine(all),
      slowestPercentOfMean: round((100 * all.slowest * downloads) / all.count),
      millisecondsPerCall: distribution(calls),
      millisecondsToSync,
    };
  });

  const { direct, ssh, pool } = measured;
  const row = (
    name: string,
    bound: Parameters<typeof goal>[1],
    read: (way: typeof pool) => number,
  ) => {
    const others = `direct ${round(read(direct), 0)}, ssh -L ${round(read(ssh), 0)}`;
    return goal(`${megabits} Mbit/s: ${name} (${others})`, bound, round(read(pool)), !quick);
  };
  const laterMs = (way: typeof pool): number =>
    way.millisecondsToSync.p50 - millisecondsToSyncAlone.p50;
  return {
    measured: { millisecondsToSyncAlone, ...measured },
    figures: [],
    goals: [
      row('one download, % of the link', { atLeast: 80 }, (way) => way.oneDownloadPercent),
      row(
        'small call beside eight, p90 in ms',
        { atMost: 500 },
        (way) => way.millisecondsPerCall.p90,
      ),
      row('synchronisation beside eight, ms later', { atMost: 150 }, laterMs),
    ],
  };
}
