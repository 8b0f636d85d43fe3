// Benchmark: the times that `syncer status` and the page show, compared with an observer who reads both registries.
// test/e2e/figures.test.ts has the figures that do not depend on the load of the machine.

import { setTimeout as wait } from 'node:timers/promises';
import { startSites, type Site, type Sites } from '../../e2e/sites.ts';
import { importSlowly } from '../../e2e/slow-import.ts';
import { arrivalsAt } from '../../support/checker/arrivals.ts';
import { readHistory } from '../../support/checker/history.ts';
import { daemonState } from '../../support/daemon-state.ts';
import { poll } from '../../support/poll.ts';
import { chosenParts, goal, type BenchContext, type Goal } from '../bench.ts';
import { apartMs, changes, delayError } from './delay-error.ts';
import { farSite } from './far-site.ts';
import { delayFrom, kinds } from './kinds.ts';

/** More than the slow registry takes in seconds. */
const crowd = 600;

const ascending = (one: number, other: number): number => one - other;

/** Runs the benchmark. Each part takes about a minute. */
export async function runAccuracyBench(context: BenchContext): Promise<object> {
  const goals: Goal[] = [];
  for (const part of chosenParts(context, ['lab', ...Object.keys(kinds)])) {
    context.signal.throwIfAborted();
    context.say(part);
    const start = kinds[part];
    goals.push(...(await (start === undefined ? betweenLabs(context) : delayFrom(start))));
  }
  return { registry: 'lab', goals };
}

/** Needs faketime. */
async function betweenLabs({ say, signal }: BenchContext): Promise<readonly Goal[]> {
  await using stack = new AsyncDisposableStack();
  const sites = await startSites('lab', 2, () => ({ env: { SYNCER_RULES_ABSENCE: 'grace 8s' } }));
  stack.defer(() => sites.close());
  const [origin, here] = sites.all as [Site, Site];
  const parts = {
    delay: () => delay(sites, origin, here),
    'pending copies': () => pendingCopies(origin, here),
    silence: () => silence(origin, here),
    'far site': () => farSite(origin),
  };
  const goals: Goal[] = [];
  for (const [name, measure] of Object.entries(parts)) {
    signal.throwIfAborted();
    say(name);
    goals.push(...(await measure()));
  }
  return goals;
}

/** The delay must be the time that consumers wait, not the time that the syncers take. */
async function delay(sites: Sites, origin: Site, here: Site): Promise<readonly Goal[]> {
  const service = await origin.applications.service({ serviceName: 'orders' });
  const first = await origin.applications.instance(service);
  await sites.inSync();
  for (let count = 0; count < changes; count += 1) {
    await origin.applications.instance(service);
    await wait(apartMs);
  }
  await sites.inSync();

  const lag = (await daemonState(here.dataDir)).peers?.peers[0]?.lag;
  if (lag === undefined) throw new Error('no delay is shown');
  const seen = await arrivalsAt(here.registry.url);
  // The first instance is a sample only if it came after the first snapshot.
  const isSampled = (id: string): boolean => id !== first || lag.samples > changes;
  const delays = [...(await arrivalsAt(origin.registry.url))]
    .filter(([id]) => isSampled(id) && seen.has(id))
    .map(([id, atMs]) => (seen.get(id) ?? 0) - atMs)
    .sort(ascending);
  return [
    goal('accuracy: samples of the delay', { atLeast: changes }, lag.samples),
    delayError('median delay', delays[delays.length >> 1], lag.p50Ms, lag.p50ErrorMs),
    delayError('worst delay', delays.at(-1), lag.worstMs, lag.worstErrorMs),
  ];
}

/** How many copies are missing still, and how long that takes. */
async function pendingCopies(origin: Site, here: Site): Promise<readonly Goal[]> {
  const { states, arrivedMs } = await importSlowly(origin, here, crowd);
  /** The pace of the last hundred copies. No estimate can know how busy the machine will be. */
  const eachMsAt = (atMs: number): number => {
    const last = arrivedMs
      .filter((one) => one <= atMs)
      .sort(ascending)
      .slice(-100);
    return (atMs - Math.min(...last)) / last.length;
  };
  const stale: number[] = [];
  const ratios: number[] = [];
  for (const { askedMs, nowMs, figures, peers } of states) {
    const left = peers?.peers[0]?.pending ?? 0;
    if (left === 0) continue;
    // A copy counts once the registry's answer is read.
    stale.push(left - arrivedMs.filter((one) => one > askedMs - 1_000).length);
    // The estimate is for the queue, which is a moment ahead of `pending`.
    if (figures?.etaMs === undefined) continue;
    const queued = figures.queueWaiting + figures.queueInFlight;
    ratios.push(figures.etaMs / (queued * eachMsAt(nowMs)));
  }
  // A stall of the machine distorts single ratios. `write-queue.test.ts` has the exact cases, on a virtual clock.
  const median = ratios.sort(ascending)[ratios.length >> 1];
  if (median === undefined) throw new Error('no estimate was shown');
  return [
    goal(
      'accuracy: copies shown as pending 1 s after their arrival',
      { atMost: 0 },
      Math.max(0, ...stale),
    ),
    goal(
      'accuracy: factor by which the remaining time is off',
      { atMost: 3 },
      Math.max(median, 1 / median),
    ),
  ];
}

/** Since when another site is silent, and when its copies go. */
async function silence(origin: Site, here: Site): Promise<readonly Goal[]> {
  origin.daemon.signal('SIGSTOP');
  const silentMs = Date.now();
  const { lastHeardMs = 0, expiresAtMs = 0 } = await poll(async () => {
    const peer = (await daemonState(here.dataDir)).peers?.peers[0];
    return peer?.expiresAtMs === undefined ? undefined : peer;
  }, 30_000);
  const gone = await poll(
    async () =>
      (await readHistory(here.registry.url)).find(({ kind }) => kind === 'instance-removed'),
    90_000,
    500,
  );
  origin.daemon.signal('SIGCONT');
  return [
    // It is heard once a second.
    goal(
      'accuracy: error of “last heard”, ms',
      { atMost: 2_000 },
      Math.abs(lastHeardMs - silentMs),
    ),
    goal(
      'accuracy: error of the time of removal, ms',
      { atMost: 2_500 },
      Math.abs(expiresAtMs - gone.atMs),
    ),
  ];
}
