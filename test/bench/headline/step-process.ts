// Runs one step of the headline benchmark, and sends its figures to the parent. SIGTERM stops it.

import type { BenchContext } from '../bench.ts';
import { steps } from './steps.ts';

export type Order = Pick<BenchContext, 'quick' | 'nodeFlags'> & {
  readonly name: string;
  /** How long a stopped step has to end what it has started. */
  readonly cleanUpMs: number;
};

const { name, quick, nodeFlags, cleanUpMs } = JSON.parse(process.argv[2] ?? '') as Order;
const stopped = new AbortController();
const stop = (): void => {
  stopped.abort(new Error('stopped'));
  setTimeout(() => process.exit(1), cleanUpMs);
};
process.on('SIGTERM', stop).on('disconnect', stop);

const step = await steps[name]?.load();
const context: BenchContext = {
  quick,
  nodeFlags,
  parts: [],
  signal: stopped.signal,
  say: (text) => void process.stderr.write(`${name}: ${text}\n`),
};
const figures = await step?.(context, () => void process.send?.('waiting'));
process.send?.(figures, () => process.exit(0));
