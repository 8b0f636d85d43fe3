// A driver with a model of its registry and the etcd behind it, on a virtual clock.

import { createHash } from 'node:crypto';
import { expect } from 'vitest';
import type { EtcdWatchListener } from '../../../support/etcd/kv.ts';
import { sleep } from '../../../support/clock.ts';
import {
  sampleInstance,
  sampleService,
} from '../../../driver-kit/conformance/native-application.ts';
import { stampInstance } from '../../../model/stamp.ts';
import type { RegistryChange, Span } from '../../driver.ts';
import type { Answer } from '../../http/answer.ts';
import type { Call } from './client.ts';
import { driverWith, ok, refused } from './driver.fixture.ts';
import type { WatchedEtcd } from './etcd-watch.ts';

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

interface Asked {
  readonly service: { readonly serviceName: string };
  readonly rev: string;
}

interface Report {
  readonly atMs: number;
  readonly change: RegistryChange;
  /** When the registry received each instance. */
  readonly spans: readonly (Span | undefined)[];
}

const inEtcd = '/cse-sr/inst/files/default/default/';
const revisions: string[] = [];
/** As the registry calculates it for a service with one instance. Every poll needs it for every name. */
const revisionOf = (rev: number): string =>
  (revisions[rev] ??= createHash('sha1').update(`${rev}.1,`).digest('hex'));

const stamp = { originCluster: 'beijing', originService: 's', originInstance: 'i', epoch: 1 };

/**
 * A registry with one instance of each service. Its answers take time. The instances are copies,
 * because changes by applications make all polls faster.
 */
export class Scene {
  readonly clock;
  readonly interrupt;
  readonly reports: Report[] = [];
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
  lists = 0;
  /** The paths of all calls. */
  readonly calls: string[] = [];
  /** The number of changes that its metrics show; `undefined` if it has no metrics. */
  events: number | undefined;
  readonly #driver;
  /** The driver sends the same body again while nothing changes. */
  readonly #parsed = new WeakMap<Buffer, readonly Asked[]>();
  #watch: EtcdWatchListener | undefined;
  /** Names whose change the etcd has reported, but the registry's cache does not have yet. */
  readonly #stale = new Map<string, Content>();

  readonly #by: 'copies' | 'applications';

