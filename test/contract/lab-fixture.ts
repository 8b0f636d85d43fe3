// The contract suite's fixture over the lab registry.

import { startLabRegistry, type LabOptions } from '../../daemon/lab/lab.ts';
import { driver as servicecenter } from '../../daemon/registry/drivers/servicecenter/index.ts';
import { runInProcess } from '../../daemon/registry/plugin/in-process.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { poll } from '../support/poll.ts';
import type { RegistryFixture } from './registry-driver.ts';
import { refusedThere, serviceCenterNative } from './servicecenter-native.ts';
import { writeProxy } from './write-proxy.ts';

/** Longer than any outage of the suite, which ends each one itself. */
const outageMs = 5_000;

/** Starts a separate lab for each fixture. */
export async function labFixture(options: LabOptions = {}): Promise<RegistryFixture> {
  const lab = await startLabRegistry({ port: 0, ...options });
  const proxy = writeProxy(lab.url);
  return {
    answerWrites: proxy.answerWrites,
    ...refusedThere,
    createDriver: (options = {}) =>
      runInProcess(servicecenter)(
        {
          addresses: [proxy.url],
          tenants: [
            { domain: 'default', projects: ['default'] },
            { domain: 'second', projects: ['other'] },
          ],
          requestTimeoutMs: 2_000,
          ownersWaitMs: 2_000,
          ...options,
        },
        { clock: systemClock, random: systemRandom, logger: silentLogger },
      ),
    native: serviceCenterNative(lab.url),
    shortLease: { mode: 'push', port: 0, interval: 2, times: 4, url: '' },
    restart: (data) => lab.faults.set({ restart: { data, downMs: 1_000 } }),
    async outage(meanwhile) {
      const back = lab.faults.set({ refuseMs: outageMs });
      await poll(
        async () => {
          const answer = await fetch(lab.url).catch(() => undefined);
          await answer?.arrayBuffer();
          return answer === undefined ? true : undefined;
        },
        outageMs,
        10,
      );
      await meanwhile();
      await back;
    },
    pause: (forMs) => lab.faults.set({ pauseMs: forMs }),
    close: () => lab.close(),
  };
}
