// One replica of the model: the real election, fence, hand-over and store on a simulated process, network
// and disk. A simple loop that writes what is missing takes the place of the sync engine.

import { fenceDriver } from '../../../daemon/ha/election/fence.ts';
import { Leadership } from '../../../daemon/ha/election/leadership.ts';
import { watchRegistryHealth } from '../../../daemon/ha/election/registry-health.ts';
import type { GossipPool } from '../../../daemon/mesh/gossip/pool.ts';
import { because } from '../../../daemon/model/reason.ts';
import type { RegistryDriver } from '../../../daemon/registry/driver.ts';
import { EtcdHeldList } from '../../../daemon/store/etcd/held.ts';
import { createEtcdStore, type EtcdStore } from '../../../daemon/store/etcd/store.ts';
import type { Mapping } from '../../../daemon/store/ports.ts';
import { silentLogger } from '../../../daemon/support/logger.ts';
import type { Random } from '../../../daemon/support/random.ts';
import type { VirtualClock } from '../../../daemon/support/virtual-clock.fixture.ts';
import { HeldRemovals } from '../../../daemon/sync/removal/held-removals.ts';
import { rebuildMappings } from '../../../daemon/sync/apply/mappings.ts';
import { MemoryStore, type MemoryDisk } from '../../simulation/memory-store.ts';
import type { EtcdLink, ModelEtcd } from '../../../daemon/support/etcd/model.fixture.ts';
import type { Link } from '../../../daemon/support/model-network.fixture.ts';
import { ModelProcess } from '../../../daemon/support/model-process.fixture.ts';
import type { Questions } from './questions.ts';
import { stampedCopy, type ModelCopy, type ModelRegistry } from './registry-model.ts';

/** How often a replica reads its registry and looks for work. */
const tickMs = 250;
const writesAtOnce = 8;
/** After this time without an answer, a registry counts as unreachable. */
const reachMs = 1_500;

export interface ReplicaOptions {
  readonly node: string;
  readonly clock: VirtualClock;
  readonly random: Random;
  readonly etcd: ModelEtcd;
  readonly registry: ModelRegistry;
  readonly etcdLink: EtcdLink;
  readonly registryLink: Link;
  readonly questions: Questions;
  readonly disk: MemoryDisk;
  readonly pool: (process: ModelProcess) => Pick<GossipPool, 'answer' | 'query'>;
  readonly others: () => readonly string[];
  readonly suspects: (node: string) => boolean;
  readonly probe: (node: string) => Promise<'dead' | 'silent' | 'answers'>;
  /** Called when it becomes the leader of a term. */
  readonly leads: (epoch: number) => void;
}

export class ModelReplica {
  readonly process: ModelProcess;
  readonly leadership: Leadership;
  readonly store: EtcdStore;
  readonly held: HeldRemovals;
  readonly #list: EtcdHeldList;
  readonly #options: ReplicaOptions;
  readonly #driver: RegistryDriver;
  readonly #memory: MemoryStore;
  readonly #stopping = new AbortController();
  #view: Map<string, ModelCopy> | undefined;
  #readMs = Number.NEGATIVE_INFINITY;
  #reading = false;
  /** Completed writes. Whatever was read before the last one is out of date. */
  #writes = 0;
  /** The term in which the mapping was rebuilt from the registry, how often, and when next. */
  #rebuilt = { lease: '', times: 0, nextMs: 0 };
  readonly #busy = new Set<string>();

