// The conformance group for a registry of several servers: one fails, a name moves, or a load balancer leads to two
// registries. The tests of a kind run at the same time, each with its own driver and proxies.

import { setTimeout as wait } from 'node:timers/promises';
import { afterAll, beforeAll, describe, it, vi, type TestContext } from 'vitest';
import { stampInstance } from '../../daemon/model/stamp.ts';
import { createDriver } from '../../daemon/registry/catalog/drivers.ts';
import { systemClock } from '../../daemon/support/clock.ts';
import { useDns } from '../../daemon/support/dns.fixture.ts';
import { silentLogger } from '../../daemon/support/logger.ts';
import { systemRandom } from '../../daemon/support/random.ts';
import { poll } from '../support/poll.ts';
import { failures, httpProxy, zooKeeperProxy, type Failure } from './faulty-proxy.ts';
import {
  sampleInstance,
  sampleService,
  value,
  type NativeApplication,
} from './native-application.ts';
import { observe, type ObservedDriver } from './observed-driver.ts';

export interface Cluster {
  /** Two of its servers. The application uses the second. */
  readonly urls: readonly [string, string];
  readonly native: NativeApplication;
  /** A server that does not belong to the cluster, and an application there. */
  readonly stranger: { readonly url: string; readonly native: NativeApplication };
  /** Makes the first server itself fail for good: it loses its store, or is frozen. */
  breakFirst(): void;
  /** Where lookups bypass all caches, a proxy cannot play a stale server. The stranger does. */
  readonly isStrangerStale?: boolean;
  /** The driver reads every server, so it need not leave a stale one. */
  readonly readsAll?: boolean;
  readonly credentials?: { readonly token: string };
  readonly options?: Readonly<Record<string, unknown>>;
}

/** Each makes a function that returns the turn of the next request. */
const balancers: Readonly<Record<string, () => () => number>> = {
  'in turn'(request = 0) {
    return () => request++;
  },
  irregularly(request = 0) {
    return () => Math.floor(request++ * Math.SQRT2);
  },
  // A busy machine gets more time, so that a turn outlasts a read. short-turns.test.ts has the other case.
  'anew every few seconds'() {
    let turn = { number: 0, requests: 0, beganMs: performance.now() };
    return () => {
      const lengthMs = ++turn.requests > 100 ? 3_000 : 6_000;
      if (performance.now() - turn.beganMs > lengthMs)
        turn = { number: turn.number + 1, requests: 0, beganMs: performance.now() };
      return turn.number;
    };
  },
};

