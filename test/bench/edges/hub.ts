// Benchmark: what a hub with many edges costs, and the delay from edge to edge beside that of a direct connection.

import { setTimeout as wait } from 'node:timers/promises';
import type { Host } from '../../support/netns.ts';
import type { BenchContext, Figure } from '../bench.ts';
import { memoryMb, processLoad, processorMs, type ProcessLoad } from '../process-load.ts';
import { distribution, round } from '../statistics.ts';
import { startPlayedEdges } from './played-edges.ts';
import { delayOf, foundPool, openInternet, sizeOf, startMember, untilInSync } from './pool.ts';
import type { Membership, Site } from './pool.ts';

const realEdges = ['edge-a', 'edge-b'] as const;
const goalEdges = 200;
const limitMs = 150_000;
/** New streams measure their clocks for about a minute. */
const settleMs = 60_000;
const idleSeconds = { full: 40, quick: 8 };
const samples = { full: 60, quick: 8 };

/** Runs the benchmark. The part `idle` leaves out the delays. */
export async function runHubBench(context: BenchContext): Promise<object> {
  const { signal, say, quick } = context;
  const parts = context.parts.filter((part) => part !== 'idle');
  const hasDelays = !context.parts.includes('idle');
  const edges = sizeOf({ ...context, parts }, goalEdges);
  await using stack = new AsyncDisposableStack();
  const internet = openInternet(stack);
  const start = (membership: Membership, host: Host): Promise<Site> =>
    startMember(context, stack, membership, { internet, host });
  const names = Array.from({ length: edges - realEdges.length }, (_, at) => `played-${at}`);
  const [hubHost, directHost] = [internet.addHost(), internet.addHost()];
  const membershipOf = foundPool('hub', hubHost, [...realEdges, ...names]);
  const directOf = foundPool('direct-a', directHost, ['direct-b']);

  say('starting five daemons');
  const hub = await start(membershipOf('hub'), hubHost);
  const edgeA = await start(membershipOf(realEdges[0]), internet.addRouter().addHost());
  const edgeB = await start(membershipOf(realEdges[1]), internet.addRouter().addHost());
  const directA = await start(directOf('direct-a'), directHost);
  const directB = await start(directOf('direct-b'), internet.addHost());
  await untilInSync(edgeB, realEdges.length, limitMs);
  await untilInSync(directB, 1, limitMs);

  say(`connecting ${names.length} more edges`);
  const { pid } = hub.daemon;
  const before = { atMs: performance.now(), processorMs: processorMs(pid), ...memoryMb(pid) };
  const memberships = names.map((name) => membershipOf(name, realEdges));
  const played = stack.use(await startPlayedEdges(internet.addRouter().addHost(), memberships));
  for (const site of [hub, edgeA, edgeB]) await untilInSync(site, edges, limitMs);
  const connecting = {
    seconds: round((performance.now() - before.atMs) / 1_000),
    hubProcessorSeconds: round((processorMs(pid) - before.processorMs) / 1_000),
  };

  say('waiting until the streams are quiet');
  await wait(quick ? 0 : settleMs, undefined, { signal });
  const seconds = quick ? idleSeconds.quick : idleSeconds.full;
  const loadOf = ({ daemon }: Site) => processLoad(daemon.pid, seconds, signal);
  const [hubLoad, edgeLoad, pairLoad] = await Promise.all([
    loadOf(hub),
    loadOf(edgeA),
    loadOf(directB),
  ]);

  if (hasDelays) say('measuring delays');
  const count = hasDelays ? samples[quick ? 'quick' : 'full'] : 0;
  const [relayed, direct]: [number[], number[]] = [[], []];
  for (let number = 0; number < count; number++) {
    relayed.push(await delayOf(edgeA, edgeB, number, signal));
    direct.push(await delayOf(directA, directB, number, signal));
  }

  const counts = await played.counts();
  const wanted = { streams: names.length * 3, tunnels: names.length * (names.length - 1) };
  if (counts.streams !== wanted.streams || counts.tunnels !== wanted.tunnels) {
    throw new Error(`played edges have ${JSON.stringify(counts)}, not ${JSON.stringify(wanted)}`);
  }
  const figure = (
    name: string,
    unit: string,
    atMost: number,
    read: (load: ProcessLoad) => number,
  ): Figure => ({
    name: `an idle edge among ${edges}: ${name}`,
    unit,
    measured: read(edgeLoad),
    limit: { of: 'a site with one peer', value: read(pairLoad) },
    ...(!quick && edges >= goalEdges && { goal: { atMost } }),
  });
  return {
    registry: 'lab',
    quick,
    edges,
    playedEdges: counts,
    connecting,
    hub: { ...hubLoad, rssPeakMb: round(memoryMb(pid).peak), rssWithTwoEdgesMb: round(before.rss) },
    edge: edgeLoad,
    ...(hasDelays && {
      millisecondsEdgeToEdge: distribution(relayed),
      millisecondsDirect: distribution(direct),
    }),
    figures: [
      figure('processor', '% of a core', 3, ({ cores }) => round(cores * 100, 2)),
      figure('memory', 'MB', 220, ({ rssMb }) => rssMb),
    ],
  };
}
