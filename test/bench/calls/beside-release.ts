// Calls where only the processor limits them, with this version and with the last release.

import type { BenchContext, Figure } from '../bench.ts';
import { release } from '../release.ts';
import { distribution } from '../statistics.ts';
import { measure } from './fast-link.ts';
import { startSetting } from './setting.ts';

type Round = Awaited<ReturnType<typeof measure>>;

export async function measureBesideRelease(context: BenchContext) {
  const program = release.program();
  const [ours, released]: [Round[], Round[]] = [[], []];
  // In turns, and each goes first equally often, because the speed of shared cores drifts.
  for (let round = 0; round < (context.quick ? 1 : 6); round++) {
    const turns = [
      async () => ours.push(await measureRound(context)),
      async () => released.push(await measureRound(context, program)),
    ];
    for (const turn of round % 2 === 0 ? turns : turns.toReversed()) await turn();
  }
  const figure = (name: string, unit: string, read: (round: Round) => number): Figure => ({
    name: `calls: ${name}`,
    unit,
    measured: distribution(ours.map(read)).p50,
    limit: { of: release.name, value: distribution(released.map(read)).p50 },
    // The rounds of one version differ by more than this.
    goal: { timesLimit: 1.1 },
  });
  return {
    measured: { ours, released },
    figures: [
      figure('time of a call, median', 'µs', (one) => one.microsecondsPerCall.p50),
      figure('processor time per request', 'µs', (one) => one.processor.microsecondsPerRequest),
      figure(
        'processor time per connection',
        'µs',
        (one) => one.processor.microsecondsPerConnection,
      ),
      figure('processor time per GB', 's', (one) => one.processor.secondsPerGb),
    ],
    goals: [],
  };
}

async function measureRound(context: BenchContext, program?: string): Promise<Round> {
  await using stack = new AsyncDisposableStack();
  const { ways } = await startSetting(context, stack, { program });
  return await measure(ways.pool, context.quick ? 500 : 2_000);
}