  constructor(serviceCount = 500, by: 'copies' | 'applications' = 'copies', etcd: string[] = []) {
    this.#by = by;
    for (let index = 0; index < serviceCount; index += 1) {
      this.instances.set(`s${index}`, { rev: 1, ids: [`i${index}`], status: 'UP' });
    }
    const options = { pollMinMs: 20, etcd };
    const running = driverWith(
      (call) => this.#answer(call),
      options,
      () => this.#etcd(),
    );
    this.clock = running.clock;
    this.interrupt = running.interrupt;
    this.#driver = running.driver;
    this.#driver.start({
      changed: (change) =>
        this.reports.push({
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
    if (this.events !== undefined) this.events += 1;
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
  async comeAndGo(serviceId: string): Promise<number> {
    const key = { ...tenant, environment: '', app: 'app', name: serviceId, version: '1.0.0' };
    const properties = stampInstance({}, stamp, undefined);
    const copy = sampleInstance({ serviceId, instanceId: 'copy', properties });
    const { signal } = new AbortController();
    expect(await this.#driver.putInstance(key, copy, signal)).toMatchObject({ ok: true });
    return this.clock.monotonicMs();
  }

  /** Asks the registry for a new service, whatever it answers. */
  async createService(): Promise<void> {
    await this.#driver.ensureService(sampleService(), 'beijing', new AbortController().signal);
  }

  /** Returns the time from `sinceMs` until a change was reported that `wanted` accepts. */
  async delay(sinceMs: number, wanted: (change: RegistryChange) => boolean): Promise<number> {
    const found = (): Report | undefined =>
      this.reports.find(({ atMs, change }) => atMs >= sinceMs && wanted(change));
    expect(await this.clock.runUntil(() => found() !== undefined, 20_000)).toBe(true);
    return (found()?.atMs ?? NaN) - sinceMs;
  }

  async settle(): Promise<void> {
    await this.clock.advanceAsync(10_000);
    this.finds.length = 0;
  }

  awaited(isAwaited: boolean): void {
    this.#driver.awaited?.(isAwaited);
  }

  get foundVersion(): string | undefined {
    return this.#driver.facts().version;
  }

  get feed(): string | undefined {
    return this.#driver.facts().findings['change-feed'];
  }

  async stop(): Promise<void> {
    const stopped = this.#driver.stop();
    // A poll in progress still waits for its answers.
    await this.clock.advanceAsync(1_000);
    await stopped;
  }

  get intervalMs(): number {
    return this.#driver.facts().intervalMs ?? NaN;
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

  #answer({ method, path, body }: Call): Answer | Promise<Answer> {
    const listed = (serviceId: string): object => ({
      serviceId,
      serviceName: serviceId,
      appId: 'app',
      version: '1.0.0',
    });
    this.calls.push(path);
    if (path === '/metrics' && this.events !== undefined) {
      const labels = 'instance="10.0.0.1:30100",prefix="/cse-sr/inst/files/"';
      return ok(`# HELP\nservice_center_db_backend_event_total{${labels}} ${this.events}\n`);
    }
    if (Buffer.isBuffer(body)) return this.#find(body, path.includes('noCache'));
    if (path.endsWith('/version'))
      return ok({ version: this.version, config: { enableCache: true } });
    if (path.endsWith('/microservices?noCache=1')) {
      this.lists += 1;
      return ok({ services: [...this.instances.keys()].map(listed) });
    }
    if (path.endsWith('=statistics')) {
      this.totalsAsked += 1;
      const count = [...this.instances.values()].reduce((sum, { ids }) => sum + ids.length, 0);
      return ok({ statistics: { instances: { count } } });
    }
    const [, serviceId] = /\/microservices\/([^/?]+)/.exec(path) ?? [];
    if (serviceId === undefined) return refused(403, '403001');
    if (!this.instances.has(serviceId)) return refused(400, '400012');
    if (method === 'POST') return ok();
    if (path.includes('/instances/')) return refused(400, '400017');
    const instances = this.#of(serviceId).ids.map((instanceId) => ({ serviceId, instanceId }));
    return ok({ service: listed(serviceId), instances });
  }

  async #find(body: Buffer, noCache: boolean): Promise<Answer> {
    const names =
      this.#parsed.get(body) ?? (JSON.parse(String(body)) as { services: Asked[] }).services;
    this.#parsed.set(body, names);
    this.finds.push(names.length);
    const { stallMs } = this;
    this.stallMs = 0;
    await sleep(this.clock, names.length * nameTakesMs + stallMs);
    const notModified: number[] = [];
    const updated: object[] = [];
    for (const [index, { service, rev }] of names.entries()) {
      const serviceId = service.serviceName;
      const content = (noCache ? undefined : this.#stale.get(serviceId)) ?? this.#of(serviceId);
      if (rev === revisionOf(content.rev)) notModified.push(index);
      else {
        const instances = content.ids.map((id) => this.#instanceOf(serviceId, id, content));
        this.answered += instances.length;
        updated.push({ index, rev: revisionOf(content.rev), instances });
      }
    }
    return ok({ services: { notModified, updated } });
  }

  #instanceOf(serviceId: string, instanceId: string, { status, rev }: Content): object {
    const own = { rev: String(rev) };
    return {
      serviceId,
      instanceId,
      status,
      endpoints: [`rest://127.0.0.1:${serviceId.slice(1)}`],
      healthCheck: { mode: 'push', interval: 30, times: 3 },
      properties: this.#by === 'copies' ? stampInstance(own, stamp, undefined) : own,
    };
  }
}
