// Benchmark: a daemon with nothing to do beside 500 services, alone and with a peer. The last release and a bare
// Node process run at the same time.

import { setTimeout as wait } from 'node:timers/promises';
import { startLoad } from '../../../daemon/lab/load.ts';
import { startRegistry } from '../../support/registry.ts';
import { benchRegistryKind, type BenchContext, type Figure, type Step } from '../bench.ts';
import { isImported, program, startMeasuredDaemon } from '../measured-daemon.ts';
import { processLoad, type ProcessLoad } from '../process-load.ts';
import { release } from '../release.ts';
import { round } from '../statistics.ts';
import { startBareNode } from './bare.ts';
import { countCalls } from './call-counter.ts';

const sizes = {
  // Services that have just appeared are read more often for half a minute.
  full: { services: 500, settleMs: 50_000, seconds: 60 },
  quick: { services: 50, settleMs: 1_000, seconds: 5 },
};
const instancesPerService = 2;
const readLimitMs = 180_000;

export async function runIdleBench(context: BenchContext): Promise<object> {
  return { registry: benchRegistryKind(), quick: context.quick, figures: await idleStep(context) };
}

/** Takes three minutes. */
const idleStep: Step = async (context) => {
  const { quick, signal, say } = context;
  const { services, settleMs, seconds } = quick ? sizes.quick : sizes.full;
  const released = release.program();
  await using stack = new AsyncDisposableStack();
  const bareNode = stack.use(await startBareNode());
  const starts = [
    startVersion(program, services, stack, context),
    startVersion(released, services, stack, context),
  ] as const;
  // If one fails, the stack must still get all processes of the other.
  await Promise.allSettled(starts);
  const [measureOurs, measureOld] = await Promise.all(starts);
  say(`waiting for ${settleMs / 1_000} s, then measuring for ${seconds} s`);
  await wait(settleMs, undefined, { signal });
  const [ours, old, bare] = await Promise.all([
    measureOurs(seconds),
    measureOld(seconds),
    processLoad(bareNode.pid, seconds, signal),
  ]);

  const percent = ({ cores }: ProcessLoad): number => round(100 * cores, 2);
  const besideOld = (name: string, unit: string, of: (load: Loads) => number): Figure => ({
    name,
    unit,
    measured: of(ours),
    limit: { of: release.name, value: of(old) },
  });
  const besideBare = (name: string, unit: string, of: (load: ProcessLoad) => number): Figure => ({
    name,
    unit,
    measured: of(ours.alone),
    limit: { of: 'bare Node with the same workers and libraries', value: of(bare) },
  });
  const withGoal = (goal: NonNullable<Figure['goal']>, figure: Figure): Figure => ({
    ...figure,
    goal,
  });
  const core = '% of a core';
  return [
    withGoal(
      { atMost: 0.5 },
      besideOld('idle and alone: processor', core, ({ alone }) => percent(alone)),
    ),
    besideBare('idle and alone: memory', 'MB', ({ rssMb }) => rssMb),
    withGoal(
      { atMost: round(old.alone.rssMb + 10) },
      besideOld('idle and alone: memory', 'MB', ({ alone }) => alone.rssMb),
    ),
    withGoal(
      { atMost: 10 },
      besideOld('idle and alone: calls', 'a minute', ({ callsPerMinute }) => callsPerMinute),
    ),
    besideOld(
      'idle and alone: written to disk',
      'KB a minute',
      ({ alone }) => alone.diskKbPerMinute,
    ),
    besideOld('idle with a peer: wake-ups', 'a second', ({ withPeer }) => withPeer.wakeUps),
    besideOld('idle with a peer: processor', core, ({ withPeer }) => percent(withPeer)),
    besideOld('idle with a peer: memory', 'MB', ({ withPeer }) => withPeer.rssMb),
    besideOld('idle with a peer: wake-ups of the peer', 'a second', ({ peer }) => peer.wakeUps),
  ];
};

interface Loads {
  readonly alone: ProcessLoad;
  /** Of the daemon that is alone, to its registry. */
  readonly callsPerMinute: number;
  readonly withPeer: ProcessLoad;
  /** Its registry holds only copies. */
  readonly peer: ProcessLoad;
}

/** Starts a daemon alone and a pair, each daemon with its own registry. Returns the function that measures them. */
async function startVersion(
  version: string,
  services: number,
  stack: AsyncDisposableStack,
  context: BenchContext,
): Promise<(seconds: number) => Promise<Loads>> {
  const instances = services * instancesPerService;
  const registryWith = async (count: number): Promise<string> => {
    const registry = await startRegistry(benchRegistryKind());
    stack.defer(() => registry.close());
    if (count > 0) {
      const options = { services: count, instancesPerService, prefix: 'idle' };
      const load = await startLoad(registry.url, options);
      stack.defer(() => load.stop());
    }
    return registry.url;
  };
  const start = async (cluster: string, url: string, join?: readonly string[]) => {
    const options = { cluster, registries: [url], program: version, ...(join && { join }) };
    return stack.use(await startMeasuredDaemon(context, options));
  };
  const counter = stack.use(await countCalls(await registryWith(services)));
  const alone = await start('beijing', counter.url);
  const withPeer = await start('beijing', await registryWith(services));
  const peer = await start('shanghai', await registryWith(0), [withPeer.daemon.gossip]);
  await alone.until(({ figures }) => figures?.nativeInstances === instances, readLimitMs, 500);
  await peer.until(({ peers }) => isImported(peers?.peers[0], instances), readLimitMs, 500);
  context.say(`${version === program ? 'this version' : release.name} has copied everything`);

  return async (seconds) => {
    const callsBefore = counter.calls();
    const loadOf = ({ daemon }: typeof alone) => processLoad(daemon.pid, seconds, context.signal);
    const loads = await Promise.all([loadOf(alone), loadOf(withPeer), loadOf(peer)]);
    const callsPerMinute = round(((counter.calls() - callsBefore) * 60) / seconds);
    return { alone: loads[0], withPeer: loads[1], peer: loads[2], callsPerMinute };
  };
}
