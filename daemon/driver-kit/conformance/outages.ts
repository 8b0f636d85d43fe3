// Tests that a driver reports no removal because of an outage.

import { setTimeout as wait } from 'node:timers/promises';
import { describe, it } from './harness.ts';
import type { HealthCheck, Service } from '../../model/service.ts';
import { stampInstance } from '../../model/stamp.ts';
import type { InstanceRef, ServiceRef } from '../../registry/driver.ts';
import { failureCode, sampleInstance, sampleService } from './native-application.ts';
import { observe, type ObservedDriver } from './observed-driver.ts';
import { shortLeaseOf, type Lacks, type RegistryFixture } from './fixture.ts';

export function outageContract(makeFixture: () => Promise<RegistryFixture>, lacks: Lacks): void {
  // Most of these wait until a lease expires, so they run at the same time, each with its own registry.
  describe.concurrent('outages', () => {
    it('waits for a registry that is absent at start', async ({ expect, onTestFinished }) => {
      const { fixture, register } = await world(makeFixture, onTestFinished);
      const [instance] = await register(1);
      let late: ObservedDriver | undefined;
      await fixture.outage(async () => {
        late = observe(fixture.createDriver());
        await late.untilCondition('unreachable');
        expect(late.changes).toEqual([]);
      });
      const driver = late!;
      try {
        await driver.untilCondition('answering', 60_000);
        const first = driver.changes[0]?.instances.map(({ instanceId }) => instanceId);
        expect(first).toContain(instance?.instanceId);
      } finally {
        await driver.stop();
      }
    });

    it('concludes nothing from a restart, and believes removals again after it', async ({
      expect,
      onTestFinished,
    }) => {
      const { fixture, observed, register } = await world(makeFixture, onTestFinished);
      const [first, second] = await register(2);
      await fixture.restart('keep');
      await observed.untilCondition('answering', 60_000);
      expect(observed.conditions).toContainEqual(
        expect.objectContaining({ state: 'unknown', reason: 'unreachable' }),
      );
      await wait(5_000);
      expect(observed.removed).toEqual([]);
      await fixture.native.removeInstance(first!);
      const removal = await observed.until(() => observed.removal(first!));
      expect(removal.proof).toBe('tombstone');
      expect(observed.instance(second!)).toBeDefined();
    });

    it('concludes nothing from a registry that comes up empty', async ({
      expect,
      onTestFinished,
    }) => {
      const { fixture, observed, register, lease } = await world(makeFixture, onTestFinished);
      await register(3, lease.check);
      await fixture.restart('lose');
      await observed.untilCondition('suspicious-loss', 60_000);
      await wait(1.25 * lease.leaseMs);
      expect(observed.removed).toEqual([]);
      expect(observed.changes.flatMap(({ removedServices }) => removedServices)).toEqual([]);
      expect(observed.condition).toBe('suspicious-loss');
    });

    it('gives owners one lease to come back to a registry that lost its data', async ({
      expect,
      onTestFinished,
    }) => {
      const { fixture, observed, service, shape, register, lease } = await world(
        makeFixture,
        onTestFinished,
      );
      const [back, lost] = await register(2, lease.check);
      const before = observed.instance(back!)!;
      await fixture.restart('lose');
      await observed.untilCondition('suspicious-loss', 60_000);
      // Where a service needs an instance, its registration already starts the wait.
      const startedMs = performance.now();
      await fixture.native.registerService(shape);
      // The next renewal follows anyway.
      const renewOnce = (): Promise<void> => fixture.native.renew(back!).catch(() => undefined);
      await fixture.native.registerInstance(service, before);
      const renewing = setInterval(() => void renewOnce(), lease.leaseMs / 10);
      try {
        await observed.untilCondition('waiting-for-owners');
        const removal = await observed.until(() => observed.removal(lost!), 90_000);
        expect(removal.proof).toBe('absence');
        expect(performance.now() - startedMs).toBeGreaterThan(0.95 * lease.leaseMs);
        expect(observed.removal(back!)).toBeUndefined();
        expect(observed.instance(back!)).toEqual(before);
      } finally {
        clearInterval(renewing);
      }
    });

    it.unless(
      lacks.pause,
      'concludes nothing from a pause that ends leases, if their owners come back',
      async ({ expect, onTestFinished }) => {
        const { fixture, observed, service, register, lease } = await world(
          makeFixture,
          onTestFinished,
        );
        const [short] = await register(1, lease.check);
        const [long] = await register(1);
        const instance = observed.instance(short!)!;
        await fixture.pause(1.25 * lease.leaseMs);
        await observed.untilCondition('waiting-for-owners', 60_000);
        await fixture.native.registerInstance(service, instance);
        await observed.untilCondition('answering', 60_000);
        expect(observed.removed).toEqual([]);
        expect(observed.instance(long!)).toBeDefined();
        expect(observed.conditions).toContainEqual(
          expect.objectContaining({ state: 'unknown', reason: 'unreachable' }),
        );
      },
    );

    it.unless(
      lacks.pause,
      'says "absence" of what a pause ended, one lease after it',
      async ({ expect, onTestFinished }) => {
        const { fixture, observed, register, lease } = await world(makeFixture, onTestFinished);
        const [short] = await register(1, lease.check);
        await register(1);
        await fixture.pause(1.25 * lease.leaseMs);
        const resumedMs = performance.now();
        const removal = await observed.until(() => observed.removal(short!), 120_000);
        expect(removal.proof).toBe('absence');
        expect(performance.now() - resumedMs).toBeGreaterThan(0.9 * lease.leaseMs);
        expect(observed.removed).toHaveLength(1);
      },
    );

    it('tells that most were deregistered: at once where that can be seen, else as absence after their lease', async ({
      expect,
      onTestFinished,
    }) => {
      const { fixture, observed, register, lease } = await world(makeFixture, onTestFinished);
      const refs = await register(12, lease.check);
      const kept = await register(2);
      const startedMs = performance.now();
      await Promise.all(refs.map((ref) => fixture.native.removeInstance(ref)));
      await observed.until(
        () => (observed.removed.length === refs.length ? true : undefined),
        120_000,
      );
      // A busy machine can hold up a reading for so long that the driver rightly waits for the owners.
      const doubted = observed.conditions.some(
        (condition) =>
          condition.state === 'unknown' &&
          (condition.reason === 'suspicious-loss' || condition.reason === 'waiting-for-owners'),
      );
      if (!observed.removed.every(({ proof }) => proof === 'tombstone')) {
        expect(doubted).toBe(true);
        expect(performance.now() - startedMs).toBeGreaterThan(0.95 * lease.leaseMs);
      }
      await observed.untilCondition('answering');
      expect(kept.every((ref) => observed.instance(ref))).toBe(true);
    });

    it('says that a write did not reach the registry', async ({ expect, onTestFinished }) => {
      const { fixture, observed, service } = await world(makeFixture, onTestFinished);
      const stamp = { originCluster: 'south', originService: 's', originInstance: 'i', epoch: 1 };
      const base = sampleInstance();
      const properties = stampInstance(base.properties, stamp, undefined);
      const copy = { ...base, properties, serviceId: service.serviceId };
      const key = observed.service(service)!;
      await fixture.outage(async () => {
        const result = await observed.driver.putInstance(key, copy, new AbortController().signal);
        expect(failureCode(result)).toBe('unreachable');
        expect(!result.ok && result.failure.retry).toBe(true);
      });
    });
  });
}

