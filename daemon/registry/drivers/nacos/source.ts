// Reads Nacos for the informer. A group is a service name in a Nacos group and namespace. Pushes are hints, and the
// instance counts of all services are the cursor that answers `changes`. Without push, every poll reads everything.

import type { Reason } from '../../../model/reason.ts';
import { readServiceStamp } from '../../../model/stamp.ts';
import type { Clock } from '../../../support/clock.ts';
import {
  maxWaitMs,
  type Cached,
  type Entry,
  type Group,
  type InformerContext,
  type ListResult,
  type Lookup,
  type Pacing,
  type PageOutput,
  type Read,
  type Source,
  type SourceStatus,
  type Step,
  type Tools,
} from '../../assemble.ts';
import type { NacosApi } from './api.ts';
import { ClusterReader, replicationLagMs } from './cluster-reader.ts';
import { ClusterState } from './cluster-state.ts';
import { keyOf } from './codec.ts';
import { sameAddress } from './endpoints.ts';
import { addressKey, entriesOf, type Listing } from './entries.ts';
import { lookUp } from './lookup.ts';
import type { Observations } from './observations.ts';
import type { NacosAddress, NacosSettings } from './options.ts';
import type { PushEvents, Subscriptions } from './push/subscriptions.ts';
import type { NacosIds } from './service-id.ts';
import type { ServiceLists } from './service-lists.ts';
import { Stalls } from './stalls.ts';
import { freedCopies, toolEntryOf, toolIn, withoutToolCopies } from './tool-copies.ts';
import type { UncopiedSettings } from './uncopied-settings.ts';
import {
  locationKey,
  locationOf,
  type Address,
  type NacosInstance,
  type ServiceLocation,
} from './wire.ts';
import type { WriteHistory } from './write-history.ts';

/** While the registry pushes, the counts find new services, and a full read repairs what the pushes missed. */
const pushed = { minIntervalMs: 500, fullReadMs: 30_000 };
const polled = { minIntervalMs: 0, fullReadMs: 0 };
/** Many changes at once must not cost the registry more than polling. */
const earlyFullReads = { share: 0.1, maxPauseMs: maxWaitMs } satisfies Step;
/** If more services have changed, by number and as a part of all, a full read costs less than reading each. */
const maxChanged = { groups: 32, share: 1 / 4 };
/** A service up to this size costs little more than the request for it. */
const smallService = 200;
/** Services without applications are read at most this often, because their changes are our own as a rule. */
const copiesIntervalMs = 500;
/** After a push, the other servers of a cluster list the change within this time. */
const pushReplicationMs = 2_000;

export interface SourceOptions {
  readonly api: Pick<NacosApi, 'all' | 'counts' | 'services' | 'state' | 'members' | 'read'>;
  readonly informer: InformerContext<Listing>;
  readonly ids: NacosIds;
  readonly tools: Tools;
  readonly settings: Pick<NacosSettings, 'addresses' | 'projects' | 'longestSilenceSeconds'>;
  readonly clock: Clock;
  readonly observations: Pick<Observations, 'listed' | 'afterRead'>;
  readonly uncopied: Pick<UncopiedSettings, 'listed' | 'of' | 'readNext'>;
  readonly history: Pick<WriteHistory, 'isRemoved'>;
  readonly lists: Pick<ServiceLists, 'listed'>;
  warnings(): readonly Reason[];
  /** Returns the server in use. */
  address(): NacosAddress;
  withdrawInterruptions(sinceMs: number): void;
  subscribe(events: PushEvents): Subscriptions;
  /** Gets a copy that only another server lists. Resolves with false if its service should be read again. */
  onStray(copy: NacosInstance): Promise<boolean>;
  /** Gets a parked copy whose address another tool has left. */
  onFreed(copy: NacosInstance): void;
}

export class NacosSource implements Source<Listing> {
  readonly traits = { isInMemory: true };
  readonly stalls: Stalls;
  readonly #options: SourceOptions;
  readonly #servers: ClusterReader;
  readonly #subscriptions: Subscriptions;
  /** The cursor: the last counts, and the groups that are known to have changed but were not read yet. */
  #counts: ReadonlyMap<Group, string> | undefined;
  readonly #changed = new Set<Group>();
  /** Hinted groups that no read has taken yet, and whether a poll may take them. */
  readonly #hinted = new Map<Group, boolean>();
  /** When a service without applications may next be read at once. */
  #copiesDueMs = -Infinity;
  /** The addresses of applications in the groups that were written to since their last page. */
  readonly #nativeAddresses = new Map<Group, ReadonlySet<string>>();
  /** How long the requests of the last read took, and how much of that can have been the server's work. */
  #cost = { costMs: 0, maxCostMs: 0 };
  readonly #state: ClusterState;
  /** A service has got its first copy of another tool, or lost its last. */
  #haveToolGroupsChanged = false;

