// Runs a lab registry in its own process (argument: host), with the clock that `TEST_CLOCK` names.
// Prints its address and ends on SIGTERM.

import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { loadClock } from '../../daemon/support/clock.ts';

const clock = await loadClock(process.env.TEST_CLOCK);
const lab = await startLabRegistry({ host: process.argv[2] ?? '127.0.0.1', clock });
console.log(lab.url);
const end = (): void => void lab.close().then(() => process.exit(0));
process.once('SIGTERM', end);
// A parent that crashes sends no signal, but its pipe closes.
process.stdin.once('end', end).resume();
