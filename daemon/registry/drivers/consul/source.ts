// Reads a Consul, one service name at a time. Blocking queries report that something changed, and a poll finds out what
// (consul.md, "Blocking").

import { once } from 'node:events';
import type { Logger } from '../../../support/logger.ts';
import {
  maxWaitMs,
  type Cached,
  type InformerContext,
  type ListResult,
  type Lookup,
  type Pacing,
  type PageOutput,
  type Read,
  type ServerHistory,
  type Source,
  type SourceStatus,
  type Tools,
} from '../../assemble.ts';
import { nameCollisions } from '../../codec/name-collisions.ts';
import type { DriverEnvironment } from '../../driver.ts';
import { untilError } from '../../each-limited.ts';
import type { RegistryError, Result } from '../../result.ts';
import { permissionError, readConcurrency, type ConsulApi } from './api.ts';
import { createBlockingWatch } from './blocking-watch.ts';
import { ChangeDetector } from './change-detector.ts';
import { ChangeFinder } from './change-finder.ts';
import type { Client } from './client.ts';
import { decodeEntries, type EntryData } from './codec.ts';
import { areOfSeveral, ContinuityCheck } from './continuity-check.ts';
import type { DroppedAddresses } from './dropped-addresses.ts';
import { IndexCursor } from './index-cursor.ts';
import { Listings } from './listings.ts';
import type { ServerCheck } from './server-check.ts';
import { parseServiceId, serversName } from './service-id.ts';
import { ServiceWatches } from './service-watches.ts';
import type { Transactions } from './transactions.ts';
import { isPlain, type ConsulInstance } from './wire.ts';

/** While blocking queries work, a poll only checks that the server is alive. A silence of 1 s counts as a gap. */
const livenessIntervalMs = 250;
/** A write to a watched service rarely changes another one too, so the search for that can wait. */
const lateSearchMs = 1_000;

const serversHidden = permissionError(
  'it no longer lists its own servers, so it hides others, too: set registry.credentials.token',
);

export interface ConsulSourceOptions extends DriverEnvironment {
  readonly api: ConsulApi;
  readonly client: Pick<Client, 'address'>;
  readonly serverCheck: ServerCheck;
  readonly transactions: Pick<Transactions, 'awaitsIndex'>;
  readonly informer: InformerContext<EntryData>;
  readonly tools: Tools;
  readonly dropped: Pick<DroppedAddresses, 'read'>;
  readonly fullReadMs: number;
  /** Whether the operator limits the share of the server's time for reads. */
  readonly isCapped: boolean;
}

type Output = PageOutput<EntryData>;

export class ConsulSource implements Source<EntryData> {
  readonly traits = { readsAfterWrite: true };
  readonly #options: ConsulSourceOptions;
  readonly #api: ConsulApi;
  readonly #informer: InformerContext<EntryData>;
  readonly #logger: Logger;
  readonly #listings: Listings;
  readonly #finder: ChangeFinder;
  readonly #detector: ChangeDetector;
  readonly #continuity = new ContinuityCheck();
  readonly #watches;
  readonly #serviceWatches: ServiceWatches | undefined;
  readonly #polls = new EventTarget();
  readonly #cursor = new IndexCursor();
  /** The index of the nodes at the last poll. */
  #nodesIndex = 0;
  /** If the last poll searched: its time without that. A search has its own share, and must not delay the next poll. */
  #maxCostMs: number | undefined;
  #isSearchDeferred = false;
  #searchAtMs = Infinity;
  #indexResets = 0;
  #interruptions = 0;
  /** In Enterprise, other namespaces never list Consul's own servers. */
  #sawServers = false;

