// Benchmark: how soon callers lose addresses that do not work and get them back, and that a bad line changes nothing.
// It is measured from outside, in the registry of the callers.

import { setTimeout as wait } from 'node:timers/promises';
import { readHistory } from '../../support/checker/history.ts';
import { internetUnavailable } from '../../support/internet.ts';
import { benchRegistryKind, chosenParts, goal, type BenchContext, type Goal } from '../bench.ts';
import { round } from '../statistics.ts';
import { startSites, type Size } from './sites.ts';

const few: Size = { services: 50, copiesEach: 2 };
const many: Size = { services: 500, copiesEach: 20 };
const rounds = { full: 3, quick: 1 };
const lossSeconds = { full: 600, quick: 60 };
/** The time in which the sites are in sync before each fault, and the time that a line stays cut. */
const calmMs = 20_000;

interface Part {
  readonly figures: object;
  readonly goals: readonly Goal[];
}

const parts: Readonly<Record<string, (context: BenchContext) => Promise<Part>>> = {
  'dark-100': (context) => darkSite(context, few),
  'dark-10000': (context) => darkSite(context, many),
  address: oneAddress,
  loss: badLine,
};

/** Runs the benchmark. Takes about twenty minutes, of which `loss` has ten; five if quick. */
export async function runDeadAddressesBench(context: BenchContext): Promise<object> {
  const missing = internetUnavailable();
  if (missing !== undefined) throw new Error(missing);
  const results: Record<string, object> = {};
  const goals: Goal[] = [];
  for (const name of chosenParts(context, Object.keys(parts))) {
    const part = await parts[name]!(context);
    context.say(`${name}: ${JSON.stringify(part.figures)}`);
    results[name] = part.figures;
    goals.push(...part.goals);
  }
  return { registry: benchRegistryKind(), ...results, goals };
}

async function darkSite(context: BenchContext, size: Size): Promise<Part> {
  const { quick, signal } = context;
  await using stack = new AsyncDisposableStack();
  const sites = await startSites(context, stack, benchRegistryKind(), size);
  const [goneSeconds, backSeconds]: [number[], number[]] = [[], []];
  while (goneSeconds.length < (quick ? rounds.quick : rounds.full)) {
    await wait(calmMs, undefined, { signal });
    const restore = sites.cutOff();
    goneSeconds.push(await sites.until((hosts) => hosts.length === 0));
    await wait(calmMs, undefined, { signal });
    restore();
    backSeconds.push(await sites.untilAll());
  }
  const copies = `${size.services * size.copiesEach} copies`;
  return {
    figures: { goneSeconds, backSeconds },
    goals: [
      goal(`dark site, ${copies}: s, worst`, { atMost: 10 }, Math.max(...goneSeconds)),
      goal(`line back, ${copies}: s, worst`, { atMost: 10 }, Math.max(...backSeconds)),
    ],
  };
}

async function oneAddress(context: BenchContext): Promise<Part> {
  const { quick, signal } = context;
  await using stack = new AsyncDisposableStack();
  const sites = await startSites(context, stack, benchRegistryKind(), few);
  const [probesBefore, startMs] = [sites.probes(), performance.now()];
  await wait(calmMs, undefined, { signal });
  const probesPerSecond = ((sites.probes() - probesBefore) * 1_000) / (performance.now() - startMs);
  const goneSeconds: number[] = [];
  // They are far apart, so that each has another place in the order of the probes.
  const lost = sites.addresses.filter((_, index) => index % 37 === 11);
  for (const address of lost.slice(0, quick ? rounds.quick : rounds.full)) {
    const restore = sites.loseAddress(address);
    goneSeconds.push(await sites.until((hosts) => !hosts.includes(address)));
    restore();
  }
  return {
    figures: { goneSeconds, probesPerSecond: round(probesPerSecond) },
    goals: [
      goal('one unreachable address among 100: s, worst', { atMost: 60 }, Math.max(...goneSeconds)),
      goal('probes a second', { atMost: 5 }, round(probesPerSecond)),
    ],
  };
}

async function badLine(context: BenchContext): Promise<Part> {
  const { quick, signal } = context;
  await using stack = new AsyncDisposableStack();
  // Only a lab lists every change.
  const sites = await startSites(context, stack, 'lab', few);
  await wait(calmMs, undefined, { signal });
  const before = (await readHistory(sites.registryUrl)).length;
  const seconds = quick ? lossSeconds.quick : lossSeconds.full;
  sites.losePackets(0.1);
  await wait(seconds * 1_000, undefined, { signal });
  const changes = (await readHistory(sites.registryUrl))
    .slice(before)
    .filter(({ instance }) =>
      sites.addresses.some((address) => instance?.endpoints?.[0]?.includes(`${address}:`)),
    ).length;
  return {
    figures: { seconds, changes },
    goals: [goal('changes of copies at 10 % loss, in ten minutes', { atMost: 0 }, changes, !quick)],
  };
}
