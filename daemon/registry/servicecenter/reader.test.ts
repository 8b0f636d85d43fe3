import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { EtcdWatchListener } from '../../support/etcd/kv.ts';
import { silentLogger } from '../../support/logger.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import type { Instance } from '../../model/service.ts';
import { stampInstance } from '../../model/stamp.ts';
import type { RegistryChange, Span } from '../driver.ts';
import type { ServiceCenterApi } from './api.ts';
import type { WatchedEtcd } from './etcd-watch.ts';
import { serviceCenterSettings } from './options.ts';
import { createReader } from './reader.ts';
import { decodeService } from './wire.ts';

const tenant = { domain: 'default', project: 'default' };
/**
 * How long a find takes for each name. This is more than a name costs, so the interval follows from
 * the number of names.
 */
const nameTakesMs = 0.035;

interface Told {
  readonly atMs: number;
  readonly change: RegistryChange;
  /** When the registry received each instance. */
  readonly spans: readonly (Span | undefined)[];
}

const inEtcd = '/cse-sr/inst/files/default/default/';
/** As the registry calculates it for a service with one instance. */
const revisionOf = (rev: number): string => createHash('sha1').update(`${rev}.1,`).digest('hex');

const stamp = { originCluster: 'beijing', originService: 's', originInstance: 'i', epoch: 1 };

/**
 * A registry with one instance of each service. Its answers take time. The instances are copies,
 * because changes by applications make all rounds faster.
 */
class Scene {
  readonly clock = new VirtualClock();
  readonly told: Told[] = [];
  /** How many names each find requested. */
  readonly finds: number[] = [];
  readonly instances = new Map<string, { rev: number; ids: string[]; status: string }>();
  /** The version of the server. */
  version = '1';
  totalsAsked = 0;
  /** How much longer the next find takes. */
  stallMs = 0;
  /** Number of instances in all answers. */
  answered = 0;
  readonly #reader;
  #watch: EtcdWatchListener | undefined;
  /** Names whose change the etcd has reported, but the registry's cache does not have yet. */
  readonly #stale = new Map<string, { rev: number; ids: string[]; status: string }>();

  readonly #by: 'copies' | 'applications';

