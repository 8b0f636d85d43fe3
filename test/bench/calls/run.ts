// Benchmark: calls through the pool, beside direct calls, `ssh -L`, `ssh -J` and the last release.

import { readFileSync } from 'node:fs';
import { chosenParts, type BenchContext, type Figure, type Goal } from '../bench.ts';
import { measureBesideRelease } from './beside-release.ts';
import { measureFastLink } from './fast-link.ts';
import { measureMemory } from './memory.ts';
import { measureSlowLink } from './slow-link.ts';
import { sshMissing } from './ssh.ts';

interface PartResult {
  readonly measured: object;
  readonly figures: readonly Figure[];
  readonly goals: readonly Goal[];
}

const parts: Readonly<Record<string, (context: BenchContext) => Promise<PartResult>>> = {
  fast: (context) => measureFastLink(context, false),
  relayed: (context) => measureFastLink(context, true),
  release: measureBesideRelease,
  slow: (context) => measureSlowLink(context, 100),
  'slow-10': (context) => measureSlowLink(context, 10),
  memory: measureMemory,
};

/** Runs the benchmark. Takes about five minutes without `slow-10`, which only runs if it is named. */
export async function runCallsBench(context: BenchContext): Promise<object> {
  const names = Object.keys(parts).filter((name) => name !== 'slow-10' || context.parts.length > 0);
  const chosen = chosenParts(context, names);
  const missing = sshMissing();
  if (missing !== undefined) throw new Error(missing);
  const results: (PartResult & { name: string })[] = [];
  for (const [name, measure] of Object.entries(parts)) {
    if (!chosen.includes(name)) continue;
    context.say(name);
    results.push({ name, ...(await measure(context)) });
  }
  return {
    registry: 'lab',
    congestionControl: readFileSync('/proc/sys/net/ipv4/tcp_congestion_control', 'utf8').trim(),
    ...Object.fromEntries(results.map(({ name, measured }) => [name, measured])),
    figures: results.flatMap(({ figures }) => figures),
    goals: results.flatMap(({ goals }) => goals),
  };
}
