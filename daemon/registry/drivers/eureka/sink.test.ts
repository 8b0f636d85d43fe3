import { expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import { assembleDriver, type Source } from '../../assemble.ts';
import { BackgroundWrites } from '../../background-writes.ts';
import { copyOf, key, ok, refOf, signal } from '../../writer/writer.fixture.ts';
import type { EurekaApi } from './api.ts';
import { identityFor, serviceIdOf } from './service-id.ts';
import { createSink } from './sink.ts';
import type { App } from './source.ts';
import type { EurekaInstance } from './wire.ts';

/** A driver that only writes, to two servers that forward each write at once. */
function withTwoServers() {
  const clock = new VirtualClock();
  const inUse = new Map<string, EurekaInstance>();
  const other = new Map<string, EurekaInstance>();
  const addresses = [{ shown: 'other' }] as unknown as EurekaApi['addresses'];
  const api: Partial<EurekaApi> = {
    addresses,
    others: () => addresses,
    instance: (app, id, how) => ok((how?.address ? other : inUse).get(`${app}/${id}`)),
    register(instance) {
      for (const server of [inUse, other]) server.set(`${instance.app}/${instance.id}`, instance);
      return ok(undefined);
    },
    renew: (app, id) => ok(inUse.has(`${app}/${id}`)),
    cancel(app, id, _signal, address) {
      if (address === undefined) inUse.delete(`${app}/${id}`);
      return ok(other.delete(`${app}/${id}`));
    },
  };
  const driver = assembleDriver<EurekaInstance, App>(
    { clock, random: seededRandom(1), logger: silentLogger, background: new BackgroundWrites() },
    { kind: 'eureka', pollMinMs: 1_000, ownersWaitMs: 0 },
    ({ informer }) => ({
      source: {} as Source<App>,
      sink: createSink({
        api: api as EurekaApi,
        informer,
        monitor: { wrote: () => undefined },
        clock,
      }),
    }),
  );
  onTestFinished(() => driver.stop());
  return { driver, clock, other };
}

it('leaves a copy at the other servers that has moved to another service of its application', async () => {
  const { driver, clock, other } = withTwoServers();
  const renamed = { ...key, app: 'store' };
  const [before, after] = [serviceIdOf(identityFor(key)), serviceIdOf(identityFor(renamed))];
  await driver.putInstance(key, { ...copyOf(), serviceId: before }, signal);
  await driver.removeInstance({ ...refOf(), serviceId: before }, 'south', signal);
  await driver.putInstance(renamed, { ...copyOf(), serviceId: after }, signal);
  expect([...other.keys()]).toEqual(['ORDERS/i']);
  await clock.advanceAsync(10_000);
  expect([...other.keys()]).toEqual(['ORDERS/i']);
});
