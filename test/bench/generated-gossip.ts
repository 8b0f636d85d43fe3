// The gossip members of many generated sites, all in the calling thread, because hundreds of threads would be too many.

import { TransmitLimitedQueue } from '../../daemon/mesh/gossip/memberlist/broadcast-queue.ts';
import type { GossipPool, PoolSettings } from '../../daemon/mesh/gossip/pool.ts';
import { netTransport } from '../../daemon/mesh/gossip/transport/net-transport.ts';
import { createInProcessPool } from '../../daemon/mesh/gossip/worker/in-process-pool.ts';
import { hostPort } from '../../daemon/support/address.ts';
import { systemClock, type Clock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';

/**
 * Starts members that all know each other. Returns them, and the address of the first. Gossip about hundreds of joins
 * would keep one thread busy for a minute, so until then they only exchange their states, and their timers start over.
 */
export async function startMembers(all: readonly PoolSettings[]) {
  let isForming = true;
  const clock: Clock = {
    ...systemClock,
    after(delayMs, run) {
      const fire = (): void => {
        if (isForming) timer = systemClock.after(delayMs, fire);
        else run();
      };
      let timer = systemClock.after(delayMs, fire);
      return { cancel: () => timer.cancel() };
    },
  };
  const { prototype } = TransmitLimitedQueue;
  const methods = Object.getOwnPropertyDescriptors(prototype);
  prototype.queue = () => undefined;
  const parts = { clock, logger: silentLogger, random: systemRandom };
  const pools: readonly GossipPool[] = all.map((settings) =>
    createInProcessPool(settings, { ...parts, openTransport: netTransport(clock) }),
  );
  const addresses = await Promise.all(pools.map((pool) => pool.start()));
  const [address = ''] = addresses.map(({ host, port }) => hostPort(host, port));
  // After the first round, the first member knows all.
  for (const pool of [...pools.slice(1), ...pools.slice(1)]) await pool.join([address]);
  Object.defineProperties(prototype, methods);
  isForming = false;
  return { pools, address };
}
