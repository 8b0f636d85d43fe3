// The fixture of the contract suite for a real ServiceCenter.

import { setTimeout as wait } from 'node:timers/promises';
import { driver as servicecenter } from '../../../daemon/registry/drivers/servicecenter/index.ts';
import { runInProcess } from '../../../daemon/registry/plugin/in-process.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import type { RegistryFixture } from '../../contract/registry-driver.ts';
import { refusedThere, serviceCenterNative } from '../../contract/servicecenter-native.ts';
import { startServiceCenter, type ServiceCenterSettings } from '../../support/servicecenter.ts';
import { createSyncerAccount, syncerAccount, tokenOf } from './logins.ts';
import { writeProxy } from '../../contract/write-proxy.ts';

/** Two tenants, so that every test also covers a second one. */
const tenants = [
  { domain: 'default', projects: ['default'] },
  { domain: 'second', projects: ['other'] },
];

/** Returns a fixture with its own server. With `rootPassword`, that must be a 2.x. */
export async function realFixture(
  settings: ServiceCenterSettings = {},
): Promise<RegistryFixture & { readonly address: string }> {
  const center = await startServiceCenter(settings);
  const hasLogins = settings.rootPassword !== undefined;
  if (hasLogins) await createSyncerAccount(center.address);
  const token = hasLogins ? await tokenOf(center.address) : undefined;
  // A server that has lost its data has lost the account too. A login that it refuses is not repeated for an hour.
  const credentials = hasLogins
    ? { token: await tokenOf(center.address, syncerAccount) }
    : undefined;
  const proxy = writeProxy(center.address);
  return {
    answerWrites: proxy.answerWrites,
    ...refusedThere,
    address: center.address,
    createDriver: (options = {}) =>
      runInProcess(servicecenter)(
        {
          addresses: [proxy.url],
          tenants,
          ...(credentials && { credentials }),
          requestTimeoutMs: 2_000,
          ownersWaitMs: 2_000,
          ...options,
        },
        { clock: systemClock, random: systemRandom, logger: silentLogger },
      ),
    native: serviceCenterNative(center.address, token),
    async restart(data) {
      await center.end('stop');
      await center.begin({ emptyData: data === 'lose' });
      if (hasLogins && data === 'lose') await createSyncerAccount(center.address);
    },
    async outage(meanwhile) {
      await center.end('kill');
      try {
        await meanwhile();
      } finally {
        await center.begin();
      }
    },
    async pause(forMs) {
      center.freeze();
      try {
        await wait(forMs);
      } finally {
        center.thaw();
      }
    },
    close: () => center.close(),
  };
}
