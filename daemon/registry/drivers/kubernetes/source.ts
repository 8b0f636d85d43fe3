// Reads a cluster from the memory of its watches. A poll also checks that the server still answers, because a watch is
// silent both if nothing happens and if the server is gone.

import { isDeepStrictEqual } from 'node:util';
import { Emitter } from '../../../../proto/system/emitter.ts';
import type { Reason } from '../../../model/reason.ts';
import type { Instance } from '../../../model/service.ts';
import {
  snapshotEntries,
  type InformerContext,
  type ListResult,
  type Pacing,
  type Page,
  type PageOutput,
  type Read,
  type ServerHistory,
  type Source,
  type SourceStatus,
  type Tools,
} from '../../assemble.ts';
import type { UnexportedPlaces, RegistryMemory } from '../../driver.ts';
import type { PluginEnvironment } from '../../plugin/definition.ts';
import { isAway, type RegistryError } from '../../result.ts';
import type { HealthCheck } from '../../servers/health-checks.ts';
import type { ClusterClient } from './client.ts';
import type { ClusterWatches } from './cluster-watches.ts';
import { consulAliasEntry } from './codec.ts';
import type { WatchState } from './resource-watch.ts';
import type { Settings } from './settings.ts';
import { confirmedHistory } from './slice-history.ts';
import { groupKeyOf, type Problems } from './view.ts';

/** A chart may give the same wrong annotation to hundreds of Services. */
const maxWarnings = 10;

export interface KubernetesSourceOptions {
  readonly client: ClusterClient;
  readonly watches: ClusterWatches;
  readonly settings: Settings;
  readonly informer: InformerContext<Instance>;
  readonly tools: Tools;
  warnings(): readonly Reason[];
  readonly environment: PluginEnvironment;
}

export class KubernetesSource implements Source<Instance> {
  readonly traits = { realServices: true, markersProveContinuity: true };
  readonly versionChanged = new Emitter();
  readonly #options: KubernetesSourceOptions;
  #version = 'unknown';
  #problems: Problems = { unreachable: [], unexported: [], warnings: [] };
  /** The instances that the last run exported, until the first complete read. */
  #exportedBefore: readonly string[] = [];
  /** How often the watches had listed their objects at the last complete read. */
  #lists = 0;
  /** What the last run knew, until the server has been asked about it. */
  #memory: RegistryMemory | undefined;
  #confirmedHistory: ServerHistory | undefined;
  /** The ids of each group's services at the last complete read, and all of them. */
  readonly #idsByGroup = new Map<string, readonly string[]>();
  #serviceIds: ReadonlySet<string> = new Set();
  #pingDueMs = -Infinity;
  /** Of the cluster's store at the last ping. */
  #revision: number | undefined;
  /** Whether the last poll has asked the server. */
  #pinged = false;
  #costMs: number | undefined;

