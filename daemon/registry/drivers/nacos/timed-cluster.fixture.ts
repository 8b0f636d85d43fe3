// The driver on the virtual clock, at servers with the delays of a real Nacos: the first lists and pushes a write after
// half a second, and the second lists it after one. Every call is counted.

import assert from 'node:assert';
import { sleep } from '../../../support/clock.ts';
import { silentLogger } from '../../../support/logger.ts';
import { seededRandom } from '../../../support/random.ts';
import { VirtualClock } from '../../../support/virtual-clock.fixture.ts';
import { fenced } from '../../background-writes.fixture.ts';
import { requestTimeoutMs } from '../../default-options.ts';
import type { RegistryChange, RegistryCondition } from '../../driver.ts';
import type { FailoverEvents } from '../../http/failover.ts';
import type { NacosApi } from './api.ts';
import { createDriver } from './index.ts';
import type { NacosAddress } from './options.ts';
import { currentGeneration } from './negotiation.ts';
import type { PushEvents } from './push/subscriptions.ts';
import type { Servers } from './servers.ts';
import {
  decodeSettings,
  locationKey,
  type Address,
  type NacosInstance,
  type ServiceLocation,
} from './wire.ts';

const listDelayMs = 500;
const callMs = 2;
/** The HTTP client gives up on a silent host after this time. */
const silenceMs = 1_500;
const unavailable = { ok: false, error: { kind: 'refused', status: 503 } } as const;

type Target = ServiceLocation & Address;
type At = { readonly address?: NacosAddress | undefined } | undefined;

export function application(name: string, ip: string): NacosInstance {
  const location = { project: 'default', group: 'DEFAULT_GROUP', name, ip, port: 80 };
  const state = { cluster: 'DEFAULT', weight: 1, healthy: true, enabled: true, ephemeral: true };
  return { ...location, ...state, metadata: {}, intervalMs: 5_000, leaseMs: 30_000 };
}

