// Runs a lab registry in its own process (arguments: host, quota of instances), with the clock that `TEST_CLOCK` names.
// Prints its address and ends on SIGTERM.

import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { loadClock } from '../../daemon/support/clock.ts';

const clock = await loadClock(process.env.TEST_CLOCK);
const [host = '127.0.0.1', quota] = process.argv.slice(2);
const lab = await startLabRegistry({
  host,
  clock,
  quotas: quota ? { instance: Number(quota) } : {},
});
console.log(lab.url);
const end = (): void => void lab.close().then(() => process.exit(0));
process.once('SIGTERM', end);
// A parent that crashes sends no signal, but its pipe closes.
process.stdin.once('end', end).resume();
