// Benchmark: the traffic of one idle edge behind NAT in a closed pool, beside that of the last release.

import { setTimeout as wait } from 'node:timers/promises';
import type { Router } from '../../support/internet.ts';
import { goal, type BenchContext } from '../bench.ts';
import { release } from '../release.ts';
import { round } from '../statistics.ts';
import { foundPool, openInternet, sizeOf, startMember, untilInSync } from './pool.ts';
import type { Site } from './pool.ts';

const goalSites = 20;
const goalMbPerDay = 5;
const dayMs = 86_400_000;
/** A multiple of the intervals of the heartbeats on a link. */
const windowMs = 100_000;
/** By then, the copies of a new edge are written everywhere, and reported. */
const settleMs = 15_000;
/** What the canary adds to a heartbeat and its echo: its last change, the request for it, and the figures of the delay. */
const canaryBytes = 120;
const limitMs = 150_000;

interface Setting {
  readonly edge: Site;
  readonly router: Router;
  readonly others: number;
}

interface Reading {
  readonly atMs: number;
  readonly bytes: number;
}

/** Runs the benchmark. Takes about six minutes. */
export async function runTrafficBench(context: BenchContext): Promise<object> {
  const sites = sizeOf(context, goalSites);
  const now = await inPool(context, sites, {}, (setting) => measureQuiet(context, setting));
  const released = await inPool(context, sites, { program: release.program() }, (setting) =>
    measureQuiet(context, setting),
  );
  const figure = `idle edge among ${sites} sites: MB a day`;
  return {
    registry: 'lab',
    quick: context.quick,
    sites,
    ...now,
    released: { commit: release.name, ...released },
    goals: [goal(figure, { atMost: goalMbPerDay }, now.mbPerDay, sites >= goalSites)],
  };
}

/** Starts a pool, with the edge as its last site, and calls `measure`. */
async function inPool<Figures>(
  context: BenchContext,
  sites: number,
  version: { readonly program?: string },
  measure: (setting: Setting) => Promise<Figures>,
): Promise<Figures> {
  await using stack = new AsyncDisposableStack();
  const internet = openInternet(stack);
  const names = Array.from({ length: sites - 2 }, (_, index) => `factory-${10 + index}`);
  const hubHost = internet.addHost();
  const membershipOf = foundPool('hub', hubHost, [...names, 'edge']);
  const start = (name: string, host = internet.addHost()): Promise<Site> =>
    startMember(context, stack, membershipOf(name), { internet, host, ...version });
  context.say(`starting ${sites} daemons${version.program === undefined ? '' : ' of the release'}`);
  const hub = await start('hub', hubHost);
  for (const name of names) await start(name);
  await untilInSync(hub, sites - 2, limitMs);
  const router = internet.addRouter();
  const edge = await start('edge', router.addHost());
  context.say('counting');
  return await measure({ edge, router, others: sites - 1 });
}

/**
 * Quiet streams have a few heartbeats in their first minute, and then one an hour. Each heartbeat shows as a new proof of
 * equality, so the bytes of the first ones give the price of the hourly ones.
 */
async function measureQuiet({ signal }: BenchContext, { edge, router, others }: Setting) {
  const readProofs = async (): Promise<ReadonlyMap<string, number | undefined>> => {
    const links = (await edge.state()).links?.links ?? [];
    const own = links.filter(({ from, to }) => from === edge.name || to === edge.name);
    return new Map(own.map(({ from, to, provenEqualMs }) => [`${from} ${to}`, provenEqualMs]));
  };
  await untilInSync(edge, others, limitMs);
  await wait(settleMs, undefined, { signal });
  const first = read(router);
  let proofs = await readProofs();
  let heartbeats = 0;
  let quietFrom = first;
  let hasChanged = false;
  while (performance.now() - quietFrom.atMs < windowMs) {
    if (quietFrom.atMs - first.atMs > limitMs) throw new Error('the streams do not become quiet');
    await wait(500, undefined, { signal });
    // One turn later, when the echoes and their acknowledgements have passed, too.
    if (hasChanged) quietFrom = read(router);
    const before = proofs;
    proofs = await readProofs();
    const changed = [...proofs].filter(([link, atMs]) => before.get(link) !== atMs).length;
    heartbeats += changed;
    hasChanged = changed > 0;
  }
  if (heartbeats === 0) throw new Error('no heartbeat was seen, so its price is unknown');
  const steady = bytesPerMs(quietFrom, read(router));
  // A low figure means nothing if streams have ended.
  await untilInSync(edge, others, 0);
  const extraBytes = quietFrom.bytes - first.bytes - steady * (quietFrom.atMs - first.atMs);
  const bytesPerHeartbeat = extraBytes / heartbeats + canaryBytes;
  const steadyMb = (steady * dayMs) / 1e6;
  const hourlyMb = (bytesPerHeartbeat * proofs.size * 24) / 1e6;
  return {
    mbPerDay: round(steadyMb + hourlyMb, 2),
    steadyMbPerDay: round(steadyMb, 2),
    hourlyMbPerDay: round(hourlyMb, 2),
    connectingMb: round(first.bytes / 1e6, 2),
    streams: proofs.size,
    heartbeatsSeen: heartbeats,
    bytesPerHeartbeat: Math.round(bytesPerHeartbeat),
  };
}

function read(router: Router): Reading {
  return { bytes: router.trafficBytes(), atMs: performance.now() };
}

function bytesPerMs(from: Reading, to: Reading): number {
  return (to.bytes - from.bytes) / (to.atMs - from.atMs);
}
