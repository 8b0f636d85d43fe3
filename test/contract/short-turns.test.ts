// A load balancer leads to another ServiceCenter for so few requests that the confirmation reads miss it.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, it } from 'vitest';
import { startLabRegistry } from '../../daemon/lab/lab.ts';
import { createDriver } from '../../daemon/registry/catalog/drivers.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { poll } from '../support/poll.ts';
import { httpProxy } from './faulty-proxy.ts';
import { observe } from './observed-driver.ts';
import { serviceCenterNative } from './servicecenter-native.ts';
import { register } from './several-servers.ts';

async function startRegistry(applications: number): Promise<string> {
  const lab = await startLabRegistry({ port: 0, selfRegister: true });
  afterAll(() => lab.close());
  for (let count = 0; count < applications; count++) await register(serviceCenterNative(lab.url));
  return lab.url;
}

const [usual, other] = [await startRegistry(1), await startRegistry(2)];

it.concurrent.for([4, 6, 7, 8, 9, 10, 12, 16, 20, 30])(
  'removes nothing after a turn of %i requests',
  async (requests, test) => {
    let left = 0;
    const balancer = await httpProxy(() => (left-- > 0 ? other : usual));
    test.onTestFinished(() => balancer.close());
    const registry = { addresses: [balancer.url], cluster: `site${requests}`, pollMinMs: 250 };
    const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
    const driver = createDriver('servicecenter', { registry, options: {} }, environment);
    const observed = observe(driver, { known: 0 });
    test.onTestFinished(() => observed.stop());
    await observed.untilCondition('answering');
    await wait(4_000);
    left = requests;
    await poll(async () => left < 0 || undefined, 60_000);
    await wait(4_000);
    test.expect(observed.removed).toEqual([]);
  },
);
