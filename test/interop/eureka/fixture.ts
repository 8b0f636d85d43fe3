// The fixture of the contract suite for a real Eureka. A restart loses all data, so where the suite wants a restart
// that keeps them, the connection is cut instead.

import { setTimeout as wait } from 'node:timers/promises';
import type { RegistryCondition, RegistryDriver } from '../../../daemon/registry/driver.ts';
import { driver as eureka } from '../../../daemon/registry/drivers/eureka/index.ts';
import { runInProcess } from '../../../daemon/registry/plugin/in-process.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import type { RegistryFixture } from '../../contract/registry-driver.ts';
import { poll } from '../../support/poll.ts';
import { layLine } from './cut-line.ts';
import { eurekaNative } from './eureka-native.ts';
import { startEureka } from './eureka-server.ts';
import { writeProxy } from '../../contract/write-proxy.ts';

/** Returns a fixture with its own server. */
export async function eurekaFixture(): Promise<RegistryFixture> {
  const server = await startEureka();
  const line = await layLine(server.port);
  /** The last condition of each driver that runs. */
  const conditions = new Map<RegistryDriver, RegistryCondition>();
  const isCutOff = (condition: RegistryCondition): boolean =>
    condition.state === 'unknown' && condition.reason === 'unreachable';
  const proxy = writeProxy(`http://127.0.0.1:${line.port}/eureka`);
  return {
    answerWrites: proxy.answerWrites,
    servicesNeedInstances: true,
    refusedService: { name: 'a/b' },
    createDriver(options = {}) {
      const driver = runInProcess(eureka)(
        {
          addresses: [proxy.url],
          requestTimeoutMs: 2_000,
          ownersWaitMs: 2_000,
          ...options,
        },
        { clock: systemClock, random: systemRandom, logger: silentLogger },
      );
      const [start, stop] = [driver.start.bind(driver), driver.stop.bind(driver)];
      driver.start = (observer, memory) => {
        const condition = (told: RegistryCondition): void => {
          conditions.set(driver, told);
          observer.condition(told);
        };
        start({ changed: (change) => observer.changed(change), condition }, memory);
      };
      driver.stop = () => stop().finally(() => conditions.delete(driver));
      return driver;
    },
    // Applications connect directly, and are never cut off.
    native: eurekaNative(server.url),
    async restart(data) {
      await line.cut();
      if (data === 'lose') await server.restart();
      // Like a real restart, it lasts long enough to be noticed, even on a busy machine.
      else await poll(() => [...conditions.values()].every(isCutOff) || undefined, 60_000);
      await line.mend();
    },
    async outage(meanwhile) {
      await line.cut();
      try {
        await meanwhile();
      } finally {
        await line.mend();
      }
    },
    async pause(forMs) {
      server.freeze();
      try {
        await wait(forMs);
      } finally {
        server.thaw();
      }
    },
    async close() {
      await line.close();
      await server.close();
    },
  };
}
