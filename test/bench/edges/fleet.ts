// Benchmark: what it costs to manage many sites from a workstation behind NAT, and how soon it sees them.

import { setTimeout as wait } from 'node:timers/promises';
import type { ManagedSite } from '../../../proto/gen/syncer/control/v1/control.ts';
import type { Host } from '../../support/netns.ts';
import { release } from '../release.ts';
import type { BenchContext, Figure } from '../bench.ts';
import { processLoad } from '../process-load.ts';
import { round } from '../statistics.ts';
import { startPlayedEdges } from './played-edges.ts';
import { foundPool, openInternet, sizeOf, startMember, untilInSync, workstation } from './pool.ts';
import type { Membership, Site } from './pool.ts';

const goalSites = 100;
const roundTripMs = 100;
const limitMs = 180_000;
/** New streams measure their clocks for about a minute. */
const settleMs = 80_000;
/** A multiple of the intervals of the heartbeats, on a link and in a stream of reports. */
const idleSeconds = { full: 120, quick: 10 };
const samples = 10;

/** Takes about five minutes. */
export async function runFleetBench(context: BenchContext): Promise<object> {
  const { signal, say, quick } = context;
  const sites = sizeOf(context, goalSites);
  await using stack = new AsyncDisposableStack();
  const internet = openInternet(stack);
  const start = (membership: Membership, host: Host, more: object = {}): Promise<Site> =>
    startMember(context, stack, membership, { internet, host, ...more });
  const real = ['managed', 'unmanaged', workstation];
  const played = Array.from({ length: sites - 2 }, (_, at) => `played-${at}`);
  const [hubHost, oldHost, office] = [internet.addHost(), internet.addHost(), internet.addRouter()];
  const routers = [internet.addRouter(), internet.addRouter(), internet.addRouter()] as const;
  const membershipOf = foundPool('hub', hubHost, [...real, ...played]);
  const oldMembershipOf = foundPool('old-hub', oldHost, ['old-edge']);
  const program = release.program();
  await internet.degrade(office, { roundTripMs, lossPercent: 0 });

  say('starting six daemons');
  const hub = await start(membershipOf('hub'), hubHost);
  const edge = await start(membershipOf('managed'), routers[0].addHost());
  const unmanaged = await start(membershipOf('unmanaged'), routers[1].addHost());
  await start(oldMembershipOf('old-hub'), oldHost, { program });
  const oldEdge = await start(oldMembershipOf('old-edge'), routers[2].addHost(), { program });
  const settings = { registry: { kind: 'none' } };
  const manager = await start(membershipOf(workstation), office.addHost(), { settings });
  const grant = { site: workstation, role: 'administrator', dryRun: false, key: '' };
  for (const site of [hub, edge]) await site.control.call('allowManager', grant);

  say(`connecting ${played.length} more edges`);
  const memberships = played.map((name) => membershipOf(name, real));
  stack.use(await startPlayedEdges(internet.addRouter().addHost(), memberships));
  for (const site of [hub, edge, unmanaged]) await untilInSync(site, sites, limitMs);
  await untilInSync(oldEdge, 1, limitMs);
  const allReport = (all: readonly ManagedSite[]) =>
    all.filter((one) => one.connected).length === sites;
  await untilShown(manager, allReport);
  await wait(quick ? 0 : settleMs, undefined, { signal });

  say('measuring the idle pool');
  const seconds = idleSeconds[quick ? 'quick' : 'full'];
  const before = routers.map((router) => router.trafficBytes());
  const loadOf = ({ daemon }: Site) => processLoad(daemon.pid, seconds, signal);
  const [load, edgeLoad, plainLoad] = await Promise.all([
    loadOf(manager),
    loadOf(edge),
    loadOf(unmanaged),
    watchLikeTray(manager, seconds),
  ]);
  const [managedMb = NaN, plainMb = NaN, releasedMb = NaN] = routers.map((router, at) =>
    round(((router.trafficBytes() - before[at]!) / seconds) * 0.0864, 2),
  );
  await untilShown(manager, allReport);

  say('measuring pages and conditions');
  const [firstPageMs, nextPageMs] = [await pageMs(manager, edge), await pageMs(manager, edge)];
  const conditions: number[] = [];
  for (let count = 0; count < samples; count++)
    conditions.push(await conditionMs(manager, edge, count % 2 === 0));

  const figure = (
    name: string,
    unit: string,
    measured: number,
    [of, value]: readonly [string, number],
    atMost?: number,
  ): Figure => ({
    name,
    unit,
    measured: round(measured, 2),
    limit: { of, value: round(value, 2) },
    ...(atMost !== undefined && !quick && sites >= goalSites && { goal: { atMost } }),
  });
  const line = ['one round trip', roundTripMs] as const;
  const plain = 'an edge without a manager';
  const percent = '% of a core';
  return {
    registry: 'lab',
    quick,
    sites,
    figures: [
      figure('the first page of a site behind a relay', 'ms', firstPageMs, line, 1_000),
      figure('the next page', 'ms', nextPageMs, line, 1_000),
      figure(`a new condition, slowest of ${samples}`, 'ms', Math.max(...conditions), line, 2_000),
      figure(
        'the idle workstation: processor',
        percent,
        load.cores * 100,
        [plain, plainLoad.cores * 100],
        3,
      ),
      figure('the idle workstation: memory', 'MB', load.rssMb, [plain, plainLoad.rssMb], 300),
      figure('a managed edge: processor', percent, edgeLoad.cores * 100, [
        plain,
        plainLoad.cores * 100,
      ]),
      figure('a managed edge: traffic', 'MB a day', managedMb, [plain, plainMb], plainMb + 5),
      figure(`${plain}: traffic`, 'MB a day', plainMb, ['an edge of the last release', releasedMb]),
    ],
  };
}

async function untilShown(
  { control }: Site,
  isShown: (sites: readonly ManagedSite[]) => boolean,
): Promise<void> {
  for await (const { sites } of control.stream(
    'watchManagedSites',
    {},
    AbortSignal.timeout(limitMs),
  )) {
    if (isShown(sites)) return;
  }
  throw new Error('the workstation does not show the expected reports');
}

function watchLikeTray({ control }: Site, seconds: number): Promise<unknown> {
  const end = AbortSignal.timeout(seconds * 1_000);
  return Promise.all([
    Array.fromAsync(control.stream('watchManagedSites', {}, end)),
    Array.fromAsync(control.stream('watchState', { minIntervalMs: 0, strict: true }, end)),
  ]);
}

/** Services: the state, and then the rows. */
async function pageMs({ control }: Site, { name }: Site): Promise<number> {
  const site = control.at({ site: name });
  const startMs = performance.now();
  await site.call('getState', { strict: true });
  await site.call('getServiceMatrix', {
    offset: 0,
    limit: 50,
    text: '',
    app: '',
    site: '',
    view: '',
    id: '',
    compact: true,
  });
  return performance.now() - startMs;
}

/** A pause is a condition whose beginning is known exactly. */
async function conditionMs(manager: Site, edge: Site, paused: boolean): Promise<number> {
  const shown = untilShown(manager, (sites) =>
    sites.some(({ name, report }) => name === edge.name && report?.paused === paused),
  );
  await wait(Math.random() * 1_000);
  const startMs = performance.now();
  await Promise.all([shown, edge.control.call(paused ? 'pause' : 'resume', { cluster: '' })]);
  return performance.now() - startMs;
}
