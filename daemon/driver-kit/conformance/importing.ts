// Tests that a driver's own writes do not hide what applications do meanwhile.

import { setTimeout as wait } from 'node:timers/promises';
import type { Service } from '../../model/service.ts';
import { stampInstance } from '../../model/stamp.ts';
import type { RegistryDriver, ServiceRef } from '../../registry/driver.ts';
import type { RegistryFixture } from './fixture.ts';
import { describe, expect, it } from './harness.ts';
import { sampleInstance, sampleService, value } from './native-application.ts';
import { observe, type ObservedDriver } from './observed-driver.ts';

const allowedDelayMs = 5_000;
/** At most 320 copies a second. After `leadMs`, the informer takes that for an import. */
const batch = { copies: 32, everyMs: 100 };
const leadMs = 2_000;
const origin = 'south';
const never = new AbortController().signal;

export function importingContract(makeFixture: () => Promise<RegistryFixture>): void {
  describe('importing', () => {
    it('sees the changes of applications at most 5 s later than usual', async (context) => {
      const fixture = await makeFixture();
      const observed = observe(fixture.createDriver(), { known: 0 });
      const writer = new CopyWriter(observed.driver);
      context.onTestFinished(async () => {
        await observed.stop();
        await fixture.close();
      });
      const { native, servicesNeedInstances = false } = fixture;
      const register = (ref: ServiceRef) => timeRegistration(fixture, observed, ref);
      const own = await native.registerService(sampleService());
      const shared = sampleService();
      // The hardest case is the first application among copies, so this service must have no instance yet.
      const empty = servicesNeedInstances ? undefined : await native.registerService(shared);
      await observed.untilCondition('answering');
      // The next change may just miss a poll.
      const usualMs = (await register(own)) + (observed.driver.facts().intervalMs ?? 0);

      await writer.fill(sampleService(), () => wait(leadMs));
      const delaysMs = await writer.fill(shared, async () => {
        const amongCopies = empty ?? (await native.registerService(shared));
        const fresh = await native.registerService(sampleService());
        return Promise.all([own, amongCopies, fresh].map(register));
      });
      expect(writer.written).toBeGreaterThan(0);
      // The time that a busy registry takes to answer is not the driver's delay.
      const lateMs = Math.round(Math.max(...delaysMs) - usualMs - writer.slowestAnswerMs);
      if (lateMs > allowedDelayMs) {
        throw new Error(
          `a new instance was reported ${lateMs} ms later than usual: keep reading while copies are written`,
        );
      }
    });
  });
}

/** Returns the time from the registration of an instance until the driver reports it. */
async function timeRegistration(
  { native }: RegistryFixture,
  observed: ObservedDriver,
  service: ServiceRef,
): Promise<number> {
  const instance = await native.registerInstance(service, sampleInstance());
  const startMs = performance.now();
  await observed.until(() => observed.instance(instance));
  return performance.now() - startMs;
}

class CopyWriter {
  /** A registry may refuse some copies, for example beyond a quota. */
  written = 0;
  /** The longest time until the first answer to a batch. */
  slowestAnswerMs = 0;
  readonly #driver: RegistryDriver;

  constructor(driver: RegistryDriver) {
    this.#driver = driver;
  }

  /** Writes copies into a service, from before `work` begins until it has ended. */
  async fill<T>(service: Service, work: () => Promise<T>): Promise<T> {
    const { serviceId } = value(await this.#driver.ensureService(service, origin, never));
    await this.#writeBatch(service, serviceId);
    const done = new AbortController();
    const keepWriting = async (): Promise<void> => {
      while (!done.signal.aborted) await this.#writeBatch(service, serviceId);
    };
    const [result] = await Promise.all([work().finally(() => done.abort()), keepWriting()]);
    return result;
  }

  async #writeBatch(service: Service, serviceId: string): Promise<void> {
    const startMs = performance.now();
    const pause = wait(batch.everyMs);
    const puts = Array.from({ length: batch.copies }, async () => {
      const base = sampleInstance({ serviceId });
      const stamp = {
        originCluster: origin,
        originService: service.name,
        originInstance: base.instanceId,
        epoch: 1,
      };
      const properties = stampInstance(base.properties, stamp, base.healthCheck);
      const { ok } = await this.#driver.putInstance(service, { ...base, properties }, never);
      if (ok) this.written += 1;
      return performance.now() - startMs;
    });
    this.slowestAnswerMs = Math.max(this.slowestAnswerMs, Math.min(...(await Promise.all(puts))));
    await pause;
  }
}
