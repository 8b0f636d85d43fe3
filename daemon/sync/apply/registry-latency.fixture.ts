// Models of registries, for tests of the concurrency limiter. Calls wait in a queue, and the registry works on some of them
// at the same time. An application calls now and then, and waits in the same queue.

import { sleep, type Clock } from '../../support/clock.ts';

/** A registry that works on a fixed number of calls at the same time. */
export interface Station {
  /** Resolves when a call with this number of writes is answered. */
  call(writes: number): Promise<void>;
  /** Working time of all calls so far, in milliseconds. */
  readonly workedMs: number;
}

/** `serviceMs` returns how long a call with this number of writes takes. It is called when the work begins. */
export function createStation(
  clock: Clock,
  sideBySide: number,
  serviceMs: (writes: number) => number,
): Station {
  const waiting: (() => void)[] = [];
  let busy = 0;
  let workedMs = 0;
  return {
    get workedMs() {
      return workedMs;
    },
    async call(writes) {
      if (busy < sideBySide) busy += 1;
      else await new Promise<void>((resolve) => waiting.push(resolve));
      const takesMs = serviceMs(writes);
      await sleep(clock, takesMs);
      workedMs += takesMs;
      const next = waiting.shift();
      if (next === undefined) busy -= 1;
      else next();
    },
  };
}

/** Returns a writer that combines waiting writes in one call, as the driver for Consul does. */
export function createBatches(
  station: Station,
  most: number,
  underWayAtMost: number,
): () => Promise<void> {
  const waiting: (() => void)[] = [];
  let underWay = 0;
  const send = async (): Promise<void> => {
    while (waiting.length > 0 && underWay < underWayAtMost) {
      const batch = waiting.splice(0, most);
      underWay += 1;
      await station.call(batch.length);
      underWay -= 1;
      for (const done of batch) done();
    }
  };
  return () =>
    new Promise<void>((resolve) => {
      waiting.push(resolve);
      setImmediate(() => void send());
    });
}
