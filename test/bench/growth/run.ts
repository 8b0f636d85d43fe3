// Benchmark: what copies and sites cost, from few to many. Time and memory should not grow faster than the number.

import { chosenParts, type BenchContext } from '../bench.ts';
import { idleAmong, idleFollowing } from '../idle/sites.ts';
import { importMany } from '../leases/lab-import.ts';
import { round } from '../statistics.ts';

const copies = { full: [1_500, 15_000, 150_000, 600_000], quick: [1_500, 15_000] };
const sites = { full: [2, 50, 200], quick: [2, 50] };
const followed = { full: [50, 200, 1_000], quick: [50] };
const windowSeconds = 15;

/** Runs the benchmark, or its parts `copies`, `sites` and `followed`. Takes a quarter of an hour. */
export async function runGrowthBench(context: BenchContext): Promise<object> {
  const parts = chosenParts(context, ['copies', 'sites', 'followed']);
  const size = context.quick ? 'quick' : 'full';
  const imports = [];
  for (const count of parts.includes('copies') ? copies[size] : []) {
    const { seconds, bareLoaderSeconds, cores, rssPeakMb } = await importMany(context, count);
    const processorMsPerCopy = round((cores * seconds * 1000) / count, 2);
    imports.push({ copies: count, seconds, bareLoaderSeconds, processorMsPerCopy, rssPeakMb });
  }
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
  return { registry: 'lab', quick: context.quick, imports, idle, following };
}