  constructor(options: SourceOptions) {
    const { api, informer, clock } = options;
    this.#options = options;
    this.#state = new ClusterState(api, options.settings.addresses, () => {
      this.stalls.interrupted(false);
      informer.replaced();
    });
    this.stalls = new Stalls({ ...options, isDirect: () => this.#state.isDirect });
    this.#servers = new ClusterReader({
      api,
      clock,
      stalls: this.stalls,
      others: () => this.#peers(),
      readAgain: (location, withinMs) => this.#readWithin(locationKey(location), withinMs),
      onStray: (copy) => options.onStray(copy),
    });
    this.#subscriptions = options.subscribe({
      changed: (location) => this.#onPush(locationKey(location)),
      covering() {
        informer.requestAll();
        informer.hint();
      },
      lost: () => informer.hint(),
    });
  }

  start(): void {
    this.#subscriptions.start();
  }

  async stop(): Promise<void> {
    await this.#subscriptions.stop();
  }

  async list(read: Read, output: PageOutput<Listing>): Promise<ListResult> {
    if (read.scope !== 'all') return this.#listChanged(read, output);
    const result = await this.#listAll(output);
    if (result.ok && this.#options.informer.afterGap)
      await Promise.all([this.#state.readHistory(), this.#state.isReplaced()]);
    return result;
  }

  history(): ClusterState['history'] {
    return this.#state.history;
  }

  async lookUp(
    missing: readonly Cached<Listing>[],
    output: PageOutput<Listing>,
  ): Promise<Lookup<Listing>> {
    const servers = {
      api: withoutToolCopies(this.#options.api, this.#options.tools),
      history: this.#options.history,
      uncopied: this.#options.uncopied,
      others: this.#others(),
      isBalanced: this.#isBalanced(),
    };
    const [found, isReplaced] = await Promise.all([
      lookUp(servers, missing, output),
      missing.some(({ origin }) => origin === undefined) && this.#state.isReplaced(),
    ]);
    return isReplaced ? { absent: [] } : found;
  }

  /** Subscribes to the cached services. If there are too many, those with applications come first. */
  afterRead(read: Read, { servicesChanged }: { readonly servicesChanged: boolean }): void {
    this.#options.observations.afterRead();
    void this.#options.uncopied.readNext();
    this.#subscriptions.followFailover();
    if (read.scope === 'all' && this.#servers.isComplete) this.stalls.afterCompleteRead();
    if (!servicesChanged && !this.#haveToolGroupsChanged) return;
    this.#haveToolGroupsChanged = false;
    const natives: Group[] = [];
    const copies: Group[] = [];
    for (const { group, service } of this.#options.informer.cache.services()) {
      const isCopy = service !== undefined && readServiceStamp(service.properties) !== undefined;
      (isCopy ? copies : natives).push(group);
    }
    const ofTools = this.#options.tools.groups.keys();
    this.#subscriptions.want([...new Set([...natives, ...ofTools, ...copies])].map(locationOf));
  }

  groupOf(serviceId: string): Group | undefined {
    const identity = this.#options.ids.parseServiceId(serviceId);
    return identity && locationKey(identity.location);
  }

  pacing(): Pacing {
    const { costMs, maxCostMs } = this.#cost;
    const isPushed = this.#subscriptions.covers && this.#options.informer.settled;
    const { minIntervalMs, fullReadMs } = isPushed ? pushed : polled;
    const maxHintPauseMs = Math.min(earlyFullReads.maxPauseMs, maxCostMs / earlyFullReads.share);
    // Not `watched`, because only polls find new services.
    return { costMs, maxCostMs, minIntervalMs, fullReadMs, maxHintPauseMs };
  }

  status(): SourceStatus {
    const isSingle = !this.#state.isClustered && this.#options.settings.addresses.length === 1;
    return {
      address: this.#options.address().shown,
      expectsOneAnswer: isSingle,
      lagMs: isSingle ? 0 : replicationLagMs,
      // A server that does not answer may be the one that has listed a new instance.
      asksEachServer: this.#state.isDirect && this.#servers.isComplete,
    };
  }

  facts(): ReturnType<Source['facts']> {
    const { informer, settings } = this.#options;
    let hidden = 0;
    for (const { data } of informer.cache.entries()) if (data.hidden) hidden += 1;
    const { version = 'unknown' } = this.#state;
    return {
      version,
      warnings: this.#options.warnings(),
      findings: {
        namespaces: String(settings.projects.length),
        push: this.#subscriptions.state,
        'beyond-push-limit': String(this.#subscriptions.excess),
        // How long copies stay without renewal.
        'copies-last': `${settings.longestSilenceSeconds} s`,
        ...this.#options.tools.findings,
        'only-at-other-servers': String(this.#servers.elsewhere),
        'hidden-by-operators': String(hidden),
      },
    };
  }

  /** Returns whether the registry lists an application at this address in the service. */
  hasNativeAt(target: ServiceLocation & Address): boolean {
    return this.#nativeAddressesIn(locationKey(target)).has(addressKey(target));
  }

  /**
   * Looks for a copy that every server should have dropped by now. If the server in use still lists the copy, the
   * informer reports it as new, so that the engine removes it again.
   */
  verifyRemoval(copy: NacosInstance): void {
    const { informer, settings } = this.#options;
    const cached = informer.cache.get(keyOf(copy));
    const isListed = cached?.listed === true && sameAddress(cached.data, copy);
    if (isListed) informer.cache.invalidate(cached.key);
    if (isListed || settings.addresses.length > 1) this.#hint(locationKey(copy));
  }

  async #listAll(output: PageOutput<Listing>): Promise<ListResult> {
    const { informer, settings, tools, clock } = this.#options;
    this.#state.beginFullRead(informer.afterGap);
    this.#changed.clear();
    this.#hinted.clear();
    // Counting first makes the next poll find what changes during this read.
    this.#counts = this.#subscriptions.covers ? await this.#count() : undefined;
    const beganMs = clock.monotonicMs();
    const lists: (readonly NacosInstance[])[] = [];
    for (const project of settings.projects) {
      const listed = await this.#servers.all(project);
      if (!listed.ok) return listed;
      lists.push(listed.value);
    }
    const all = lists.flat();
    this.#cost = { costMs: clock.monotonicMs() - beganMs, maxCostMs: maxWorkMs(1, all.length) };
    const groups = Map.groupBy(all, locationKey);
    for (const group of [...informer.cache.groups(), ...tools.groups.keys()]) {
      if (!groups.has(group)) groups.set(group, []);
    }
    for (const [group, instances] of groups) this.#emit(output, group, instances, beganMs);
    this.#nativeAddresses.clear();
    return { ok: true };
  }

  /** A failure here decides nothing about the condition. It leads to a full read, which does. */
  async #listChanged(read: Read, output: PageOutput<Listing>): Promise<ListResult> {
    const { clock } = this.#options;
    const beganMs = clock.monotonicMs();
    const { scope } = read;
    const isPoll = typeof scope === 'string';
    this.#cost = { costMs: 0, maxCostMs: 0 };
    for (const [group, goesWithPoll] of this.#hinted) {
      if (isPoll ? !goesWithPoll : !scope.has(group)) continue;
      this.#changed.add(group);
      this.#hinted.delete(group);
    }
    // Only the other services, with our copies, show whether an application is missing because another Nacos answers.
    const needsCounts =
      isPoll ||
      (this.#state.isAnonymous &&
        [...this.#changed].some((group) => this.#nativeAddressesIn(group).size > 0));
    const isComplete =
      (!needsCounts || (await this.#compareCounts())) && (await this.#readChanged(output));
    this.#cost.costMs = clock.monotonicMs() - beganMs;
    if (!isComplete) read.requestAll(earlyFullReads);
    const exhaustive = isPoll && isComplete && !this.#options.informer.importing;
    return { ok: true, coverage: 'partial', exhaustive };
  }

  /** Notes the services that are new, gone, or have another number of instances. Returns false if that is unknown. */
  async #compareCounts(): Promise<boolean> {
    const before = this.#counts;
    const after = await this.#count();
    this.#counts = after;
    if (before === undefined || after === undefined) return false;
    const { informer } = this.#options;
    for (const [group, count] of after) {
      if (before.get(group) === count) continue;
      // Our copies are read back as hints, which wait during an import.
      if (informer.importing && informer.hasUnreadPut(group, Infinity)) this.#readWithin(group, 0);
      else this.#changed.add(group);
    }
    for (const group of before.keys()) if (!after.has(group)) this.#changed.add(group);
    return true;
  }

  async #count(): Promise<ReadonlyMap<Group, string> | undefined> {
    const counts = new Map<Group, string>();
    for (const project of this.#options.settings.projects) {
      const listed = await this.#servers.counts(project);
      if (!listed.ok) return undefined;
      for (const { location, text } of listed.value) counts.set(locationKey(location), text);
      this.#cost.maxCostMs += maxWorkMs(1, listed.value.length);
    }
    return counts;
  }

  /** Returns whether every changed group was read. */
  async #readChanged(output: PageOutput<Listing>): Promise<boolean> {
    if (this.#changed.size === 0) return true;
    // This read also serves the hints that still wait for these groups.
    for (const group of this.#changed) this.#hinted.delete(group);
    const limit = Math.max(maxChanged.groups, maxChanged.share * (this.#counts?.size ?? 0));
    // The groups of an import have waited already, and a full read may have to wait again.
    if (this.#changed.size > limit && !this.#options.informer.importing) return false;
    const beganMs = this.#options.clock.monotonicMs();
    const listed = await this.#servers.services(Array.from(this.#changed, locationOf));
    if (!listed.ok) return false;
    this.#cost.maxCostMs += maxWorkMs(this.#changed.size, listed.value.length);
    const groups = Map.groupBy(listed.value, locationKey);
    for (const group of this.#changed) this.#emit(output, group, groups.get(group) ?? [], beganMs);
    this.#changed.clear();
    return true;
  }

  #emit(
    output: PageOutput<Listing>,
    group: Group,
    instances: readonly NacosInstance[],
    beganMs: number,
  ): void {
    const { tools, uncopied } = this.#options;
    const hadToolCopies = tools.groups.has(group);
    const own: NacosInstance[] = [];
    const ofTools = new Map<NacosInstance, string>();
    for (const each of instances) {
      const tool = toolIn(each, tools);
      if (tool === undefined) own.push(each);
      else ofTools.set(each, tool);
    }
    function* entries(): Generator<Entry<Listing>> {
      for (const [each, tool] of ofTools) yield toolEntryOf(each, tool);
      yield* entriesOf(own, uncopied.of(group));
    }
    output.emit({ group, entries: entries(), complete: true });
    this.#options.observations.listed(group, own, [...ofTools.keys()]);
    this.#options.lists.listed(group, own, beganMs);
    uncopied.listed(group, own);
    this.#haveToolGroupsChanged ||= hadToolCopies !== tools.groups.has(group);
    if (hadToolCopies) for (const copy of freedCopies(instances)) this.#options.onFreed(copy);
    this.#nativeAddresses.delete(group);
  }

  #nativeAddressesIn(group: Group): ReadonlySet<string> {
    let addresses = this.#nativeAddresses.get(group);
    if (addresses === undefined) {
      const entries = [...this.#options.informer.cache.entries(group)];
      const natives = entries.filter(({ origin, listed }) => origin === undefined && listed);
      addresses = new Set(natives.map(({ data }) => addressKey(data)));
      this.#nativeAddresses.set(group, addresses);
    }
    return addresses;
  }

  #onPush(group: Group): void {
    this.#options.informer.notified();
    this.#hint(group);
  }

  /** After slow answers, hinted reads pause for seconds, and no count shows that an application was replaced. */
  #readWithin(group: Group, withinMs: number): void {
    const { informer } = this.#options;
    const isSmall = informer.cache.sizeOf(group) <= smallService;
    const goesWithPoll = withinMs === 0 && isSmall && this.#nativeAddressesIn(group).size > 0;
    if (this.#hinted.get(group) !== true) this.#hinted.set(group, goesWithPoll);
    informer.hint(group, withinMs);
  }

  #hint(group: Group): void {
    const { clock } = this.#options;
    const nowMs = clock.monotonicMs();
    if (this.#nativeAddressesIn(group).size > 0) this.#readWithin(group, 0);
    else if (nowMs < this.#copiesDueMs) this.#readWithin(group, this.#copiesDueMs - nowMs);
    else {
      this.#copiesDueMs = nowMs + copiesIntervalMs;
      this.#readWithin(group, 0);
    }
    // The read may reach a server that does not know the change yet.
    if (this.#isBalanced())
      clock.after(pushReplicationMs, () => this.#readWithin(group, copiesIntervalMs));
  }

  /** Returns the other servers of the cluster. Those beside a standalone server are other registries. */
  async #peers(): Promise<readonly NacosAddress[]> {
    await this.#state.update();
    return this.#state.isClustered ? this.#others() : [];
  }

  #others(): readonly NacosAddress[] {
    const inUse = this.#options.address();
    return this.#options.settings.addresses.filter((address) => address !== inUse);
  }

  /** Whether several servers may answer at the only address. */
  #isBalanced(): boolean {
    return (
      this.#state.isClustered &&
      !this.#state.isDirect &&
      this.#options.settings.addresses.length === 1
    );
  }
}

/** Returns the most work that requests can be for a server, so that one slow answer does not delay the next read. */
function maxWorkMs(requests: number, items: number): number {
  return 20 * requests + 0.1 * items;
}