  constructor(options: KubernetesSourceOptions) {
    const { watches, informer } = options;
    this.#options = options;
    watches.groupChanged.on(() => informer.notified());
    options.client.moved.on(() => informer.interrupted());
    watches.replaced.on(() => this.#contradicted('objects'));
    watches.changed.on(() => informer.hint());
  }

  /** Of the API server, or `unknown`. */
  get version(): string {
    return this.#version;
  }

  get blindSpots(): UnexportedPlaces {
    const { unreachable, unexported } = this.#problems;
    return { unreachable, unexported };
  }

  start(memory: RegistryMemory | undefined): void {
    this.#memory = memory;
    this.#exportedBefore = memory?.exported ?? [];
    this.#options.watches.start();
  }

  stop(): Promise<void> {
    return this.#options.watches.stop();
  }

  async list(_read: Read, output: PageOutput<Instance>): Promise<ListResult> {
    const { watches, informer, environment } = this.#options;
    const pingError = await this.#ping();
    if (pingError === undefined && this.#memory !== undefined) {
      this.#confirmedHistory = await confirmedHistory(this.#options.client, this.#memory);
      this.#memory = undefined;
    }
    const beganMs = environment.clock.monotonicMs();
    const error = pingError ?? this.#neededWatches().find((watch) => watch.error)?.error;
    if (error !== undefined) return this.#failure(error);

    const problems = watches.view.problems();
    // Decoding may have started more watches. Each gives a hint when it has listed its objects.
    const isComplete = this.#neededWatches().every(({ synced }) => synced);
    if (isComplete) {
      const lists = watches.all.reduce((sum, watch) => sum + watch.lists, 0);
      informer.answered();
      this.#emitChanges(output, {
        requestedMs: beganMs,
        lossless: lists === this.#lists,
      });
      this.#lists = lists;
      this.#exportedBefore = [];
      this.#setProblems(problems);
    }
    this.#costMs = environment.clock.monotonicMs() - beganMs;
    return { ok: true, coverage: isComplete ? 'all' : 'partial' };
  }

  readonly checkHealth: HealthCheck<string> = async (server) => {
    const answer = await this.#options.client.probeAt(server, pingPath(this.#options.settings));
    return answer.ok ? { ok: true, value: { revision: revisionOf(answer.value) } } : answer;
  };

  groupOf(serviceId: string): string {
    return groupKeyOf(serviceId);
  }

  /** A poll after a change reads only memory, so a slow server is no reason to delay it. */
  pacing(): Pacing {
    return { maxCostMs: this.#costMs, watched: true, local: !this.#pinged };
  }

  status(): SourceStatus {
    return { address: this.#options.client.servers.current };
  }

  history(): ServerHistory | undefined {
    const { informer, watches } = this.#options;
    const history = informer.synced ? watches.history.latest : this.#confirmedHistory;
    return history && { ...history, lossless: true };
  }

  identity(): string {
    return this.#options.settings.context.server;
  }

  facts(): ReturnType<Source['facts']> {
    const { settings } = this.#options;
    return {
      version: this.#version,
      warnings: [...this.#options.warnings(), ...this.#problems.warnings.slice(0, maxWarnings)],
      findings: {
        login: settings.context.source,
        'copies-in': settings.namespaceOf('{app}'),
        'not-reachable-from-outside': this.#problems.unreachable.join(' ') || 'none',
        ...this.#options.tools.findings,
      },
    };
  }

  #emitChanges(
    output: PageOutput<Instance>,
    read: Required<Pick<Page, 'requestedMs' | 'lossless'>>,
  ): void {
    const { watches, informer } = this.#options;
    let serviceIds: Set<string> | undefined;
    for (const [group, snapshot] of watches.view.takeChanged()) {
      const { services } = snapshot;
      const entries = snapshotEntries(snapshot, informer.cache);
      output.emit({ ...read, group, services, entries, complete: true });

      const before = this.#idsByGroup.get(group) ?? [];
      const ids = services.map(({ serviceId }) => serviceId);
      if (isDeepStrictEqual(ids, before)) continue;
      if (ids.length === 0) this.#idsByGroup.delete(group);
      else this.#idsByGroup.set(group, ids);
      // The informer only looks at a set that it does not know yet.
      serviceIds ??= new Set(this.#serviceIds);
      for (const id of before) serviceIds.delete(id);
      for (const id of ids) serviceIds.add(id);
      this.#serviceIds = serviceIds;
    }
    const aliases = Array.from(watches.view.consulAliases(), consulAliasEntry);
    output.emit({ ...read, serviceIds: this.#serviceIds, entries: aliases, complete: true });
  }

  /** Reads one object if that is due, which shows that the server's store works, too. */
  async #ping(): Promise<RegistryError | undefined> {
    const { client, settings, informer, environment } = this.#options;
    this.#pinged = environment.clock.monotonicMs() >= this.#pingDueMs;
    if (!this.#pinged) return undefined;
    const answer = await client.probe(pingPath(settings));
    if (!answer.ok) return answer.error;
    const revision = revisionOf(answer.value);
    if ((revision ?? Infinity) < (this.#revision ?? 0)) this.#contradicted('revision');
    this.#revision = revision;
    // Counted from the answer, or each poll would wait for a slow server again.
    this.#pingDueMs = environment.clock.monotonicMs() + settings.options.everyMs / 2;
    if (this.#version === 'unknown' || !informer.current) await this.#readVersion();
    return undefined;
  }

  async #readVersion(): Promise<void> {
    const answer = await this.#options.client.probe('/version');
    const { gitVersion } = (answer.ok ? answer.value : {}) as { readonly gitVersion?: unknown };
    const before = this.#version;
    this.#version = typeof gitVersion === 'string' && gitVersion !== '' ? gitVersion : 'unknown';
    if (this.#version !== before) this.versionChanged.emit();
  }

  /** Once, that is a restored backup or a new cluster. Repeatedly, it is a load balancer before two clusters. */
  #contradicted(subject: string): void {
    this.#options.informer.interrupted();
    this.#options.informer.contradicted(subject);
  }

  #neededWatches(): readonly WatchState[] {
    const { all, nodes } = this.#options.watches;
    return nodes !== undefined && this.#isDispensable(nodes)
      ? all.filter((watch) => watch !== nodes)
      : all;
  }

  /**
   * Only Services without another address need the nodes. If we never had permission to read nodes, everything else is
   * synced, unless the last run exported such a Service.
   */
  #isDispensable({ error, synced }: WatchState): boolean {
    if (synced || error?.kind !== 'refused' || error.status !== 403) return false;
    if (this.#exportedBefore.length === 0) return true;
    const unreachable = new Set(this.#options.watches.view.problems().unreachable);
    return !this.#exportedBefore.some((key) => unreachable.has(groupKeyOf(key)));
  }

  #setProblems({ unreachable: services, unexported, warnings }: Problems): void {
    const known = new Set(this.#problems.unreachable);
    this.#problems = { unreachable: services, unexported, warnings };
    if (services.every((key) => known.has(key))) return;
    const { watches, environment } = this.#options;
    const error = watches.nodes?.error;
    const nodes = error?.kind === 'refused' ? { nodes: error.message } : {};
    environment.logger.warn(
      { count: services.length, services: services.slice(0, 10), ...nodes },
      'Services without an address outside of the cluster are not offered to other sites: set registry.options.address to pod where these have a route to the pods',
    );
  }

  /** Adds the remedy to a rejected login or a missing permission. */
  #failure(error: RegistryError): ListResult {
    const { informer, environment } = this.#options;
    if (error.kind === 'failed' ? error.failure.interrupts : isAway(error)) informer.interrupted();
    if (error.kind === 'failed' || ![401, 403].includes(error.status)) return { ok: false, error };
    const detail = environment.errorText(
      error.status === 401 ? 'login' : 'rights',
      error.message || `HTTP ${error.status}`,
    );
    return { ok: false, error: { reason: 'refused-rights', detail, interrupts: false } };
  }
}

function pingPath({ scopes: [scope = ''] }: Settings): string {
  return `/api/v1${scope}/services?limit=1`;
}

function revisionOf(list: unknown): number | undefined {
  const { metadata } = Object(list) as {
    readonly metadata?: { readonly resourceVersion?: unknown };
  };
  return Number(metadata?.resourceVersion) || undefined;
}
