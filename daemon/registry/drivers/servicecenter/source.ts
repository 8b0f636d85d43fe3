// Reads a ServiceCenter for the informer (servicecenter.md §11, §12). A group is a service name in a tenant. A poll is a
// batch find with the last revision of every name, unless a probe shows no change. The registry's etcd, if there is one,
// gives the hints.

import type { Clock } from '../../../support/clock.ts';
import type { ServiceKey } from '../../../model/service.ts';
import type {
  Cached,
  Group,
  InformerContext,
  ListResult,
  Lookup,
  Pacing,
  PageOutput,
  Read,
  RegistryDatabase,
  ServerHistory,
  ServiceLookup,
  Source,
  SourceStatus,
  Step,
} from '../../assemble.ts';
import type { DriverEnvironment, RegistryFacts, RegistryMemory, ServiceRef } from '../../driver.ts';
import { untilError } from '../../each-limited.ts';
import { detailOf } from '../../write-failure.ts';
import { isAway, type RegistryError } from '../../result.ts';
import type { ServiceCenterApi } from './api.ts';
import { findCapabilities, findingsOf, type Capabilities } from './capabilities.ts';
import { ChangeProbe, checkStep } from './change-probe.ts';
import { fitKey } from './codec.ts';
import { EtcdFollower, type EtcdFollowerOptions, type Hint } from './etcd-follower.ts';
import { lookUpExported, Lookups } from './lookup.ts';
import type { MongoDb } from './mongodb.ts';
import { NameFinder } from './name-finder.ts';
import { tenantsOf, type ServiceCenterSettings, type Tenant } from './options.ts';
import { ServerCheck, type ServerCheckOptions } from './server-check.ts';
import type { ServerDefaults } from './server-defaults.ts';
import { ServerRun } from './server-run.ts';
import { noRevision } from './find-bodies.ts';
import { groupOf, ServiceCatalog, type Name } from './service-catalog.ts';
import { unreadableFindings } from './unreadable.ts';

/**
 * The most that the server spends on one item (§11). Any further time is waiting for a busy or distant machine. An
 * unchanged name took 12 µs on an idle machine, and 20 to 26 µs on a busy one.
 */
const maxCostMs = { unchangedName: 0.024, listedName: 0.006, instance: 0.02 };
/**
 * The list shows new services: among 500 within 200 ms, or about a second after a quiet time, and among 5,000 within
 * one or two seconds.
 */
const listStep: Step = {
  share: 0.02,
  minIntervalMs: 200,
  maxPauseMs: 5_000,
  whileQuiet: { share: 0.0025, maxPauseMs: 1_100 },
  concurrent: true,
};
/** While we create one service after the other, each list would be followed by reads of their tags and schemas. */
const listWhileCreating = { afterLastMs: 500, atLeastEveryMs: 3_000 };
/** Services per second whose details the sweep reads. If a dump shows changes, fewer are enough. */
const sweepPerSecond = { withDump: 2, withoutDump: 20 };

export interface SourceOptions
  extends
    DriverEnvironment,
    Pick<EtcdFollowerOptions, 'connect'>,
    Pick<ServerCheckOptions, 'isStale'> {
  readonly api: ServiceCenterApi;
  readonly settings: ServiceCenterSettings;
  readonly informer: InformerContext;
  readonly defaults: ServerDefaults;
  readonly mongodb: MongoDb;
}

interface TenantState {
  readonly catalog: ServiceCatalog;
  readonly lookups: Lookups;
  readonly listStep: Step;
  /** Something has changed since the last list. It may be a new service, which only a list shows. */
  needsList: boolean;
}

