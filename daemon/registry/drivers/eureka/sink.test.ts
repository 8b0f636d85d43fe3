import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import {
  assembleDriver,
  type CarriedService,
  type InformerContext,
  type Source,
} from '../../assemble.ts';
import { BackgroundWrites } from '../../background-writes.ts';
import { contentKeys } from '../../codec/metadata-keys.ts';
import { copyOf, key, ok, refOf, signal } from '../../writer/writer.fixture.ts';
import type { EurekaApi } from './api.ts';
import { decodeInstance, encodeInstance } from './codec.ts';
import { identityFor, serviceIdOf } from './service-id.ts';
import { createSink } from './sink.ts';
import type { App } from './source.ts';
import { decodeSingle, type EurekaInstance } from './wire.ts';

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
    register(_app, body) {
      const instance = decodeSingle(JSON.parse(body));
      for (const server of [inUse, other]) server.set(`${instance.app}/${instance.id}`, instance);
      return ok(undefined);
    },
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
        renew: (app, id) => ok(inUse.has(`${app}/${id}`)),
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

it.each([
  { gets: 100, size: 2_000, isListed: true },
  { gets: 29, size: 10, isListed: undefined },
  { gets: 100, size: 2_001, isListed: undefined },
])('lists another server only if that saves work: %j', async ({ gets, size, isListed }) => {
  const identity = identityFor(key);
  const address = { shown: 'other' };
  const entries = [{ instance: encodeInstance(copyOf(), identity, undefined, 7) }];
  const all = (_onlyOwn: boolean, how: { address: unknown }) =>
    ok({ entries: how.address === address ? entries : [] });
  const replicas = createSink({
    api: { addresses: [address], all } as unknown as EurekaApi,
    informer: { cache: { size } } as unknown as InformerContext<App>,
    monitor: { wrote: () => undefined },
    renew: () => ok(true),
    clock: new VirtualClock(),
  }).replicas!;
  const listed = await replicas.probe!.list!('other', gets, signal);
  expect(listed?.has(replicas.keyOf!({ ...refOf(), serviceId: serviceIdOf(identity) }))).toBe(
    isListed,
  );
});

describe('new content of a service', () => {
  const identity = identityFor(key);
  const ref = { ...refOf(), serviceId: serviceIdOf(identity) };
  const registered = encodeInstance(copyOf(), identity, 'old', 7);

  /** Rewrites a copy that the cache and the application's list have. `single` is the answer for the instance itself. */
  async function rewritten(single: EurekaInstance | undefined) {
    const api = {
      instance: () => ok(single),
      application: () => ok([registered]),
      register: vi.fn<EurekaApi['register']>(() => ok(undefined)),
      setStatus: vi.fn<EurekaApi['setStatus']>(() => ok(undefined)),
    };
    const sink = createSink({
      api: api as unknown as EurekaApi,
      informer: { cache: { get: () => ({}) } } as unknown as InformerContext<App>,
      monitor: { wrote: () => undefined },
      renew: () => ok(true),
      clock: new VirtualClock(),
    });
    const found = await sink.get(ref, signal);
    const existing = (found.ok ? found.value : [])[0]!;
    const service = { text: 'new' } as CarriedService;
    const copy = decodeInstance(existing);
    await sink.put(
      { intent: 'rewrite', ref, key, copy, existing, confirmed: true, service },
      signal,
    );
    return api;
  }

  it("leaves an operator's override on a copy", async () => {
    const status = 'OUT_OF_SERVICE';
    const { register, setStatus } = await rewritten({ ...registered, status, overridden: status });
    expect(register.mock.calls.map(([, body]) => decodeSingle(JSON.parse(body)))).toMatchObject([
      { status, lastDirty: 8, metadata: { [contentKeys.service]: 'new' } },
    ]);
    expect(setStatus).not.toHaveBeenCalled();
  });

  it('does not register an expired copy that is still listed', async () => {
    expect((await rewritten(undefined)).register).not.toHaveBeenCalled();
  });
});