  constructor(serviceCount = 500, by: 'copies' | 'applications' = 'copies', etcd: string[] = []) {
    this.#by = by;
    for (let index = 0; index < serviceCount; index += 1) {
      this.instances.set(`s${index}`, { rev: 1, ids: [`i${index}`], status: 'UP' });
    }
    this.#reader = createReader(
      this.#api(),
      serviceCenterSettings({ addresses: ['http://127.0.0.1:1'], pollMinMs: 20, etcd }),
      {
        clock: this.clock,
        random: { next: () => 0.5 },
        logger: silentLogger,
        connect: () => this.#etcd(),
      },
      () => 'http://127.0.0.1:1',
    );
    this.#reader.start({
      changed: (change) =>
        this.told.push({
          atMs: this.clock.monotonicMs(),
          change,
          spans: change.instances.map((each) => change.since?.(each)),
        }),
      condition: () => undefined,
    });
  }

  change(service: string, to: Partial<{ ids: string[]; status: string }>): number {
    const before = this.instances.get(service)!;
    this.instances.set(service, { ...before, ...to, rev: before.rev + 1 });
    if (this.#watch !== undefined) {
      this.#stale.set(service, before);
      this.clock.after(5, () => this.#stale.delete(service));
      this.#watch.changed(
        [{ type: 'delete', key: `${inEtcd}${service}/i`, changedRevision: 1 }],
        1,
      );
    }
    return this.clock.monotonicMs();
  }

  /** Registers a copy of ours that is removed before anybody reads it. */
  comeAndGo(serviceId: string): number {
    const healthCheck = { mode: 'push', port: 0, interval: 30, times: 3, url: '' } as const;
    const instance = { serviceId, instanceId: 'copy', healthCheck } as unknown as Instance;
    this.#reader.registered(tenant, instance);
    return this.clock.monotonicMs();
  }

  /** Returns the time from `sinceMs` until a change was reported that `wanted` accepts. */
  async delay(sinceMs: number, wanted: (change: RegistryChange) => boolean): Promise<number> {
    const found = (): Told | undefined =>
      this.told.find(({ atMs, change }) => atMs >= sinceMs && wanted(change));
    expect(await this.clock.runUntil(() => found() !== undefined, 20_000)).toBe(true);
    return found()!.atMs - sinceMs;
  }

  async settle(): Promise<void> {
    await this.clock.advanceAsync(10_000);
    this.finds.length = 0;
  }

  awaited(isAwaited: boolean): void {
    this.#reader.awaited(isAwaited);
  }

  /** All connections were cut while nothing was asked. */
  interrupted(): void {
    this.#reader.interrupted();
  }

  get foundVersion(): string | undefined {
    return this.#reader.capabilities?.version;
  }

  async stop(): Promise<void> {
    const stopped = this.#reader.stop();
    // A round in progress still waits for its answers.
    await this.clock.advanceAsync(1_000);
    await stopped;
  }

  get intervalMs(): number {
    return this.#reader.loop.intervalMs ?? NaN;
  }

  #etcd(): WatchedEtcd {
    return {
      watch: (prefix, _from, listener) => {
        if (prefix === inEtcd) this.#watch = listener;
        this.clock.after(1, () => listener.started?.());
        return { stop: () => undefined };
      },
      read: async (prefix) => {
        const { rev } = this.instances.get(prefix.slice(inEtcd.length, -1))!;
        return { entries: [{ changedRevision: rev } as never], revision: rev };
      },
      close: () => undefined,
    };
  }

  #api(): ServiceCenterApi {
    const takes = (ms: number): Promise<void> =>
      new Promise((resolve) => this.clock.after(ms, resolve));
    const instanceOf = (
      serviceId: string,
      instanceId: string,
      status: string,
      rev: number,
    ): unknown => ({
      ...{ serviceId, instanceId, status, endpoints: [`rest://127.0.0.1:${serviceId.slice(1)}`] },
      healthCheck: { mode: 'push', interval: 30, times: 3 },
      properties:
        this.#by === 'copies'
          ? stampInstance({ rev: String(rev) }, stamp, undefined)
          : { rev: String(rev) },
    });
    const listed = (serviceId: string): ReturnType<typeof decodeService> =>
      decodeService({ serviceId, serviceName: serviceId, appId: 'app', version: '1.0.0' }, tenant);
    const never = (): never => {
      throw new Error('not to be called here');
    };
    return {
      version: async () => ({
        ok: true,
        value: { version: this.version, config: { enableCache: true } },
      }),
      listServices: never,
      listAgain: async () => ({ ok: true, value: [...this.instances.keys()].map(listed) }),
      service: async (_tenant, serviceId) => ({ ok: true, value: listed(serviceId) }),
      batchFind: async (_tenant, names, noCache) => {
        this.finds.push(names.length);
        const { stallMs } = this;
        this.stallMs = 0;
        await takes(names.length * nameTakesMs + stallMs);
        this.#reader.answered();
        return {
          ok: true,
          value: names.map(({ key: { name }, rev }) => {
            const cached = noCache ? undefined : this.#stale.get(name);
            const { rev: now, ids, status } = cached ?? this.instances.get(name)!;
            if (rev === revisionOf(now)) return { kind: 'same' };
            const instances = ids.map((id) => instanceOf(name, id, status, now));
            this.answered += instances.length;
            return { kind: 'updated', rev: revisionOf(now), instances };
          }),
        };
      },
      instances: async (_tenant, serviceId) => ({
        ok: true,
        value: this.instances.get(serviceId)!.ids.map((instanceId) => ({ instanceId })) as never,
      }),
      instance: never,
      tags: async () => ({ ok: true, value: {} }),
      schemas: async () => ({ ok: true, value: [] }),
      statistics: async () => {
        this.totalsAsked += 1;
        const all = [...this.instances.values()];
        const instances = all.reduce((sum, { ids }) => sum + ids.length, 0);
        return { ok: true, value: { services: all.length, instances } };
      },
      dump: async () => ({
        ok: false,
        trouble: { kind: 'refused', status: 403, code: '403001', message: 'no rights' },
      }),
      raw: async () => ({ kind: 'ok', status: 200, body: undefined, summary: '' }),
    };
  }
}

