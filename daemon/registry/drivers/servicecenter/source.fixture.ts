// A reader with a model of its registry and the etcd behind it, on a virtual clock.

import { createHash } from 'node:crypto';
import { expect } from 'vitest';
import type { EtcdWatchListener } from '../../../support/etcd/kv.ts';
import { silentLogger } from '../../../support/logger.ts';
import { VirtualClock } from '../../../support/virtual-clock.ts';
import type { Instance } from '../../../model/service.ts';
import { stampInstance } from '../../../model/stamp.ts';
import type { RegistryChange, Span } from '../../driver.ts';
import type { ServiceCenterApi } from './api.ts';
import type { WatchedEtcd } from './etcd-watch.ts';
import { serviceCenterSettings } from './options.ts';
import { createReader } from './source.ts';
import { decodeService } from './wire.ts';

const tenant = { domain: 'default', project: 'default' };
/**
 * How long a find takes for each name. This is more than a name costs, so the interval follows from
 * the number of names.
 */
const nameTakesMs = 0.035;

interface Content {
  readonly rev: number;
  readonly ids: string[];
  readonly status: string;
}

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
export class Scene {
  readonly clock = new VirtualClock();
  readonly told: Told[] = [];
  /** How many names each find requested. */
  readonly finds: number[] = [];
  readonly instances = new Map<string, Content>();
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
  readonly #stale = new Map<string, Content>();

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
    const before = this.#of(service);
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
    const instance = {
      serviceId,
      instanceId: 'copy',
      healthCheck,
      properties: {},
    } as unknown as Instance;
    this.#reader.registered(tenant, instance);
    return this.clock.monotonicMs();
  }

  /** Returns the time from `sinceMs` until a change was reported that `wanted` accepts. */
  async delay(sinceMs: number, wanted: (change: RegistryChange) => boolean): Promise<number> {
    const found = (): Told | undefined =>
      this.told.find(({ atMs, change }) => atMs >= sinceMs && wanted(change));
    expect(await this.clock.runUntil(() => found() !== undefined, 20_000)).toBe(true);
    return (found()?.atMs ?? NaN) - sinceMs;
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

  #of(service: string): Content {
    const content = this.instances.get(service);
    if (content === undefined) throw new Error(`no service ${service}`);
    return content;
  }

  #etcd(): WatchedEtcd {
    return {
      watch: (prefix, _from, listener) => {
        if (prefix === inEtcd) this.#watch = listener;
        this.clock.after(1, () => listener.started?.());
        return { stop: () => undefined };
      },
      read: async (prefix) => {
        const { rev } = this.#of(prefix.slice(inEtcd.length, -1));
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
      serviceId,
      instanceId,
      status,
      endpoints: [`rest://127.0.0.1:${serviceId.slice(1)}`],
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
            const { rev: now, ids, status } = cached ?? this.#of(name);
            if (rev === revisionOf(now)) return { kind: 'same' };
            const instances = ids.map((id) => instanceOf(name, id, status, now));
            this.answered += instances.length;
            return { kind: 'updated', rev: revisionOf(now), instances };
          }),
        };
      },
      instances: async (_tenant, serviceId) => ({
        ok: true,
        value: this.#of(serviceId).ids.map((instanceId) => ({ instanceId })) as never,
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
        error: { kind: 'refused', status: 403, code: '403001', message: 'no rights' },
      }),
      raw: async () => ({ kind: 'ok', status: 200, body: undefined, summary: '' }),
    };
  }
}
