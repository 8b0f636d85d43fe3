// A ServiceCenter loses its data, or another one answers, without a restart and without a cut connection.

import { cp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createDriver } from '../../../daemon/registry/catalog/drivers.ts';
import { systemClock } from '../../../daemon/support/clock.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import { systemRandom } from '../../../daemon/support/random.ts';
import { httpProxy } from '../../contract/faulty-proxy.ts';
import { sampleInstance, sampleService } from '../../contract/native-application.ts';
import { observe } from '../../contract/observed-driver.ts';
import { serviceCenterNative } from '../../contract/servicecenter-native.ts';
import { register } from '../../contract/several-servers.ts';
import { skipNote } from '../../support/missing.ts';
import { serviceCenterBinary, startServiceCenter } from '../../support/servicecenter.ts';

const missing = 'missing' in serviceCenterBinary ? serviceCenterBinary.missing : undefined;

async function startServer(selfRegister: number) {
  const conf = { self_register: selfRegister };
  const server = await startServiceCenter({ etcdBeside: true, conf });
  onTestFinished(() => server.close());
  return server;
}

async function driverAt(address: string) {
  const registry = { addresses: [address], cluster: 'north', pollMinMs: 100 };
  const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
  const driver = createDriver('servicecenter', { registry, options: {} }, environment);
  const observed = observe(driver, { known: 0 });
  onTestFinished(() => observed.stop());
  await observed.untilCondition('answering');
  return observed;
}

/** Registers applications while a driver watches, so that they are younger than their lease. */
async function watched(address: string, applications: number) {
  const observed = await driverAt(address);
  for (let count = 0; count < applications; count++) {
    const ref = await register(serviceCenterNative(address));
    await observed.until(() => observed.instance(ref));
  }
  return async function expectNoRemoval(): Promise<void> {
    await observed.until(() => observed.condition !== 'answering' || observed.removed[0]);
    await wait(3_000);
    expect(observed.removed).toEqual([]);
  };
}

describe.skipIf(missing !== undefined)(`no instance is removed${skipNote(missing)}`, () => {
  it.each([
    ['/cse-sr/', 20, 0],
    ['/cse-sr/', 2, 0],
    ['/cse-sr/', 20, 1],
    ['/cse-sr/inst/', 20, 1],
    ['/cse-sr/inst/', 1, 1],
    ['/cse-sr/inst/files/default/', 20, 1],
  ])('if %s is deleted with %i instances, and self_register = %i', async (prefix, count, self) => {
    const server = await startServer(self);
    const expectNoRemoval = await watched(server.address, count);
    const body = JSON.stringify({ key: btoa(prefix), range_end: btoa(prefix.replace(/\/$/, '0')) });
    const url = `${server.etcd!.clientUrl}/v3/kv/deleterange`;
    expect((await fetch(url, { method: 'POST', body })).status).toBe(200);
    await expectNoRemoval();
  });

  it('if its etcd returns from an outage with a backup, and its cache still lists newer instances', async () => {
    const server = await startServer(1);
    const observed = await driverAt(server.address);
    const native = serviceCenterNative(server.address);
    const service = await native.registerService(sampleService());
    const [data, backup] = [join(server.home, 'data'), join(server.home, 'backup')];
    await cp(data, backup, { recursive: true });
    const ref = await native.registerInstance(service, sampleInstance());
    await observed.until(() => observed.instance(ref));

    // The etcd cannot start while a file is in the place of its data.
    await rename(data, `${data}.lost`);
    await writeFile(data, '');
    await server.etcd!.restart();
    await observed.untilCondition('unreachable', 60_000);
    await rm(data);
    await rename(backup, data);
    await server.etcd!.restart();
    await observed.until(() => observed.condition !== 'unreachable' || undefined, 60_000);
    await wait(8_000);
    expect([observed.removed, observed.condition]).toEqual([[], 'waiting-for-owners']);
  });

  it('if a load balancer changes to a larger registry, and neither names its servers', async () => {
    const [usual, other] = [await startServer(0), await startServer(0)];
    for (let count = 0; count < 8; count++) await register(serviceCenterNative(other.address));
    let backend = usual;
    const balancer = await httpProxy(() => backend.address);
    onTestFinished(() => balancer.close());
    const expectNoRemoval = await watched(balancer.url, 3);
    backend = other;
    await expectNoRemoval();
  });
});