  constructor(options: ConsulSourceOptions) {
    const { api, informer, clock, random, logger } = options;
    const { cache } = informer;
    this.#options = options;
    this.#api = api;
    this.#informer = informer;
    this.#logger = logger;
    this.#listings = new Listings(cache);
    this.#finder = new ChangeFinder(cache);
    this.#detector = new ChangeDetector({
      api,
      listings: this.#listings,
      cache,
      clock,
      logger,
      names: () => this.#allNames(),
      countUnreadWrites: () => informer.countUnreadWrites(),
    });
    // The operator's limit would not cover these queries.
    this.#serviceWatches = options.isCapped
      ? undefined
      : new ServiceWatches({
          ...options,
          listings: this.#listings,
          sizeOf: (name) => cache.sizeOf(name),
          reported: (index) => {
            this.#cursor.explain(index);
            this.#searchAtMs = Math.min(this.#searchAtMs, clock.monotonicMs() + lateSearchMs);
          },
        });
    const shared = {
      clock,
      random,
      changed(unwatchedMs: number) {
        informer.notified(unwatchedMs);
        informer.hint();
      },
      reset: (detail: string) => this.#indexWentBack(detail),
      // Each answer is a whole list. With at most one for each poll, the limit for polls slows these queries, too.
      nextTurn: options.isCapped
        ? (signal: AbortSignal) => once(this.#polls, 'began', { signal })
        : undefined,
    };
    this.#watches = {
      names: createBlockingWatch({
        ...shared,
        query: (blocking) => api.names(blocking),
        entries: ({ size }) => size,
      }),
      checks: createBlockingWatch({
        ...shared,
        query: (blocking) => api.failingChecks(blocking),
        entries: ({ length }) => length,
      }),
      nodes: createBlockingWatch({
        ...shared,
        query: (blocking) => api.nodes(blocking),
        entries: () => 0,
      }),
    };
  }

  start(): void {
    for (const watch of Object.values(this.#watches)) watch.start();
  }

  async stop(): Promise<void> {
    this.#serviceWatches?.stop();
    await Promise.all(Object.values(this.#watches).map((watch) => watch.stop()));
  }

  /** One of our transactions has taken this index. */
  wrote(index: number): void {
    this.#cursor.explain(index);
  }

  /** Another Consul may answer from now on. */
  interrupted(): void {
    this.#interruptions += 1;
    this.#options.serverCheck.expire();
    this.#informer.interrupted();
  }

  async list(read: Read, output: Output): Promise<ListResult> {
    const result = await this.#read(read, output);
    if (result.ok && this.#isWatching()) this.#serviceWatches?.expire();
    else this.#serviceWatches?.failed();
    return result;
  }

  async #read(read: Read, output: Output): Promise<ListResult> {
    const { scope } = read;
    if (typeof scope !== 'string') {
      const error = await this.#readServices(scope, output);
      return error === undefined ? { ok: true } : { ok: false, error };
    }
    this.#polls.dispatchEvent(new Event('began'));
    this.#maxCostMs = undefined;
    const beganMs = this.#options.clock.monotonicMs();
    const interruptions = this.#interruptions;
    const alive = await this.#api.alive();
    const leader = alive.ok ? this.#continuity.sawLeader(alive.value) : 'same';
    if (leader === 'returned') this.#informer.contradicted('leader');
    if (leader !== 'same') this.interrupted();
    const error = alive.ok ? await this.#options.serverCheck.run() : alive.error;
    if (error !== undefined) return { ok: false, error };
    // The calls above may have failed over to another server.
    const readsAll = scope === 'all' || this.#informer.afterGap;
    return readsAll
      ? this.#readAll(output, interruptions)
      : this.#readChanges(read, output, beganMs);
  }

  /** Reads the services of these instances again, from the leader. */
  async lookUp(missing: readonly Cached<EntryData>[], output: Output): Promise<Lookup<EntryData>> {
    const names = new Set(missing.map(({ group }) => group));
    const error = await this.#readServices(names, output, true);
    if (error !== undefined) return { absent: [], error };
    const servers = this.#sawServers ? await this.#readServers(true) : undefined;
    if (servers?.ok === false) return { absent: [], error: servers.error };
    if (servers !== undefined && this.#continuity.isOtherConsul(servers.value)) {
      this.#contradicted('servers');
      return { absent: [] };
    }
    return { absent: missing.filter(({ listed }) => !listed) };
  }

  groupOf(serviceId: string): string | undefined {
    return parseServiceId(serviceId)?.name;
  }

  pacing(): Pacing {
    const watched = this.#isWatching();
    const minIntervalMs = watched ? livenessIntervalMs : undefined;
    const { fullReadMs } = this.#options;
    return {
      watched,
      minIntervalMs,
      maxHintPauseMs: maxWaitMs,
      fullReadMs,
      maxCostMs: this.#maxCostMs,
    };
  }

  status(): SourceStatus {
    const { client, serverCheck } = this.#options;
    return { address: client.address, serversDiffer: serverCheck.serversDiffer };
  }

  history(): ServerHistory | undefined {
    return this.#continuity.history(this.#options.serverCheck.raft);
  }

  identity(): string | undefined {
    const { datacenter } = this.#options.serverCheck;
    return datacenter === undefined ? undefined : `datacenter ${datacenter}`;
  }

  facts(): ReturnType<Source['facts']> {
    const { version, datacenter, accessControl } = this.#options.serverCheck;
    if (!this.#informer.synced) return { version, findings: {} };
    const findings = {
      'access-control': accessControl,
      datacenter: datacenter ?? 'not shown',
      feed: this.#isWatching() ? 'blocking queries' : 'rounds',
      'changes-found-by': this.#detector.method,
      ...(this.#detector.isSummaryRefused && { summary: 'refused' }),
      'index-resets': String(this.#indexResets),
      ...this.#options.tools.findings,
      'names-alike': nameCollisions(this.#listings.names()),
    };
    return { version, findings };
  }

  async #readAll(output: Output, interruptionsBefore: number): Promise<ListResult> {
    // A server that starts answers from its log while it still replays it, with entries that were removed long ago
    // (consul.md, "Reads"). It rejects consistent reads until it is done.
    const consistent = !this.#isSteady();
    const names = await (consistent ? this.#api.consistentNames() : this.#api.names());
    if (!names.ok) return names;
    const checks = await this.#api.failingChecks();
    if (!checks.ok) return checks;
    this.#finder.compare(names.value, checks.value.value);
    this.#cursor.reset(names.value.index);
    this.#nodesIndex = this.#watches.nodes.last?.index ?? this.#nodesIndex;
    this.#detector.reset();

    // After a gap, every connection is asked, because a load balancer may lead each to another Consul.
    const further = Array.from({ length: consistent ? readConcurrency - 1 : 0 }, () =>
      this.#readServers(true),
    );
    const answers = await Promise.all([this.#readServers(consistent), ...further]);
    const [servers] = answers;
    if (!servers.ok) return servers;
    if (areOfSeveral(answers.flatMap((each) => (each.ok ? [each.value] : []))))
      this.#contradicted('servers');
    const error = await this.#readServices(this.#allNames(), output, consistent);
    if (error !== undefined) return { ok: false, error };
    // A read that was interrupted proves nothing, and must not become the base of the next comparison.
    if (this.#interruptions !== interruptionsBefore) return { ok: true, coverage: 'all' };
    const keptData = this.#continuity.compare(names.value.index, servers.value);
    return { ok: true, coverage: 'all', keptData };
  }

  async #readChanges(read: Read, output: Output, beganMs: number): Promise<ListResult> {
    const names = await this.#watches.names.latestOr(() => this.#api.names());
    if (!names.ok) return names;
    const checks = await this.#watches.checks.latestOr(() => this.#api.failingChecks());
    if (!checks.ok) return checks;
    const changed = this.#finder.compare(names.value, checks.value.value);
    this.#continuity.saw(names.value.index);
    // Instances without an address of their own change with their node. Each transaction of an import raises that index
    // too. Meanwhile, the change of a node is a gap between our transactions, which the cursor finds.
    const nodes = this.#informer.importing ? undefined : this.#watches.nodes.last;
    const nodesIndex = nodes?.index ?? this.#nodesIndex;
    const changes = this.#cursor.advanceTo(
      names.value.index,
      this.#options.transactions.awaitsIndex,
    );
    if (changes === 'unknown' || nodesIndex !== this.#nodesIndex || beganMs >= this.#searchAtMs) {
      this.#searchAtMs = Infinity;
      this.#detector.suspect(Math.max(names.value.index, nodesIndex));
    }
    this.#nodesIndex = nodesIndex;
    if (changes === 'undecided') read.requestPoll();

    // Our copies are read back as hints, which wait during an import.
    const { later = [], now = [] } = Object.groupBy(changed, (name) =>
      this.#hasOnlyNewCopies(name) ? 'later' : 'now',
    );
    for (const name of later) this.#informer.hint(name);
    const isExhaustive =
      changes !== 'undecided' && this.#searchAtMs === Infinity && later.length === 0;
    let error = await this.#readServices(now, output);
    // A hinted read goes before the search, but not twice in a row.
    this.#isSearchDeferred =
      !this.#isSearchDeferred &&
      this.#detector.isPending &&
      this.#serviceWatches?.hasUnread === true;
    if (this.#isSearchDeferred) read.requestPoll();
    else if (error === undefined && this.#detector.isPending) {
      // The search may take seconds, so the certain changes go first.
      output.flush();
      this.#maxCostMs = this.#options.clock.monotonicMs() - beganMs;
      // A search may have waited already, so what it finds does not wait again.
      error = await this.#detector.search(read, (found) => this.#readServices(found, output));
    }
    if (error !== undefined) return { ok: false, error };
    return { ok: true, exhaustive: isExhaustive && !this.#detector.isPending };
  }

  #hasOnlyNewCopies(name: string): boolean {
    return (
      this.#listings.get(name)?.hasNatives !== true && this.#informer.hasUnreadPut(name, Infinity)
    );
  }

  #readServices(
    names: Iterable<string>,
    output: Output,
    consistent = false,
  ): Promise<RegistryError | undefined> {
    return untilError([...names], readConcurrency, async (name) => {
      const requestedMs = this.#options.clock.monotonicMs();
      const answer = await this.#api.service(name, { consistent });
      if (!answer.ok) return answer.error;
      const { index, value } = answer.value;
      // This answer may show a restored snapshot before the blocking queries do.
      const last = this.#listings.get(name);
      const lastIndex = last?.index ?? 0;
      if (index < lastIndex && this.#isSteady()) {
        this.#indexWentBack(`the index of ${name} went from ${lastIndex} to ${index}`);
      }
      const instances = value.filter(isPlain);
      const entries = decodeEntries(instances, this.#options.tools);
      // Nothing expires in Consul. While it is the same Consul, whatever is missing was deregistered.
      output.emit({
        group: name,
        requestedMs,
        entries,
        complete: true,
        lossless: this.#isSteady(),
      });
      this.#listings.record(name, index, instances);
      const next = this.#listings.get(name);
      if (next?.hasNatives === true && next.summary !== last?.summary && this.#isSteady()) {
        this.#serviceWatches?.changed(name);
      }
      this.#options.dropped.read(name, instances);
      return undefined;
    });
  }

  /**
   * Reads Consul's own servers, which it always lists. If they are missing, it also hides other services. Nothing else
   * shows that to a caller without a token, for example after somebody has turned on access control.
   */
  async #readServers(consistent: boolean): Promise<Result<readonly ConsulInstance[]>> {
    const answer = await this.#api.service(serversName, { consistent });
    if (!answer.ok) return answer;
    const servers = answer.value.value;
    if (this.#sawServers && servers.length === 0) return { ok: false, error: serversHidden };
    this.#sawServers = servers.length > 0;
    return { ok: true, value: servers };
  }

  #indexWentBack(detail: string): void {
    this.#indexResets += 1;
    this.#logger.info({ detail }, 'the index of the registry was reset: everything is read again');
    // After an interruption, this may only be a server that still replays its log.
    if (this.#isSteady()) this.#continuity.restored();
    this.#contradicted('index');
  }

  #contradicted(subject: string): void {
    this.#informer.contradicted(subject);
    this.interrupted();
  }

  /** Whether this is still the Consul of the last read of everything. */
  #isSteady(): boolean {
    return this.#informer.current && !this.#informer.afterGap;
  }

  #isWatching(): boolean {
    return this.#watches.names.isWorking && this.#watches.checks.isWorking;
  }

  #allNames(): ReadonlySet<string> {
    const names = new Set([...this.#finder.names(), ...this.#listings.names()]);
    names.delete(serversName);
    return names;
  }
}
