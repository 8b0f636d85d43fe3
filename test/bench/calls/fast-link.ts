// Calls where only the processor limits them.

import { goal, type BenchContext, type Figure } from '../bench.ts';
import { spent } from '../process-tree.ts';
import { distribution, round } from '../statistics.ts';
import { byWay, startSetting, type Way } from './setting.ts';

export async function measureFastLink(context: BenchContext, isRelayed: boolean) {
  await using stack = new AsyncDisposableStack();
  const { ways } = await startSetting(context, stack, { isRelayed });
  const ms = context.quick ? 500 : 2_000;
  // Direct calls are many times as fast, and would use up the local ports.
  const measured = await byWay(ways, (way) => measure(way, way === ways.direct ? ms / 4 : ms));
  const { direct, ssh, pool } = measured;
  const [calls, of] = isRelayed ? ['relayed calls', 'ssh -J'] : ['calls', 'ssh -L'];
  type Measured = typeof pool;
  const figure = (name: string, unit: string, read: (way: Measured) => number): Figure => ({
    name: `${calls}: ${name}`,
    unit,
    measured: read(pool),
    limit: { of, value: read(ssh) },
    goal: { timesLimit: 3 },
  });
  const rate = (name: string, atLeast: number, key: 'connectionsPerSecond' | 'mbPerSecond') =>
    goal(
      `${calls}: ${name} (direct ${direct[key]}, ${of} ${ssh[key]})`,
      { atLeast },
      pool[key],
      !context.quick,
    );
  const addedMs = ({ microsecondsPerCall }: Measured): number =>
    round((microsecondsPerCall.p50 - direct.microsecondsPerCall.p50) / 1_000, 3);
  return {
    measured,
    figures: [
      { ...figure('time added, median', 'ms', addedMs), goal: { atMost: isRelayed ? 1 : 0.5 } },
      figure('processor time per request', 'µs', (way) => way.processor.microsecondsPerRequest),
      figure('processor time per GB', 's', (way) => way.processor.secondsPerGb),
    ],
    goals: [
      rate('connections a second', 800, 'connectionsPerSecond'),
      rate('MB/s', 100, 'mbPerSecond'),
    ],
  };
}

export async function measure({ consumer, addresses: [address], pids }: Way, ms: number) {
  const processorMs = (): number =>
    pids.flatMap((pid) => [...spent(pid).values()]).reduce((sum, each) => sum + each, 0);
  const cost = async (work: () => Promise<{ count: number; ms: number }>) => {
    // Until V8 has compiled the code.
    await work();
    const beforeMs = processorMs();
    const done = await work();
    return {
      perSecond: round((done.count * 1_000) / done.ms, 0),
      microseconds: ((processorMs() - beforeMs) * 1_000) / done.count,
    };
  };
  const requests = await cost(() => consumer.run('requests', address, ms));
  const samples = await consumer.run('timeCalls', address, ms / 2);
  const connections = await cost(() => consumer.run('connections', address, ms));
  await consumer.run('download', address, 1, 0);
  const bytes = await cost(() => consumer.run('countBytes', ms * 0.75));
  await consumer.run('download', address, 0, 0);
  return {
    microsecondsPerCall: distribution(samples.map((sample) => sample * 1_000)),
    requestsPerSecond: requests.perSecond,
    connectionsPerSecond: connections.perSecond,
    mbPerSecond: round(bytes.perSecond / 1e6, 0),
    processor: {
      microsecondsPerRequest: round(requests.microseconds),
      microsecondsPerConnection: round(connections.microseconds),
      secondsPerGb: round(bytes.microseconds * 1_000, 2),
    },
  };
}
