// The driver watches the etcd in which a real ServiceCenter stores its data.

import { expect, it, onTestFinished } from 'vitest';
import { driver as servicecenter } from '../../../daemon/registry/drivers/servicecenter/index.ts';
import { runInProcess } from '../../../daemon/registry/plugin/in-process.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { sampleInstance, sampleService } from '../../contract/native-application.ts';
import { observe } from '../../contract/observed-driver.ts';
import { serviceCenterNative } from '../../contract/servicecenter-native.ts';
import { serviceCenterBinary, startServiceCenter } from '../../support/servicecenter.ts';

const missing = 'missing' in serviceCenterBinary ? serviceCenterBinary.missing : undefined;

async function begin() {
  const center = await startServiceCenter({ etcdBeside: true });
  onTestFinished(() => center.close());
  return { center, native: serviceCenterNative(center.address) };
}

/** Starts a driver that reads only every `pollMinMs`, unless etcd reports a change. */
function follow(address: string, etcd: string, pollMinMs = 20_000) {
  const observed = observe(
    runInProcess(servicecenter)(
      { addresses: [address], pollMinMs, ownersWaitMs: 2_000, etcd: [etcd] },
      { clock: systemClock, random: systemRandom, logger: silentLogger },
    ),
  );
  onTestFinished(() => observed.stop());
  return observed;
}

it('reads at once when etcd reports a change', { timeout: 60_000 }, async ({ skip }) => {
  if (missing !== undefined) skip(missing);
  const { center, native } = await begin();
  // No regular reading happens within this test.
  const hourMs = 3_600_000;
  const observed = follow(center.address, center.etcd?.clientUrl ?? '', hourMs);
  await observed.until(() => (observed.driver.facts().findings.etcd === 'open' ? true : undefined));
  const service = await native.registerService(sampleService());
  const ref = await native.registerInstance(service, sampleInstance());
  await observed.until(() => observed.instance(ref));
  await native.removeInstance(ref);
  await observed.until(() => (observed.instance(ref) === undefined ? true : undefined));
  expect(observed.driver.facts().intervalMs).toBeGreaterThanOrEqual(hourMs);
});

it(
  'removes nothing because of the etcd of another registry',
  { timeout: 60_000 },
  async ({ skip }) => {
    if (missing !== undefined) skip(missing);
    const [{ center, native }, other] = await Promise.all([begin(), begin()]);
    const service = await native.registerService(sampleService());
    const ref = await native.registerInstance(service, sampleInstance());
    const observed = follow(center.address, other.center.etcd?.clientUrl ?? '');
    await observed.until(() => observed.instance(ref));
    const elsewhere = await other.native.registerService(sampleService());
    await other.native.removeInstance(
      await other.native.registerInstance(elsewhere, sampleInstance()),
    );
    await other.center.etcd?.stop();
    await observed.until(() =>
      observed.driver.facts().findings.etcd === 'away' ? true : undefined,
    );
    expect(observed.instance(ref)).toBeDefined();
    expect(observed.removed).toEqual([]);
  },
);
