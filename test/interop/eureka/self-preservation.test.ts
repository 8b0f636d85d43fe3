// A real Eureka with three times as many copies as applications evicts and keeps the applications as it would alone.

import { setTimeout as wait } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { driver as eureka } from '../../../daemon/registry/drivers/eureka/index.ts';
import { sampleInstance, sampleService, value } from '../../contract/native-application.ts';
import { skipNote } from '../../support/missing.ts';
import { copyUnder, never, runDriver } from '../driver-under-test.ts';
import { eurekaMissing } from '../servers/servers.ts';
import { eurekaNative } from './eureka-native.ts';
import { startEureka } from './eureka-server.ts';

const isNightly = process.env.TEST_NIGHTLY === '1';
const missing = skipNote(
  eurekaMissing ?? (isNightly ? undefined : 'the server counts whole minutes: TEST_NIGHTLY=1'),
);
const lease = (interval: number, times: number) => ({
  healthCheck: { mode: 'push', port: 0, interval, times, url: '' } as const,
});

it.skipIf(missing !== '')(
  `one dead application is evicted, and five that are cut off stay${missing}`,
  async () => {
    const server = await startEureka([
      '--eureka.server.useReadOnlyResponseCache=false',
      '--eureka.server.evictionIntervalTimerInMs=1000',
    ]);
    onTestFinished(() => server.close());
    const native = eurekaNative(server.url);
    const service = sampleService();
    const ref = await native.registerService(service);
    const register = (change: ReturnType<typeof lease>) =>
      native.registerInstance(ref, sampleInstance(change));
    const applications = await Promise.all(
      Array.from({ length: 20 }, () => register(lease(30, 1))),
    );
    const dead = await register(lease(1, 1));
    const observed = runDriver(eureka, { addresses: [server.url] });
    await observed.until(() => observed.service(ref));
    // Their leases end sooner than those of the applications, so the test shows that they are renewed.
    const copies = Array.from({ length: 60 }, () => copyUnder(ref.serviceId, lease(20, 1)));
    for (const copy of copies) value(await observed.driver.putInstance(service, copy, never));
    const copyRefs = copies.map(({ instanceId }) => ({ ...ref, instanceId }));
    const lastRenewalOf = async ({ instanceId }: { readonly instanceId: string }) => {
      const headers = { accept: 'application/json' };
      const answer = await fetch(`${server.url}/instances/${instanceId}`, { headers });
      return Number(/"lastRenewalTimestamp":(\d+)/.exec(await answer.text())?.[1]);
    };

    /** The renewals of five seconds: every 30 s for an application, and every 25 s for a copy. */
    let turn = 0;
    const renew = async (running: typeof applications): Promise<void> => {
      const paused = wait(5_000);
      turn++;
      for (const each of running.filter((_, n) => n % 6 === turn % 6)) await native.renew(each);
      const due = copyRefs.filter((_, n) => n % 5 === turn % 5);
      expect(value(await observed.driver.renew(due, never)).missing).toEqual([]);
      await paused;
    };
    while (observed.removal(dead) === undefined) await renew(applications);

    // Their leases of 60 s end after twice that time.
    const running = applications.slice(5);
    for (let n = 0; n < 27; n++) await renew(running);
    const listed = await native.instanceIds(ref);
    expect(listed.toSorted()).toEqual(
      [...applications, ...copies].map(({ instanceId }) => instanceId).toSorted(),
    );
    expect(await lastRenewalOf(applications[0]!)).toBeLessThan(Date.now() - 60_000);
    expect(await lastRenewalOf(copies[0]!)).toBeGreaterThan(Date.now() - 40_000);
  },
);
