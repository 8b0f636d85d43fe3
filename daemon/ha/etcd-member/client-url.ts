// The address of a running member. In a file of its own, so that a single syncer loads nothing else of etcd.

import { readFileSync } from 'node:fs';
import path from 'node:path';

/** File in the member's directory with its address, for commands that run beside the daemon. */
export const clientUrlFile = 'client-url';

/** Throws if no member has ever run in `directory`. */
export function clientUrlOf(directory: string): string {
  return readFileSync(path.join(directory, clientUrlFile), 'utf8').trim();
}
