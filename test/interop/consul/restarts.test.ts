// A Consul that was down (consul.md, "Reads"). The syncer can tell whether it has lost its data.

import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { InstanceRef } from '../../../daemon/registry/driver.ts';
import { sampleInstance, sampleService } from '../../contract/native-application.ts';
import { poll } from '../../support/poll.ts';
import { startConsulCluster } from './consul-server.ts';
import { call, driverAt, limitMs, missing, nativeAt, never, server, withCopies } from './world.ts';

describe.skipIf(missing !== '')(`a Consul that was down${missing}`, () => {
  it('is recognised by its lower index if it has lost its data, and no removals are reported', async () => {
    const consul = await server();
    const native = nativeAt(consul.url);
    const ref = await native.registerService(sampleService());
    const one = await native.registerInstance(ref, sampleInstance());
    const observed = driverAt(consul.url);
    await observed.until(() => observed.instance(one), limitMs);
    const { copies } = await withCopies(observed, 5);

    await consul.stop();
    await consul.start();
    await observed.untilCondition('suspicious-loss', limitMs);
    await observed.until(() => {
      const resets = Number(observed.driver.facts().findings['index-resets']);
      return resets > 0 ? true : undefined;
    }, limitMs);
    const copied = new Set(copies.map(({ instanceId }) => instanceId));
    expect(observed.removed.filter(({ instanceId }) => !copied.has(instanceId))).toEqual([]);
    expect(observed.instance(one)).toBeDefined();
  });

  it('proves no removal if a snapshot is restored while it runs', async () => {
    const consul = await server();
    const observed = driverAt(consul.url, {}, { known: 0 });
    const register = async (ids: readonly string[]): Promise<void> => {
      for (const ID of ids) {
        const Service = { ID, Service: 'orders', Port: 80 };
        const entry = { Node: 'external', Address: '10.0.0.1', Service };
        expect((await call(consul.url, 'PUT', '/catalog/register', entry)).status).toBe(200);
      }
      const isSeen = (id: string): boolean =>
        observed.changes.some(({ instances }) =>
          instances.some((one) => one.instanceId.startsWith(id)),
        );
      await poll(() => (ids.every(isSeen) ? true : undefined), limitMs);
    };
    await observed.untilCondition('answering', limitMs);
    await register(['a', 'b', 'c', 'd']);
    const body = await (await fetch(`${consul.url}/v1/snapshot`)).arrayBuffer();
    await register(['new-1', 'new-2']);
    expect((await fetch(`${consul.url}/v1/snapshot`, { method: 'PUT', body })).status).toBe(200);
    const isDecided = () =>
      observed.removed.length > 0 || observed.condition === 'waiting-for-owners';
    await poll(() => (isDecided() ? true : undefined), limitMs);
    expect(observed.removed).toEqual([]);
  });

  it('causes no removals if it is one of three servers, or even two of them', async () => {
    const [first, ...others] = await startConsulCluster();
    for (const each of [first, ...others]) onTestFinished(() => each.close());
    // An application is lost with the agent where it registered, so this one uses an agent that stays.
    const application = { ID: 'billing', Name: 'billing', Port: 80 };
    await call(others[1].url, 'PUT', '/agent/service/register', application);
    const observed = driverAt(first.url, {
      addresses: [first.url, ...others.map(({ url }) => url)],
    });
    const billing = await observed.until(
      () => observed.changes.flatMap(({ instances }) => instances)[0],
      limitMs,
    );
    await observed.untilCondition('answering', limitMs);
    const { ref, copies } = await withCopies(observed, 3);
    const refs = copies.map(({ instanceId }) => ({ ...ref, instanceId }));

    await first.stop();
    await observed.until(
      () => (observed.driver.facts().address === first.url ? undefined : true),
      limitMs,
    );
    // The other two refuse writes until they have elected a leader.
    const renewed = await poll(async () => {
      const result = await observed.driver.renew(refs, never);
      return result.ok ? result.value : undefined;
    }, limitMs);
    expect(renewed.missing).toEqual([]);
    await observed.untilCondition('answering', limitMs);
    // With two of three servers lost, there is no leader, and reads fail.
    await others[0].stop();
    await observed.untilCondition('server-error', limitMs);
    await wait(3_000);
    await others[0].start();
    await observed.untilCondition('answering', limitMs);
    expect(observed.removed).toEqual([]);
    expect(billing.serviceId).toBe('billing');
  });

  it('brings back no old instances from its log, and a removal after the restart is reported at once', async () => {
    const consul = await server({ data: true });
    const native = nativeAt(consul.url);
    const ref = await native.registerService(sampleService());
    const leaver = await native.registerInstance(ref, sampleInstance());
    const observed = driverAt(consul.url);
    await observed.until(() => observed.instance(leaver), limitMs);
    // Fills the log with instances that have already left.
    const left: InstanceRef[] = [];
    for (let round = 0; round < 20; round += 1) {
      const refs = await Promise.all(
        Array.from({ length: 50 }, () => native.registerInstance(ref, sampleInstance())),
      );
      await Promise.all(refs.map((each) => native.removeInstance(each)));
      left.push(...refs);
    }
    await observed.until(
      () => (left.some((each) => observed.instance(each) !== undefined) ? undefined : true),
      limitMs,
    );
    const reported = observed.changes.length;

    await consul.stop();
    await observed.untilCondition('unreachable', limitMs);
    await consul.start();
    await observed.untilCondition('answering', limitMs);
    await native.removeInstance(leaver);
    // Long before its lease of two minutes would expire.
    await observed.until(
      () => (observed.instance(leaver) === undefined ? true : undefined),
      20_000,
    );
    expect(observed.changes.slice(reported).flatMap(({ instances }) => instances)).toEqual([]);
  });
});
