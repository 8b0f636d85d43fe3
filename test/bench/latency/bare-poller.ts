// The limit for a new instance among many services: finds all names round after round, and registers what is new in the
// other registry. It pauses for half a round, as the daemon does while applications change something.

import { setTimeout as wait } from 'node:timers/promises';
import type { LoadClient } from '../../../daemon/lab/load-client.ts';
import { inBatches } from '../../../daemon/support/batches.ts';
import { Finder } from '../storm/finder.ts';
import type { WatchedService } from './find-poll.ts';

const namesPerFind = 1_000;

/** Resolves when everything was read once. `serviceIds` has the ids in the other registry, by name. */
export async function startBarePoller(
  from: string,
  to: LoadClient,
  services: readonly WatchedService[],
  serviceIds: ReadonlyMap<string, string>,
): Promise<AsyncDisposable> {
  const stack = new AsyncDisposableStack();
  const batches = [...inBatches(services, namesPerFind)].map((names) => ({
    names,
    finder: stack.use(new Finder(from, names)),
  }));
  const known = new Set<string>();
  const writes: Promise<void>[] = [];
  const readAll = async (copies: boolean): Promise<void> => {
    for (const { names, finder } of batches) {
      for (const [index, instances] of await finder.changed()) {
        const serviceId = serviceIds.get(names[index]?.serviceName ?? '') ?? '';
        for (const instance of instances.filter(({ instanceId }) => !known.has(instanceId))) {
          known.add(instance.instanceId);
          if (copies) writes.push(to.register(serviceId, instance));
        }
      }
    }
  };
  await readAll(false);
  const stopped = new AbortController();
  const polling = (async () => {
    while (!stopped.signal.aborted) {
      const startMs = performance.now();
      await readAll(true);
      await wait((performance.now() - startMs) / 2);
    }
    await Promise.all(writes);
  })();
  stack.defer(() => {
    stopped.abort();
    return polling;
  });
  return stack;
}