export class ServiceCenterSource implements Source {
  readonly traits = { realServices: true, markersProveContinuity: true };
  readonly database: RegistryDatabase = {
    perTenant: true,
    lookUpServices: (missing) => this.#lookUpServices(missing),
    count: async (tenant) => this.#stateOf(tenant)?.lookups.count(),
    pacing: () => ({
      groups: this.#groups,
      groupCostMs: maxCostMs.unchangedName,
      instanceCostMs: maxCostMs.instance,
    }),
  };
  /** `undefined` while no server answers. */
  capabilities: Capabilities | undefined;
  /** As last found: unlike `capabilities`, it stays while the registry is away. True until then, or origins would withdraw copies. */
  keepsAccessLists = true;
  /** Of the last server that answered. */
  replication: Capabilities['replication'];
  readonly #options: SourceOptions;
  readonly #clock: Clock;
  readonly #tenants: readonly TenantState[];
  readonly #catalogs: readonly ServiceCatalog[];
  readonly #serverCheck: ServerCheck;
  readonly #serverRun: ServerRun;
  readonly #etcd: EtcdFollower | undefined;
  readonly #probe: ChangeProbe;
  /** Set if another server may answer than the one that capabilities and revisions are from. */
  #mayBeReplaced = true;
  /** Another database has shown only after a read. So the cache has its markers, which prove nothing about this gap. */
  #isOtherDatabase = false;
  /** The services that the last run exported, until they are listed or known to be deleted. */
  #exported = new Set<string>();
  #exportedError: RegistryError | undefined;
  #pollCostMs: number | undefined;
  #sweptAtMs = 0;
  #listedAtMs = -Infinity;
  #createdAtMs = -Infinity;