  private constructor(
    options: ReplicaOptions,
    process: ModelProcess,
    memory: MemoryStore,
    store: EtcdStore,
    list: EtcdHeldList,
  ) {
    const { node, etcd, etcdLink, registry, registryLink } = options;
    this.#options = options;
    this.process = process;
    this.#memory = memory;
    this.store = store;
    this.#list = list;
    this.held = new HeldRemovals(process, () => undefined, { namesOf: () => new Map() });
    this.held.use(list, () => undefined);
    const client = etcd.client(node, process, etcdLink);
    this.leadership = new Leadership({
      node,
      etcd: client,
      probe: options.probe,
      clock: process,
      logger: silentLogger,
      isEligible: () => this.#view !== undefined && this.#reaches(),
      newestEpoch: () => Math.max(0, ...[...(this.#view ?? [])].map(([, { epoch }]) => epoch)),
      suspects: (leader) => leader.node !== node && options.suspects(leader.node),
      flushed: () => store.flushed(1_000),
      changed: (leader, leads) => {
        store.lead(this.leadership.guard);
        list.lead(this.leadership.guard);
        if (leads && leader !== undefined) options.leads(leader.epoch);
      },
    });
    const epoch = (): number => this.leadership.leader?.epoch ?? 0;
    this.#driver = fenceDriver(
      registry.driver(process, registryLink, node, epoch),
      this.leadership,
    );
    const reach = {
      queries: options.pool(process),
      reaches: () => this.#reaches(),
      leads: () => this.leadership.leads,
      nobodyLeads: () => this.leadership.leader === undefined,
      others: options.others,
      handOver: () => this.leadership.handOver(),
    };
    watchRegistryHealth({ ...reach, clock: process, logger: silentLogger }, this.#stopping.signal);
    store.attach(client);
    list.attach(client);
    this.leadership.start();
    this.#tick();
  }

  /** Starts it on its disk. */
  static async start(options: ReplicaOptions): Promise<ModelReplica> {
    const process = new ModelProcess(options.clock);
    const memory = new MemoryStore(options.disk, process);
    const context = { clock: process, random: options.random, logger: silentLogger };
    const store = await createEtcdStore(memory, context);
    const list = await EtcdHeldList.open(memory, context);
    return new ModelReplica(options, process, memory, store, list);
  }

  /** SIGKILL. */
  kill(): void {
    this.process.kill();
    this.#memory.crash();
    this.#stopping.abort();
  }

  /** SIGTERM. */
  async stop(): Promise<void> {
    await this.leadership.resign();
    this.#stopping.abort();
    this.#list.close();
    await this.store.close();
    this.process.kill();
  }

  #reaches(): boolean {
    return this.process.monotonicMs() - this.#readMs < reachMs;
  }

  #tick(): void {
    if (!this.#reading) void this.#read();
    this.#settle();
    this.#work();
    this.process.after(tickMs, () => this.#tick());
  }

  async #read(): Promise<void> {
    const { registry, registryLink } = this.#options;
    const [writes, since] = [this.#writes, this.#term];
    this.#reading = true;
    try {
      const copies = await registry.read(this.process, registryLink);
      this.#readMs = this.process.monotonicMs();
      if (this.#view === undefined || writes === this.#writes) this.#view = new Map(copies);
      // Like the engine when it begins to lead, and some time later (sync/leadership.ts).
      if (since === '' || since !== this.#term) return;
      const { lease, nextMs } = this.#rebuilt;
      if (lease !== since || this.process.monotonicMs() >= nextMs) await this.#rebuild();
    } catch {
      // The next round reads it again.
    } finally {
      this.#reading = false;
    }
  }

  get #term(): string {
    return this.leadership.leads ? (this.leadership.leader?.lease ?? '') : '';
  }

  async #rebuild(): Promise<void> {
    const lease = this.#term;
    const kept = await this.store.loadMappings();
    if (lease !== this.#term) return;
    const times = lease === this.#rebuilt.lease ? this.#rebuilt.times + 1 : 1;
    const nextMs = this.process.monotonicMs() + (times === 1 ? 5_000 : 30_000);
    this.#rebuilt = { lease, times, nextMs };
    const copies = [...(this.#view ?? new Map<string, ModelCopy>()).values()].map((copy) => {
      const instance = stampedCopy(copy.id, copy.version, copy.epoch);
      const stamp = { originCluster: 'east', originService: 's', originInstance: copy.id };
      return [copy.id, { stamp, instance, hash: copy.version }] as const;
    });
    const service = { domain: 'default', project: 'default', serviceId: 'copy-s' };
    const view = { services: () => [{ service, copies: new Map(copies) }] };
    rebuildMappings(this.store, kept, view as never);
  }

  /** Starts the necessary writes. */
  #work(): void {
    const { wanted } = this.#options.registry;
    const lease = this.#term;
    // Nothing is written before the mapping matches the registry.
    if (lease === '' || lease !== this.#rebuilt.lease) return;
    const view = this.#view ?? new Map<string, ModelCopy>();
    for (const [id, version] of wanted) {
      if (view.get(id)?.version !== version) this.#write(id, () => this.#put(id, version));
    }
    for (const id of view.keys()) {
      if (!wanted.has(id) && this.#mayGo(id)) this.#write(id, () => this.#remove(id));
    }
  }

  /** Decides like the engine about a mass absence (sync/reconciler.ts). */
  #mayGo(id: string): boolean {
    if (!this.#options.questions.missing.has(id)) return true;
    if (this.held.mayRemove(id) && this.held.isApproved(id)) return true;
    const origin = { cluster: 'east', originServiceId: 's', originInstanceId: id };
    this.held.hold({ id, ...origin, reason: because('absent', { cluster: 'east' }) }, 's');
    return false;
  }

  /** Drops settled questions, whether it leads or not. */
  #settle(): void {
    const { questions, registry, node } = this.#options;
    const list = this.held.list();
    questions.seen(node, list);
    if (!this.#reaches()) return;
    for (const { id } of list) {
      // The view of a follower may be older than the copy.
      const isGone = this.held.isOpen && this.#view?.has(id) !== true;
      if (registry.wanted.has(id) || isGone) this.held.release(id);
    }
  }

  #write(id: string, run: () => Promise<void>): void {
    if (this.#busy.has(id) || this.#busy.size >= writesAtOnce) return;
    this.#busy.add(id);
    void run().finally(() => this.#busy.delete(id));
  }

  async #put(id: string, version: number): Promise<void> {
    const epoch = this.leadership.leader?.epoch ?? 0;
    const copy = stampedCopy(id, version, epoch);
    const result = await this.#driver.putInstance({} as never, copy, this.#stopping.signal);
    this.#writes += 1;
    if (!result.ok) return;
    this.#view?.set(id, { id, version, epoch });
    this.store.putMapping(mappingOf(id, version));
  }

  async #remove(id: string): Promise<void> {
    const ref = { serviceId: 'copy-s', instanceId: id } as never;
    const result = await this.#driver.removeInstance(ref, 'east', this.#stopping.signal);
    this.#writes += 1;
    if (!result.ok) return;
    this.#view?.delete(id);
    this.held.release(id);
    this.store.deleteMapping(mappingOf(id, 0));
  }
}

/** The mapping of a copy in the model. */
export function mappingOf(id: string, version: number): Mapping {
  return {
    cluster: 'east',
    domain: 'default',
    project: 'default',
    originServiceId: 's',
    originInstanceId: id,
    serviceId: 'copy-s',
    instanceId: id,
    hash: version,
    leaseSeconds: 120,
  };
}