/** Without `isDirect`, the servers name other addresses than the driver has, as behind load balancers. */
export function timedCluster(count: number, isDirect = true) {
  const clock = new VirtualClock();
  const addresses = Array.from({ length: count }, (_, at) => `http://127.0.0.1:${8_848 + at}`);
  const registered = new Map<string, NacosInstance>();
  const lists = addresses.map(() => new Map<string, NacosInstance>());
  const keyOf = (target: Target): string => `${locationKey(target)}\n${target.ip}`;
  const serviceSettings = new Map<string, object>();
  let calls: Record<string, number> = {};
  let failover: FailoverEvents | undefined;
  let push: PushEvents | undefined;
  let subscribed = new Set<string>();
  let others: 'answer' | 'fail' | 'hang' = 'answer';
  let inUse = 0;
  let pushing = 0;
  let listMs = 0;
  let frozen = { server: 0, untilMs: 0, isNoticed: false };
  const frozenMs = (server: number): number =>
    server === frozen.server ? Math.max(0, frozen.untilMs - clock.monotonicMs()) : 0;

  /** Registers an instance, or removes what is at its address. With `only`, no other server learns of that. */
  const write = (target: Target, instance?: NacosInstance, only?: number): void => {
    const apply = (to: Map<string, NacosInstance>): unknown =>
      instance === undefined ? to.delete(keyOf(target)) : to.set(keyOf(target), instance);
    apply(registered);
    for (const [at, list] of lists.entries()) {
      if (at === (only ?? at))
        clock.after(frozenMs(at) + listDelayMs * (at + 1), () => void apply(list));
    }
    if (pushing !== (only ?? pushing)) return;
    clock.after(frozenMs(pushing) + listDelayMs * (pushing + 1), () => {
      if (subscribed.has(locationKey(target))) push?.changed(target);
    });
  };
  const call = async <T>(name: string, answer: () => T) => {
    calls[name] = (calls[name] ?? 0) + 1;
    await sleep(clock, callMs);
    failover?.answered();
    return { ok: true, value: answer() } as const;
  };
  const read = async <T>(name: string, at: At, answer: () => T) => {
    const server = serverOf(at);
    if (name === 'lists' && listMs > 0) await sleep(clock, listMs);
    if (frozenMs(server) > 0 && !frozen.isNoticed)
      await sleep(clock, Math.min(silenceMs, frozenMs(server)));
    if (frozenMs(server) > 0) {
      frozen.isNoticed = true;
      if (at?.address !== undefined) return unavailable;
      inUse = (server + 1) % count;
      failover?.interrupted('another address answers', true);
    }
    if (others === 'answer' || at?.address === undefined) return call(name, answer);
    if (others === 'hang') await sleep(clock, requestTimeoutMs.default);
    return unavailable;
  };
  const serverOf = (at: At): number =>
    at?.address === undefined ? inUse : addresses.indexOf(at.address.origin);
  const listAt = (at: At): NacosInstance[] => [...(lists[serverOf(at)]?.values() ?? [])];
  const services = (locations: readonly ServiceLocation[], at?: At) => {
    const keys = new Set(locations.map(locationKey));
    return read('lists', at, () => listAt(at).filter((each) => keys.has(locationKey(each))));
  };
  const api = {
    async state() {
      const waitMs = Math.min(frozenMs(frozen.server), requestTimeoutMs.default);
      if (waitMs > 0) await sleep(clock, waitMs);
      return { version: '3.1.0', isClustered: count > 1 };
    },
    read: () => Promise.reject(new Error('not offered')),
    members: () =>
      call('members', () =>
        (isDirect ? addresses : ['http://10.9.9.9:8848']).map((url) => new URL(url).host),
      ),
    all: (_project: string, at: At) => read('polls', at, () => listAt(at)),
    counts: (_project: string, at: At) =>
      read('polls', at, () =>
        Array.from(Map.groupBy(listAt(at), locationKey).values(), (all) => ({
          location: all[0],
          text: String(all.length),
        })),
      ),
    services,
    settingsOf: ({ name }: ServiceLocation) =>
      call('settings', () => decodeSettings({ protectThreshold: 0, ...serviceSettings.get(name) })),
    renew: (target: Target) => call('heartbeats', () => registered.get(keyOf(target))),
    claim: (copy: NacosInstance) =>
      call('writes', () => {
        if (!registered.has(keyOf(copy))) write(copy, copy);
        return registered.get(keyOf(copy));
      }),
    register: (copy: NacosInstance) => call('writes', () => write(copy, copy)),
    replace: (_copy: NacosInstance, next: NacosInstance) =>
      call('writes', () => {
        write(next, next);
        return true;
      }),
    generation: () => currentGeneration,
    deregister: (copy: NacosInstance) => call('writes', () => write(copy)),
    hasOverlay: async () => (await call('heartbeats', () => false)).value,
  } as unknown as NacosApi;

  const { background } = fenced();
  const environment = { clock, random: seededRandom(1), logger: silentLogger, background };
  const driver = createDriver(
    {},
    {
      ...environment,
      errorText: (code) => code,
      registry: { addresses, cluster: 'here', pollMinMs: 40 },
    },
    (settings, _environment, events): Servers => {
      failover = events;
      return {
        api,
        address: () => settings.addresses[inUse] ?? assert.fail('no address'),
        subscribe(listener) {
          push = listener;
          return {
            covers: true,
            excess: 0,
            state: '',
            start: () => undefined,
            followFailover: () => void (pushing = inUse),
            want: (locations) => void (subscribed = new Set(locations.map(locationKey))),
            stop: () => Promise.resolve(),
          };
        },
        close: () => Promise.resolve(),
      };
    },
  );
  const changes: RegistryChange[] = [];
  const conditions: RegistryCondition[] = [];
  driver.start(
    { changed: (change) => changes.push(change), condition: (each) => conditions.push(each) },
    { known: 0 },
  );

  return {
    clock,
    driver,
    changes,
    conditions,
    write,
    registered,
    /** What an operator has set, by the name of the service. */
    serviceSettings,
    /** Loses the pushes from now on. */
    unsubscribe: (except: readonly ServiceLocation[] = []) =>
      void (subscribed = new Set(except.map(locationKey))),
    /** Lets only the server in use answer from now on. */
    stopOthers: () => void (others = 'fail'),
    /** The same, but the calls to the others only end with their time limit. */
    freezeOthers: () => void (others = 'hang'),
    /** Freezes one server. After that, it lists its old content for a moment. */
    freeze: (server: number, forMs: number) =>
      void (frozen = { server, untilMs: clock.monotonicMs() + forMs, isNoticed: false }),
    cutConnections: () => failover?.interrupted('other side closed'),
    slowLists: (ms: number) => void (listMs = ms),
    /** Stops the first of two servers, so that the driver changes to the second. */
    failOver: () => {
      [inUse, others] = [1, 'fail'];
      failover?.interrupted('another address answers');
    },
    /** Registers an instance that only this server ever lists. */
    keepAt: (server: number, instance: NacosInstance) =>
      void lists[server]?.set(keyOf(instance), instance),
    /** Lets time pass, and returns the calls of that time by their kind. */
    callsIn: async (ms: number, meanwhile?: () => unknown) => {
      calls = {};
      await Promise.all([meanwhile?.(), clock.advanceAsync(ms)]);
      return calls;
    },
  };
}
