// Tells this run and a later one whether a backup may have been restored. Each server registers itself when it starts. And one whose
// etcd was restored under it goes on listing the lost instances from its cache, because no event has removed them.

import type { Clock } from '../../../support/clock.ts';
import type { Cached, InformerContext, ServerHistory } from '../../assemble.ts';
import type { RegistryMemory } from '../../driver.ts';
import { eachLimited } from '../../each-limited.ts';
import { KnownServers } from '../../servers/known-servers.ts';
import { codes, isRefusal, type ServiceCenterApi } from './api.ts';
import type { Tenant } from './options.ts';
import { registeredIn } from './wire.ts';

const home: Tenant = { domain: 'default', project: 'default' };
/** Another server may start without our noticing. While no instance changes, nothing is asked. */
const refreshMs = 30_000;
/** A server rebuilds its cache about this often, and then shows no sign of a restored etcd any more. */
const cacheRebuildMs = 120_000;
const concurrency = 8;
/** An instance id that a server has made: a UUID of version 1, whose second half is chosen at its start. */
const generatedId = /\/[\da-f]{12}1[\da-f]{3}([89ab][\da-f]{15})$/;

const instancesPath = (serviceId: string): string =>
  `/registry/microservices/${encodeURIComponent(serviceId)}/instances`;

interface ServerRunOptions {
  readonly api: Pick<ServiceCenterApi, 'raw' | 'metrics' | 'address'>;
  readonly informer: Pick<InformerContext, 'cacheOf' | 'afterGap' | 'synced'>;
  readonly clock: Clock;
  /** Another database answers. */
  readonly onReplaced: () => void;
}

export class ServerRun {
  /** What the last run knew, until the first read is reported. */
  memory: RegistryMemory | undefined;
  /** By their registrations, oldest first. */
  readonly servers: KnownServers;
  readonly #options: ServerRunOptions;
  readonly #tenants: readonly Tenant[];
  #markers: readonly unknown[] = [];
  #run: string | undefined;
  #isRestored = false;
  #dueMs = -Infinity;
  #staleUntilMs = -Infinity;

  constructor(options: ServerRunOptions, tenants: readonly Tenant[]) {
    this.#options = options;
    this.#tenants = tenants;
    const read = async (): Promise<string[] | undefined> => {
      const own = await this.#instancesAt(home, '/registry/health?noCache=1');
      return own?.map((each) => `${registeredIn(each)}/${String(each?.instanceId)}`).sort();
    };
    this.servers = new KnownServers(read, options.onReplaced);
  }

  get history(): ServerHistory | undefined {
    const run = this.#run ?? this.#makerOfNewestId();
    return run === undefined ? undefined : { run, unbrokenSince: this.#isRestored ? Infinity : 0 };
  }

  /** Whether the server's cache may list what its etcd has lost. Such a read would pass for proof that the data was kept. */
  get doubtsCache(): boolean {
    const { informer, clock } = this.#options;
    return (informer.synced && informer.afterGap) || clock.monotonicMs() < this.#staleUntilMs;
  }

  /** Takes instances of one tenant that its etcd lacks after a gap. One service is enough to show a stale cache. */
  async checkCache(absent: readonly Cached[]): Promise<void> {
    const first = absent.find(({ deregistered }) => !deregistered);
    if (first === undefined) return;
    const cached = await this.#instancesAt(first.ref, instancesPath(first.serviceId));
    if (cached?.some((each) => each?.instanceId === first.instanceId) === true)
      this.#staleUntilMs = this.#options.clock.monotonicMs() + cacheRebuildMs;
  }

  /** Runs after each poll. */
  async update(): Promise<void> {
    const { informer, clock } = this.#options;
    if (informer.synced) this.memory = undefined;
    if (!informer.afterGap && clock.monotonicMs() < this.#dueMs) return;
    this.#dueMs = clock.monotonicMs() + refreshMs;
    const markers = this.#tenants.map((tenant) => informer.cacheOf(tenant).markers());
    if (!informer.afterGap && markers.every((each, at) => each === this.#markers[at])) return;
    this.#markers = markers;
    this.#run = await this.#readRun();
    const awayMs = clock.nowMs() - (this.memory?.endedByMs ?? Infinity);
    this.#isRestored =
      this.history !== undefined &&
      (awayMs > cacheRebuildMs || (await this.#mayCacheHaveMissing()));
  }

  /** At a start, only an id from after the last run shows that its server has not ended in between. */
  #makerOfNewestId(): string | undefined {
    const known = (this.memory?.witnesses ?? []).map((each) => Number.parseInt(each, 10));
    const knownUntil = Math.max(0, ...known);
    return this.#tenants
      .flatMap((tenant) => this.#options.informer.cacheOf(tenant).markers())
      .filter(
        (each) =>
          Number.parseInt(each, 10) > knownUntil &&
          this.memory?.exported?.includes(each.split(' ')[1] ?? '') !== true,
      )
      .flatMap((each) => generatedId.exec(each)?.[1] ?? [])[0];
  }

  async #readRun(): Promise<string | undefined> {
    await this.servers.areReplaced();
    // Only the newest counts, because a server that has ended stays listed for a lease.
    const run = this.servers.names.at(-1);
    if (run !== undefined) return run;
    // The self-registration can be off. 1.4.8 has no metrics either, which leaves its ids.
    const { api } = this.#options;
    const metrics = await api.metrics(api.address);
    return metrics.ok ? /^process_start_time_seconds (\S+)/m.exec(metrics.value)?.[1] : undefined;
  }

  async #mayCacheHaveMissing(): Promise<boolean> {
    let mayHave = false;
    for (const tenant of this.#tenants) {
      const cache = this.#options.informer.cacheOf(tenant);
      const missing = new Set(this.memory?.exported?.filter((key) => cache.get(key) === undefined));
      const serviceIds = new Set(Array.from(missing, (key) => key.split('/', 1)[0] ?? ''));
      await eachLimited([...serviceIds], concurrency, async (id) => {
        if (mayHave) return;
        const cached = await this.#instancesAt(tenant, instancesPath(id));
        mayHave ||=
          cached?.some((each) => missing.has(`${id}/${String(each?.instanceId)}`)) ?? true;
      });
    }
    return mayHave;
  }

  /** Returns `undefined` if the server does not say. */
  async #instancesAt(
    tenant: Tenant,
    path: string,
  ): Promise<readonly ({ readonly instanceId?: unknown } | null)[] | undefined> {
    const answer = await this.#options.api.raw(tenant, 'GET', path);
    if (answer.kind !== 'ok') return isRefusal(answer, codes.serviceGone) ? [] : undefined;
    const { instances = [] } = (answer.body ?? {}) as { readonly instances?: unknown };
    return Array.isArray(instances) ? instances : undefined;
  }
}
