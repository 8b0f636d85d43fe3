// The driver and a real ServiceCenter that requires a login (RBAC).

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { RegistryAccess } from '../../../daemon/registry/access.ts';
import { driver as servicecenter } from '../../../daemon/registry/drivers/servicecenter/index.ts';
import { runInProcess } from '../../../daemon/registry/plugin/in-process.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { sampleService, value } from '../../contract/native-application.ts';
import { observe, type ObservedDriver } from '../../contract/observed-driver.ts';
import {
  serviceCenterBinary,
  startServiceCenter,
  type RealServiceCenter,
} from '../../support/servicecenter.ts';
import { createDeveloper, createSyncerAccount, root as account, syncerAccount } from './logins.ts';

const missing = 'missing' in serviceCenterBinary ? serviceCenterBinary.missing : undefined;

describe('a real ServiceCenter with logins', () => {
  let center: RealServiceCenter;

  beforeAll(async () => {
    if (missing !== undefined) return;
    center = await startServiceCenter({ rootPassword: account.password });
  });
  afterAll(async () => {
    if (missing === undefined) await center.close();
  });

  const start = (options: Pick<RegistryAccess, 'credentials'>): ObservedDriver => {
    const driver = observe(
      runInProcess(servicecenter)(
        { addresses: [center.address], requestTimeoutMs: 5_000, ...options },
        { clock: systemClock, random: systemRandom, logger: silentLogger },
      ),
    );
    onTestFinished(() => driver.stop());
    return driver;
  };

  it('accepts a name and a password, and a new login when the token is no longer valid', async ({
    skip,
  }) => {
    if (missing !== undefined) skip(missing);
    const observed = start({ credentials: account });
    const { signal } = new AbortController();
    const make = async (): Promise<void> => {
      const made = value(await observed.driver.ensureService(sampleService(), 'west', signal));
      const ref = { domain: 'default', project: 'default', serviceId: made.serviceId };
      await observed.until(() => observed.service(ref));
    };
    await make();
    await center.end('stop');
    center.renewTokenKeys();
    await center.begin();
    await make();
  });

  it.for<[string, Pick<RegistryAccess, 'credentials'>]>([
    ['no login', {}],
    ['an unknown token', { credentials: { token: 'e30.e30.e30' } }],
    ['a wrong password', { credentials: { ...account, password: 'Wrong_password_1' } }],
  ])('is reported as refusing access with %s', async ([, options], { skip }) => {
    if (missing !== undefined) skip(missing);
    const observed = start(options);
    await observed.untilCondition('refused-rights');
    expect(observed.changes).toEqual([]);
  });

  it('does not lock out others on the same machine because of a wrong password', async ({
    skip,
  }) => {
    if (missing !== undefined) skip(missing);
    const fresh = await startServiceCenter({ rootPassword: account.password });
    onTestFinished(() => fresh.close());
    const observed = observe(
      runInProcess(servicecenter)(
        { addresses: [fresh.address], credentials: { ...account, password: 'Wrong_password_1' } },
        { clock: systemClock, random: systemRandom, logger: silentLogger },
      ),
    );
    onTestFinished(() => observed.stop());
    await observed.untilCondition('refused-rights');
    const { signal } = new AbortController();
    for (let tries = 0; tries < 5; tries += 1) {
      await observed.driver.ensureService(sampleService(), 'west', signal);
    }
    const login = await fetch(`${fresh.address}/v4/token`, {
      method: 'POST',
      body: JSON.stringify(account),
    });
    expect(login.status).toBe(200);
  });

  it('can be read and written with the rights of a developer', async ({ skip }) => {
    if (missing !== undefined) skip(missing);
    const is2x = 'is2x' in serviceCenterBinary && serviceCenterBinary.is2x;
    if (is2x) await createSyncerAccount(center.address);
    else await createDeveloper(center.address);
    const observed = start({ credentials: syncerAccount });
    const { signal } = new AbortController();
    const service = sampleService();
    const { serviceId } = value(await observed.driver.ensureService(service, 'west', signal));
    const seen = await observed.until(() => observed.service({ ...service, serviceId }));
    expect(seen.schemas).toHaveLength(service.schemas.length);
    const removed = await observed.driver.removeService({ ...service, serviceId }, signal);
    expect(removed.ok).toBe(true);
    await observed.until(() => observed.serviceRemoval({ ...service, serviceId }));
    expect(observed.condition).not.toBe('refused-rights');
  });
});