interface World {
  readonly fixture: RegistryFixture;
  readonly observed: ObservedDriver;
  readonly lease: ReturnType<typeof shortLeaseOf>;
  /** A registered service. */
  readonly shape: Service;
  readonly service: ServiceRef;
  /** Registers instances, and waits until the driver reports them. */
  register(count: number, check?: HealthCheck): Promise<InstanceRef[]>;
}

/** Returns a registry with a service, and a driver whose condition is `answering`. Both end with the test. */
async function world(
  makeFixture: () => Promise<RegistryFixture>,
  onTestFinished: (end: () => Promise<void>) => void,
): Promise<World> {
  const fixture = await makeFixture();
  onTestFinished(() => fixture.close());
  const shape = sampleService();
  const service = await fixture.native.registerService(shape);
  const observed = observe(fixture.createDriver());
  onTestFinished(() => observed.stop());
  await observed.until(() => observed.service(service));
  await observed.untilCondition('answering');
  return {
    fixture,
    observed,
    lease: shortLeaseOf(fixture),
    shape,
    service,
    async register(count, check) {
      const refs: InstanceRef[] = [];
      for (let index = 0; index < count; index += 1) {
        const change = check === undefined ? {} : { healthCheck: check };
        refs.push(await fixture.native.registerInstance(service, sampleInstance(change)));
      }
      await observed.until(() => (refs.every((ref) => observed.instance(ref)) ? true : undefined));
      return refs;
    },
  };
}
