// A lab registry in a process of its own. If its parent asks, it reports how many renewals it has received and how
// many instances are alive, as independent proof.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { startLabRegistry } from '../../../daemon/lab/lab.ts';

/** Answer to any message. */
interface LeaseCount {
  readonly renewals: number;
  readonly alive: number;
}

/** Starts the process. */
export async function startCountingLab() {
  const child = fork(new URL(import.meta.url));
  const exited = once(child, 'exit');
  const [url] = (await Promise.race([
    once(child, 'message'),
    exited.then(() => Promise.reject(new Error('the lab did not start'))),
  ])) as [string];
  return {
    url,
    pid: child.pid ?? 0,
    async count(): Promise<LeaseCount> {
      const answer = once(child, 'message') as Promise<[LeaseCount]>;
      child.send('count');
      return (await answer)[0];
    },
    async [Symbol.asyncDispose]() {
      child.kill('SIGTERM');
      await exited;
    },
  };
}

if (import.meta.main) {
  const lab = await startLabRegistry({
    // High enough for the benchmark. Quotas are tested elsewhere.
    quotas: { service: 100_000, instance: 1_000_000 },
    historyLimit: 1_000,
  });
  process.on('message', () => {
    const { instances } = lab.registry.state();
    const renewals = instances.reduce((sum, instance) => sum + instance.renewals, 0);
    process.send?.({ renewals, alive: instances.length } satisfies LeaseCount);
  });
  process.once('SIGTERM', () => process.exit());
  process.once('disconnect', () => process.exit());
  process.send?.(lab.url);
}