/** `start` passes what has to be stopped to `closeLater`. */
export function describeSeveralServers(
  kind: string,
  start: (closeLater: <T extends { close(): unknown }>(started: T) => T) => Promise<Cluster>,
): void {
  const started: { close(): unknown }[] = [];
  const names = new Map<string, readonly string[]>();
  let cluster: Cluster;
  let sites = 0;
  vi.setConfig({ maxConcurrency: failures.length + 1 });
  useDns((host) => names.get(host));
  beforeAll(async () => {
    cluster = await start((each) => {
      started.unshift(each);
      return each;
    });
    await register(cluster.native);
  }, 900_000);
  afterAll(async () => {
    for (const each of started) await each.close();
  });

  const proxyOf = async (test: TestContext, ...how: Parameters<typeof httpProxy>) => {
    const proxy = await (kind === 'zookeeper' ? zooKeeperProxy : httpProxy)(...how);
    test.onTestFinished(() => proxy.close());
    return proxy;
  };
  const driverAt = async (
    test: TestContext,
    addresses: readonly string[],
  ): Promise<ObservedDriver> => {
    const { credentials, options = {} } = cluster;
    const registry = {
      addresses,
      cluster: `site${++sites}`,
      pollMinMs: 250,
      ...(credentials && { credentials }),
    };
    const environment = { clock: systemClock, random: systemRandom, logger: silentLogger };
    const observed = observe(createDriver(kind, { registry, options }, environment), { known: 0 });
    test.onTestFinished(() => observed.stop());
    await observed.untilCondition('answering');
    return observed;
  };

  const expectFailover = async (test: TestContext, failure?: Failure): Promise<void> => {
    const isStale = failure === 'is stale';
    const url =
      isStale && cluster.isStrangerStale === true ? cluster.stranger.url : cluster.urls[0];
    const [bad, sound] = [
      await proxyOf(test, () => url),
      await proxyOf(test, () => cluster.urls[1]),
    ];
    const observed = await driverAt(test, [bad.url, sound.url]);
    // A stale proxy repeats the answers to idle polls, which it has to see first.
    await wait(2_000);
    if (failure === undefined) cluster.breakFirst();
    else if (url === cluster.urls[0]) bad.fail(failure);

    // A cluster that has really lost a server may first have to elect a leader.
    const ref = await poll(() => register(cluster.native), 120_000);
    const beganMs = performance.now();
    const written = isStale ? undefined : writeCopy(observed);
    const facts = () => observed.driver.facts();
    // A stale server shows by a change after its first health check, which a busy machine delays.
    const isLeft = async () =>
      facts().address === sound.url || register(cluster.native).then(() => undefined);
    if (isStale && cluster.readsAll !== true) await poll(isLeft, 90_000, 3_000);
    await observed.until(() => observed.instance(ref));
    await written;
    if (isStale && cluster.readsAll === true) return;
    await observed.until(() => facts().address === sound.url || undefined);
    await test.annotate(`went on after ${Math.round((performance.now() - beganMs) / 1_000)} s`);
    test.expect(facts().badServers?.map(({ address }) => address)).toEqual([bad.url]);
    await observed.untilCondition('answering');
    await wait(5_000);
    test.expect(facts().address).toBe(sound.url);
    test.expect(observed.removed).toEqual([]);
  };

  describe.concurrent('goes on at a sound server', () => {
    // ZooKeeper speaks no HTTP.
    const possible = failures.filter((each) => kind !== 'zookeeper' || !each.endsWith('a page'));
    it.for(possible)('if the one in use %s', (failure, test) => expectFailover(test, failure));

    it('if one address of its name hangs', { tags: 'linux' }, async (test) => {
      const bad = await proxyOf(test, () => cluster.urls[0]);
      await proxyOf(test, () => cluster.urls[1], {
        host: '127.0.0.2',
        port: Number(new URL(bad.url).port),
      });
      names.set('both.test', ['127.0.0.1', '127.0.0.2']);
      const observed = await driverAt(test, [bad.url.replace('127.0.0.1', 'both.test')]);
      bad.fail('hangs');
      const ref = await register(cluster.native);
      await observed.until(() => observed.instance(ref));
      test.expect(observed.removed).toEqual([]);
    });
  });

  describe('removes nothing that another server lacks', () => {
    it.concurrent(
      'when its name moves there, although its connections work',
      { tags: 'linux' },
      async (test) => {
        const former = await proxyOf(test, () => cluster.urls[1]);
        await proxyOf(test, () => cluster.stranger.url, {
          host: '127.0.0.2',
          port: Number(new URL(former.url).port),
        });
        const ref = await register(cluster.stranger.native);
        names.set('moves.test', ['127.0.0.1']);
        const observed = await driverAt(test, [former.url.replace('127.0.0.1', 'moves.test')]);
        names.set('moves.test', ['127.0.0.2']);
        await observed.until(() => observed.instance(ref), 120_000);
        await observed.until(() => observed.condition !== 'answering' || undefined);
        test
          .expect(observed.removed.filter(({ instanceId }) => !instanceId.startsWith('copy')))
          .toEqual([]);
      },
    );

    // A session of ZooKeeper stays at one server, and each new connection is a failover.
    if (kind === 'zookeeper') return;
    it.concurrent.for(Object.entries(balancers))(
      'behind a load balancer that chooses %s, and says so',
      async ([, makeTurns], test) => {
        const ref = await register(cluster.stranger.native);
        const backends = [cluster.stranger.url];
        let next = (): number => 0;
        const balancer = await proxyOf(test, () => backends[next() % backends.length]!);
        const observed = await driverAt(test, [balancer.url]);
        await observed.until(() => observed.instance(ref));
        backends.push(cluster.urls[1]);
        next = makeTurns();
        await observed.untilCondition('differing-nodes');
        await wait(15_000);
        const detail = `the servers behind ${balancer.url} seem to differ`;
        test.expect(observed.conditions).toContainEqual(test.expect.objectContaining({ detail }));
        test.expect(observed.condition).not.toBe('answering');
        test
          .expect(observed.removed.filter(({ instanceId }) => !instanceId.startsWith('copy')))
          .toEqual([]);
      },
    );
  });

  it('goes on at a sound server if the one in use really breaks', (test) => expectFailover(test));
}

/** Longer than the tests, which renew nothing. */
const healthCheck = { mode: 'push', port: 0, interval: 300, times: 3, url: '' } as const;

export async function register(native: NativeApplication) {
  return native.registerInstance(
    await native.registerService(sampleService()),
    sampleInstance({ healthCheck }),
  );
}

/** Retries, as the engine does. */
async function writeCopy({ driver }: ObservedDriver): Promise<void> {
  const { signal } = new AbortController();
  const [service, base] = [sampleService(), sampleInstance({ healthCheck })];
  const stamp = {
    originCluster: 'south',
    originService: 's',
    originInstance: base.instanceId,
    epoch: 1,
  };
  const copy = {
    ...base,
    instanceId: `copy-${base.instanceId}`,
    properties: stampInstance({}, stamp, undefined),
  };
  const write = async (): Promise<true> => {
    const { serviceId } = value(await driver.ensureService(service, 'south', signal));
    value(await driver.putInstance(service, { ...copy, serviceId }, signal));
    return true;
  };
  await poll(write, 60_000, 500);
}
