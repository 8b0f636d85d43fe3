// Benchmark: what copies and sites cost, from few to many. Time and memory should not grow faster than the number.

import { chosenParts, type BenchContext } from '../bench.ts';
import { idleAmong, idleFollowing } from '../idle/sites.ts';
import { growthOfCopies, memoryBesideRelease, sizing } from './copies.ts';

const sites = { full: [2, 50, 200], quick: [2, 50] };
const followed = { full: [50, 200, 1_000], quick: [50] };
const windowSeconds = 15;

/** Runs the benchmark, or its parts `copies`, `memory`, `sizing`, `sites` and `followed`. Takes a quarter of an hour. */
export async function runGrowthBench(context: BenchContext): Promise<object> {
  const parts = chosenParts(context, ['copies', 'memory', 'sizing', 'sites', 'followed']);
  const size = context.quick ? 'quick' : 'full';
  const copies = parts.includes('copies') ? await growthOfCopies(context) : undefined;
  const memory = parts.includes('memory') ? await memoryBesideRelease(context) : [];
  const sizes = parts.includes('sizing') ? await sizing(context) : [];
  const idle = [];
  for (const count of parts.includes('sites') ? sites[size] : []) {
    const { cores, rssMb } = await idleAmong(count, windowSeconds, context);
    idle.push({ sites: count, cores, rssMb });
  }
  const following = [];
  for (const count of parts.includes('followed') ? followed[size] : []) {
    const { secondsUntilAllCopied, cores, rssMb } = await idleFollowing(
      count,
      windowSeconds,
      context,
    );
    following.push({ sites: count, secondsUntilAllCopied, cores, rssMb });
  }
  return {
    registry: 'lab',
    quick: context.quick,
    imports: copies?.imports,
    figures: [...(copies?.figures ?? []), ...memory],
    sizing: sizes,
    idle,
    following,
  };
}
