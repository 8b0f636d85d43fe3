// Benchmark: what measuring costs (canary, delays, whether copies can be called), compared with the same daemon
// without it. Both import the same services at the same time, so that other load affects both.

import { spawn } from 'node:child_process';
import { setTimeout as wait } from 'node:timers/promises';
import { startLoad } from '../../../daemon/lab/load.ts';
import { createNetwork, hostsUnavailable } from '../../support/netns.ts';
import { startRegistry } from '../../support/registry.ts';
import { goal, type BenchContext } from '../bench.ts';
import { isImported, startMeasuredDaemon, type MeasuredDaemon } from '../measured-daemon.ts';
import { processLoad, type ProcessLoad } from '../process-load.ts';
import { distribution, round } from '../statistics.ts';

const sizes = { full: 5_000, quick: 500 };
const windows = { full: 5, quick: 2 };
const windowSeconds = 40;
/** Ten times as often as by default, so that each window contains a change. */
const canarySeconds = 60;
const importLimitMs = 400_000;
const settleMs = 20_000;
/** The endpoints of the load, all of which this host answers. */
const endpoints = '10.0.0.0/15';
const port = 8_080;
const answering = `require('node:net').createServer((s) => s.end()).listen(${port}, '0.0.0.0')`;

const without = { SYNCER_CANARY_EVERY_SECONDS: '0', SYNCER_REACH_TRY: 'off' };
const measuring = { SYNCER_CANARY_EVERY_SECONDS: String(canarySeconds) };

/** Runs the benchmark. Takes about five minutes on a quiet machine, two if quick. */
export async function runMeasuringBench(context: BenchContext): Promise<object> {
  const { quick, signal, say } = context;
  const services = quick ? sizes.quick : sizes.full;
  const missing = hostsUnavailable();
  if (missing !== undefined) throw new Error(missing);
  await using stack = new AsyncDisposableStack();
  const network = createNetwork(1);
  stack.defer(() => network.close());
  const [host] = network.hosts;
  if (host === undefined) throw new Error('one host was made');
  const run = (command: readonly string[]): void => {
    const [file = '', ...args] = host.wrap(command);
    const child = spawn(file, args, { stdio: 'inherit' });
    stack.defer(() => void child.kill());
  };
  run(['ip', 'route', 'add', 'local', endpoints, 'dev', 'lo']);
  run([process.execPath, '--eval', answering]);

  const start = async (
    cluster: string,
    env: Readonly<Record<string, string>>,
    join: readonly string[] = [],
  ): Promise<MeasuredDaemon> => {
    const registry = await startRegistry('lab', { host: host.address, wrap: host.wrap });
    stack.defer(() => registry.close());
    if (join.length === 0) {
      const load = await startLoad(registry.url, { services, instancesPerService: 1 });
      stack.defer(() => load.stop());
    }
    return stack.use(
      await startMeasuredDaemon(context, {
        cluster,
        registries: [registry.url],
        host: host.address,
        wrap: host.wrap,
        env,
        ...(join.length === 0 ? {} : { join }),
      }),
    );
  };
  say(`registering ${services} services`);
  const origin = await start('beijing', measuring);
  const join = [origin.daemon.gossip];
  const sites = await Promise.all([
    start('shanghai', measuring, join),
    start('chengdu', without, join),
  ]);
  await Promise.all(
    sites.map(({ until }) =>
      until(
        ({ peers }) => peers?.peers.some((peer) => isImported(peer, services)),
        importLimitMs,
        1_000,
      ),
    ),
  );
  await wait(settleMs, undefined, { signal });

  const loads: (readonly ProcessLoad[])[] = [];
  const count = quick ? windows.quick : windows.full;
  for (let window = 1; window <= count; window += 1) {
    say(`window ${window} of ${count}`);
    loads.push(
      await Promise.all(sites.map(({ daemon }) => processLoad(daemon.pid, windowSeconds, signal))),
    );
  }
  const [shanghai] = sites;
  const peer = (await shanghai.state()).peers?.peers.find(({ cluster }) => cluster === 'beijing');
  const more = (of: (load: ProcessLoad) => number): readonly number[] =>
    loads.map(([with_, without_]) =>
      with_ === undefined || without_ === undefined ? Number.NaN : of(with_) - of(without_),
    );
  const cores = more((load) => load.cores * 100);
  const memory = more(({ anonymousMb }) => anonymousMb);
  return {
    registry: 'lab',
    quick,
    services,
    canarySeconds,
    windows: loads.map(([measures, doesNot]) => ({ measures, doesNot })),
    morePercentOfACore: cores.map((each) => round(each, 2)),
    moreMb: memory.map((each) => round(each)),
    /** Proves that it did measure. */
    measured: peer,
    goals: [
      goal('measuring: % of a core', { atMost: 0.3 }, distribution(cores).p50, !quick),
      goal('measuring: MB', { atMost: 10 }, distribution(memory).p50, !quick),
    ],
  };
}