describe('reader of a large registry', () => {
  const isOf = (service: string) => (change: RegistryChange) =>
    change.instances.some(({ serviceId }) => serviceId === service);

  it('notices repeated changes at once, and all others within a round', async () => {
    const scene = new Scene(1_200);
    await scene.settle();
    expect(scene.intervalMs).toBeGreaterThan(200);

    const first = await scene.delay(scene.change('s7', { status: 'DOWN' }), isOf('s7'));
    expect(first).toBeLessThan(scene.intervalMs + 100);
    for (let again = 0; again < 5; again += 1) {
      await scene.clock.advanceAsync(90 + again * 13);
      const status = again % 2 === 0 ? 'UP' : 'DOWN';
      const delayMs = await scene.delay(scene.change('s7', { status }), isOf('s7'));
      // Either a glance, every 20 ms, or the find of a full round in progress.
      expect(delayMs).toBeLessThan(65);
    }
    await scene.stop();
  });

  it('reads names that changed recently before each round', async () => {
    const scene = new Scene(500, 'applications');
    await scene.settle();
    scene.change('s7', { status: 'DOWN' });
    await scene.settle();
    scene.change('s7', { status: 'UP' });
    await scene.clock.advanceAsync(1_000);
    expect(scene.finds.slice(-6).join(' ')).toMatch(/^(1 500 1 500 1 500|500 1 500 1 500 1)$/);
    await scene.stop();
  });

  it('notices changes of other services soon while applications change something', async () => {
    const scene = new Scene(1_200, 'applications');
    await scene.settle();
    await scene.delay(scene.change('s7', { status: 'DOWN' }), isOf('s7'));
    // The round in progress still sets the interval.
    await scene.clock.advanceAsync(100);
    for (let other = 100; other < 1_200; other += 130) {
      const service = `s${other}`;
      const delayMs = await scene.delay(scene.change(service, { status: 'DOWN' }), isOf(service));
      // A round takes 42 ms, and the pause takes half of that.
      expect(delayMs).toBeLessThan(120);
      await scene.clock.advanceAsync(other);
    }
    await scene.clock.advanceAsync(15_000);
    expect(scene.intervalMs).toBeGreaterThan(200);
    await scene.stop();
  });

  describe('with large services that change all the time', () => {
    const large = Array.from({ length: 100 }, (_, index) => `s${index}`);
    const ids = Array.from({ length: 100 }, (_, index) => `i${index}`);

    async function churn(scene: Scene, forMs: number): Promise<void> {
      for (let atMs = 0; atMs < forMs; atMs += 100) {
        for (const name of large) scene.change(name, { ids });
        await scene.clock.advanceAsync(100);
      }
    }

    it('limits how much it reads of them, but reads each within five seconds, and notices others at once', async () => {
      const scene = new Scene();
      await scene.settle();
      await churn(scene, 10_000);
      scene.answered = 0;
      scene.told.length = 0;
      await churn(scene, 20_000);
      // Without a budget, each of about a hundred rounds would read 10,000 instances.
      expect(scene.answered).toBeLessThan(80_000);
      const lastMs = scene.clock.monotonicMs();
      for (const name of large) {
        const toldMs = scene.told
          .filter(({ change }) => change.instances.some(({ serviceId }) => serviceId === name))
          .map(({ atMs }) => atMs);
        const gaps = [...toldMs, lastMs].map((atMs, index) => atMs - (toldMs[index - 1] ?? atMs));
        expect(Math.max(...gaps)).toBeLessThan(6_000);
      }
      const isQuiet = (change: RegistryChange): boolean =>
        change.instances.some(({ serviceId }) => serviceId === 's490');
      const delayMs = await scene.delay(scene.change('s490', { status: 'DOWN' }), isQuiet);
      expect(delayMs).toBeLessThan(scene.intervalMs * 1.5);
      await scene.stop();
    });

    it('reports no removal if the rest of the registry is lost meanwhile', async () => {
      const scene = new Scene();
      await scene.settle();
      await churn(scene, 10_000);
      for (const name of scene.instances.keys()) scene.change(name, { ids: [] });
      await scene.clock.advanceAsync(20_000);
      expect(scene.told.flatMap(({ change }) => change.removedInstances)).toEqual([]);
      await scene.stop();
    });
  });

  it('notices the loss of a copy that somebody removed before any reading contained it', async () => {
    const scene = new Scene();
    await scene.settle();
    const isGone = ({ removedInstances }: RegistryChange): boolean =>
      removedInstances.some(({ instanceId }) => instanceId === 'copy');
    for (let time = 0; time < 3; time++) {
      const delayMs = await scene.delay(scene.comeAndGo('s7'), isGone);
      expect(delayMs).toBeLessThan(scene.intervalMs * 1.5);
    }
    await scene.stop();
  });

  it('reads rarely while nobody waits, and at once when somebody does', async () => {
    const scene = new Scene();
    await scene.settle();
    scene.awaited(false);
    await scene.clock.advanceAsync(1_000);
    scene.finds.length = 0;
    await scene.clock.advanceAsync(9_000);
    expect(scene.finds.length).toBeLessThanOrEqual(11);
    // With a longer silence, removals would be doubtful.
    expect(scene.finds.length).toBeGreaterThanOrEqual(9);
    scene.awaited(true);
    const isOf = (change: RegistryChange): boolean => change.instances.length > 0;
    const delayMs = await scene.delay(scene.change('s7', { status: 'DOWN' }), isOf);
    expect(delayMs).toBeLessThan(100);
    await scene.stop();
  });

  it('notices that the server was updated, even if it was never seen away', async () => {
    const scene = new Scene(5);
    await scene.settle();
    expect(scene.foundVersion).toBe('1');
    scene.version = '2';
    scene.interrupted();
    await scene.settle();
    expect(scene.foundVersion).toBe('2');
    await scene.stop();
  });

  it('reads only in full rounds again when nothing changes', async () => {
    const scene = new Scene(1_200);
    await scene.settle();
    scene.change('s7', { status: 'DOWN' });
    await scene.clock.advanceAsync(5_000);
    expect(scene.finds).toContain(1);
    await scene.clock.advanceAsync(30_000);
    scene.finds.length = 0;
    await scene.clock.advanceAsync(3_000);
    expect(scene.finds.length).toBeGreaterThan(0);
    expect(scene.finds).not.toContain(1);
    await scene.stop();
  });

  it('reports a removal early if the totals show that nothing else is missing', async () => {
    const scene = new Scene(1_200);
    await scene.settle();
    scene.change('s7', { status: 'DOWN' });
    await scene.clock.advanceAsync(1_000);
    const isGone = ({ removedInstances }: RegistryChange): boolean => removedInstances.length > 0;
    for (let again = 0; again < 5; again += 1) {
      await scene.clock.advanceAsync(80 + again * 17);
      const delayMs = await scene.delay(scene.change('s7', { ids: [] }), isGone);
      // A full round in progress reports it at its end.
      expect(delayMs).toBeLessThan(75);
      await scene.clock.advanceAsync(80);
      scene.change('s7', { ids: ['i7'] });
    }
    // The totals are not needed for removals that a full round decides anyway.
    expect(scene.totalsAsked).toBeGreaterThan(0);
    await scene.stop();
  });

  it.each([
    ['a glance', 'copies'],
    ['a burst of changes', 'applications'],
  ] as const)('reports no removal after %s if the registry has lost everything', async (_, by) => {
    const scene = new Scene(500, by);
    await scene.settle();
    for (const name of ['s1', 's2', 's3']) scene.change(name, { status: 'DOWN' });
    await scene.clock.advanceAsync(1_000);
    for (const name of scene.instances.keys()) scene.change(name, { ids: [] });
    await scene.clock.advanceAsync(30_000);
    expect(scene.told.flatMap(({ change }) => change.removedInstances)).toEqual([]);
    await scene.stop();
  });
});

