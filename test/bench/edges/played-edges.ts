// Many edges of a closed pool, played by one process (played-edges-process.ts).

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { cleanEnvironment } from '../../support/clean-environment.ts';
import type { Host } from '../../support/netns.ts';
import type { Membership } from './pool.ts';

export interface PlayedOrder {
  /** The private address of their host. */
  readonly address: string;
  readonly memberships: readonly Membership[];
}

/** Of all played edges together. */
export interface PlayedCounts {
  /** The open streams on which they import from real daemons. */
  readonly streams: number;
  /** The open tunnels between them. */
  readonly tunnels: number;
  /** How often a link had to be dialled again. */
  readonly interruptions: number;
}

export interface PlayedEdges extends AsyncDisposable {
  counts(): Promise<PlayedCounts>;
}

/** Resolves when each edge has a link to the founder of the pool. */
export async function startPlayedEdges(
  host: Host,
  memberships: readonly Membership[],
): Promise<PlayedEdges> {
  const entry = fileURLToPath(new URL('./played-edges-process.ts', import.meta.url));
  const [file = '', ...args] = host.wrap([process.execPath, entry]);
  const child = spawn(file, args, {
    env: cleanEnvironment(),
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const exited = once(child, 'exit');
  const ask = async (question: PlayedOrder | 'counts'): Promise<PlayedCounts> => {
    child.send(question);
    const [counts] = (await Promise.race([
      once(child, 'message'),
      exited.then(() => Promise.reject(new Error('the process of the played edges has ended'))),
    ])) as [PlayedCounts];
    return counts;
  };
  await ask({ address: host.address, memberships });
  return {
    counts: () => ask('counts'),
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}
