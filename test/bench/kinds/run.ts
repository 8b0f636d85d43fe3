// Benchmark: registries of other kinds. Measures how long a change in one kind takes until another shows it, the first
// import of 10,000 instances, and the cost of a daemon with 50,000 instances. Uses the real servers that are
// available.

import { chosenParts, type Bench, type BenchContext, type Goal } from '../bench.ts';
import { measureImport } from './import.ts';
import { kindNames, kindsAtHand, type KindAtHand } from './kinds-at-hand.ts';
import { measurePairs } from './latency.ts';
import { measureStanding } from './standing.ts';

const measures = ['latency', 'import', 'standing'];

/**
 * Runs the benchmark. Takes about ten minutes, three if quick (with 1,000 imported and 2,000 present instances). Parts
 * select measurements and kinds: `kinds:import:nacos`.
 */
export const runKindsBench: Bench = async (context) => {
  const parts = chosenParts(context, [...measures, ...kindNames]);
  const { kinds, leftOut } = kindsAtHand(parts.filter((part) => !measures.includes(part)));
  const asked = parts.filter((part) => measures.includes(part));
  const isAsked = (measure: string): boolean => asked.length === 0 || asked.includes(measure);
  // ServiceCenter has benches of its own for these.
  const others = kinds.filter(({ kind }) => kind !== 'servicecenter');
  const { goals, ...latency } = isAsked('latency')
    ? await measurePairs(context, kinds)
    : { goals: [] };
  const imports = isAsked('import') ? await each(context, 'import', others, measureImport) : [];
  const standing = isAsked('standing')
    ? await each(context, 'standing', others, measureStanding)
    : [];
  return {
    registry: 'several kinds',
    method:
      'every registry is asked for the service, as a consumer asks, every 10 ms until it shows the change; ' +
      'our share is what is left of the median when the medians of both registries, from a write to a ' +
      'read at themselves, are taken off',
    settings: {
      servicecenter: 'a real one where SERVICECENTER_BIN names it, else the lab',
      eureka: 'without its response cache: it adds up to 30 s by default, whoever writes',
      nacos: 'pushTaskDelay 20 ms: 500 ms by default',
      consul: 'dev mode',
    },
    quick: context.quick,
    leftOut,
    latency,
    imports,
    standing,
    goals: [
      ...goals,
      ...imports.flatMap((one) => ('goals' in one ? (one.goals as readonly Goal[]) : [])),
    ],
  };
};

/** Measures one kind after the other. If one fails, the result contains the error, and the others continue. */
async function each<T extends object>(
  context: BenchContext,
  what: string,
  kinds: readonly KindAtHand[],
  measure: (context: BenchContext, kind: KindAtHand) => Promise<T>,
): Promise<readonly (T | { readonly kind: string; readonly failed: string })[]> {
  const results = [];
  for (const kind of kinds) {
    try {
      results.push(await measure(context, kind));
    } catch (error) {
      context.signal.throwIfAborted();
      const failed = error instanceof Error ? error.message.slice(0, 500) : String(error);
      context.say(`${what} at ${kind.kind} failed: ${failed}`);
      results.push({ kind: kind.kind, failed });
    }
  }
  return results;
}
