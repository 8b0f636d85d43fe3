// Runs a lab registry in its own process (argument: host). Prints its address and ends on SIGTERM.

import { startLabRegistry } from '../../daemon/lab/lab.ts';

const lab = await startLabRegistry({ host: process.argv[2] ?? '127.0.0.1' });
console.log(lab.url);
const end = (): void => void lab.close().then(() => process.exit(0));
process.once('SIGTERM', end);
// A parent that crashes sends no signal, but its pipe closes.
process.stdin.once('end', end).resume();