describe('reader that follows the etcd', () => {
  const following = async (): Promise<Scene> => {
    const scene = new Scene(500, 'applications', ['http://127.0.0.1:1']);
    await scene.settle();
    // Halfway between two rounds.
    await scene.clock.runUntil(() => scene.finds.includes(500), 2_000);
    await scene.clock.advanceAsync(400);
    return scene;
  };
  const has =
    (service: string) =>
    ({ instances }: RegistryChange): boolean =>
      instances.some(({ serviceId }) => serviceId === service);

  it('reports changes in a row without a pause, before the cache of the registry has them', async () => {
    const scene = await following();
    for (const service of ['s1', 's2', 's3']) {
      expect(
        await scene.delay(scene.change(service, { status: 'DOWN' }), has(service)),
      ).toBeLessThan(0.1);
    }
    await scene.stop();
  });

  it('dates a change by the report, and not by the last round', async () => {
    const scene = await following();
    const changedMs = scene.clock.nowMs();
    await scene.delay(scene.change('s1', { status: 'DOWN' }), has('s1'));
    const { spans } = scene.told.findLast((told) => has('s1')(told.change))!;
    const { fromMs, toMs } = spans[0]!;
    expect(fromMs).toBeLessThanOrEqual(changedMs);
    expect(toMs).toBeGreaterThanOrEqual(changedMs);
    expect(toMs - fromMs).toBeLessThan(25);
    await scene.stop();
  });

  it('does not trust the time of a report after rounds were missed', async () => {
    const scene = await following();
    scene.stallMs = 5_000;
    await scene.clock.advanceAsync(4_000);
    await scene.delay(scene.change('s1', { status: 'DOWN' }), has('s1'));
    const { fromMs, toMs } = scene.told.findLast((told) => has('s1')(told.change))!.spans[0]!;
    expect(toMs - fromMs).toBeGreaterThan(5_000);
    await scene.stop();
  });

  it('does not ask again for names that have just changed', async () => {
    const scene = await following();
    await scene.delay(scene.change('s1', { status: 'DOWN' }), has('s1'));
    scene.finds.length = 0;
    await scene.clock.advanceAsync(3_000);
    expect(new Set(scene.finds)).toEqual(new Set([500]));
    await scene.stop();
  });

  it('reads a name that had to rest as soon as it may, between two rounds', async () => {
    const scene = await following();
    const ids = Array.from({ length: 4_100 }, (_, index) => `i${index}`);
    await scene.delay(scene.change('s1', { ids }), has('s1'));
    await scene.clock.advanceAsync(1);
    const delayMs = await scene.delay(scene.change('s1', { status: 'DOWN' }), has('s1'));
    expect(delayMs).toBeGreaterThan(20);
    expect(delayMs).toBeLessThan(100);
    await scene.stop();
  });
});