  constructor(options: SourceOptions) {
    const { api, settings, informer, clock } = options;
    this.#options = options;
    this.#clock = clock;
    this.#tenants = tenantsOf(settings).map((tenant) => {
      const catalog = new ServiceCatalog(
        tenant,
        api,
        informer,
        () => clock.monotonicMs(),
        () => this.keepsAccessLists,
      );
      const lookups = new Lookups(catalog, api, clock);
      return { catalog, lookups, listStep: { ...listStep }, needsList: false };
    });
    const catalogs = (this.#catalogs = this.#tenants.map(({ catalog }) => catalog));
    this.#serverCheck = new ServerCheck({ ...options, catalogs });
    const onReplaced = (): void => {
      // A restart is known before the next read, so the markers still tell whether the data was kept.
      this.#isOtherDatabase ||= !informer.afterGap;
      this.#mayBeReplaced = true;
      informer.replaced();
    };
    this.#serverRun = new ServerRun({ ...options, onReplaced }, tenantsOf(settings));
    const { etcdAccess: access, auditMs: compareMs } = settings;
    this.#etcd = access && new EtcdFollower({ ...options, access, catalogs, compareMs });
    this.#probe = new ChangeProbe({ api, clock, etcd: this.#etcd });
  }

  start(memory: RegistryMemory | undefined): void {
    const exported = new Set(memory?.exported?.map((key) => key.split('/', 1)[0] ?? ''));
    for (const catalog of this.#catalogs) catalog.exported = exported;
    this.#serverRun.memory = memory;
    // Without a login, every service is listed.
    if (this.#options.settings.credentials !== undefined) this.#exported = new Set(exported);
    this.#etcd?.start();
  }

  async stop(): Promise<void> {
    this.#etcd?.stop();
    await this.#serverCheck.idle();
  }

  /** A connection was refused or cut, or another address is in use. */
  interrupted(detail: string): void {
    this.#mayBeReplaced = true;
    this.#options.informer.interrupted(detail);
  }

  /** We are creating a service. */
  creating(): void {
    this.#createdAtMs = this.#clock.monotonicMs();
  }

  /** We have written tags or schemas, which no list shows. */
  detailsWritten(ref: ServiceRef): void {
    this.#stateOf(ref)?.catalog.markDirty(ref.serviceId);
  }

  /** Whether the cache may lack instances of this service, because the service cannot be read. */
  isUnreadable(ref: ServiceRef): boolean {
    return this.#stateOf(ref)?.catalog.unreadable.has(ref.serviceId) === true;
  }

  async list(read: Read, output: PageOutput<undefined>): Promise<ListResult> {
    for (const catalog of this.#catalogs) catalog.prune();
    this.#isOtherDatabase &&= this.#options.informer.afterGap;
    const { scope } = read;
    const error = await (typeof scope === 'string'
      ? this.#poll(read, output)
      : this.#readGroups(scope, read, output));
    this.#noteFailure(error);
    if (error !== undefined) return { ok: false, error };
    if (typeof scope === 'string') await this.#serverRun.update();
    if (this.#isOtherDatabase && scope === 'all') return { ok: true, keptData: false };
    const wasProbe = scope === 'changes' && this.#probe.intervalMs !== undefined;
    // A probe dates the next change, but is no evidence for a removal.
    return wasProbe ? { ok: true, coverage: 'partial', exhaustive: true } : { ok: true };
  }

  async lookUp(missing: readonly Cached[]): Promise<Lookup> {
    const { api, settings, informer, defaults } = this.#options;
    const lookups = this.#stateOf(missing[0]?.ref)?.lookups;
    if (lookups === undefined) return { absent: [] };
    const [{ absent, error }, isReplaced] = await Promise.all([
      lookups.instances(missing),
      missing.some(({ deregistered }) => !deregistered) && this.#serverRun.servers.areReplaced(),
    ]);
    this.#noteFailure(error);
    if (isReplaced) return { absent: [], error };
    for (const { instanceId, deregistered } of absent) {
      if (!deregistered) defaults.lost(instanceId);
    }
    if (!informer.settled) await this.#serverRun.checkCache(absent);
    // The server that was in use before a failover may have another database.
    const others = informer.settled
      ? []
      : settings.addresses.filter((each) => each !== api.address);
    if (others.length === 0) return { absent, error };
    const elsewhere = await lookups.elsewhere(absent, others);
    return {
      absent: absent.filter((each) => !elsewhere.has(each)),
      elsewhere: [...elsewhere],
      error,
    };
  }

  async #lookUpServices(missing: readonly ServiceRef[]): Promise<ServiceLookup> {
    const found = await this.#stateOf(missing[0])?.lookups.services(missing);
    this.#noteFailure(found?.error);
    return found ?? { absent: [] };
  }

  groupOf(serviceId: string, key: ServiceKey | undefined): Group | undefined {
    if (key === undefined) return undefined;
    return this.#stateOf(key)?.catalog.nameOf(serviceId)?.group ?? groupOf(key, fitKey(key));
  }

  pacing(): Pacing {
    return {
      costMs: this.#pollCostMs,
      // Without its cache, the server reads everything for each poll, so only the time shows the cost.
      maxCostMs: this.#noCache ? Infinity : Math.max(1, this.#groups * maxCostMs.unchangedName),
      watched: this.#etcd?.state === 'proven',
      probeIntervalMs: this.#probe.intervalMs,
    };
  }

  async afterRead(read: Read): Promise<void> {
    if (typeof read.scope !== 'string') return;
    await this.#etcd?.compare();
    this.#serverCheck.run(read, this.capabilities?.cache === true);
  }

  status(): SourceStatus {
    const forbidden = this.#tenants.find(({ lookups }) => lookups.error !== undefined);
    return {
      address: this.#options.api.address,
      serversDiffer: this.#serverCheck.serversDiffer,
      expectsOneAnswer: true,
      error: this.#exportedError ?? forbidden?.lookups.error,
    };
  }

  get hasSeveralDatabases(): boolean {
    return this.#serverCheck.hasSeveralDatabases;
  }

  history(): ServerHistory | undefined {
    return this.#serverRun.history;
  }

  facts(): Pick<RegistryFacts, 'version' | 'findings'> {
    const { capabilities } = this;
    if (capabilities === undefined) return { version: 'unknown', findings: {} };
    return {
      version: capabilities.version,
      findings: {
        ...findingsOf(capabilities),
        'change-feed': this.#probe.feed(this.#noCache),
        ...this.#serverCheck.findings,
        ...this.#options.mongodb.findings,
        ...(this.#etcd === undefined ? {} : { etcd: this.#etcd.state }),
        ...unreadableFindings(this.#catalogs.map(({ unreadable }) => unreadable)),
      },
    };
  }

  get #groups(): number {
    return this.#catalogs.reduce((sum, { names }) => sum + names.size, 0);
  }

  get #noCache(): boolean {
    return this.capabilities?.cache === false || this.#serverCheck.cacheSeemsOff;
  }

  #stateOf(tenant: Tenant | undefined): TenantState | undefined {
    return this.#tenants.find(
      ({ catalog: { tenant: own } }) =>
        own.domain === tenant?.domain && own.project === tenant.project,
    );
  }

  #noteFailure(error: RegistryError | undefined): void {
    if (error === undefined) return;
    // Another server may answer at this address next time, or its database may be back with older data.
    if (error.kind === 'failed' || error.status >= 500) this.interrupted(detailOf(error, 'read'));
    if (isAway(error)) this.capabilities = undefined;
  }

  async #poll(read: Read, output: PageOutput<undefined>): Promise<RegistryError | undefined> {
    // The schedule drops its hints before it reads everything.
    if (read.scope === 'all') this.#etcd?.take();
    if (this.#mayBeReplaced) {
      const error = await this.#identifyServer();
      if (error !== undefined) return error;
    }
    if (read.awaited && this.#options.informer.synced) this.#sweep();
    const mustFind = this.#tenants.some((each) => each.needsList || each.catalog.hasUnfoundName);
    const seen = await this.#probe.ask(read, mustFind, this.#noCache);
    if (seen === 'enough') return untilError(this.#catalogs, 1, (each) => each.refresh(output));
    if (seen === 'changed') for (const state of this.#tenants) state.needsList = true;
    return read.run(checkStep, () => this.#findAll(read, output), this.pacing().maxCostMs);
  }

  async #findAll(read: Read, output: PageOutput<undefined>): Promise<RegistryError | undefined> {
    let costMs: number | undefined;
    let hasListed = false;
    const nowMs = this.#clock.monotonicMs();
    const mayList =
      nowMs >= this.#createdAtMs + listWhileCreating.afterLastMs ||
      nowMs >= this.#listedAtMs + listWhileCreating.atLeastEveryMs;
    for (const state of this.#tenants) {
      const finder = this.#finderOf(state.catalog, read, output);
      const isListDue = read.scope === 'all' || (mayList && read.isDue(state.listStep));
      const error = await this.#pollTenant(state, finder, { read, output, isListDue });
      if (error !== undefined) return error;
      hasListed ||= isListDue;
      if (isListDue) state.needsList = false;
      const { nameCostMs } = finder;
      if (nameCostMs !== undefined) costMs = (costMs ?? 0) + nameCostMs * state.catalog.names.size;
    }
    this.#pollCostMs = costMs;
    if (hasListed) {
      this.#listedAtMs = nowMs;
      this.#exportedError = await lookUpExported(this.#exported, this.#catalogs, this.#options.api);
    }
    return undefined;
  }

  async #identifyServer(): Promise<RegistryError | undefined> {
    const { api, logger } = this.#options;
    this.#mayBeReplaced = false;
    const tenant = this.#catalogs[0]?.tenant ?? { domain: 'default', project: 'default' };
    const found = await findCapabilities(api, tenant);
    if (!found.ok) {
      this.#mayBeReplaced = true;
      return found.error;
    }
    if (this.capabilities?.version !== found.value.version) {
      logger.info({ ...found.value, address: api.address }, 'found a ServiceCenter');
    }
    this.capabilities = found.value;
    this.keepsAccessLists = found.value.accessLists;
    this.replication = found.value.replication;
    // A rebuilt registry may reach the same revisions by chance.
    for (const { names } of this.#catalogs)
      for (const name of names.values()) name.rev = noRevision;
    return undefined;
  }

  async #pollTenant(
    { catalog, listStep: step }: TenantState,
    finder: NameFinder,
    poll: { read: Read; output: PageOutput<undefined>; isListDue: boolean },
  ): Promise<RegistryError | undefined> {
    const { read, output, isListDue } = poll;
    const find = (wanted: (name: Name) => boolean): Promise<RegistryError | undefined> => {
      const isSkipped = ({ group, rev }: Name) => rev !== noRevision && read.throttled.has(group);
      const names = [...catalog.names.values()].filter((name) => wanted(name) && !isSkipped(name));
      return finder.find(names, this.#noCache || this.#serverRun.doubtsCache);
    };
    const maxListMs = Math.max(1, catalog.names.size * maxCostMs.listedName);
    const [listError, findError, refreshError] = await Promise.all([
      isListDue ? read.run(step, () => catalog.list(output), maxListMs) : undefined,
      find(() => true),
      catalog.refresh(output),
    ]);
    const error =
      findError ??
      listError ??
      (finder.needsList && !isListDue ? await catalog.list(output) : undefined);
    if (error !== undefined) return error;
    // A list that has lost services and gained others may be another registry's. A load balancer may have left that
    // one again before the confirmation reads, so the servers are compared before its instances are read.
    if (catalog.hasUnlisted && catalog.hasUnfoundName) await this.#serverRun.servers.areReplaced();
    // These are the names that the list has added or explained.
    const isLeft = (name: Name) => name.rev === noRevision || !finder.done.has(name);
    return (await find((name) => !name.isUnknown && isLeft(name))) ?? refreshError;
  }

  async #readGroups(
    groups: ReadonlySet<Group>,
    read: Read,
    output: PageOutput<undefined>,
  ): Promise<RegistryError | undefined> {
    const hints = (read.hinted ? this.#etcd?.take(groups) : undefined) ?? [];
    for (const catalog of this.#catalogs) {
      const own = hints.filter(({ tenant }) => tenant === catalog.tenant);
      const newIds = own.map(({ serviceId }) => serviceId).filter((id) => !catalog.nameOf(id));
      const readError = newIds.length === 0 ? undefined : await catalog.read(newIds, output);
      const hinted = new Map<Group, Hint>();
      for (const hint of own) {
        const group = catalog.nameOf(hint.serviceId)?.group;
        if (group !== undefined && !hinted.has(group)) hinted.set(group, hint);
      }
      const wanted = read.hinted ? new Set([...groups, ...hinted.keys()]) : groups;
      const names = [...wanted].flatMap((group) => catalog.names.get(group) ?? []);
      const finder = this.#finderOf(catalog, read, output, hinted);
      const findError = await (hinted.size > 0
        ? finder.findHinted(names, this.#noCache)
        : finder.find(names, this.#noCache));
      if (readError ?? findError) return readError ?? findError;
      if (finder.needsList) read.requestPoll();
    }
    return undefined;
  }

  #finderOf(
    catalog: ServiceCatalog,
    read: Read,
    output: PageOutput<undefined>,
    hinted?: ReadonlyMap<Group, Hint>,
  ): NameFinder {
    const { api, clock, informer, defaults, mongodb } = this.#options;
    return new NameFinder({
      api,
      clock,
      informer,
      defaults,
      mongodb,
      catalog,
      output,
      hotGroups: () => read.hotGroups(),
      changedAfterMs: (group) =>
        this.#etcd?.changedAfterMs(group, hinted?.get(group)) ?? this.#probe.unchangedMs,
    });
  }

  #sweep(): void {
    const nowMs = this.#clock.monotonicMs();
    const { usesDump } = this.#serverCheck;
    const rate = usesDump ? sweepPerSecond.withDump : sweepPerSecond.withoutDump;
    const count = Math.floor(((nowMs - this.#sweptAtMs) / 1_000) * rate);
    if (count > 0) this.#sweptAtMs = nowMs;
    for (const catalog of this.#catalogs) catalog.sweep(Math.min(count, rate * 2), usesDump);
  }
}
